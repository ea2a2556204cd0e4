package index

import (
	"math"

	"truceline/internal/standing"
	"truceline/treaty"
)

// From rules 2, a later accord can withdraw a verdict of this one. The withdrawal is in the later accord's log, so an
// index consults the indexes of its successors.

// earlierWithdrawals holds the withdrawals of earlier accords' verdicts, by accord and withdrawn verdict.
type earlierWithdrawals map[treaty.Hash]map[treaty.Hash]standing.Entry

// loadEarlierWithdrawals keeps them in memory, where other indexes can read them even after this store has closed.
func (x *Index) loadEarlierWithdrawals() error {
	indexes, err := scanAscending(x.db, x.key(kindEarlier), 0, End, math.MaxInt)
	if err != nil {
		return err
	}
	all := earlierWithdrawals{}
	for _, i := range indexes {
		found, err := x.Verdict(i)
		if err != nil {
			return err
		}
		v := found.Verdict
		if all[v.EarlierAccord] == nil {
			all[v.EarlierAccord] = map[treaty.Hash]standing.Entry{}
		}
		all[v.EarlierAccord][v.Amends] = standing.Entry{ID: found.ID, Verdict: v}
	}
	x.withdrawals.Store(&all)
	return nil
}

// LaterWithdrawals iterates over the later accords, with each one's withdrawals of this accord's verdicts, by the id
// of the withdrawn verdict. The caller must not modify the maps.
func (x *Index) LaterWithdrawals(yield func(accord treaty.Hash, withdrawals map[treaty.Hash]standing.Entry) bool) {
	if x.later == nil {
		return
	}
	for _, later := range x.later() {
		if !yield(later.net.Digest, (*later.withdrawals.Load())[x.net.Digest]) {
			return
		}
	}
}

// LaterWithdrawal returns a later accord's withdrawal of a verdict, and that accord. Both are zero if there is none.
func (x *Index) LaterWithdrawal(verdict treaty.Hash) (withdrawal standing.Entry, accord treaty.Hash) {
	for later, withdrawals := range x.LaterWithdrawals {
		if w, ok := withdrawals[verdict]; ok {
			return w, later
		}
	}
	return withdrawal, accord
}

// Revision returns a number that changes whenever the result of a query may change.
func (x *Index) Revision() uint64 {
	n := x.Indexed()
	for _, withdrawals := range x.LaterWithdrawals {
		n += uint64(len(withdrawals))
	}
	return n
}
