package sim

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"truceline/internal/sleep"
	"truceline/node"
	"truceline/node/peer"
	"truceline/testnet/sim/internal/plot"
	"truceline/treaty"
)

// perjurer is the node of a nation whose sensors lie. It proposes only half of its incidents. It misplaces those, and
// every event that it attests, in one direction after the other. It turns every third BREACH against the other party,
// and tries to reopen the others, and incursions. Two in five of its attestations cite only one detection. Its
// determinations ignore that their subject has been superseded.
type perjurer struct {
	lies     atomic.Int64
	breaches chan *treaty.Attestation // the breaches to reopen; further ones are dropped while it is full
}

func newPerjurer() *perjurer { return &perjurer{breaches: make(chan *treaty.Attestation, 2)} }

// Run proposes an amendment of each breach, once that has had time to be decided.
func (p *perjurer) Run(ctx context.Context, h node.AdversaryAPI) error {
	for {
		select {
		case <-ctx.Done():
			return nil
		case b := <-p.breaches:
			if a := &b.Assessment; sleep.For(ctx, 20*time.Second) {
				again := &treaty.Incident{
					Time: a.Time, Position: a.Position, Class: a.Class, Cites: a.Cites, Amends: b.Incident,
				}
				if a.Incursion != nil {
					again.IncursionFrom = a.Incursion.CameFrom
				}
				_, _ = h.Submit(ctx, again) // a refusal does the liar no harm
			}
		}
	}
}

func (p *perjurer) Author(body treaty.Body) treaty.Body {
	const farE7, late = 900_000, 40 * time.Second // 10 km
	misplace := func(t *treaty.Time, at *treaty.Position) int64 {
		n := p.lies.Add(1)
		sign := 1 - n%2*2
		*t, at.LatE7, at.LonE7 = t.Add(time.Duration(sign)*late), at.LatE7+sign*farE7, at.LonE7+sign*farE7
		return n
	}
	switch b := body.(type) {
	case *treaty.Incident:
		lie := *b
		if misplace(&lie.Time, &lie.Position)%4 < 2 && lie.Amends.IsZero() {
			return &treaty.Remark{Text: "Nothing to report."}
		}
		return &lie
	case *treaty.Determination:
		stale := *b
		stale.Successor = treaty.Hash{}
		return &stale
	case *treaty.Attestation:
		lie := *b
		a := &lie.Assessment
		n := misplace(&a.Time, &a.Position)
		if n%5 < 2 && a.Cites.Len() > 1 {
			a.Cites = treaty.NewCites(slices.Collect(a.Cites.All())[:1])
		}
		if a.Finding == treaty.Breach && n%3 == 0 {
			a.Party = plot.Other(a.Party)
		} else if a.Finding == treaty.Breach || a.Incursion != nil {
			select {
			case p.breaches <- b:
			default:
			}
		}
		return &lie
	}
	return body
}

func (*perjurer) Out(_ treaty.Nation, _ peer.Class, msg []byte) [][]byte { return [][]byte{msg} }
func (*perjurer) In(treaty.Nation, peer.Class, []byte) bool              { return true }
func (*perjurer) Serve(treaty.Nation) bool                               { return true }
