package filing

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"truceline/consensus/tally"
	"truceline/node/inquiry/inquiryapi"
	"truceline/treaty"
)

// Withdraw files the nation's withdrawal of the verdict q.About, with q.Text as the reason.
func (f *Filer) Withdraw(ctx context.Context, q *treaty.Remark) (*treaty.Record, error) {
	if err := q.Check(); err != nil {
		return nil, err
	}
	if err := f.completeWithdrawal(q); err != nil {
		return nil, err
	}
	return f.Submit(ctx, q)
}

// WithdrawEvent withdraws each finding of an event that the nation still supports. Each takes a record of its own, so
// the votes add up even if the nations saw the event at different sizes. It fails only if it has signed nothing.
func (f *Filer) WithdrawEvent(ctx context.Context, s *inquiryapi.Scope, why string) (*inquiryapi.Withdrawals, error) {
	if v := s.Verdict; len(s.Findings) == 0 || v.Basis == treaty.BasisInquiry && v.Outcome != treaty.Breach {
		return nil, fmt.Errorf("the event of verdict %s is %s, so it has no breach to withdraw: "+
			"copy the id of a standing one from truceline verdict list --events", v.ID.Short(), v.Word())
	}
	done, room := new(inquiryapi.Withdrawals), 0
	f.Tally(func(t *tally.State) { room = t.WithdrawalsLeft(f.Nation) })
	var problem error
	// The first rounds go last. Otherwise their consultation would become void, and the later rounds would reopen it.
	for _, id := range slices.Backward(s.Findings) {
		if f.checkNotWithdrawn(id) != nil {
			continue
		}
		if i, final, _ := f.Ledger.Find(id); final && i >= s.Before {
			done.Later++
			continue
		}
		if len(done.Records) >= room {
			done.Left, problem = done.Left+1, errWithdrawalLimit
			continue
		}
		r, err := f.Withdraw(ctx, &treaty.Remark{About: id, Text: why})
		if err != nil {
			done.Left, problem = done.Left+1, err
			continue
		}
		done.Verdicts, done.Records = append(done.Verdicts, id), append(done.Records, r.ID)
	}
	if len(done.Records) == 0 && done.Later > 0 {
		return nil, cmp.Or(problem, errors.New("the event's remaining findings are new: repeat the command to see them"))
	}
	if len(done.Records) == 0 {
		return nil, cmp.Or(problem, errors.New("this nation has already withdrawn every finding of the event"))
	}
	if problem != nil {
		done.Problem = problem.Error()
	}
	return done, nil
}

var errWithdrawalLimit = errors.New("too many of this nation's withdrawals await a quorum: " +
	"repeat the command once the other nations have followed")

// completeWithdrawal copies the verdict that is to be withdrawn into the remark q. It returns an error if the
// withdrawal would have no effect. If the machine lacks the ledger of the verdict's accord, q must already contain the
// verdict.
func (f *Filer) completeWithdrawal(q *treaty.Remark) error {
	net, id := f.Net, q.About
	if !net.Accord.Policy.WithdrawsVerdicts() {
		return errors.New("this accord's rules do not allow a verdict to be withdrawn: file a remark, " +
			"and agree on a new accord (truceline accord amend)")
	}
	entry, err := f.Index.StandingEntry(id)
	if err == nil && entry == nil {
		entry, err = f.earlierVerdict(id)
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
	case q.Withdraws.Outcome == treaty.Inconclusive && q.Withdraws.Incursion == nil:
		return fmt.Errorf("verdict %s has no finding, so there is nothing to withdraw", id.Short())
	case q.Earlier != nil && !net.Accord.Policy.WithdrawsEarlierVerdicts():
		return fmt.Errorf("verdict %s is of the earlier accord %s, and only an accord with rules 2 can withdraw it",
			id.Short(), q.Earlier.Digest.Short())
	}
	return f.checkNotWithdrawn(id)
}

// earlierVerdict returns the ledger entry of a verdict that stands under an earlier accord, or nil. It returns an error
// if that accord's network is still running and can withdraw the verdict itself. That network could still supersede the
// verdict, and the nations' votes could be split between two ledgers.
func (f *Filer) earlierVerdict(id treaty.Hash) (entry []byte, err error) {
	for _, a := range f.Earlier() {
		err = a.ReadIndex(func(s Index) (err error) {
			entry, err = s.StandingEntry(id)
			if entry != nil && a.Live && a.Net.Accord.Policy.WithdrawsVerdicts() {
				return fmt.Errorf("verdict %s is of accord %s, whose network still runs: withdraw it there, "+
					"with --dir FOLDER/accords/%s", id.Short(), a.Net.Digest.Short(), a.Net.Digest)
			}
			return err
		})
		if entry != nil || err != nil {
			return entry, err
		}
	}
	return nil, nil
}

// checkNotWithdrawn returns an error if this nation or a quorum has already withdrawn the verdict.
func (f *Filer) checkNotWithdrawn(id treaty.Hash) (err error) {
	f.Tally(func(s *tally.State) {
		filed := slices.ContainsFunc(s.Withdrawing(), func(w tally.Withdrawal) bool {
			return w.Verdict == id && slices.Contains(w.By, f.Nation)
		})
		switch {
		case filed:
			err = fmt.Errorf("this nation has said already that it no longer stands by verdict %s: "+
				"it is withdrawn once %d nations have", id.Short(), f.Net.Q)
		case s.IsWithdrawn(id):
			err = fmt.Errorf("verdict %s is withdrawn", id.Short())
		}
	})
	return err
}
