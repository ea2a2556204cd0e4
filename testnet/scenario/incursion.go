package scenario

import (
	"cmp"
	"slices"
	"time"

	"truceline/internal/wgs84"
	"truceline/treaty"
)

// KindIncursion is the crossing of the line by a group of vehicles or people. Only a scenario that is played Under an
// accord with a clause on incursions has such events.
const KindIncursion Kind = "incursion"

const (
	// An incursion is at least minGroup vehicles, or as many people, that go groupDepthM beyond the line within
	// groupWidthM of the first.
	minGroup                 = 3
	groupDepthM, groupWidthM = 250, 2500
	// groupLead is how much earlier a verdict may date an incursion: walkers enter a buffer long before the line.
	groupLead = 30 * time.Minute
)

// recordIncursions adds a true event for each group that crosses the line. The single acts of its unmarked members then
// need no verdicts.
func (p *player) recordIncursions() {
	if a := p.s.Terms.inForce; a == nil || !a.Forbids(treaty.ActIncursion) {
		return
	}
	for _, group := range p.crossingGroups() {
		people := 0
		for _, c := range group {
			if c.Kind == MoverPerson {
				people++
			}
		}
		if max(people, len(group)-people) < minGroup {
			continue
		}
		for i := range p.truth {
			e := &p.truth[i]
			e.inGroup = e.inGroup ||
				slices.ContainsFunc(group, func(c crosser) bool { return c.Unmarked && c.ID == e.ID })
		}
		p.recordAct(group[0].mover, KindIncursion, group[0].crosses, ExpectOpen)
		e := &p.truth[len(p.truth)-1]
		e.ID, e.CameFrom = e.ID+"-incursion", e.Party
	}
}

// A crosser is a mover with the time and place at which it crosses the line.
type crosser struct {
	*mover
	crosses time.Duration
	place   treaty.Position
}

// crossingGroups groups the movers that cross the line by side and place. Each group is in order of time.
func (p *player) crossingGroups() (groups [][]crosser) {
	var all []crosser
	for _, m := range p.movers {
		if at, depth := p.penetration(m, 0, 0); m.Kind != MoverDrone && at > 0 && depth > groupDepthM {
			place, _ := m.where(at)
			all = append(all, crosser{m, at, p.s.Terms.at(place)})
		}
	}
	slices.SortStableFunc(all, func(a, b crosser) int { return cmp.Compare(a.crosses, b.crosses) })
	for _, c := range all {
		i := slices.IndexFunc(groups, func(g []crosser) bool {
			return g[0].Side == c.Side && wgs84.Apart(g[0].place, c.place) <= groupWidthM
		})
		if i < 0 {
			i, groups = len(groups), append(groups, nil)
		}
		groups[i] = append(groups[i], c)
	}
	return groups
}

// sparesDefender reports whether a verdict names nobody because of contested ground, and the other party has really
// begun an incursion.
func sparesDefender(truth []Event, e *Event, v *Judged) bool {
	return v.Contested && slices.ContainsFunc(truth, func(in Event) bool {
		return in.Kind == KindIncursion && in.Party != e.Party && in.Time.Add(-groupLead) <= e.Time
	})
}
