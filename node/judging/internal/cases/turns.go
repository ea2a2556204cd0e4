package cases

import (
	"slices"

	"truceline/treaty"
)

// assessQueue holds the events whose assessment the machine needs. Areas take turns, so that a flood of events in one
// delays each assessment in another by only one of its own (rule S8 in doc.go).
type assessQueue struct {
	areas   []*areaQueue // the area whose turn is next comes first
	waiting map[*event]bool
	running map[*event]*groundsChanged
}

// areaQueue holds the waiting events of one area, in the order of their requests.
type areaQueue struct {
	area   treaty.Area
	events []*event
}

// groundsChanged records what has arrived since an assessment began, and may make its result stale.
type groundsChanged struct{ passage, predecessor bool }

func newAssessQueue() *assessQueue {
	return &assessQueue{waiting: map[*event]bool{}, running: map[*event]*groundsChanged{}}
}

func (q *assessQueue) has(e *event) bool { return q.waiting[e] || q.running[e] != nil }

func (q *assessQueue) push(e *event, area treaty.Area) {
	i := slices.IndexFunc(q.areas, func(a *areaQueue) bool { return a.area == area })
	if i < 0 {
		i, q.areas = len(q.areas), append(q.areas, &areaQueue{area: area})
	}
	q.areas[i].events, q.waiting[e] = append(q.areas[i].events, e), true
}

// pop returns the next event, or nil. Its area moves to the end of the order.
func (q *assessQueue) pop() *event {
	i := slices.IndexFunc(q.areas, func(a *areaQueue) bool { return len(a.events) > 0 })
	if i < 0 {
		return nil
	}
	a := q.areas[i]
	e := a.events[0]
	a.events, q.areas = a.events[1:], append(slices.Delete(q.areas, i, i+1), a)
	delete(q.waiting, e)
	return e
}

// forgetEvents empties the queue, and keeps the order of the turns.
func (q *assessQueue) forgetEvents() {
	for _, a := range q.areas {
		a.events = nil
	}
	clear(q.waiting)
	clear(q.running)
}

// requestAssessment queues the assessment of e, unless it is waiting or running.
func (m *Machine) requestAssessment(e *event) {
	if !m.queue.has(e) {
		m.queue.push(e, m.cfg.Net.Watches.AreaOf(e.Position, e.Time))
	}
}

// startAssessments emits up to n Assess effects. It drops the request for an event whose notices and accords are not
// all known yet, since the next Tick or Reconsider repeats it.
func (m *Machine) startAssessments(n int) {
	for n > 0 {
		e := m.queue.pop()
		if e == nil {
			return
		}
		if grounds, ok := m.grounds(e.Time); ok {
			m.queue.running[e] = new(groundsChanged)
			m.emit(Assess{Event: e, Grounds: grounds, Phase: m.phase(e)})
			n--
		}
	}
}
