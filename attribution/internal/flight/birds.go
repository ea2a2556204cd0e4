package flight

import (
	"cmp"
	"math"
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/internal/sameshot"
	"truceline/treaty"
)

// Greatest distances between a flight and a sensor that reports a drone without a position.
const (
	bearingReachM = 8000 // for a report with a bearing
	earshotM      = 500  // for a report without a bearing
	sureReachM    = 3000 // a working radio receiver within this distance is sure to detect the drone
)

// sign is a report of a drone by a sensor other than a radar. It distinguishes a drone from birds.
type sign struct {
	*event.Evidence
	from ground.Vec // the sensor's position
}

// maxSigns bounds how many of one nation's non-radar reports of drones are compared with one passage.
const maxSigns = 4096

// signsOf returns evidence that a passage is a drone and not birds (rule F3 in doc.go). The result has one report from
// each nation that saw the object with a sensor other than a radar, or heard its engine or radio.
//
// The result is empty unless the reports together determine a position. Parallel bearings are not enough: the radio
// receivers stand along the line, so they often see a distant drone in the same direction as a nearby flock. Even
// intersecting bearings are not enough if an honest nation has a receiver near the passage that detects drones only in
// other directions.
func (p *Picture) signsOf(g *Passage) (signs []*event.Evidence) {
	from, _ := slices.BinarySearchFunc(p.signs, g.Time.Add(-sameshot.SightingWindow),
		func(s sign, t treaty.Time) int { return cmp.Compare(s.Detection.Time.Value, t) })
	compared, reported := map[treaty.Nation]int{}, map[treaty.Nation]bool{}
	var fix positionFix
	var nearby []sensorKey
	agrees := map[sensorKey]bool{}
	for _, s := range p.signs[from:] {
		e, away := s.Evidence, distance(s.from, g.middle.at)
		if !event.Within(e.Detection.Time.Value, g.Time, sameshot.SightingWindow) {
			break
		}
		far := away > float64(2*bearingReachM) && !event.Airborne(e.Detection)
		if far || !e.Independent || compared[e.Nation] >= maxSigns || !g.Watch.Counts(e.Nation) {
			continue
		}
		compared[e.Nation]++
		k := sensorKey{e.Nation, e.Detection.Sensor}
		if away <= sureReachM && e.Detection.Bearing != nil {
			nearby = append(nearby, k)
		}
		if fix.found && agrees[k] || !g.confirms(signOf(e.Detection)) {
			continue
		}
		if agrees[k] = true; !p.admits(e) {
			continue
		}
		fix.add(e.Detection)
		if !reported[e.Nation] {
			signs, reported[e.Nation] = append(signs, e), true
		}
	}
	dissent := slices.DeleteFunc(nearby, func(k sensorKey) bool { return agrees[k] })
	disputed := g.Watch.Honest(nationsOf(dissent, func(k sensorKey) treaty.Nation { return k.nation })) > 0
	if !fix.found || disputed && !fix.direct {
		return nil
	}
	return signs
}

const (
	degreeUrad = 17_453 // microradians
	// minCrossingDeg is the smallest angle at which two bearings must intersect to fix a position.
	minCrossingDeg = 60
)

// positionFix accumulates the reports that fit a track, and records whether they determine a position.
type positionFix struct {
	found    bool
	direct   bool    // set if a report has a position, or comes from within earshotM
	bearings []int64 // distinct bearings, in whole degrees modulo 180
}

func (f *positionFix) add(d *treaty.Detection) {
	f.direct = f.direct || d.Bearing == nil || event.Airborne(d)
	if f.found || f.direct {
		f.found = true
		return
	}
	azimuth := d.Bearing.Azimuth.Urad / degreeUrad % 180
	f.found = slices.ContainsFunc(f.bearings, func(other int64) bool {
		angle := max(azimuth-other, other-azimuth)
		return min(angle, 180-angle) >= minCrossingDeg
	})
	if !slices.Contains(f.bearings, azimuth) {
		f.bearings = append(f.bearings, azimuth)
	}
}

// isDrone reports whether two nations, at least one of them honest, have non-radar evidence that the passage is a
// drone.
func (g *Passage) isDrone() bool {
	by := nationsOf(g.signs, func(e *event.Evidence) treaty.Nation { return e.Nation })
	return len(by) >= 2 && g.Watch.Honest(by) > 0
}

// isFlock reports whether a passage is a flock of birds. The passage must be slow and not be confirmed as a drone. In
// addition, an honest nation's radar must have classified the object as birds, on a track that coincides with one of
// the given tracks of the flight (`legs`). That radar need not have tracked the object over the line.
func (p *Picture) isFlock(g *Passage, legs []*track) bool {
	if g.isDrone() || measure(g.tracks(), g.Time, g.Watch).speed >= birdSpeedMps {
		return false
	}
	var birds []*track
	for _, tr := range p.tracks {
		if tr.calledBirds() && g.Watch.Counts(tr.nation()) && slices.ContainsFunc(legs, tr.coincides) {
			birds = append(birds, tr)
		}
	}
	return honest(g.Watch, birds) > 0
}

// calledBirds reports whether a radar gave most of the track's plots the class OTHER, which stands for birds.
func (tr *track) calledBirds() bool {
	other := 0
	for _, p := range tr.plots {
		if p.source.Detection.Class == treaty.ClassOther {
			other++
		}
	}
	return isRadar(tr.sensor.modality) && other > len(tr.plots)-other
}

// confirms reports whether the passage's tracks satisfy the given predicate for so many nations that one of them must
// be honest. If a single track sufficed, a liar could invent a track that links a distant drone's radio signal to a
// flock of birds.
func (g *Passage) confirms(fits func(*track) bool) bool {
	var by []treaty.Nation
	for _, c := range g.best {
		if fits(c.track) {
			by = append(by, c.nation())
		}
	}
	return g.Watch.Honest(by) > 0
}

// signOf returns a predicate that reports whether the detection d matches a track's position, within their errors.
func signOf(d *treaty.Detection) func(*track) bool {
	if event.Airborne(d) {
		var s sensor
		s.read(&event.Evidence{Detection: d})
		return func(tr *track) bool {
			return slices.ContainsFunc(s.plots, func(p plot) bool { return tr.passesPlot(&p) })
		}
	}
	frame := ground.NewFrame(d.Pose.Position)
	return func(tr *track) bool {
		t := d.Time.Value
		if !tr.covers(t, overhangS) {
			return false
		}
		c := fit(tr.around(t, 2))
		v := frame.FromECEF(c.At(t))
		away := num.Norm3(v[0], v[1], 0)
		if d.Bearing == nil {
			return away <= earshotM && v[2] > -bearingReachM
		}
		east, north := num.Sincos(float64(d.Bearing.Azimuth.Urad) / 1e6)
		along, across := num.Mul(v[0], east)+num.Mul(v[1], north), num.Mul(v[0], north)-num.Mul(v[1], east)
		sigma := num.Mul(away, float64(d.Bearing.Azimuth.SigmaUrad)/1e6)
		return along > 0 && length(v) <= bearingReachM && math.Abs(across) <= gate(sigma, c.Noise, c.Speed())
	}
}
