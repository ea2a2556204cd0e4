package alert

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"
)

// Config is what an Alerter needs. Fields without a word on defaults are required.
type Config struct {
	// File keeps what was told.
	File string
	// Source names this node in its events, and Nation whose it is.
	Source, Nation string
	// Exercise marks events of an exercise.
	Exercise bool
	// Receivers are told; each has a name of its own.
	Receivers []Receiver
	Log       *slog.Logger
}

// Receiver takes events. Who starts to use one runs one delivery at a time.
type Receiver interface {
	Name() string
	// Deliver hands over a CloudEvent in JSON. nil: it was taken.
	Deliver(ctx context.Context, event []byte) error
}

// Alerter tells conditions to receivers. Safe for concurrent use.
type Alerter struct {
	cfg     Config
	started time.Time
	wake    map[string]chan struct{} // by receiver

	mu      sync.Mutex // guards what follows, and the file
	book    *book
	sights  map[name]sight
	failing map[string]failure // by receiver
	unsaved bool               // the file could not be written
}

// failure is that a receiver takes nothing.
type failure struct {
	since time.Time
	err   string
}

// Status is how the alerts are.
type Status struct {
	Receivers []string `json:"receivers"`
	Waiting   int      `json:"waiting"` // events that some receiver has not taken
	// Failing is since when a receiver has refused all; Error is its last answer.
	Failing time.Time `json:"failing_since,omitzero"`
	Error   string    `json:"error,omitempty"`
}

// New reads what was told before. Nothing runs before Run.
func New(cfg Config) (*Alerter, error) {
	b, err := openBook(cfg.File)
	if err != nil {
		return nil, err
	}
	a := &Alerter{
		cfg: cfg, started: time.Now(), wake: map[string]chan struct{}{}, book: b, sights: map[name]sight{},
		failing: map[string]failure{},
	}
	for _, r := range cfg.Receivers {
		if a.wake[r.Name()] != nil {
			return nil, fmt.Errorf("alerts: two receivers are called %s", r.Name())
		}
		a.wake[r.Name()] = make(chan struct{}, 1)
	}
	// What waits for a receiver that was taken out of the configuration waits for nobody.
	for i := range b.Out {
		b.Out[i].To = slices.DeleteFunc(b.Out[i].To, func(to string) bool { return a.wake[to] == nil })
	}
	b.tidy()
	return a, nil
}

// tidy forgets events that all have taken.
func (b *book) tidy() {
	b.Out = slices.DeleteFunc(b.Out, func(o outgoing) bool { return len(o.To) == 0 })
}

// Take compares the conditions of this moment with what was told, and writes down what is new before anybody hears of
// it.
func (a *Alerter) Take(now time.Time, conditions []Condition) {
	a.mu.Lock()
	defer a.mu.Unlock()
	changes := a.book.compare(now, a.started, conditions, a.sights)
	if len(changes) == 0 {
		return
	}
	var to []string
	for _, r := range a.cfg.Receivers {
		to = append(to, r.Name())
	}
	for _, c := range changes {
		id, raw := a.cfg.event(c.Condition, c.over, now)
		a.book.Out = append(a.book.Out, outgoing{id, raw, slices.Clone(to)})
	}
	a.save()
	for _, w := range a.wake {
		select {
		case w <- struct{}{}:
		default:
		}
	}
}

// save writes the book down. That the disk is full must be told all the same, and perhaps again after a restart.
func (a *Alerter) save() {
	err := a.book.save(a.cfg.File)
	if err != nil && !a.unsaved {
		a.cfg.Log.Error("after a restart alerts may be sent again", slog.Any("error", err))
	}
	a.unsaved = err != nil
}

// Status says how the alerts are.
func (a *Alerter) Status() Status {
	a.mu.Lock()
	defer a.mu.Unlock()
	s := Status{Waiting: len(a.book.Out)}
	for _, r := range a.cfg.Receivers {
		s.Receivers = append(s.Receivers, r.Name())
		if f, ok := a.failing[r.Name()]; ok && (s.Failing.IsZero() || f.since.Before(s.Failing)) {
			s.Failing, s.Error = f.since, r.Name()+": "+f.err
		}
	}
	return s
}

// Pauses after a delivery that failed.
const (
	firstPause = time.Second
	longPause  = 5 * time.Minute
)

// Run delivers until ctx ends.
func (a *Alerter) Run(ctx context.Context) error {
	var all sync.WaitGroup
	for _, r := range a.cfg.Receivers {
		all.Go(func() { a.serve(ctx, r) })
	}
	all.Wait()
	return nil
}

// serve hands one receiver its events, one by one. After one that it did not take, the next one's turn comes: what it
// will never take holds up nothing else.
func (a *Alerter) serve(ctx context.Context, r Receiver) {
	var pause time.Duration
	last := ""
	for ctx.Err() == nil {
		o, ok := a.next(r.Name(), last)
		if !ok {
			select {
			case <-ctx.Done():
				return
			case <-a.wake[r.Name()]:
				continue
			}
		}
		last = o.ID
		err := deliver(ctx, r, o.Event)
		if err == nil {
			pause = 0
		}
		if a.done(r.Name(), o.ID, err); err == nil {
			continue
		}
		pause *= 2
		if wish, ok := errors.AsType[*notBefore](err); ok {
			pause = wish.after
		}
		pause = min(max(pause, firstPause), longPause)
		a.cfg.Log.Warn("an alert was not delivered; retrying", slog.String("receiver", r.Name()),
			slog.String("event", o.ID), slog.Any("error", err),
			slog.Duration("in", pause))
		select {
		case <-ctx.Done():
			return
		case <-time.After(pause):
		}
	}
}

// next is the event that a receiver gets after another one, in turn.
func (a *Alerter) next(to, last string) (o outgoing, ok bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	from := 1 + slices.IndexFunc(a.book.Out, func(o outgoing) bool { return o.ID == last })
	for i := range a.book.Out {
		if o := a.book.Out[(from+i)%len(a.book.Out)]; slices.Contains(o.To, to) {
			return o, true
		}
	}
	return o, false
}

// done notes what became of a delivery.
func (a *Alerter) done(to, id string, err error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if err != nil {
		f, ok := a.failing[to]
		if !ok {
			f.since = time.Now()
		}
		f.err = err.Error()
		a.failing[to] = f
		return
	}
	delete(a.failing, to)
	if i := slices.IndexFunc(a.book.Out, func(o outgoing) bool { return o.ID == id }); i >= 0 {
		a.book.Out[i].To = slices.DeleteFunc(a.book.Out[i].To, func(r string) bool { return r == to })
		a.book.tidy()
	}
	a.save()
}

const (
	// within is how long one delivery may take, and lastWords how long it may go on when the node stops: what is cut
	// off would come twice.
	within    = 30 * time.Second
	lastWords = 3 * time.Second
)

// Try hands a receiver an event that says nothing but that events arrive.
func Try(ctx context.Context, r Receiver, nation string) error { return deliver(ctx, r, Trial(nation)) }

func deliver(ctx context.Context, r Receiver, event []byte) error {
	under, cancel := context.WithTimeout(context.WithoutCancel(ctx), within)
	defer cancel()
	defer context.AfterFunc(ctx, func() { time.AfterFunc(lastWords, cancel) })()
	return r.Deliver(under, event)
}
