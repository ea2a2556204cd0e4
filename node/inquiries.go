package node

import (
	"context"
	"slices"

	"truceline/consensus/tally"
	"truceline/node/internal/index"
	"truceline/node/internal/inquiries"
	"truceline/node/observe"
	"truceline/treaty"
)

func (n *Node) openInquiries() error {
	cfg, m := &n.cfg, n.member
	n.inquiries = &inquiries.Desk{
		Net: cfg.Net, Nation: cfg.Nation, Index: n.observer.Index, Files: n.exhibits, Tally: m.Tally, Submit: m.Submit,
		Ordered: func() uint64 { return m.Ledger().Frontier().Size },
		Events:  n.observer.Views, Earlier: n.earlierIndexes, Now: cfg.Clock.Now, Log: n.log,
	}
	return nil
}

// checkSources tells the readers of both logs which breaches have lost their sources.
func (n *Node) checkSources(context.Context) error {
	lost, err := n.inquiries.CheckSources()
	if err == nil {
		n.observer.Index.NoteUnsourced(lost)
		n.public.Index.NoteUnsourced(lost)
	}
	return err
}

// earlierIndexes returns the indexes of the machine's earlier accords, for inquiries.Desk.Earlier.
func (n *Node) earlierIndexes() (earlier []inquiries.EarlierAccord) {
	for _, a := range n.cfg.siblings().Accords() {
		if a.Net == nil || a.Net.Accord.Epoch >= n.cfg.Net.Accord.Epoch {
			continue
		}
		earlier = append(earlier, inquiries.EarlierAccord{
			Net: a.Net, Live: a.Node != nil && !a.Node.lagsBehind(n),
			ReadIndex: func(read func(*index.Index) error) error {
				return a.withObserver(forMembers, func(s *observe.Server) error { return read(s.Index) })
			},
		})
	}
	return earlier
}

// overturned reports whether a recent inquiry has overturned or rebutted the given BREACH verdict. It implements
// status.Recent.Overturned.
func (n *Node) overturned(verdict treaty.Hash) (yes bool) {
	n.member.Tally(func(s *tally.State) { yes = slices.Contains(s.Overturned(), verdict) })
	return yes
}
