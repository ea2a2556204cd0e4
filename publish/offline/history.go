package offline

import (
	"errors"
	"fmt"
	"slices"

	"truceline/treaty"
)

// ErrMissing means that the chain of links has a gap. The error names the accord at which it ends.
var ErrMissing = errors.New("a link between accords is missing")

// Step is one accord in a History, the chain of accords that succeed each other.
type Step struct {
	Accord  treaty.Hash     `json:"accord"`
	Name    string          `json:"name"`
	Origin  string          `json:"origin"`
	Epoch   uint32          `json:"epoch"`
	From    treaty.Time     `json:"from"`
	Members []treaty.Nation `json:"members"`
	// Confirmed reports whether the predecessor's ledger names this accord as its successor. It is false if the
	// predecessor's network had lost its quorum, and a quorum of governments named this accord instead. It is true for
	// the first accord, which is trusted.
	Confirmed bool `json:"confirmed"`
	// Earlier reports whether this accord precedes the one before it in the history, which contains its digest.
	Earlier bool `json:"earlier,omitempty"`
	// PostQuantum reports whether the link to this accord has a post-quantum proof. History.Protect sets it. It is nil
	// for the first accord.
	PostQuantum *Protection `json:"post_quantum,omitempty"`
}

// History is a chain of accords, each proven by its predecessor.
type History struct {
	Steps []Step `json:"accords"`
	nets  []*treaty.Network
}

// Walk follows links from a trusted accord as far as they lead. Links may come in any order and may repeat. If two
// links start at the same accord, the link that is proven by that accord's ledger takes precedence over one that only
// governments signed. An invalid link is an error unless a valid link starts at the same accord. A link that is never
// reached yields ErrMissing.
func Walk(trusted *treaty.Network, links []*treaty.Link) (*History, error) {
	to := map[*treaty.Link]*treaty.Accord{}
	for _, l := range links {
		f, err := treaty.DecodeFounding(l.Founding)
		if err == nil {
			to[l], err = treaty.DecodeAccord(f.Accord)
		}
		if err != nil {
			return nil, err
		}
	}
	h, reached := new(History), map[treaty.Hash]bool{}
	h.add(trusted, true)
	for {
		last := h.Last()
		reached[last.Digest] = true
		next, confirmed, err := follow(last, slices.DeleteFunc(slices.Clone(links), func(l *treaty.Link) bool {
			return to[l].Follows != last.Digest
		}))
		if err != nil {
			return nil, err
		}
		if next == nil {
			break
		}
		h.add(next, confirmed)
	}
	for _, l := range links {
		// Ignore links to accords that precede the trusted one.
		if a := to[l]; !reached[a.Follows] && a.Epoch > trusted.Accord.Epoch {
			return nil, fmt.Errorf("%w: from accord %s on. One link starts at accord %s, "+
				"but no link leads to that accord", ErrMissing, h.Last().Digest.Short(), a.Follows.Short())
		}
	}
	return h, nil
}

// follow returns the successor of the accord `last` that the links prove, or nil if there are no links. `sure` is true
// if the ledger of `last` names the successor, and false if only the governments' signatures do.
func follow(last *treaty.Network, links []*treaty.Link) (next *treaty.Network, sure bool, err error) {
	var confirmed, other []*treaty.Network
	for _, l := range links {
		switch n, ok, wrong := last.Follow(l); {
		case wrong != nil:
			err = wrong
		case ok:
			confirmed = append(confirmed, n)
		default:
			other = append(other, n)
		}
	}
	if sure = len(confirmed) > 0; !sure {
		confirmed = other
	}
	if len(confirmed) == 0 {
		return nil, false, err
	}
	for _, n := range confirmed[1:] {
		if n.Digest != confirmed[0].Digest {
			return nil, false, fmt.Errorf("%w: accord %s is followed by both %s and %s: too many nations or governments have lied, and no file can decide between them",
				treaty.ErrNoQuorum, last.Digest.Short(), confirmed[0].Digest.Short(), n.Digest.Short())
		}
	}
	return confirmed[0], sure, nil
}

func (h *History) add(n *treaty.Network, confirmed bool) {
	h.nets = append(h.nets, n)
	h.Steps = append(h.Steps, Step{
		n.Digest, n.Accord.Name, n.Origin(), n.Accord.Epoch, n.Accord.Founded,
		n.Nations(), confirmed, false, nil,
	})
}

// List returns the steps of a history, which may be nil.
func (h *History) List() []Step {
	if h == nil {
		return nil
	}
	return h.Steps
}

// Last returns the network of the last accord.
func (h *History) Last() *treaty.Network { return h.nets[len(h.nets)-1] }

// To truncates the history at an accord, and returns that accord's network.
func (h *History) To(accord treaty.Hash) (*treaty.Network, error) {
	for i, n := range h.nets {
		if n.Digest == accord {
			h.nets, h.Steps = h.nets[:i+1], h.Steps[:i+1]
			return n, nil
		}
	}
	return nil, fmt.Errorf("%w: from accord %s on, as far as the files lead. This is under accord %s: ask a node of either for the links (truceline accord history)",
		ErrMissing, h.Last().Digest.Short(), accord.Short())
}
