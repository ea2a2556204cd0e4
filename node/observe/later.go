package observe

import (
	"math"

	"truceline/treaty"
)

// Under rules 2 a later accord can withdraw a verdict of this one. The withdrawal is in the later accord's ledger, so
// this accord's server asks the servers of the later ones.

// LaterWithdrawal says where a later accord has withdrawn a verdict. This accord's keys cannot prove it.
type LaterWithdrawal struct {
	Accord  treaty.Hash `json:"accord"`
	Verdict treaty.Hash `json:"verdict"` // the id of the withdrawal in that accord's ledger
}

// earlierWithdrawals are the withdrawals of earlier accords' verdicts, by that accord and the withdrawn verdict's id.
type earlierWithdrawals map[treaty.Hash]map[treaty.Hash]FinalVerdict

// loadEarlierWithdrawals reads them from the index into memory, where other accords' servers can read them even after
// this one's store has closed.
func (s *Server) loadEarlierWithdrawals() error {
	indexes, err := s.rising(s.key(kindEarlier), 0, math.MaxInt64, math.MaxInt)
	if err != nil {
		return err
	}
	all := earlierWithdrawals{}
	for _, i := range indexes {
		id, v, err := s.verdictAt(i)
		if err != nil {
			return err
		}
		if all[v.EarlierAccord] == nil {
			all[v.EarlierAccord] = map[treaty.Hash]FinalVerdict{}
		}
		all[v.EarlierAccord][v.Amends] = FinalVerdict{id, i, v}
	}
	s.ofEarlier.Store(&all)
	return nil
}

// eachLater calls read with each later accord's withdrawals of this accord's verdicts.
func (s *Server) eachLater(read func(accord treaty.Hash, withdrawals map[treaty.Hash]FinalVerdict)) {
	if s.cfg.Later == nil {
		return
	}
	for _, later := range s.cfg.Later() {
		read(later.cfg.Net.Digest, (*later.ofEarlier.Load())[s.cfg.Net.Digest])
	}
}

// revision changes whenever an answer about verdicts may change: with the index, and with later accords' withdrawals.
func (s *Server) revision() uint64 {
	n := s.indexed.Load()
	s.eachLater(func(_ treaty.Hash, withdrawals map[treaty.Hash]FinalVerdict) { n += uint64(len(withdrawals)) })
	return n
}

// replacement is the verdict that supersedes another.
type replacement struct {
	id      treaty.Hash
	verdict *treaty.Verdict
	later   treaty.Hash // the later accord whose ledger has it; zero: this one's
}

// withdrawnLater returns a later accord's withdrawal of a verdict, or the zero value.
func (s *Server) withdrawnLater(verdict treaty.Hash) (by replacement) {
	s.eachLater(func(accord treaty.Hash, withdrawals map[treaty.Hash]FinalVerdict) {
		if w, ok := withdrawals[verdict]; ok && by.id.IsZero() {
			by = replacement{w.ID, w.Verdict, accord}
		}
	})
	return by
}

// replacementOf returns the verdict that supersedes another, or the zero value. This accord's ledger goes first.
func (s *Server) replacementOf(verdict treaty.Hash) (by replacement, err error) {
	id, err := s.get(s.key(kindSupersede, verdict[:]))
	if err != nil {
		return by, err
	}
	if len(id) != len(by.id) {
		return s.withdrawnLater(verdict), nil
	}
	if i, _, ok := s.cfg.Ledger.Find(treaty.Hash(id)); ok {
		by.id, by.verdict, err = s.verdictAt(i)
	}
	return by, err
}
