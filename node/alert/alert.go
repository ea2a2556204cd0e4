package alert

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/internal/sleep"
)

// Config configures an Alerter.
type Config struct {
	// File is the path of the file that stores the sent alerts and the undelivered events. FS is its file system; nil
	// means that of the operating system.
	File string
	FS   vfs.FS
	// Source and Nation identify this node in its alerts.
	Source, Nation string
	// Exercise labels all alerts as part of an exercise.
	Exercise bool
	// FromBackup means that File may be outdated. Each fault and task in it is then sent again if it is present.
	FromBackup bool
	// Receivers get every alert. Their names must be distinct.
	Receivers []Receiver
	Log       *slog.Logger
}

// Receiver is a destination of alerts, which it gets as CloudEvents. Callers make one delivery at a time.
type Receiver interface {
	Name() string
	// Deliver sends a CloudEvent in JSON, and returns nil if it was accepted.
	Deliver(ctx context.Context, event []byte) error
}

// Alerter notifies receivers of the node's conditions (faults, tasks and news). It is safe for concurrent use.
type Alerter struct {
	cfg     Config
	started time.Time
	wake    map[string]chan struct{} // by receiver

	mu        sync.Mutex // guards the remaining fields and the file
	journal   *journal
	presences map[conditionKey]presence
	failing   map[string]failure // by receiver
	unsaved   bool               // the file could not be written
}

// failure describes a receiver's current series of failed deliveries.
type failure struct {
	since time.Time
	err   string
}

// Status describes the delivery of alerts.
type Status struct {
	Receivers []string `json:"receivers"`
	Waiting   int      `json:"waiting"` // the events that some receiver has not accepted
	// Failing is when the longest current series of failed deliveries to one receiver began, or zero if none is
	// failing. Error names that receiver and its last error.
	Failing time.Time `json:"failing_since,omitzero"`
	Error   string    `json:"error,omitempty"`
}

// New returns an Alerter with its stored state. It delivers nothing until Run is called.
func New(cfg Config) (*Alerter, error) {
	if cfg.FS == nil {
		cfg.FS = vfs.Default
	}
	b, err := openJournal(cfg.FS, cfg.File)
	if err != nil {
		return nil, err
	}
	a := &Alerter{
		cfg: cfg, started: time.Now(), wake: map[string]chan struct{}{}, journal: b,
		presences: map[conditionKey]presence{}, failing: map[string]failure{},
	}
	for _, r := range cfg.Receivers {
		if a.wake[r.Name()] != nil {
			return nil, fmt.Errorf("alerts: two receivers are called %s", r.Name())
		}
		a.wake[r.Name()] = make(chan struct{}, 1)
	}
	// Drop the deliveries to receivers that are no longer configured.
	for i := range b.Out {
		b.Out[i].To = slices.DeleteFunc(b.Out[i].To, func(to string) bool { return a.wake[to] == nil })
	}
	b.dropDelivered()
	if cfg.FromBackup && len(b.Sent) > 0 {
		for i := range b.Sent {
			b.Sent[i].Restored = b.Sent[i].Condition.Class != News
		}
		a.save()
	}
	return a, nil
}

// dropDelivered removes the events that all receivers have accepted.
func (b *journal) dropDelivered() {
	b.Out = slices.DeleteFunc(b.Out, func(o outgoing) bool { return len(o.To) == 0 })
}

// Take compares the node's current conditions with the alerts that were already sent. For each new condition and each
// fault or task that has ended, it stores an event, which Run then delivers.
func (a *Alerter) Take(now time.Time, conditions []Condition) {
	a.mu.Lock()
	defer a.mu.Unlock()
	changes := a.journal.compare(now, a.started, conditions, a.presences)
	if len(changes) == 0 {
		return
	}
	var to []string
	for _, r := range a.cfg.Receivers {
		to = append(to, r.Name())
	}
	for _, c := range changes {
		id, raw := a.cfg.event(c.Condition, c.over, now)
		a.journal.Out = append(a.journal.Out, outgoing{id, raw, slices.Clone(to), c.key()})
	}
	a.save()
	for _, w := range a.wake {
		select {
		case w <- struct{}{}:
		default:
		}
	}
}

