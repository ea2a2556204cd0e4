package node

import (
	"errors"
	"fmt"
	"net/http"
	"slices"

	"truceline/consensus/ledger"
	"truceline/consensus/tally"
	"truceline/node/observe"
	"truceline/treaty"
)

// postWithdrawal signs that this nation no longer stands by a finding, and why.
func (n *Node) postWithdrawal(w http.ResponseWriter, r *http.Request) {
	var q treaty.Remark
	n.postWords(w, r, &q, func() error { return n.completeWithdrawal(&q) }, "this nation no longer stands by a verdict")
}

// completeWithdrawal adds to a remark the finding that it is about, or says why this nation's word would have no
// effect. A nation that was not a member of an earlier accord has no ledger of it, and brings the verdict itself.
func (n *Node) completeWithdrawal(q *treaty.Remark) error {
	net, id := n.cfg.Net, q.About
	if !net.Accord.Policy.WithdrawsVerdicts() {
		return errors.New("this accord's rules do not allow a verdict to be withdrawn: file a remark, " +
			"and agree on a new accord (truceline accord amend)")
	}
	entry, err := n.observer.StandingEntry(id)
	if err == nil && entry == nil {
		entry, err = n.earlierVerdict(id)
	}
	if err != nil {
		return err
	}
	switch {
	case entry != nil:
		found, err := net.Withdrawal(entry, q.Text)
		if err != nil {
			return err
		}
		*q = *found
	case q.Earlier == nil || net.WithdrawnID(q) != id:
		return fmt.Errorf("%s is not a FINAL verdict on this node: copy the id from truceline verdict list", id.Short())
	}
	switch {
	case q.Withdraws.Outcome == treaty.Inconclusive:
		return fmt.Errorf("verdict %s has no finding, so there is nothing to withdraw", id.Short())
	case q.Earlier != nil && !net.Accord.Policy.WithdrawsEarlierVerdicts():
		return fmt.Errorf("verdict %s is of the earlier accord %s, and only an accord with rules 2 can withdraw it",
			id.Short(), q.Earlier.Digest.Short())
	}
	return n.checkNotSaid(id)
}

// earlierVerdict returns the ledger entry of a verdict that stands under an earlier accord, or nil. While that accord's
// network works and can withdraw the verdict itself it must: it could otherwise still replace the verdict, and the
// nations' votes could be split between two ledgers.
func (n *Node) earlierVerdict(id treaty.Hash) (entry []byte, err error) {
	for _, a := range n.cfg.siblings().Accords() {
		if a.Net == nil || a.Net.Accord.Epoch >= n.cfg.Net.Accord.Epoch {
			continue
		}
		err = a.withObserver(forMembers, func(s *observe.Server) (err error) {
			entry, err = s.StandingEntry(id)
			if entry != nil && a.Node != nil && a.Net.Accord.Policy.WithdrawsVerdicts() && !a.Node.silentBeside(n) {
				return fmt.Errorf("verdict %s is of accord %s, whose network still runs: withdraw it there, "+
					"with --dir FOLDER/accords/%s", id.Short(), a.Accord.Short(), a.Accord)
			}
			return err
		})
		if entry != nil || err != nil {
			return entry, err
		}
	}
	return nil, nil
}

// silentBeside reports whether this node's ledger time has stopped while another node's goes on.
func (n *Node) silentBeside(other *Node) bool {
	last := n.member.Ledger().FinalLedgerTime()
	return other.member.Ledger().FinalLedgerTime() > last.Add(deadAfter*n.cfg.Net.Accord.Policy.Heartbeat())
}

// checkNotSaid returns an error if a verdict is withdrawn already, by this nation or by a quorum.
func (n *Node) checkNotSaid(id treaty.Hash) (err error) {
	n.member.Tally(func(s *tally.State) {
		said := slices.ContainsFunc(s.Withdrawing(), func(w tally.Withdrawal) bool {
			return w.Verdict == id && slices.Contains(w.By, n.cfg.Nation)
		})
		switch {
		case said:
			err = fmt.Errorf("this nation has said already that it no longer stands by verdict %s: "+
				"it is withdrawn once %d nations have", id.Short(), n.cfg.Net.Q)
		case slices.Contains(s.Withdrawn(), id):
			err = fmt.Errorf("verdict %s is withdrawn", id.Short())
		}
	})
	return err
}

// finalEntry is the ledger entry with an id; nil where none is FINAL here.
func finalEntry(l *ledger.Ledger, id treaty.Hash) ([]byte, error) {
	i, final, found := l.Find(id)
	if !found || !final {
		return nil, nil
	}
	return l.Entry(i)
}
