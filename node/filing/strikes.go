package filing

import (
	"context"
	"errors"
	"log/slog"

	"truceline/consensus/tally"
	"truceline/publish/standing"
	"truceline/treaty"
)

// WithdrawStrikes withdraws the verdict on each strike whose passage verdict was withdrawn or overturned. It is called
// periodically, and the next call retries whatever has failed.
//
// The verdict on a missile's strike takes its party from the verdict on the passage, so it cannot stand without that
// verdict. The tally cannot withdraw the strike by itself: a passage may be withdrawn after years, or under a later
// accord, when the tally has pruned the strike.
func (f *Filer) WithdrawStrikes(ctx context.Context) {
	if f.checkedPassages == nil {
		f.checkedPassages = map[treaty.Hash]bool{}
	}
	var withdrawn []treaty.Hash
	f.Tally(func(s *tally.State) { withdrawn = append(s.Withdrawn(), s.Overturned()...) })
	for _, id := range withdrawn {
		if f.checkedPassages[id] {
			continue
		}
		done, err := f.withdrawStrikeOn(ctx, id)
		f.checkedPassages[id] = done
		if err != nil && ctx.Err() == nil {
			f.Log.Debug("the strike of a withdrawn passage is not withdrawn yet", slog.Any("error", err))
		}
	}
}

// withdrawStrikeOn takes the id of a withdrawn verdict on a passage, and withdraws the verdict on the strike in which
// that passage ended, if there is one. It reports whether nothing is left to do.
func (f *Filer) withdrawStrikeOn(ctx context.Context, passage treaty.Hash) (done bool, err error) {
	var strike treaty.Hash
	find := func(s Index) error {
		// Wait until the index has the passage's withdrawal. By then it also has every strike that rests on the
		// passage.
		superseded, err := standing.IsSuperseded(s, passage)
		if err != nil || !superseded || done {
			return err
		}
		strike, err = s.StrikeOn(passage)
		done = err == nil
		return err
	}
	err = find(f.Index)
	for _, a := range f.Earlier() {
		err = errors.Join(err, a.ReadIndex(find))
	}
	if strike.IsZero() || f.checkNotWithdrawn(strike) != nil {
		return done, err
	}
	remark := &treaty.Remark{About: strike, Text: "The verdict on its passage, " + passage.Short() + ", is withdrawn."}
	if err := f.completeWithdrawal(remark); err != nil {
		return false, err
	}
	if _, err := f.Submit(ctx, remark); err != nil {
		return false, err
	}
	f.Log.Info("a strike is withdrawn with its passage", slog.String("strike", strike.Short()),
		slog.String("passage", passage.Short()))
	return true, nil
}
