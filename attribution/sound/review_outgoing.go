package sound

import (
	"cmp"
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/internal/outgoing"
	"truceline/attribution/num"
	"truceline/attribution/sight"
	"truceline/internal/sameshot"
	"truceline/treaty"
)

// This file collects each sensor's classification of a blast as a launch or an impact. Package outgoing weighs them.

// wordOf returns a detection's classification of a blast. `stated` is false if the sensor has no classifier, or if its
// confidence is below one half.
func wordOf(d *treaty.Detection) (w outgoing.Word, stated bool) {
	if event.Unclassified(d) || d.Confidence < treaty.Certain/2 {
		return outgoing.Undecided, false
	}
	switch end := sight.EndSaid(d); {
	case end == sight.Landing:
		return outgoing.Impact, true
	case end == sight.Either:
		return outgoing.Undecided, true
	case d.Class == treaty.ClassBurst:
		return outgoing.Burst, true
	case d.Class == treaty.ClassShot || d.Class == treaty.ClassSmallArms:
		return outgoing.Shot, true
	}
	return outgoing.Launch, true
}

// testimony is the set of classifications of one blast, with at most one per sensor.
type testimony struct {
	reports []outgoing.Report
	sensors []treaty.SensorID
}

// add records a sensor's classification. If one sensor gives several, the least incriminating one counts.
func (t *testimony) add(nation int, d *treaty.Detection, w outgoing.Word) {
	for i := range t.reports {
		if r := &t.reports[i]; r.Nation == nation && t.sensors[i] == d.Sensor {
			r.Word = min(r.Word, w)
			return
		}
	}
	r := outgoing.Report{Nation: nation, Modality: d.Modality, Word: w}
	if d.Arrival != nil {
		r.PeriodUs = d.Arrival.PeriodUs
	}
	t.reports, t.sensors = append(t.reports, r), append(t.sensors, d.Sensor)
}

func (t *testimony) test(nations int) outgoing.Result {
	return outgoing.Test(slices.Clone(t.reports), nations)
}

// acousticTestimony returns the classifications of f's arrivals.
func (s *scene) acousticTestimony(f *fit) *testimony {
	t := new(testimony)
	for _, p := range f.picks {
		d := s.ev[s.picks[p].ev].Detection
		if w, stated := wordOf(d); stated {
			t.add(s.sensors[s.picks[p].sensor].nation, d, w)
		}
	}
	return t
}

// outgoing tests whether f was outgoing fire. It uses f's arrivals, and all sight lines (bearings, radar tracks and the
// like) that agree with f.
func (s *scene) outgoing(f *found) outgoing.Result {
	t, at := s.acousticTestimony(&f.fit), &f.modes[0]
	overLine := s.overLineFrom(at)
	var vague []*sight.Line // imprecise reports of fire, which may concern another blast
	for i := range s.sights {
		w := &s.sights[i]
		d := s.ev[w.Evidence].Detection
		// Skip mere sightings of a weapon, because that weapon may be the one that was hit.
		if sight.OnlySeen(d) || event.Heard(d) && len(f.fit.picks) > 0 || !s.agrees(w, at, w.End == sight.Landing) {
			continue
		}
		word, stated := wordOfLine(w, d)
		switch {
		case !stated:
		case word <= outgoing.Impact:
			t.add(w.Nation, d, word)
		case !w.ShowsFire(overLine):
		case w.Vague():
			vague = append(vague, w)
		default:
			t.add(w.Nation, d, word)
		}
	}
	with := func(lines []*sight.Line) outgoing.Result {
		all := testimony{slices.Clone(t.reports), slices.Clone(t.sensors)}
		for _, w := range lines {
			d := s.ev[w.Evidence].Detection
			word, _ := wordOfLine(w, d)
			all.add(w.Nation, d, word)
		}
		return all.test(len(s.nations))
	}
	// An imprecise report must not count if it also fits another event. Finding the other events is expensive, so it is
	// done only if the imprecise reports decide the result.
	if sharp := with(nil); sharp.Fired || len(vague) == 0 || !with(vague).Fired {
		return sharp
	}
	return with(slices.DeleteFunc(vague, func(w *sight.Line) bool { return s.fitsAnother(w, f) }))
}

// wordOfLine is like wordOf for a sight line, such as a radar track. A sight line may also show whether the blast was
// at the start or at the end of a projectile's flight.
func wordOfLine(w *sight.Line, d *treaty.Detection) (word outgoing.Word, stated bool) {
	word, stated = wordOf(d)
	switch {
	case w.End == sight.Landing:
		word = outgoing.Impact
	case d.Trajectory != nil && len(d.Trajectory.Points) > 0:
		word = outgoing.Tracked
	// The measurement points to the weapon: it is a direction of fire read from a crater, or a radar's launch point.
	case w.End == sight.Muzzle && word <= outgoing.Impact:
		word = outgoing.Launch
	}
	return word, stated
}

