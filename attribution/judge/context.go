package judge

import (
	"slices"
	"time"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/treaty"
)

// Context holds an assessment's inputs besides its scene's evidence. The zero value is right for a scene that holds
// all evidence.
type Context struct {
	// Events are those that a search found in the scene. If it is nil and they are needed, the scene is searched again.
	Events []event.Event
	// Sightings are those of people and vehicles near the event, including ones that are older than the scene.
	Sightings []*event.Evidence
	// SightingsMissing says that they do not reach back for event.SightingLookback.
	SightingsMissing bool
	// Omitted stand for the plots and sightings that exceeded their nation's quota: at least one of each such sensor for
	// every omittedSpan.
	Omitted []*event.Evidence
}

const (
	// omittedSpan is how long after one of Context.Omitted its sensor's detections may be missing.
	omittedSpan = 20 * time.Second
	// A sensor may have seen a flight that bears on an event from airSight metres away, and an intruder from groundSight.
	airSight, groundSight = 20_000, 10_000
)

// lackingPlots returns the nations whose plots near an event are incomplete from some time before it on.
func (c *Context) lackingPlots(e *event.Event, before time.Duration) []treaty.Nation {
	return c.lacking(event.Airborne, e, before, airSight)
}

// lacking returns the nations with an omitted detection of some kind from a sensor within some metres of an event.
func (c *Context) lacking(
	kind func(*treaty.Detection) bool, e *event.Event, before time.Duration, metres float64,
) (nations []treaty.Nation) {
	for _, x := range c.Omitted {
		d := x.Detection
		age := e.Time.Sub(d.Time.Value)
		if kind(d) && age <= before+omittedSpan && age >= -time.Minute && apart(d.Pose.Position, e.Position) <= metres &&
			!slices.Contains(nations, x.Nation) {
			nations = append(nations, x.Nation)
		}
	}
	return nations
}

// withSightings returns sorted evidence with the context's sightings. It does not change ev.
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

// contested reports whether somebody who came over the line may have been near an event on a party's ground: an honest
// nation saw an intruder, or may have seen one in sightings that are missing.
func (j *Judge) contested(ev []*event.Evidence, c *Context, e *event.Event, party treaty.Party, w treaty.Watch) bool {
	near := plotsWithin(ev, e, groundSight)
	saw := j.movers.IntruderWitnesses(c.withSightings(near), e, j.accord.Party(party))
	return c.SightingsMissing || w.Honest(union(saw, c.lacking(event.OnGround, e, event.SightingLookback, groundSight))) > 0
}

// union returns the distinct nations of two lists.
func union(a, b []treaty.Nation) []treaty.Nation {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b))))
}

// apart returns the distance between two places on the ground, in metres.
func apart(a, b treaty.Position) float64 {
	a.HAEmm, b.HAEmm = 0, 0
	v := ground.ECEF(a).Sub(ground.ECEF(b))
	return num.Norm3(v[0], v[1], v[2])
}
