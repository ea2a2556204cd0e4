package index

import (
	"math"

	"truceline/internal/kv"
	"truceline/publish/standing"
	"truceline/treaty"
)

// A later accord can supersede a verdict of this accord, by a withdrawal or an inquiry. The new verdict is in the later
// accord's log, so an index also reads the indexes of the later accords.

// amendments maps the id of each superseded verdict to the verdict that supersedes (amends) it.
type amendments map[treaty.Hash]standing.Entry

// addEarlierAmendment indexes the verdict at log index i if it supersedes an earlier accord's verdict, directly or
// through a chain of other verdicts.
func (w *writer) addEarlierAmendment(i uint64, v *treaty.Verdict) error {
	if v.EarlierAccord.IsZero() {
		if v.Amends.IsZero() {
			return nil
		}
		at, _, _ := w.log.Find(v.Amends)
		listed, err := scanAscending(w.batch, w.key(kindEarlier), at, at+1, 1)
		if err != nil || len(listed) == 0 {
			return err
		}
	}
	w.newEarlierAmendment = true
	return w.set(w.key(kindEarlier, kv.Uint64(i)), nil)
}

// loadEarlierAmendments keeps in memory those of this accord's verdicts that supersede a verdict of an earlier accord.
// The earlier accords' indexes can then read them even after this accord's store has closed.
func (x *Index) loadEarlierAmendments() error {
	indexes, err := scanAscending(x.db, x.key(kindEarlier), 0, End, math.MaxInt)
	if err != nil {
		return err
	}
	all := amendments{}
	for _, i := range indexes {
		v, err := x.Verdict(i)
		if err != nil {
			return err
		}
		all[v.Verdict.Amends] = standing.Entry{ID: v.ID, Verdict: v.Verdict}
	}
	x.ofEarlier.Store(&all)
	return nil
}

// LaterAmendments iterates over the later accords. For each, it yields the verdicts that supersede earlier accords'
// verdicts, keyed by the id of the superseded verdict. The caller must not modify the maps.
func (x *Index) LaterAmendments(yield func(accord treaty.Hash, successors map[treaty.Hash]standing.Entry) bool) {
	if x.later == nil {
		return
	}
	for _, later := range x.later() {
		if !yield(later.net.Digest, *later.ofEarlier.Load()) {
			return
		}
	}
}

// LaterSuccessor returns the verdict by which a later accord has superseded the given verdict, and that accord. Both
// are zero if there is none.
func (x *Index) LaterSuccessor(verdict treaty.Hash) (successor standing.Entry, accord treaty.Hash) {
	for later, successors := range x.LaterAmendments {
		if e, ok := successors[verdict]; ok {
			return e, later
		}
	}
	return successor, accord
}

// Revision returns a value that changes whenever the result of a query may change.
func (x *Index) Revision() treaty.Hash {
	parts := []any{x.net.Digest, x.Indexed(), x.Floor(), x.notedUnsourced()}
	for accord, successors := range x.LaterAmendments {
		parts = append(parts, accord, len(successors))
	}
	return Stamp(parts...)
}

// Stamp returns a digest of the inputs of a cached value. Unlike a sum of counters, it cannot stay the same while they
// change.
func Stamp(inputs ...any) treaty.Hash { return treaty.HashOf(treaty.Encode(inputs)) }
