package sight

import (
	"cmp"
	"slices"
	"time"

	"truceline/attribution/event"
	"truceline/treaty"
)

const (
	// Ground is contested within contestedRadius metres of where an intruder was seen, for contestedFor.
	contestedRadius, contestedFor = 500, 30 * time.Minute
	// intruderReach is how far from a shot people and vehicles are followed, metres.
	intruderReach = 10_000
	// A track that begins less than borderStrip metres inside a party's ground and leads leastAdvance metres further
	// in may have come over the line unseen.
	borderStrip, leastAdvance = 1000, 50
	// A track continues an intruder's if it begins within rejoinRadius metres of it and at most rejoinWithin later.
	rejoinRadius, rejoinWithin = 150, 5 * time.Minute
	// maxIntruders bounds the tracks of one nation's intruders that later tracks are compared with.
	maxIntruders = 64
)

// Intruders returns how many nations saw a person or a vehicle near a shot that had come over the line onto a party's
// ground. party is an index into the accord's parties.
func (j *Finder) Intruders(ev []*event.Evidence, shot *event.Event, party int) (nations int) {
	var seen []*event.Evidence
	for _, e := range ev {
		d, age := e.Detection, shot.Time.Sub(e.Detection.Time.Value)
		onGround := d.Class == treaty.ClassPerson || d.Class == treaty.ClassVehicle || d.Class == treaty.ClassTank
		if onGround && !selfReported(d) && event.Counts(j.accord, d) && age >= -targetAfter && age <= contestedFor {
			seen = append(seen, e)
		}
	}
	if len(seen) == 0 {
		return 0
	}
	s := j.surroundingsOf(shot, party)
	for _, n := range s.tracks(seen, intruderReach, func(*plot) int { return 0 }) {
		if s.contested(n.tracks, j.accord.Parties[1-party].Code) {
			nations++
		}
	}
	return nations
}

// contested reports whether some tracks show an intruder of the enemy near the shot.
func (s *surroundings) contested(tracks []*track, enemy treaty.Party) bool {
	slices.SortStableFunc(tracks, func(a, b *track) int { return cmp.Compare(a.plots[0].t, b.plots[0].t) })
	var intruders []*track
	for _, tr := range tracks {
		if !s.cameOver(tr, enemy) && !slices.ContainsFunc(intruders, tr.continues) {
			continue
		}
		if slices.ContainsFunc(tr.plots, func(p plot) bool { return s.near(&p, contestedRadius) && s.depth(&p) > 0 }) {
			return true
		}
		intruders = append(intruders[max(0, len(intruders)-maxIntruders):], tr)
	}
	return false
}

// cameOver reports whether a track ends on the party's ground, or visits it, and began on the enemy's or bears the
// enemy's markings.
func (s *surroundings) cameOver(tr *track, enemy treaty.Party) bool {
	start := s.depth(&tr.plots[0])
	return slices.ContainsFunc(tr.plots, func(p plot) bool {
		if start >= borderStrip && p.owner != enemy {
			return false
		}
		depth := s.depth(&p)
		return depth > 0 && (p.owner == enemy || start < 0 || depth-start >= leastAdvance)
	})
}

// continues reports whether a track may be an earlier one, lost and found again.
func (tr *track) continues(earlier *track) bool {
	first := &tr.plots[0]
	return slices.ContainsFunc(earlier.plots, func(p plot) bool {
		return event.Within(first.t, p.t, rejoinWithin) && first.distance(p.at) <= rejoinRadius
	})
}
