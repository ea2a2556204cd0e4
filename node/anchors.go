package node

import (
	"context"
	"log/slog"
	"time"

	"truceline/consensus/tally"
	"truceline/node/observe"
	"truceline/treaty"
)

// lookForEndedEvery is how often a node looks for an earlier accord that has ended.
const lookForEndedEvery = 5 * time.Second

// fileAnchors files the anchor of each earlier accord that has ended and whose ledger this machine holds. All of them
// are anchored again under each successor, so that the proof of an old verdict takes one step, however old it is.
func (n *Node) fileAnchors(ctx context.Context) error {
	done := map[treaty.Hash]bool{}
	for tick := time.NewTicker(lookForEndedEvery); ; {
		select {
		case <-ctx.Done():
			tick.Stop()
			return nil
		case <-tick.C:
		}
		for _, a := range n.cfg.siblings().Accords() {
			if a.Archive == nil || a.Growing || a.Net.Accord.Epoch >= n.cfg.Net.Accord.Epoch || done[a.Accord] {
				continue
			}
			var err error
			if done[a.Accord], err = n.fileAnchor(ctx, &a); err != nil && ctx.Err() == nil {
				n.log.Debug("an earlier accord is not anchored yet", slog.Any("error", err))
			}
		}
	}
}

func (n *Node) fileAnchor(ctx context.Context, earlier *AccordNode) (done bool, err error) {
	var anchor, filed treaty.Anchor
	known := false
	err = earlier.withObserver(forPublic, func(s *observe.Server) (err error) {
		anchor, known, err = s.Anchor()
		return err
	})
	if !known {
		return false, err
	}
	n.member.Tally(func(s *tally.State) { filed = s.FiledAnchor(n.cfg.Nation, anchor.Earlier.Epoch) })
	if filed != anchor {
		_, err = n.member.Submit(ctx, &anchor)
	}
	return err == nil, err
}
