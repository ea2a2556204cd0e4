package sight

import (
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/num"
	"truceline/treaty"
)

// Acts holds the forbidden acts that each nation saw by itself. It is immutable.
type Acts struct {
	seen       []Act
	ownerClues []sighting
	reports    []*event.Evidence // patrols' reports of weapons
	dropped    []treaty.Ref
}

// ActsIn tracks the objects in ev, and returns their forbidden acts.
func (j *Finder) ActsIn(ev []*event.Evidence) *Acts {
	a := new(Acts)
	a.seen, a.ownerClues, a.dropped = j.newActs(ev)
	for _, e := range ev {
		if e.Detection.NotFiring {
			a.reports = append(a.reports, e)
		}
	}
	return a
}

// Join returns the acts that several of the nations saw for which `counts` is true. It also returns the plots of the
// acts that were ignored because a size limit was reached.
func (j *Finder) Join(a *Acts, counts func(treaty.Nation) bool) (acts []*JointAct, dropped []treaty.Ref) {
	acts, dropped = j.groupActs(
		slices.DeleteFunc(slices.Clone(a.seen), func(a Act) bool { return !counts(a.Nation) }),
		slices.DeleteFunc(slices.Clone(a.ownerClues), func(m sighting) bool { return !counts(m.Nation) }))
	reports := slices.DeleteFunc(slices.Clone(a.reports), func(e *event.Evidence) bool { return !counts(e.Nation) })
	return append(acts, j.reportedWeapons(reports)...), slices.Concat(a.dropped, dropped)
}

// markingsReachM is the greatest distance from an act at which a sighting of markings may show the act's owner.
const markingsReachM = 10_000

// Leads returns the beginnings of the acts that may become a breach. That needs a sighting of markings.
func (j *Finder) Leads(a *Acts) (leads []event.Lead) {
	add := func(act *Act) {
		leads = append(leads, event.Lead{Ref: act.ref, Nation: act.Nation, Time: act.t, At: act.position()})
	}
	for i := range a.seen {
		act := &a.seen[i]
		marks := func(m sighting) bool {
			v := m.place.Sub(act.place)
			return v.Dot(v) <= num.Sq(markingsReachM)
		}
		if act.onset == seenToBegin && slices.ContainsFunc(a.ownerClues, marks) {
			add(act)
		}
	}
	return leads
}

// Reports returns the patrols' reports of forbidden weapons.
func (j *Finder) Reports(a *Acts) (leads []event.Lead) {
	for _, e := range a.reports {
		if act, ok := j.reportedAct(e); ok {
			leads = append(leads, event.Lead{Ref: e.Ref, Nation: e.Nation, Time: act.t, At: act.position()})
		}
	}
	return leads
}
