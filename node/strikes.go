package node

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"truceline/consensus/tally"
	"truceline/node/observe"
	"truceline/treaty"
)

// A missile's strike takes its party from the verdict on its passage, so it falls with that verdict. Each node signs
// the strike's withdrawal by itself once a quorum has withdrawn the passage. The tally cannot derive it: a passage may
// be withdrawn after years, or under a later accord, when the tally no longer knows the strike.

// lookForWithdrawnEvery is how often a node looks for a newly withdrawn passage.
const lookForWithdrawnEvery = 2 * time.Second

// withdrawStrikes withdraws the strikes whose passages a quorum has withdrawn, until ctx ends.
func (n *Node) withdrawStrikes(ctx context.Context) error {
	tick := time.NewTicker(lookForWithdrawnEvery)
	defer tick.Stop()
	done := map[treaty.Hash]bool{}
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
		var withdrawn []treaty.Hash
		n.member.Tally(func(s *tally.State) { withdrawn = s.Withdrawn() })
		for _, id := range withdrawn {
			if done[id] {
				continue
			}
			var err error
			done[id], err = n.withdrawStrikeOn(ctx, id)
			if err != nil && ctx.Err() == nil {
				n.log.Debug("the strike of a withdrawn passage is not withdrawn yet", slog.Any("error", err))
			}
		}
	}
}

// withdrawStrikeOn withdraws the strike that rests on a withdrawn verdict, if there is one. It reports whether nothing
// is left to do.
func (n *Node) withdrawStrikeOn(ctx context.Context, passage treaty.Hash) (done bool, err error) {
	var strike treaty.Hash
	find := func(s *observe.Server) error {
		// Once the index has the withdrawal, it also has every strike that was derived before it.
		by, err := s.SupersededBy(passage)
		if err != nil || by.IsZero() || done {
			return err
		}
		strike, err = s.StrikeOn(passage)
		done = err == nil
		return err
	}
	err = find(n.observer)
	for _, a := range n.cfg.siblings().Accords() {
		if a.Net != nil && a.Net.Accord.Epoch < n.cfg.Net.Accord.Epoch {
			err = errors.Join(err, a.withObserver(forMembers, find))
		}
	}
	if strike.IsZero() || n.checkNotSaid(strike) != nil {
		return done, err
	}
	remark := &treaty.Remark{About: strike, Text: "The verdict on its passage, " + passage.Short() + ", is withdrawn."}
	if err := n.completeWithdrawal(remark); err != nil {
		return false, err
	}
	if _, err := n.member.Submit(ctx, remark); err != nil {
		return false, err
	}
	n.log.Info("a strike is withdrawn with its passage", slog.String("strike", strike.Short()),
		slog.String("passage", passage.Short()))
	return true, nil
}
