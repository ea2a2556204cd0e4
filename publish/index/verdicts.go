package index

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"sort"
	"time"

	"truceline/internal/kv"
	"truceline/publish/standing"
	"truceline/treaty"
)

// FinalVerdict is a FINAL verdict with its id and its index in the log.
type FinalVerdict struct {
	ID      treaty.Hash
	Index   uint64
	Verdict *treaty.Verdict
}

// Entry returns the verdict with its id.
func (v FinalVerdict) Entry() standing.Entry { return standing.Entry{ID: v.ID, Verdict: v.Verdict} }

func (w *writer) addVerdict(i uint64, entry []byte) error {
	v, err := w.net.ParseVerdict(entry)
	if err != nil {
		return err
	}
	row := rowOf(v)
	row.uncertaintyM, err = w.medianUncertainty(v, i)
	if err != nil {
		return err
	}
	_, err = w.increment(w.key(kindOutcome, []byte{byte(v.Outcome)}))
	if !v.Amends.IsZero() {
		id := treaty.HashOf(entry)
		err = errors.Join(err, w.set(w.key(kindSupersede, v.Amends[:]), id[:]))
	}
	return errors.Join(err, w.addEarlierAmendment(i, v), w.addRow(i, &row),
		w.set(w.key(kindJudged, v.Incident[:], kv.Uint64(i)), nil), w.addToDay(i, v))
}

// Outcomes returns the number of indexed verdicts for each outcome.
func (x *Index) Outcomes() map[treaty.Finding]int { return maps.Clone(*x.outcomes.Load()) }

// loadOutcomes reads the stored count of each outcome. Storing the counts lets a node start without reading any
// verdict.
func (x *Index) loadOutcomes() error {
	counts := map[treaty.Finding]int{}
	for _, outcome := range []treaty.Finding{treaty.Breach, treaty.NoBreach, treaty.Inconclusive} {
		n, _, err := getNumber(x.db, x.key(kindOutcome, []byte{byte(outcome)}))
		if err != nil {
			return err
		}
		counts[outcome] = int(n)
	}
	x.outcomes.Store(&counts)
	return nil
}

// Verdict returns the verdict at the given log index.
func (x *Index) Verdict(i uint64) (FinalVerdict, error) {
	entry, err := x.log.Entry(i)
	var v *treaty.Verdict
	if err == nil {
		v, err = x.net.ParseVerdict(entry)
	}
	if err != nil {
		return FinalVerdict{}, fmt.Errorf("verdict at %d: %w", i, err)
	}
	return FinalVerdict{treaty.HashOf(entry), i, v}, nil
}

// Verdicts returns the indexes of up to `limit` verdicts in [from, to), oldest first.
func (x *Index) Verdicts(from, to uint64, limit int) ([]uint64, error) {
	return scanAscending(x.db, x.key(kindVerdict), from, to, limit)
}

// VerdictsOn returns the indexes of up to `limit` verdicts on an incident, oldest first.
func (x *Index) VerdictsOn(incident treaty.Hash, limit int) ([]uint64, error) {
	return scanAscending(x.db, x.key(kindJudged, incident[:]), 0, x.Indexed(), limit)
}

// LatestVerdicts is like Verdicts, but returns the newest, and newest first.
func (x *Index) LatestVerdicts(from, to uint64, limit int) ([]uint64, error) {
	indexes, err := scanDescending(x.db, x.key(kindVerdict), min(to, x.Indexed()), limit)
	return slices.DeleteFunc(indexes, func(i uint64) bool { return i < from }), err
}

// FirstDecidedAt returns the index below which all verdicts were decided before ledger time t. A binary search
// suffices, because ledger time never decreases.
func (x *Index) FirstDecidedAt(t treaty.Time) (uint64, error) {
	var failure error
	size := x.Indexed()
	first := sort.Search(int(size), func(i int) bool {
		next, err := x.Verdicts(uint64(i), size, 1)
		if err != nil || len(next) == 0 {
			failure = errors.Join(failure, err)
			return true
		}
		row, err := x.rowAt(next[0])
		failure = errors.Join(failure, err)
		return err != nil || row.decided >= t
	})
	return uint64(first), failure
}

// Recent returns up to limit of the latest verdicts with log indexes in [from, to), oldest first. It omits verdicts
// that were decided at a ledger time earlier than `since`.
func (x *Index) Recent(from, to uint64, since treaty.Time, limit int) (list []FinalVerdict, err error) {
	indexes, err := x.LatestVerdicts(from, to, limit)
	if err != nil {
		return nil, err
	}
	for _, i := range indexes {
		v, err := x.Verdict(i)
		if err != nil {
			return nil, err
		}
		if v.Verdict.LedgerTime < since {
			break
		}
		list = append(list, v)
	}
	slices.Reverse(list)
	return list, nil
}

// StrikeOn takes the id of a BREACH verdict on a passage, and returns the id of the BREACH verdict on the strike in
// which that passage ended. It returns zero if there is none, or if it is superseded.
func (x *Index) StrikeOn(passage treaty.Hash) (none treaty.Hash, err error) {
	at, final, _ := x.log.Find(passage)
	if !final {
		return none, nil
	}
	found, err := x.Verdict(at)
	p := found.Verdict
	if err != nil || p.Outcome != treaty.Breach || p.Flight == nil {
		return none, err
	}
	inRange := Filter{
		Outcome: treaty.Breach, Party: p.Party,
		From: p.Time.Add(-time.Minute), Until: p.Time.Add(x.net.Accord.Endurance(p.Flight.Kind)),
	}
	indexes, err := x.Matching(context.Background(), &inRange, 0, End, math.MaxInt)
	if err != nil {
		return none, err
	}
	for _, i := range indexes {
		v, err := x.Verdict(i)
		if err != nil {
			return none, err
		}
		if f := v.Verdict.Flight; f == nil || f.Passage != passage {
			continue
		}
		if superseded, err := standing.IsSuperseded(x, v.ID); err != nil || !superseded {
			return v.ID, err
		}
	}
	return none, nil
}
