package flight

import (
	"cmp"
	"math"
	"slices"
	"time"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/treaty"
)

const (
	// watchReach is how far to each side of a passage the line must have been watched at most, in metres.
	watchReach = 10_000
	// lowReach is how far a radar is trusted to see a drone a few metres above the ground, whatever range it states.
	lowReach = 1500
	// watchStep is the distance between the points of the line that are tested, in metres.
	watchStep = 250
	// sameSite is how far a radar's stated position may wander, in metres.
	sameSite = 100
)

// Watched reports whether a flight out before a passage would be known (rule F7). The list of open passages is complete
// since a time. history are statuses and gaps, besides those of the picture.
func (p *Picture) Watched(g *Passage, since treaty.Time, history []*event.Evidence) bool {
	var openFor time.Duration
	reach := 0.0
	for _, l := range p.accord.ReturnLimits(g.Kind) {
		openFor, reach = max(openFor, l.OpenFor()), max(reach, float64(l.OpenWithinMm)/1000)
		if l.OpenWithinMm == 0 {
			reach = watchReach
		}
	}
	if openFor == 0 {
		return true
	}
	from := g.Time.Add(-min(openFor, event.AirWatch))
	// What flew out before this ledger began, or before the line moved, is in no list.
	if since == 0 || since > from || p.accord.Founded > g.Time.Add(-openFor) || !p.accord.SameLines(from, g.Time) {
		return false
	}
	frame := ground.NewFrame(g.Position)
	reach = min(reach, watchReach)
	points, ends := p.atlas.LineAround(&frame, g.Time, reach, watchStep)
	radars := p.radars(g, &frame, reach, from, slices.Concat(history, p.statuses))
	return !ends && !slices.ContainsFunc(points, func(at ground.Vec) bool {
		reaching := slices.DeleteFunc(slices.Clone(radars), func(r *radar) bool { return !r.reaches(at) })
		e := max(g.Resilience, p.atlas.Watches.AreaAt(frame.Position(at), g.Time).Resilience)
		return len(nationsOf(reaching, func(r *radar) treaty.Nation { return r.nation })) <= e+e
	})
}

// radar is what one radar has said of itself during a watch.
type radar struct {
	nation   treaty.Nation
	at       ground.Vec // in the passage's frame
	statuses []*treaty.Detection
	failed   bool
}

// radars returns the radars near a passage that worked from a time until the passage.
func (p *Picture) radars(g *Passage, frame *ground.Frame, reach float64, from treaty.Time, ev []*event.Evidence) []*radar {
	known := map[sensorKey]*radar{}
	var all []*radar
	const degree = 110_000 // of latitude, in metres at least
	nearLat := num.Round(float64((reach + lowReach) / degree * 1e7))
	for _, e := range ev {
		d := e.Detection
		lat := d.Pose.Position.LatE7 - g.Position.LatE7
		if d.Modality != treaty.ModalityRadar || max(lat, -lat) > nearLat || !event.Counts(p.accord, d) {
			continue
		}
		at := frame.Local(d.Pose.Position)
		if length(ground.Vec{at[0], at[1]}) > reach+lowReach || !g.watch.Counts(e.Nation) {
			continue
		}
		k := sensorKey{e.Nation, d.Sensor}
		if known[k] == nil {
			known[k] = &radar{nation: e.Nation, at: at}
			all = append(all, known[k])
		}
		switch r := known[k]; {
		case d.Gap != nil:
			r.failed = r.failed || d.Gap.Begin < g.Time && d.Gap.End > from
		case d.Time.Value > g.Time:
		case distance(at, r.at) > sameSite:
			r.failed = true
		case e.Independent || d.Status.System != "OK": // a late word counts only against the watch
			r.statuses = append(r.statuses, d)
		}
	}
	return slices.DeleteFunc(all, func(r *radar) bool { return !r.worked(from, g.Time) })
}

// worked reports whether the radar said that it works, often enough, through a time. It drops the earlier statuses.
func (r *radar) worked(from, until treaty.Time) bool {
	slices.SortStableFunc(r.statuses, func(a, b *treaty.Detection) int { return cmp.Compare(a.Time.Value, b.Time.Value) })
	for len(r.statuses) > 1 && r.statuses[1].Time.Value <= from {
		r.statuses = r.statuses[1:]
	}
	covered := from
	for _, d := range r.statuses {
		if d.Time.Value > covered || d.Status.System != "OK" {
			return false
		}
		covered = max(covered, d.Time.Value.Add(event.StatusLife))
	}
	return !r.failed && covered >= until
}

// reaches reports whether every status of the radar covers a point.
func (r *radar) reaches(at ground.Vec) bool {
	east, north := at[0]-r.at[0], at[1]-r.at[1]
	away := num.Norm3(east, north, 0)
	if away > lowReach {
		return false
	}
	const turn = float64(2e6 * math.Pi)
	azimuth := float64(num.Atan2(east, north)*1e6) + turn
	inSector := func(s treaty.Sector) bool {
		beyond := num.Round(azimuth+turn-float64(s.BeginUrad)) % num.Round(turn)
		return beyond <= s.WidthUrad && away <= float64(s.RangeM)
	}
	return !slices.ContainsFunc(r.statuses, func(d *treaty.Detection) bool {
		return away > float64(d.Status.RangeM) && !slices.ContainsFunc(d.Status.Sectors, inSector)
	})
}
