package sound

import (
	"slices"

	"truceline/attribution/event"
	"truceline/treaty"
)

// reviewCells bounds the grid of a review, which looks at one event only.
const reviewCells = 1500

// Review finds one event again, in the evidence of any set of nations.
type Review struct {
	*bundle
	event *event.Event
	leads []lead  // what may be fitted in some air
	gate  []gated // the sounds that may be fitted, in this air
	air   air

	// Doubted is set once a finding is made, to the shot that it is about: what is left to ask is whether it stands
	// without some nations.
	Doubted *Shot
	// ByEar says that the place is computed from arrivals alone.
	ByEar bool
	// Rounds says that what was heard of other rounds from the same place counts too.
	Rounds bool
}

// Review begins with an event that was found in some evidence.
func (m *PreparedEvidence) Review(e *event.Event) *Review {
	return &Review{bundle: m.bundle(e), event: e}
}

// Nations are all of whom there is evidence.
func (q *Review) Nations() []treaty.Nation { return q.nations }

// Find looks for the event in the evidence of the nations for which keep is true; nil where it is not there.
func (q *Review) Find(keep []bool) *Shot {
	gate, rounds := q.soundsNear(keep), 0
	if q.Rounds {
		gate, rounds = q.withRounds(keep, gate)
	}
	s := q.sceneOf(keep, q.withoutBorrowed(gate))
	s.rounds = rounds
	s.someLeftOut, s.soundOnly = q.Doubted != nil, q.ByEar
	var fs []found
	if s.someLeftOut {
		if f, ok := s.agreed(q.Doubted); ok {
			fs = append(fs, f)
		}
	}
	if fs == nil {
		fs = s.searchAll(reviewCells, 4)
	}
	bestShared := 0
	var best *found
	for i := range fs {
		shared := 0
		for _, p := range fs[i].fit.picks {
			if _, ok := slices.BinarySearchFunc(q.event.Members, s.ev[s.picks[p].ev].Ref, treaty.Ref.Compare); ok {
				shared++
			}
		}
		if shared > bestShared {
			bestShared, best = shared, &fs[i]
		}
	}
	if best == nil {
		f, ok := s.findAgain(q.event)
		if !ok || q.ByEar {
			return nil
		}
		return s.shot(&f)
	}
	s.place(best)
	return s.shot(best)
}

// withoutBorrowed drops the event's borrowed arrivals from runs that check a finding. The first run keeps them: they
// still help to place it.
func (q *Review) withoutBorrowed(gate []gated) []gated {
	if q.Doubted == nil || len(q.event.Borrowed) == 0 {
		return gate
	}
	return slices.DeleteFunc(slices.Clone(gate), func(g gated) bool {
		return slices.Contains(q.event.Borrowed, q.ev[q.sounds[g.sound].ev].Ref)
	})
}

// Earshot is how many nations could have heard the event, whoever says that he did: they have a sensor as near to it as
// a gun is heard. Who made an event up chose its place, its sound and his own sensors, not where the others stand.
func (q *Review) Earshot() (n int) { return q.earshot }

// Influential are the nations that may have swayed what was found: everybody whose evidence was looked at, not only
// those whose arrivals were used in the end, and also who told of the weather alone.
func (q *Review) Influential(o *Shot) []treaty.Nation {
	all := slices.Clone(o.s.nations)
	for n := range q.medians {
		if v := &q.medians[n]; v.warm || v.windy {
			all = append(all, q.nations[n])
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}
