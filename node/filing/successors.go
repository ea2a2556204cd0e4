package filing

import (
	"context"
	"errors"
	"fmt"

	"truceline/consensus/tally"
	"truceline/consensus/tally/succession"
	"truceline/internal/plain"
	"truceline/node/peer"
	"truceline/treaty"
)

// Supported is the receipt for the support of a successor. Accord is zero if the support was withdrawn.
type Supported struct {
	Record treaty.Hash `json:"record"`
	Accord treaty.Hash `json:"accord,omitzero"`
	From   treaty.Time `json:"from,omitempty"`
	// Older lists the nations that must upgrade their nodes before the successor starts.
	Older []treaty.Nation `json:"older,omitempty"`
}

// Support files the nation's support for the successor with the given founding document. An empty document withdraws
// the current support.
func (f *Filer) Support(ctx context.Context, founding []byte) (*Supported, error) {
	s := f.succession()
	own := s.Supports[f.Net.Index(f.Nation)]
	support, rules, err := checkSupport(f.Net.Accord, s, own, f.Ledger.TentativeLedgerTime(), founding)
	if err != nil {
		return nil, err
	}
	outdated, err := outdatedNations(rules, f.Net, f.Peers())
	if err != nil {
		return nil, err
	}
	rec, err := f.Submit(ctx, support)
	if err != nil {
		return nil, err
	}
	return &Supported{Record: rec.ID, Accord: support.Accord, From: support.From, Older: outdated}, nil
}

// succession returns the nations' tentative support for successors.
func (f *Filer) succession() (s *succession.State) {
	f.Tally(func(t *tally.State) { s = t.Succession() })
	return s
}

// checkSupport validates a successor's founding document, and returns the statement of support that the nation is to
// sign, and the successor's rules. `own` is the nation's current statement of support. An empty document withdraws that
// support.
func checkSupport(
	current *treaty.Accord, s *succession.State, own treaty.Support, now treaty.Time, founding []byte,
) (b *treaty.Support, rules uint32, err error) {
	b = new(treaty.Support)
	if !s.Entry.IsZero() {
		advice := "A further change needs a successor of that accord"
		if same, err := treaty.VerifyFounding(founding); err == nil && same.Digest == s.Successor.Accord {
			advice = "It needs no more support: continue with truceline node join"
		}
		return nil, 0, fmt.Errorf("it is decided: accord %s takes over at %s. %s", s.Successor.Accord.Short(),
			s.Successor.From, advice)
	}
	if len(founding) == 0 {
		if own == *b {
			return nil, 0, errors.New("this nation supports no successor: there is no support to withdraw")
		}
		return b, 0, nil
	}
	next, err := treaty.VerifyFounding(founding)
	if errors.Is(err, treaty.ErrIncomplete) {
		return nil, 0, fmt.Errorf("%w: every member must sign; gather the signatures first (truceline accord merge)",
			err)
	}
	if err == nil {
		err = errors.Join(next.Accord.CheckRules(), next.Accord.CheckFollows(current))
	}
	if err != nil {
		return nil, 0, err
	}
	b.Accord, b.From = next.Digest, next.Accord.Founded
	if b.From < now.Add(current.SuccessorLead()) {
		return nil, 0, fmt.Errorf("accord %s is to take over at %s, and that must be decided %s before: "+
			"draft it again for a later time", b.Accord.Short(), b.From,
			treaty.SpanWords(current.SuccessorLead()))
	}
	if own == *b {
		return nil, 0, errors.New("this nation supports it already: truceline node status shows who else does")
	}
	return b, next.Accord.Policy.Rules, nil
}

// outdatedNations returns the peers whose program is too old for the given rules. It returns an error if the remaining
// nations are fewer than a quorum. A program that knows only rules 0 is always too old: it ignores the predecessor's
// notices, and so would accuse a party that those notices excuse.
func outdatedNations(rules uint32, net *treaty.Network, peers []peer.PeerStatus) (older []treaty.Nation, err error) {
	for _, p := range peers {
		if p.Rules != nil && *p.Rules < max(rules, 1) {
			older = append(older, p.Nation)
		}
	}
	if net.N-len(older) < net.Q {
		err = fmt.Errorf("%s run versions that are too old for this successor: "+
			"wait until a quorum of %d nations have upgraded", plain.List(older), net.Q)
	}
	return older, err
}
