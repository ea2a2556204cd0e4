package judging

import (
	"context"
	"encoding/json"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"truceline/attribution/cover"
	"truceline/consensus/tally"
	"truceline/treaty"
)

// blindWatch feeds all nations' statuses to a cover.Monitor, on its own goroutine. Its time is that of the complete
// evidence, and not the clock, so a node that lags or is cut off takes no sensor for lost.
type blindWatch struct {
	cfg     *Config
	state   blindState
	savedAt treaty.Time // state.Next at the last write

	complete atomic.Int64 // the end of the last minute whose batches have all arrived or been given up
	wake     chan struct{}
	latest   atomic.Pointer[cover.Monitor] // an immutable copy for other goroutines; never nil
}

// blindState is the stored part of a blindWatch.
type blindState struct {
	Monitor cover.Monitor `json:"monitor"`
	Next    treaty.Time   `json:"next,omitzero"` // the start of the next minute to read
	// Inherited means that Monitor includes the state in which the preceding accord ended.
	Inherited bool `json:"inherited,omitempty"`
}

const (
	// blindSaveEvery is the longest time between two writes while no sector changes.
	blindSaveEvery = 10 * time.Minute
	// longestStep is the most by which evidence advances at once while the network and this node work.
	longestStep = 3 * time.Minute
)

func newBlindWatch(cfg *Config) *blindWatch {
	w := &blindWatch{cfg: cfg, wake: make(chan struct{}, 1)}
	w.latest.Store(new(cover.Monitor))
	return w
}

// BlindSectors returns the sectors that are blind now, or none outside the accord's term. It is safe for concurrent
// use.
func (p *Pipeline) BlindSectors() []cover.BlindSector {
	if now, end := p.cfg.Clock(), p.blind.termEnd(); now < p.cfg.Net.Accord.Founded || end != 0 && now >= end {
		return nil
	}
	return slices.Clone(p.blind.latest.Load().Sectors)
}

// termEnd returns when a successor takes over, or 0.
func (w *blindWatch) termEnd() (end treaty.Time) {
	w.cfg.Tally(func(s *tally.State) { end = w.cfg.successor(s).From })
	return end
}

// load restores the stored state. A corrupt value must not stop the node, so it is logged and ignored.
func (w *blindWatch) load() error {
	raw, err := w.cfg.Store.Blind()
	if err != nil || raw == nil {
		return err
	}
	if err := json.Unmarshal(raw, &w.state); err != nil {
		w.cfg.Log.Error("the blind sectors are corrupt on disk; sensors lost earlier raise no alarm",
			slog.Any("error", err))
		w.state = blindState{}
	}
	w.savedAt = w.state.Next
	w.latest.Store(w.state.Monitor.Clone())
	return nil
}

func minuteOf(t treaty.Time) treaty.Time { return t - t%treaty.Time(time.Minute) }

// completed notes that the evidence is complete through a window. It never blocks.
func (w *blindWatch) completed(through treaty.Window) {
	if end := int64(minuteOf(through.End(w.cfg.Net.Accord.Policy.Window()))); w.complete.Swap(end) != end {
		select {
		case w.wake <- struct{}{}:
		default:
		}
	}
}

func (w *blindWatch) run(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-w.wake:
		}
		if err := w.advance(ctx, treaty.Time(w.complete.Load())); err != nil {
			w.cfg.Log.Error("the blind sectors cannot be stored; a restart may forget them", slog.Any("error", err))
		}
	}
}

// advance reads the minutes of the accord's term up to the given time, and publishes and stores the result.
func (w *blindWatch) advance(ctx context.Context, until treaty.Time) error {
	net, s := w.cfg.Net, &w.state
	inherited := w.inherit(until)
	// After the restart of a handover, the successor may inherit the stored state before this node has caught up.
	handsOver := false
	if end := w.termEnd(); end != 0 {
		until = min(until, minuteOf(end))
		handsOver = until > w.savedAt && end.Sub(until) < blindSaveEvery
	}
	interrupted := until.Sub(s.Next) > longestStep
	// Start before the horizon after a long outage, so that the Monitor learns that minutes went unread.
	s.Next = max(s.Next, minuteOf(net.Accord.Founded), minuteOf(until.Add(-net.Accord.Policy.Horizon()-time.Minute)))
	for ; s.Next < until && ctx.Err() == nil; s.Next = s.Next.Add(time.Minute) {
		s.Monitor.EndMinute(net, s.Next.Add(time.Minute), w.read(s.Next, interrupted))
	}
	before := w.latest.Swap(s.Monitor.Clone())
	same := slices.EqualFunc(before.Sectors, s.Monitor.Sectors, func(a, b cover.BlindSector) bool {
		return a.ID == b.ID && a.Km == b.Km
	})
	// A restart reads the later minutes again, but only those within the horizon.
	every := min(blindSaveEvery, net.Accord.Policy.Horizon()/5)
	if same && !inherited && !handsOver && (len(s.Monitor.Sensors) == 0 || s.Next.Sub(w.savedAt) < every) {
		return nil
	}
	raw, err := json.Marshal(s)
	if err != nil {
		return err
	}
	w.savedAt = s.Next
	return w.cfg.Store.PutBlind(raw)
}

// inherit takes over the state of this nation's node under the preceding accord, until that accord has ended. It
// reports whether it has just done so for the last time.
func (w *blindWatch) inherit(now treaty.Time) bool {
	a := w.cfg.Net.Accord
	if a.Follows.IsZero() || w.state.Inherited {
		return false
	}
	// The notices are not needed, so name a time for which the other node need not wait.
	b := w.cfg.ownNodeIn(a.Follows, 0)
	if b == nil || b.monitor == nil {
		return false
	}
	if w.state.Next <= a.Founded { // nothing has been read under this accord
		w.state.Monitor = cover.Monitor{}
	}
	w.state.Monitor.Inherit(b.monitor)
	w.state.Inherited = now > a.Founded
	return w.state.Inherited
}

// read passes a minute's detections to the Monitor, and returns the nations of which it may lack some. After an
// interruption, a minute without any seal says nothing about the sensors, because the whole network may have been down.
func (w *blindWatch) read(minute treaty.Time, interrupted bool) (unread []treaty.Nation) {
	a := w.cfg.Net.Accord
	length := a.Policy.Window()
	first, last := treaty.WindowOf(minute, length), treaty.WindowOf(minute.Add(time.Minute), length)-1
	var seals []tally.SealView
	w.cfg.Tally(func(s *tally.State) { seals = s.SealsBetween(first, last) })
	if first <= w.cfg.horizon(w.cfg.Ledger.TentativeLedgerTime()) || interrupted && len(seals) == 0 {
		return w.cfg.Net.Nations()
	}
	for _, s := range seals {
		b, err := w.cfg.Store.Batch(s.Digest)
		if err != nil || b.Nation != s.Nation || b.Window != s.Window {
			unread = append(unread, s.Nation)
			continue
		}
		for i := range b.Detections {
			w.state.Monitor.Take(a, s.Nation, s.Window.End(length), &b.Detections[i])
		}
	}
	return slices.Compact(unread)
}
