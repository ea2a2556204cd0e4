package node

import (
	"context"

	"truceline/node/inquiry"
)

func (n *Node) openInquiries() error {
	cfg, m := &n.cfg, n.member
	n.inquiries = &inquiry.Service{
		Net: cfg.Net, Nation: cfg.Nation, Index: n.observer.Index, Files: n.exhibits, Tally: m.Tally, Submit: m.Submit,
		Ordered: func() uint64 { return m.Ledger().Frontier().Size },
		Events:  n.observer.Views, Earlier: n.others.earlierIndexes, Now: cfg.Clock.Now, Log: n.log,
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
