package judging

import (
	"slices"
	"time"

	"truceline/attribution"
	"truceline/node/judging/search"
	"truceline/treaty"
)

// When shots follow each other closely, a search cannot tell which arrivals belong together, even within its limits.
// Many microphones are then left with arrivals that no event explains. A single noisy microphone, or a shot that too
// few microphones heard, leaves less.
const (
	// A microphone is crowded with crowdedArrivals unexplained arrivals within crowdedSpan.
	crowdedArrivals = 4
	crowdedSpan     = 20 * time.Second
	// crowdedMicrophones must be crowded at one time and place: as many as an event needs.
	crowdedMicrophones = 4
	// A place is a block of three by three squares of this size in degrees times 1e7: 3.3 km from south to north.
	squareLatE7, squareLonE7 = 300_000, 450_000
	// explainWithin is how long an arrival may stay unexplained while its shot's sound reaches other microphones.
	explainWithin = 20 * time.Second
)

// crowded returns those unexplained arrivals, dated from one time until another, that crowd neighbouring microphones.
// unexplained is in time order.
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
	var crowds [][]attribution.Evidence // each of one microphone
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

// noteUnjudged marks the evidence that a search could not judge. Arrivals before the search's first origin are left
// out, as their shots may lie before its evidence.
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
	f.overloads.note(SearchLimit, slices.DeleteFunc(slices.Clone(r.Unjudged.Dropped), func(e attribution.Evidence) bool {
		return e.Detection.Time.Value < r.From || e.Detection.Time.Value >= until
	}))
}

// noteCrowded marks the crowds among the last live search's unexplained arrivals, as far as no later window can
// explain them.
func (f *eventFinder) noteCrowded() {
	until := f.searchedTime().Add(-explainWithin)
	f.overloads.note(Crowded, crowded(f.unexplained, 0, until))
	if n := len(f.unexplained); n > 0 && f.unexplained[n-1].Detection.Time.Value < until {
		f.unexplained = nil
	}
}
