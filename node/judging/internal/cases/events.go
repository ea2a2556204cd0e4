package cases

import (
	"maps"
	"slices"
	"time"

	"truceline/attribution"
	"truceline/treaty"
)

type event = attribution.Event

// Phase is the stage of an event, by the evidence that has been searched.
type Phase uint8

// The phases of an event.
const (
	Growing  Phase = iota // a sensor may yet hear it
	Complete              // no sensor can hear it any more
	LastLook              // it is about to leave the live search
)

// Durations in ledger time that the rules share with the driver's search.
const (
	// SoundTravel is how long a sound can be under way: 15 km take 45 s, and a blast is heard no farther.
	SoundTravel = 50 * time.Second
	// MaxAhead is how far beyond the end of its window a detection may be dated and still be searched.
	MaxAhead = time.Minute
	// LastLookAge is the age at which an event enters LastLook. It exceeds attribution.LandingWait.
	LastLookAge = 130 * time.Second
	// LiveDepth is the age up to which the live search finds an event. With it, live searches may begin 100 s apart
	// before a minute must be searched again from the disk.
	LiveDepth = 210 * time.Second
	// SearchLead is how long before its oldest event a search holds evidence. It covers SoundTravel, and the flight of
	// another weapon's round that would explain a landing.
	SearchLead = time.Minute
	// EvidenceDepth is the age up to which the live search holds evidence.
	EvidenceDepth = LiveDepth + SearchLead
)

// look is the state of an event when the machine last considered it.
type look struct {
	phase    Phase
	arrivals int
}

// passedOver records why an event was not proposed.
type passedOver struct {
	look
	awaitsPhase   bool // it may be proposed in its next phase
	awaitsPassage bool // or after the verdict on a passage
}

// events holds the result of the last search. A pointer into list identifies an event until the next search.
type events struct {
	list        []event              // sorted by time
	byMember    map[treaty.Ref][]int // indexes into list
	assessments map[*event]Assessment
	passed      map[*event]passedOver
	settledAt   map[treaty.Ref]time.Time // by eventKey
}

func newEvents() *events {
	return &events{assessments: map[*event]Assessment{}, settledAt: map[treaty.Ref]time.Time{}}
}

// eventKey identifies an event across searches by its least member.
func eventKey(e *event) treaty.Ref { return slices.MinFunc(e.Members, treaty.Ref.Compare) }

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
			wasPassed[eventKey(e)] = e
		}
	}
	passed, present := map[*event]passedOver{}, map[treaty.Ref]bool{}
	es.byMember = map[treaty.Ref][]int{}
	for i := range list {
		e := &list[i]
		present[eventKey(e)] = true
		if old := wasPassed[eventKey(e)]; old != nil && !changed(old, e, es.passed[old].look) {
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

// changed reports whether an event has other evidence than before. A growing event gains arrivals with every search,
// so it must have a quarter more.
func changed(old, e *event, last look) bool {
	if last.phase == Growing && 4*len(e.Members) < 5*last.arrivals {
		return false
	}
	return !slices.Equal(old.Members, e.Members) || !slices.Equal(old.Corroborating, e.Corroborating) ||
		!slices.Equal(old.Tracks, e.Tracks)
}

// PhaseAt returns the phase of an event once all evidence until a time has been searched.
func PhaseAt(e *attribution.Event, searched treaty.Time) Phase {
	switch {
	case e.LatestArrival > searched:
		return Growing
	case e.Time.Add(LastLookAge) > searched:
		return Complete
	}
	return LastLook
}

func (m *Machine) phase(e *event) Phase { return PhaseAt(e, m.view.Searched()) }

func (m *Machine) look(e *event) look { return look{m.phase(e), len(e.Members)} }
