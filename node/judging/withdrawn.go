package judging

import (
	"errors"
	"log/slog"
	"slices"
	"sync"

	"truceline/consensus/tally"
	"truceline/node/judging/internal/cases"
	"truceline/treaty"
)

// withdrawals reads the withdrawn findings from the ledger. It is safe for concurrent use.
type withdrawals struct {
	cfg *Config

	mu     sync.Mutex
	parsed map[treaty.Hash]*treaty.Verdict // by id; a final entry never changes
}

// findings returns the final verdicts on acts that no node may judge again, because the finding was withdrawn or an
// inquiry has decided the act.
func (w *withdrawals) findings() (found []*treaty.Verdict) {
	var ids []treaty.Hash
	w.cfg.Tally(func(s *tally.State) { ids = s.ClosedVerdicts() })
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.parsed == nil || len(w.parsed) > len(ids) { // the tally forgets old inquiries
		w.parsed = map[treaty.Hash]*treaty.Verdict{}
	}
	for _, id := range ids {
		if w.parsed[id] == nil {
			w.parsed[id] = w.cfg.finalVerdict(id)
		}
		if v := w.parsed[id]; v != nil {
			found = append(found, v)
		}
	}
	return found
}

// finalVerdict returns a final verdict, or nil.
func (c *Config) finalVerdict(id treaty.Hash) (v *treaty.Verdict) {
	index, final, _ := c.Ledger.Find(id)
	if !final {
		return nil
	}
	entry, err := c.Ledger.Entry(index)
	if err == nil {
		v, err = c.Net.ParseVerdict(entry)
	}
	if err != nil {
		c.Log.Error("a verdict cannot be read: run truceline node fsck", slog.Any("error", err))
	}
	return v
}

// checkDecision refuses a duty officer's decision that would sign a finding on an act whose earlier finding the nations
// have withdrawn. This can happen if the assessment was queued for review before the withdrawal.
func (w *withdrawals) checkDecision(incident treaty.Hash, d Decision) error {
	pending, err := w.cfg.Store.Review(incident)
	if err != nil {
		return err
	}
	a := &pending.Attestation.Assessment
	signsFinding := d.Action == "approve" && a.Finding != treaty.Inconclusive ||
		d.Action == "change" && d.Finding == treaty.NoBreach
	withdrawn := slices.ContainsFunc(w.findings(), func(v *treaty.Verdict) (bars bool) {
		if cases.SameAct(v, a) {
			id := treaty.HashOf(w.cfg.Net.VerdictEntry(v))
			w.cfg.Tally(func(s *tally.State) { bars = d.Action != "approve" || s.Bars(id, a.Finding, a.Party) })
		}
		return bars
	})
	if signsFinding && withdrawn {
		return errors.New("the nations have withdrawn their finding on this act, or decided it by inquiry, " +
			"and that is final: decline it")
	}
	return nil
}
