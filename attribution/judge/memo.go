package judge

import (
	"reflect"

	"truceline/attribution/event"
	"truceline/treaty"
)

// Memo caches what assessments in one Scene learn about other blasts: in a barrage, every shot asks about the same
// ones. It changes no result. The zero value is ready for use. It is not safe for concurrent use.
type Memo struct {
	scene               *Scene
	neighbours          byEvent[neighbour]
	landedOn, trackedOn byEvent[treaty.Party] // results of landedOn, without and with a track that leads to the blast
}

// forScene returns m, emptied if it was filled for another scene. If m is nil, it returns a new Memo.
func (m *Memo) forScene(s *Scene) *Memo {
	if m == nil {
		m = new(Memo)
	}
	if m.scene != s {
		*m = Memo{s, byEvent[neighbour]{}, byEvent[treaty.Party]{}, byEvent[treaty.Party]{}}
	}
	return m
}

// byEvent caches a function of an event, keyed by the event's time.
type byEvent[T any] map[treaty.Time]struct {
	event  *event.Event
	result T
}

// get returns compute(e), which must depend on nothing but e and the Scene.
func (m byEvent[T]) get(e *event.Event, compute func(*event.Event) T) T {
	known := m[e.Time]
	if !reflect.DeepEqual(known.event, e) {
		known.event, known.result = new(*e), compute(e)
		m[e.Time] = known
	}
	return known.result
}