// fitsAnother reports whether the measurement w also agrees with an event other than f. One report must not prove two
// events.
func (s *scene) fitsAnother(w *sight.Line, f *found) bool {
	members, _ := s.members(f)
	own := treaty.NewCites(members)
	return slices.ContainsFunc(s.bundle.allEvents(), func(e event.Event) bool {
		at, c := s.frame.Local(e.Position), e.PlaceCovariance()
		other := mode{state: [stateDim]float64{iEast: at[0], iNorth: at[1], iUp: at[2], iTime: s.seconds(e.Time)}}
		other.cov[0][0], other.cov[1][1] = float64(c.EE)/1e6, float64(c.NN)/1e6
		other.cov[2][2] = num.Sq(float64(e.TimeSigma) / 1e9)
		return event.Match(e.Members, own) < sameshot.MinOverlap && s.agrees(w, &other, false)
	})
}

// overLineFrom returns a function that gives a point's distance from the contact line, in metres. The distance is
// negative on the same side as the location m, and positive on the other side.
func (s *scene) overLineFrom(m *mode) func(ground.Vec) float64 {
	b := s.bundle
	depth := func(v ground.Vec) float64 {
		if b.land == nil {
			b.landFrame = ground.NewFrame(s.placeOf(&m.state))
			b.land = b.finder.atlas.At(&b.landFrame, s.timeAt(m.state[iTime]))
		}
		return b.land.Depth(b.landFrame.FromECEF(s.frame.Earth(v[0], v[1])), 0)
	}
	return func(v ground.Vec) float64 {
		if depth(ground.Vec{m.state[iEast], m.state[iNorth]}) > 0 {
			return -depth(v)
		}
		return depth(v)
	}
}

// TrackedOverLine returns the number of nations that [Shot.TrackersOverLine] returns.
func (o *Shot) TrackedOverLine(toTheLine bool) int { return len(o.TrackersOverLine(toTheLine)) }

// TrackersOverLine returns the nations whose radars tracked the shot's projectile on a flight that ends beyond the
// contact line. If toTheLine is true, a track counts only if its last measured point is itself beyond the line.
func (o *Shot) TrackersOverLine(toTheLine bool) (by []treaty.Nation) {
	s, at := o.s, &o.found.modes[0]
	overLine := s.overLineFrom(at)
	for _, w := range s.agreeingSights(at, false) {
		if w.Flight == nil || !w.LandsOver(overLine) || slices.Contains(by, s.nations[w.Nation]) {
			continue
		}
		points := s.ev[w.Evidence].Detection.Trajectory.Points
		if !toTheLine || overLine(s.frame.Local(points[len(points)-1].Position)) > 0 {
			by = append(by, s.nations[w.Nation])
		}
	}
	return by
}

// Testimony classifies an event that a search found, from the classes of its own arrivals. It is far cheaper than a
// [Review], which locates the event again. Each result holds without any e nations: `heard` if enough arrivals remain
// to locate the event, `fired` if they prove outgoing fire, and `landed` if they classify it as an impact.
func (m *PreparedEvidence) Testimony(of *event.Event, e int) (heard, fired, landed bool) {
	t, arrivals := new(testimony), make([]int, len(m.nations))
	for _, i := range m.indexesOf(of.Members) {
		x := m.ev[i]
		if at := x.Detection.Time.Value; at < of.Time || at > of.LatestArrival || !x.Independent ||
			!event.Heard(x.Detection) || slices.Contains(of.Borrowed, x.Ref) {
			continue
		}
		arrivals[m.nation[i]]++
		if w, stated := wordOf(x.Detection); stated {
			t.add(m.nation[i], x.Detection, w)
		}
	}
	if !enoughWithout(arrivals, e) {
		return false, false, false
	}
	// The nations that reported a class, from the one that most supports an impact to the one that most supports fire.
	var order []int
	for _, r := range t.reports {
		order = append(order, r.Nation)
	}
	slices.Sort(order)
	order = slices.Compact(order)
	support := t.test(len(m.nations)).ByNation
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(support[a], support[b]) })
	without := func(nations []int) outgoing.Result {
		rest := slices.DeleteFunc(slices.Clone(t.reports), func(r outgoing.Report) bool {
			return slices.Contains(nations, r.Nation)
		})
		return outgoing.Test(rest, len(m.nations))
	}
	e = min(e, len(order))
	return true, without(order[len(order)-e:]).Fired, without(order[:e]).Landed
}
