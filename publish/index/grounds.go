package index

import (
	"errors"
	"fmt"
	"slices"

	"truceline/consensus/ledger"
	"truceline/internal/kv"
	"truceline/publish/standing"
	"truceline/treaty"
)

// Grounds returns the log indexes of the last `limit` verdicts that met a consultation's triggers or were withdrawn
// while it was in progress, oldest first. ConsultationRow.Grounds counts them all.
func (x *Index) Grounds(c ConsultationRow, limit int) ([]uint64, error) {
	if since := x.KnownSince(); c.GroundsFrom < since || since == Never {
		return nil, fmt.Errorf("%w: the breaches of the consultation at %d", ledger.ErrIncomplete, c.Opened)
	}
	indexes, err := scanDescending(x.db, x.key(kindGround, kv.Uint64(c.Opened)), c.Latest, limit)
	slices.Reverse(indexes)
	return indexes, err
}

// addGrounds lists the verdicts that an entry of a consultation concerns. The entry gives only their period, and a
// round of answers can cover days of fire, so no request should have to search for them.
func (w *writer) addGrounds(row *ConsultationRow, i uint64, c *treaty.Consultation) (err error) {
	var indexes []uint64
	if c.Grounds != nil {
		row.GroundsFrom = min(row.GroundsFrom, c.Grounds.From)
		if indexes, err = w.breachesOfTrigger(i, c); err != nil {
			return err
		}
	}
	if withdrawn, _, found := w.log.Find(c.Withdrawn); found {
		indexes = append(indexes, withdrawn)
	}
	for _, at := range indexes {
		isNew, err := w.setOnce(w.key(kindGround, kv.Uint64(row.Opened), kv.Uint64(at)), nil)
		if err != nil {
			return err
		}
		if isNew {
			row.Grounds++
		}
	}
	return nil
}

// breachesOfTrigger returns the log indexes of the breaches that met the trigger of c, the entry at index i.
func (w *writer) breachesOfTrigger(i uint64, c *treaty.Consultation) (indexes []uint64, err error) {
	trigger := FindTrigger(w.net.Accord, c.Grounds.Trigger)
	if trigger == nil {
		return nil, fmt.Errorf("the accord has no trigger %q", c.Grounds.Trigger)
	}
	it, err := w.batch.NewIter(numberRange(w.key(kindVerdict), 0, i))
	if err != nil {
		return nil, err
	}
	// The verdicts that were decided before the trigger's period concern earlier acts.
	since := c.Grounds.From.Add(-w.net.Accord.Policy.SealAhead())
	var earlier standing.Set
	at := map[treaty.Hash]uint64{}
	err = eachRowBackward(it, w.key(kindVerdict), 0, i, func(i uint64, r *verdictRow) (bool, error) {
		if r.decided < since || r.Party != c.Party && !r.amends && r.Basis != treaty.BasisInquiry {
			return r.decided >= since, nil
		}
		v, err := w.Verdict(i)
		if err == nil {
			earlier.Add(v.ID, v.Verdict)
			at[v.ID] = i
		}
		return true, err
	})
	later, errLater := w.decidedWith(i, c.LedgerTime)
	if err := errors.Join(err, errLater, it.Close()); err != nil {
		return nil, err
	}
	breaches, err := earlier.Grounds(c, trigger, func(id treaty.Hash) (standing.Entry, error) {
		return later.Successor(id), nil
	})
	for _, breach := range breaches {
		indexes = append(indexes, at[breach.ID])
	}
	return indexes, err
}

// decidedWith returns the verdicts that directly follow the entry at index i, and have its ledger time. They include
// all later verdicts that the same record has caused, because a checkpoint never separates those.
func (w *writer) decidedWith(i uint64, at treaty.Time) (set standing.Set, _ error) {
	entries, readErr := w.log.Entries(i+1, w.log.CosignedSize())
	for _, entry := range entries {
		if !treaty.IsDerived(entry) || treaty.IsHourlyCount(entry) {
			break
		}
		if treaty.IsVerdict(entry) {
			v, err := w.net.ParseVerdict(entry)
			if err != nil || v.LedgerTime > at {
				return set, err
			}
			set.Add(treaty.HashOf(entry), v)
		}
	}
	return set, readErr()
}

// FindTrigger returns the accord's trigger with the given id, or nil.
func FindTrigger(a *treaty.Accord, id string) *treaty.Trigger {
	i := slices.IndexFunc(a.Triggers, func(t treaty.Trigger) bool { return t.ID == id })
	if i < 0 {
		return nil
	}
	return &a.Triggers[i]
}
