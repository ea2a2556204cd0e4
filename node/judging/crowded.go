package judging

import (
	"slices"
	"time"

	"truceline/attribution"
	"truceline/node/judging/search"
	"truceline/treaty"
)

// When shots follow each other closely, a search cannot tell which arrivals (sounds that a microphone detected) belong
// to the same shot, even if it reaches none of its limits. The symptom is that many neighbouring microphones have
// arrivals that no event explains. The following thresholds distinguish this situation from a single noisy microphone,
// and from a shot that too few microphones heard.
const (
	// A microphone counts as crowded if, within crowdedSpan, it detects crowdedArrivals sounds that no event explains.
	crowdedArrivals = 4
	crowdedSpan     = 20 * time.Second
	// crowdedMicrophones is the number of neighbouring microphones that must be crowded at the same time. It equals the
	// number of microphones that an event needs.
	crowdedMicrophones = 4
	// Microphones are neighbours within a block of 3 by 3 grid squares. A square has this size in 1e-7 degrees, which
	// is 3.3 km from south to north.
	squareLatE7, squareLonE7 = 300_000, 450_000
	// explainWithin is how long a detected sound may wait for an event to explain it, while the same sound travels to
	// other microphones.
	explainWithin = 20 * time.Second
)

// crowded returns the sounds in [from, until) that no event explains and that were detected by a group of neighbouring
// microphones, each with many such sounds. `unexplained` must be in time order.
func crowded(unexplained []attribution.Evidence, from, until treaty.Time) (out []attribution.Evidence) {
	type microphone struct {
		nation treaty.Nation
		id     treaty.SensorID
	}
	type square struct{ lat, lon, span int64 }
	squareOf := func(d *treaty.Detection) square {
		p := d.Pose.Position
		return square{p.LatE7 / squareLatE7, p.LonE7 / squareLonE7, int64(d.Time.Value) / int64(crowdedSpan)}
	}
	recent, in := map[microphone][]attribution.Evidence{}, map[square][]microphone{}
	var crowds [][]attribution.Evidence // each crowd holds the arrivals of one microphone
	for _, e := range unexplained {
		t, m := e.Detection.Time.Value, microphone{e.Nation, e.Detection.Sensor}
		if t < from || t >= until {
			continue
		}
		recent[m] = append(recent[m], e)
		last := recent[m][max(0, len(recent[m])-crowdedArrivals):]
		if len(last) < crowdedArrivals || t.Sub(last[0].Detection.Time.Value) > crowdedSpan {
			continue
		}
		crowds = append(crowds, last)
		s := squareOf(e.Detection)
		if len(in[s]) < crowdedMicrophones && !slices.Contains(in[s], m) {
			in[s] = append(in[s], m)
		}
	}
	for _, crowd := range crowds {
		s, near := squareOf(crowd[len(crowd)-1].Detection), map[microphone]bool{}
		for i := range int64(27) {
			for _, m := range in[square{s.lat + i%3 - 1, s.lon + i/3%3 - 1, s.span + i/9 - 1}] {
				near[m] = true
			}
		}
		if len(near) >= crowdedMicrophones {
			out = append(out, crowd...)
		}
	}
	return out
}

// noteUnjudged records the evidence that a search could not judge. It ignores sounds detected before the searched
// period, because the search may not have seen all the evidence of their shots.
func (f *eventFinder) noteUnjudged(r *judgeResult) {
	until := latestTime
	if r.backfill {
		until = r.Until.Add(search.SoundTravel - explainWithin)
		f.overloads.note(Crowded, crowded(r.Unjudged.Unexplained, r.From, until))
	} else {
		f.unexplained = slices.DeleteFunc(slices.Clone(r.Unjudged.Unexplained), func(e attribution.Evidence) bool {
			return e.Detection.Time.Value < r.From
		})
	}
	dropped := slices.Clone(r.Unjudged.Dropped)
	f.overloads.note(SearchLimit, slices.DeleteFunc(dropped, func(e attribution.Evidence) bool {
		return e.Detection.Time.Value < r.From || e.Detection.Time.Value >= until
	}))
}

// noteCrowded examines the sounds that the last live search could not assign to an event. If neighbouring microphones
// each have many such sounds, it records the sounds as unjudged. It does so only once they are too old for a later
// window to explain them.
func (f *eventFinder) noteCrowded() {
	until := f.searchedTime().Add(-explainWithin)
	f.overloads.note(Crowded, crowded(f.unexplained, 0, until))
	if n := len(f.unexplained); n > 0 && f.unexplained[n-1].Detection.Time.Value < until {
		f.unexplained = nil
	}
}
