package sim

import (
	"slices"
	"sync"
	"time"

	"truceline/treaty"
)

// agenda runs tasks at their times, one after another, in the goroutine that calls runUntil.
type agenda struct {
	mu    sync.Mutex
	tasks []task        // sorted by time, and then in the order of their addition
	added chan struct{} // wakes runUntil
}

type task struct {
	at treaty.Time
	do func()
}

func newAgenda() *agenda { return &agenda{added: make(chan struct{}, 1)} }

// add schedules a task. Any goroutine may call it.
func (a *agenda) add(at treaty.Time, do func()) {
	a.mu.Lock()
	defer a.mu.Unlock()
	i := slices.IndexFunc(a.tasks, func(t task) bool { return t.at > at })
	if i < 0 {
		i = len(a.tasks)
	}
	a.tasks = slices.Insert(a.tasks, i, task{at, do})
	select {
	case a.added <- struct{}{}:
	default:
	}
}

// runUntil runs the tasks that are due up to the given time, and returns at that time.
func (a *agenda) runUntil(end treaty.Time) {
	for {
		now, next := treaty.TimeOf(time.Now()), task{at: end}
		a.mu.Lock()
		if len(a.tasks) > 0 && a.tasks[0].at <= max(end, now) {
			if next = a.tasks[0]; next.at <= now {
				a.tasks = a.tasks[1:]
			}
		}
		a.mu.Unlock()
		switch {
		case next.at > now:
			select {
			case <-time.After(next.at.Sub(now)):
			case <-a.added:
			}
		case next.do == nil:
			return
		default:
			next.do()
		}
	}
}
