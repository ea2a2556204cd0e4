package cases

import (
	"maps"
	"slices"
	"time"

	"truceline/attribution"
	attrevent "truceline/attribution/event"
	"truceline/node/judging/search"
	"truceline/treaty"
)

type event = attribution.Event

// passedOver describes an event that was found unfit to propose. It holds the event's phase and size at that moment,
// and the changes that could make the event fit.
type passedOver struct {
	search.AssessedState
	awaitsPhase      bool // the event may become fit to propose in its next search.Phase
	dependsOnPassage bool // the event may be proposed once a passage has a verdict
}

// events holds the result of the last search. A pointer into the field `list` identifies an event until the next
// search.
type events struct {
	list        []event            // sorted by time
	byMember    attrevent.RefIndex // maps a detection to the events that contain it, as indexes into es.list
	assessments map[*event]Assessment
	passed      map[*event]passedOver
	settledAt   map[treaty.Ref]time.Time // when each event first became fit to propose, by search.Key
}

func newEvents() *events {
	return &events{assessments: map[*event]Assessment{}, settledAt: map[treaty.Ref]time.Time{}}
}

// onEvents stores the result of a search, omitting the events outside the period that this accord judges.
func (m *Machine) onEvents(found []event) {
	term := m.view.Term()
	m.events.replace(slices.DeleteFunc(slices.Clone(found), func(e event) bool { return !term.judges(e.Time) }))
	m.queue.forgetEvents()
	clear(m.subjects)
	clear(m.proposals)
	m.waits.Reconsider = true
}

// replace installs the events of a new search, and discards all cached assessments. An event that was found unfit to
// propose keeps that mark, unless its evidence has changed.
func (es *events) replace(list []event) {
	wasPassed := map[treaty.Ref]*event{}
	for i := range es.list {
		e := &es.list[i]
		if _, ok := es.passed[e]; ok {
			wasPassed[search.Key(e)] = e
		}
	}
	passed, present := map[*event]passedOver{}, map[treaty.Ref]bool{}
	for i := range list {
		e := &list[i]
		present[search.Key(e)] = true
		if old := wasPassed[search.Key(e)]; old != nil && !search.Changed(old, e, es.passed[old].AssessedState) {
			passed[e] = es.passed[old]
		}
	}
	es.byMember = attrevent.NewRefIndex(func(yield func(treaty.Ref, int) bool) {
		for i := range list {
			for _, r := range list[i].Members {
				if !yield(r, i) {
					return
				}
			}
		}
	})
	es.list, es.passed = list, passed
	maps.DeleteFunc(es.settledAt, func(key treaty.Ref, _ time.Time) bool { return !present[key] })
	clear(es.assessments)
}

func (m *Machine) phase(e *event) search.Phase { return search.PhaseAt(e, m.view.Searched()) }

func (m *Machine) look(e *event) search.AssessedState {
	return search.AssessedState{Phase: m.phase(e), Arrivals: len(e.Members), Second: e.Absence != nil}
}