// save writes the journal. A failure is only logged, because an alert about a full disk must still be sent, even at the
// risk of a duplicate after a restart.
func (a *Alerter) save() {
	err := a.journal.save(a.cfg.FS, a.cfg.File)
	if err != nil && !a.unsaved {
		a.cfg.Log.Error("after a restart alerts may be sent again", slog.Any("error", err))
	}
	a.unsaved = err != nil
}

// Status returns the current state of delivery.
func (a *Alerter) Status() Status {
	a.mu.Lock()
	defer a.mu.Unlock()
	s := Status{Waiting: len(a.journal.Out)}
	for _, r := range a.cfg.Receivers {
		s.Receivers = append(s.Receivers, r.Name())
		if f, ok := a.failing[r.Name()]; ok && (s.Failing.IsZero() || f.since.Before(s.Failing)) {
			s.Failing, s.Error = f.since, r.Name()+": "+f.err
		}
	}
	return s
}

// The bounds of the backoff after a failed delivery.
const (
	minBackoff = time.Second
	maxBackoff = 5 * time.Minute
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

// serve delivers events to one receiver, those of each condition in their order. A refused event delays only the later
// ones of its condition. Refused events are offered again in rounds: after a growing pause, or after a success.
func (a *Alerter) serve(ctx context.Context, r Receiver) {
	var pause time.Duration
	var retry <-chan time.Time
	lastOffer := map[conditionKey]int{} // for each condition that waits, the round in which it was last refused
	for round := 1; ctx.Err() == nil; {
		o, ok := a.next(r.Name(), lastOffer, round)
		if !ok {
			if len(lastOffer) == 0 {
				pause, retry = 0, nil
			} else if retry == nil {
				pause = min(max(2*pause, minBackoff), maxBackoff)
				retry = time.After(pause)
			}
			select {
			case <-ctx.Done():
			case <-a.wake[r.Name()]:
			case <-retry:
				retry, round = nil, round+1
			}
			continue
		}
		err := deliver(ctx, r, o.Event)
		a.recordResult(r.Name(), o.ID, err)
		if err == nil {
			delete(lastOffer, o.condition)
			round++
			continue
		}
		lastOffer[o.condition] = round
		a.cfg.Log.Warn("an alert was not delivered; retrying", slog.String("receiver", r.Name()),
			slog.String("event", o.ID), slog.Any("error", err))
		if refusal, ok := errors.AsType[*retryAfterError](err); ok { // the receiver wants no event until then
			sleep.For(ctx, min(max(refusal.after, minBackoff), maxBackoff))
			round++
		}
	}
}

// next returns the event that the receiver is offered next. Of the first event of each condition, it is the one that
// was refused longest ago or never, unless it was refused in this round.
func (a *Alerter) next(to string, lastOffer map[conditionKey]int, round int) (next outgoing, ok bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, o := range a.journal.Out {
		if last := lastOffer[o.condition]; last < round && slices.Contains(o.To, to) {
			next, ok, round = o, true, last
		}
	}
	return next, ok
}

// recordResult records the outcome of a delivery.
func (a *Alerter) recordResult(to, id string, err error) {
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
	if i := slices.IndexFunc(a.journal.Out, func(o outgoing) bool { return o.ID == id }); i >= 0 {
		a.journal.Out[i].To = slices.DeleteFunc(a.journal.Out[i].To, func(r string) bool { return r == to })
		a.journal.dropDelivered()
	}
	a.save()
}

const (
	// deliveryTimeout bounds one delivery. shutdownGrace is the time that a delivery gets to finish when the node
	// stops, because an interrupted delivery would be repeated.
	deliveryTimeout = 30 * time.Second
	shutdownGrace   = 3 * time.Second
)

// Try sends a test event to a receiver.
func Try(ctx context.Context, r Receiver, nation string) error { return deliver(ctx, r, Trial(nation)) }

func deliver(ctx context.Context, r Receiver, event []byte) error {
	delivery, cancel := context.WithTimeout(context.WithoutCancel(ctx), deliveryTimeout)
	defer cancel()
	defer context.AfterFunc(ctx, func() { time.AfterFunc(shutdownGrace, cancel) })()
	return r.Deliver(delivery, event)
}
