package flight

import (
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/treaty"
)

// Every radar has false tracks. Where many stand, some nations always have one near a gun, and together these would
// excuse it as air defence. A true target is followed by several radars at once, or by one for long.

const (
	// A track that lasts longTrack seconds is not clutter.
	longTrack = 30
	// Radars within sharedView metres of each other see the same sky.
	sharedView = 2000
	// targetReach is how far from a shot its target's plots may lie, in metres.
	targetReach = 35_000
)

// WithoutClutter returns ev without the radar plots near a shot that no other nation confirms, although radars of 2e+1
// nations stand by. It does not change ev.
func (p *Picture) WithoutClutter(ev []*event.Evidence, shot *event.Event, e int) []*event.Evidence {
	if !p.active {
		return ev
	}
	at := surface(shot.Position)
	near := slices.DeleteFunc(slices.Clone(p.tracks), func(tr *track) bool {
		return elapsed(shot.Time, tr.first().t) > longTrack || elapsed(tr.last().t, shot.Time) > event.AirWatch.Seconds() ||
			distance(tr.last().at, at) > targetReach && distance(tr.first().at, at) > targetReach
	})
	confirmed := map[*event.Evidence]bool{}
	for _, tr := range near {
		shared := func(o *track) bool {
			return o.nation() != tr.nation() && o.passesPlot(tr.first()) && o.passesPlot(tr.last())
		}
		if elapsed(tr.first().t, tr.last().t) >= longTrack || slices.ContainsFunc(near, shared) {
			for _, q := range tr.plots {
				confirmed[q.source] = true
			}
		}
	}
	crowded := p.crowdedRadars(at, e)
	return slices.DeleteFunc(slices.Clone(ev), func(x *event.Evidence) bool {
		d := x.Detection
		return d.Class == treaty.ClassUAV && crowded[sensorKey{x.Nation, d.Sensor}] && event.Airborne(d) && !confirmed[x]
	})
}

// crowdedRadars returns the radars near a place that have working radars of 2e+1 nations in view, their own included.
func (p *Picture) crowdedRadars(at ground.Vec, e int) map[sensorKey]bool {
	type site struct {
		sensorKey
		at ground.Vec
	}
	var sites []site
	known := map[sensorKey]bool{}
	for _, x := range slices.Backward(p.statuses) {
		d, k := x.Detection, sensorKey{x.Nation, x.Detection.Sensor}
		if d.Modality != treaty.ModalityRadar || known[k] {
			continue
		}
		known[k] = true
		if here := surface(d.Pose.Position); d.Status != nil && d.Status.System == "OK" && distance(here, at) <= targetReach {
			sites = append(sites, site{k, here})
		}
	}
	crowded := map[sensorKey]bool{}
	for _, s := range sites {
		var by []treaty.Nation
		for _, o := range sites {
			if len(by) <= e+e && !slices.Contains(by, o.nation) && distance(s.at, o.at) <= sharedView {
				by = append(by, o.nation)
			}
		}
		crowded[s.sensorKey] = len(by) > e+e
	}
	return crowded
}
