package judge

import (
	"slices"
	"time"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/attribution/sound"
	"truceline/treaty"
)

// Context holds the inputs of an assessment that are not in its Scene. The zero value is right if the Scene holds all
// evidence.
type Context struct {
	// Events holds the events that a search has already found in the Scene. If it is nil and the assessment needs other
	// events, such as the shot's impact, the judge searches again.
	Events []event.Event
	// Sightings holds the sightings of people and vehicles near the event, including those older than the Scene's
	// evidence.
	Sightings []*event.Evidence
	// SightingsMissing is set if Sightings does not cover the whole event.SightingLookback.
	SightingsMissing bool
	// Omitted holds a sample of the plots and sightings that were discarded because their nation exceeded its quota.
	// For each affected sensor, the sample has at least one detection in every period of length omittedSpan.
	Omitted []*event.Evidence
	// Early is set if the evidence ends less than event.LandingWait after the event. A shot that is a breach only if it
	// is heard to land is then INCONCLUSIVE.
	Early bool
	// Memo, unless nil, shares work between assessments.
	Memo *Memo

	whole *Context // in a second search, the context of the scene with all nations
	// These fields are set only in a probe, whose events never get a verdict. `budget` bounds its assessments. If
	// `hopeful` is set, they omit the costly tests that can only refute a breach.
	budget  *sound.Budget
	hopeful bool
}

const (
	// omittedSpan is the period that one sampled detection in Context.Omitted represents. During this period after the
	// sample, other detections of the same sensor may have been discarded too.
	omittedSpan = 20 * time.Second
	// A sensor within airSensorRangeM of an event may have seen a relevant flight. A sensor within groundSensorRangeM
	// may have seen an intruder from across the line.
	airSensorRangeM, groundSensorRangeM = 20_000, 10_000
)

// nationsMissingPlots returns the nations whose plots of flying objects near e are incomplete. The period checked
// begins the given duration before e, and ends a minute after e.
func (c *Context) nationsMissingPlots(e *event.Event, before time.Duration) []treaty.Nation {
	return c.nationsWithOmitted(event.Airborne, e, before, airSensorRangeM)
}

// nationsWithOmitted returns the nations that had detections near the event e discarded, according to c.Omitted. A
// detection counts if it satisfies the given predicate, and comes from a sensor within radiusM of e.
func (c *Context) nationsWithOmitted(
	kind func(*treaty.Detection) bool, e *event.Event, before time.Duration, radiusM float64,
) (nations []treaty.Nation) {
	for _, x := range c.Omitted {
		d := x.Detection
		age := e.Time.Sub(d.Time.Value)
		if kind(d) && age <= before+omittedSpan && age >= -time.Minute &&
			groundDistanceM(d.Pose.Position, e.Position) <= radiusM && !slices.Contains(nations, x.Nation) {
			nations = append(nations, x.Nation)
		}
	}
	return nations
}

// withSightings returns ev merged with c.Sightings, sorted. It does not change ev.
func (c *Context) withSightings(ev []*event.Evidence) []*event.Evidence {
	if len(c.Sightings) == 0 {
		return ev
	}
	all := make([]event.Evidence, 0, len(ev)+len(c.Sightings))
	for _, e := range slices.Concat(ev, c.Sightings) {
		all = append(all, *e)
	}
	return event.Sort(all)
}

// sawIntruder reports whether an intruder from across the line may have been near an event on a party's ground. That is
// so if at least one honest nation saw an intruder, or if the sightings that would show one are missing.
func (j *Judge) sawIntruder(ev []*event.Evidence, c *Context, e *event.Event, party treaty.Party, w treaty.WatcherSet) bool {
	near := plotsWithin(ev, e, groundSensorRangeM)
	saw := j.movers.IntruderWitnesses(c.withSightings(near), e, j.accord.Party(party))
	return c.SightingsMissing ||
		w.Honest(union(saw, c.nationsWithOmitted(event.OnGround, e, event.SightingLookback, groundSensorRangeM))) > 0
}

// union returns the distinct nations of two lists.
func union(a, b []treaty.Nation) []treaty.Nation {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b))))
}

// groundDistanceM returns the distance between two positions, ignoring their heights.
func groundDistanceM(a, b treaty.Position) float64 {
	v := onEllipsoid(a).Sub(onEllipsoid(b))
	return num.Norm3(v[0], v[1], v[2])
}

// onEllipsoid returns the earth-centred coordinates of a position, ignoring its height.
func onEllipsoid(p treaty.Position) ground.Vec {
	p.HAEmm = 0
	return ground.ECEF(p)
}
