package node

import (
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"slices"

	"truceline/consensus/tally"
	"truceline/consensus/tally/succession"
	"truceline/internal/plain"
	"truceline/node/peer"
	"truceline/treaty"
)

// SuccessorStatus is an accord that is to follow this one, and who supports it.
type SuccessorStatus struct {
	Accord     treaty.Hash     `json:"accord"`
	From       treaty.Time     `json:"from"` // when it takes over
	Supporters []treaty.Nation `json:"supporters"`
	// Decided says that it follows; the others can then follow no more.
	Decided bool `json:"decided,omitempty"`
	// DecideBy is until when enough nations must support it.
	DecideBy treaty.Time `json:"decide_by,omitempty"`
}

// Supported is what became of a support. Without an accord the earlier one was taken back.
type Supported struct {
	Record treaty.Hash `json:"record"`
	Accord treaty.Hash `json:"accord,omitzero"`
	From   treaty.Time `json:"from,omitempty"`
	// Older are the nations whose programs are too old for it: they must upgrade before it begins.
	Older []treaty.Nation `json:"older,omitempty"`
}

// succession is what the nations support, final or not.
func (n *Node) succession() (s *succession.State) {
	n.member.Tally(func(t *tally.State) { s = t.Succession() })
	return s
}

// next is the accord that takes this one's place, which its members have decided or else its governments; zero while
// there is none.
func (n *Node) next(s *succession.State) treaty.Support {
	if h := n.cfg.HandedOver; s.Entry.IsZero() && h != nil {
		return treaty.Support{Accord: h.Accord, From: h.From}
	}
	return s.Successor
}

// consultsElsewhere reports whether the governments answer under the next accord, where open consultations go on.
func (n *Node) consultsElsewhere(now treaty.Time) bool {
	next := n.next(n.succession())
	return next.From != 0 && now >= next.From &&
		slices.ContainsFunc(n.cfg.siblings().Accords(), func(a AccordNode) bool {
			return a.Accord == next.Accord && a.Net != nil && a.Net.Accord.Answers != nil
		})
}

// successors lists the texts that nations support, by who supports them, and those that this nation has joined.
func (n *Node) successors(here []AccordStatus) (out []SuccessorStatus) {
	a, s := n.cfg.Net, n.succession()
	texts := slices.Clone(s.Supports)
	for _, x := range here {
		if x.Follows == a.Digest {
			texts = append(texts, treaty.Support{Accord: x.Accord, From: x.From})
		}
	}
	for _, b := range texts {
		if b.Accord.IsZero() || slices.ContainsFunc(out, func(x SuccessorStatus) bool {
			return x.Accord == b.Accord && x.From == b.From
		}) {
			continue
		}
		out = append(out, SuccessorStatus{
			b.Accord, b.From, s.Supporters(b), b == n.next(s),
			b.From.Add(-a.Accord.SuccessorLead()),
		})
	}
	return out
}

// checkSupport reads the founding document of an accord that is to follow before, and says why a nation must not
// support it now. Without a document the nation takes back what it supports: own. rules are the successor's.
func checkSupport(
	before *treaty.Accord, s *succession.State, own treaty.Support, now treaty.Time, founding []byte,
) (b *treaty.Support, rules uint32, err error) {
	b = new(treaty.Support)
	if !s.Entry.IsZero() {
		rest := "A further change needs a successor of that accord"
		if same, err := treaty.VerifyFounding(founding); err == nil && same.Digest == s.Successor.Accord {
			rest = "It needs no more support: continue with truceline node join"
		}
		return nil, 0, fmt.Errorf("it is decided: accord %s takes over at %s. %s", s.Successor.Accord.Short(),
			s.Successor.From, rest)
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
		err = errors.Join(next.Accord.CheckRules(), next.Accord.CheckFollows(before))
	}
	if err != nil {
		return nil, 0, err
	}
	b.Accord, b.From = next.Digest, next.Accord.Founded
	if b.From < now.Add(before.SuccessorLead()) {
		return nil, 0, fmt.Errorf("accord %s is to take over at %s, and that must be decided %s before: draft it again for a later time", b.Accord.Short(), b.From,
			treaty.SpanWords(before.SuccessorLead()))
	}
	if own == *b {
		return nil, 0, errors.New("this nation supports it already: truceline node status shows who else does")
	}
	return b, next.Accord.Policy.Rules, nil
}

// olderFor names the nations whose programs are too old for a successor with such rules, as far as they have told.
// Those that read no rules accuse whom a notice under the accord before excuses: it fails while they keep a quorum from
// judging.
func olderFor(rules uint32, net *treaty.Network, peers []peer.PeerStatus) (older []treaty.Nation, err error) {
	for _, p := range peers {
		if p.Rules != nil && *p.Rules < max(rules, 1) {
			older = append(older, p.Nation)
		}
	}
	if net.N-len(older) < net.Q {
		err = fmt.Errorf("%s run versions that are too old for this successor: wait until a quorum of %d nations have upgraded", plain.List(older), net.Q)
	}
	return older, err
}

// postSupport takes the founding document as it is, or nothing.
func (n *Node) postSupport(w http.ResponseWriter, r *http.Request) {
	raw, err := io.ReadAll(http.MaxBytesReader(w, r.Body, treaty.MaxFounding))
	var b *treaty.Support
	var rules uint32
	var older []treaty.Nation
	var rec *treaty.Record
	if err == nil {
		s := n.succession()
		b, rules, err = checkSupport(n.cfg.Net.Accord, s, s.Supports[n.cfg.Net.Index(n.cfg.Nation)],
			n.member.Ledger().TentativeLedgerTime(), raw)
	}
	if err == nil {
		older, err = olderFor(rules, n.cfg.Net, n.member.Status().Peers)
	}
	if err == nil {
		rec, err = n.member.Submit(r.Context(), b)
	}
	if err != nil {
		refuse(w, http.StatusBadRequest, err)
		return
	}
	n.logSpoken(r, "a support of a successor is signed", slog.String("record", rec.ID.String()),
		slog.String("accord", b.Accord.String()))
	reply(w, http.StatusOK, Supported{rec.ID, b.Accord, b.From, older})
}
