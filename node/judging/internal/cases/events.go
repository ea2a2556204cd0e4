package cases

import (
	"maps"
	"slices"
	"time"

	"truceline/attribution"
	"truceline/node/judging/search"
	"truceline/treaty"
)

type event = attribution.Event

// passedOver records why an event was not proposed.
type passedOver struct {
	search.Look
	awaitsPhase   bool // it may be proposed in its next phase
	awaitsPassage bool // or after the verdict on a passage
}

// events holds the result of the last search. A pointer into list identifies an event until the next search.
type events struct {
	list        []event              // sorted by time
	byMember    map[treaty.Ref][]int // indexes into list
	assessments map[*event]Assessment
	passed      map[*event]passedOver
	settledAt   map[treaty.Ref]time.Time // by search.Key
}

func newEvents() *events {
	return &events{assessments: map[*event]Assessment{}, settledAt: map[treaty.Ref]time.Time{}}
}

// onEvents takes in the result of a search, without the events that another accord judges.
func (m *Machine) onEvents(found []event) {
	term := m.view.Term()
	m.events.replace(slices.DeleteFunc(slices.Clone(found), func(e event) bool { return !term.judges(e.Time) }))
	clear(m.subjects)
	clear(m.proposals)
	m.waits.Reconsider = true
}

// replace discards the assessments of the old events. An event stays passed over unless it has changed.
func (es *events) replace(list []event) {
	wasPassed := map[treaty.Ref]*event{}
	for i := range es.list {
		e := &es.list[i]
		if _, ok := es.passed[e]; ok {
			wasPassed[search.Key(e)] = e
		}
	}
	passed, present := map[*event]passedOver{}, map[treaty.Ref]bool{}
	es.byMember = map[treaty.Ref][]int{}
	for i := range list {
		e := &list[i]
		present[search.Key(e)] = true
		if old := wasPassed[search.Key(e)]; old != nil && !search.Changed(old, e, es.passed[old].Look) {
			passed[e] = es.passed[old]
		}
		for _, r := range e.Members {
			es.byMember[r] = append(es.byMember[r], i)
		}
	}
	es.list, es.passed = list, passed
	maps.DeleteFunc(es.settledAt, func(key treaty.Ref, _ time.Time) bool { return !present[key] })
	clear(es.assessments)
}

func (m *Machine) phase(e *event) search.Phase { return search.PhaseAt(e, m.view.Searched()) }

func (m *Machine) look(e *event) search.Look {
	return search.Look{Phase: m.phase(e), Arrivals: len(e.Members)}
}
