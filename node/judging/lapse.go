package judging

import (
	"encoding/json"
	"log/slog"
	"sync/atomic"
	"time"

	"truceline/consensus/tally"
	"truceline/treaty"
)

// Lapse is a period whose evidence an outage took past the horizon before the nations could judge it.
type Lapse struct {
	From  treaty.Time `json:"from"`
	Until treaty.Time `json:"until"`
	// At is the ledger time at which the outage ended.
	At treaty.Time `json:"at"`
}

// lapseShownFor is how long a lapse is reported. One that follows within this time joins it.
const lapseShownFor = 24 * time.Hour

// lapses detects and stores the latest lapse.
type lapses struct {
	cfg    *Config
	latest atomic.Pointer[Lapse]
	seen   treaty.Time // the final ledger time at the last call of note, or at the start
}

// Lapse returns the lapse of the last day, or nil. It may be called from any goroutine.
func (p *Pipeline) Lapse() *Lapse {
	if l := p.lapses.latest.Load(); l != nil && p.cfg.Ledger.FinalLedgerTime().Sub(l.At) < lapseShownFor {
		return l
	}
	return nil
}

func (w *lapses) load() error {
	w.seen = w.cfg.Ledger.FinalLedgerTime()
	raw, err := w.cfg.Store.Lapse()
	if l := new(Lapse); raw != nil && json.Unmarshal(raw, l) == nil {
		w.latest.Store(l)
	}
	return err
}

// note records a lapse if the horizon has passed the beginning of an outage.
func (w *lapses) note(final, horizon treaty.Time) {
	var stalled treaty.Time
	w.cfg.Tally(func(s *tally.State) { stalled = s.StalledSince() })
	// Before rules 4 the only sign of an outage is a jump of ledger time that is not this node catching up.
	if !w.cfg.Net.Accord.Policy.SealsReportWait() && (w.cfg.Behind == nil || !w.cfg.Behind()) {
		stalled = w.seen
	}
	if w.seen = final; stalled == 0 || stalled >= horizon {
		return
	}
	l := &Lapse{From: minuteOf(stalled.Add(-usualDelay)), Until: minuteOf(horizon).Add(time.Minute), At: final}
	if last := w.latest.Load(); last != nil && final.Sub(last.At) < lapseShownFor {
		if l.From = min(l.From, last.From); l.Until <= last.Until {
			return
		}
	}
	w.latest.Store(l)
	raw, err := json.Marshal(l)
	if err == nil {
		err = w.cfg.Store.PutLapse(raw)
	}
	if err != nil {
		w.cfg.Log.Error("the alarm about unjudged evidence will not survive a restart", slog.Any("error", err))
	}
}
