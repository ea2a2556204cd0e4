package treaty

import (
	"crypto"
	"fmt"
	"slices"
	"time"
)

// Link is the file that proves to an observer which accord follows an accord that the observer already trusts. Normally
// the proof is the Successor entry in the trusted accord's ledger. If that ledger can no longer make entries FINAL, the
// proof is a signed Handover from each of a quorum of governments.
type Link struct {
	Founding []byte `cbor:"1,keyasint"` // the successor's founding document, signed by all its members
	// Entry is the Successor entry, and Proof the C2SP tlog-proof that the entry is FINAL.
	Entry []byte `cbor:"2,keyasint,omitempty"`
	Proof []byte `cbor:"3,keyasint,omitempty"`
	// Handovers are the governments' signed Handover messages, and Checkpoint the cosigned checkpoint that they name.
	Handovers  [][]byte `cbor:"4,keyasint,omitempty"`
	Checkpoint []byte   `cbor:"5,keyasint,omitempty"`
}

// LateEvidence is how long after the end of its term an accord still accepts evidence about acts within the term.
const LateEvidence = 31 * 24 * time.Hour

// MaxLink bounds an encoded Link.
const MaxLink = MaxFounding + MaxRecord + MaxProof + MaxNations*maxHandover + MaxCheckpointNote + 64

// DecodeLink decodes a link. Network.Follow verifies it.
func DecodeLink(b []byte) (*Link, error) {
	l := new(Link)
	if err := Decode(b, MaxLink, l); err != nil {
		return nil, fmt.Errorf("link between accords: %w", err)
	}
	return l, nil
}

// Handover is a government's statement that its accord's network can no longer make entries FINAL. It names the accord
// that replaces the failed one.
type Handover struct {
	Accord Hash `cbor:"1,keyasint" json:"accord"` // the successor's digest
	// Size and Root identify the last cosigned checkpoint of the failed network's ledger.
	Size uint64 `cbor:"2,keyasint" json:"size"`
	Root Hash   `cbor:"3,keyasint" json:"root"`
}

// TypeHandover marks a handover.
const TypeHandover ContentType = "application/vnd.truceline.handover-v1+cbor"

// maxHandover bounds a signed handover: header (256), payload (80), signature (64), framing.
const maxHandover = 512

// SignHandover signs a handover: a government's choice of the successor accord, for when the network can no longer
// reach a quorum to choose one. `net` is that stalled network, and `key` is one of the nation's government keys.
func SignHandover(net *Network, nation Nation, key crypto.Signer, h *Handover) ([]byte, error) {
	if h.Accord.IsZero() || h.Size == 0 || h.Root.IsZero() {
		return nil, fmt.Errorf("%w: a handover names an accord and a checkpoint", ErrMalformed)
	}
	return net.signAsGovernment(nation, key, TypeHandover, Encode(h))
}

// openHandover reads a handover and checks its signature.
func (n *Network) openHandover(raw []byte) (h Handover, who Nation, err error) {
	payload, who, err := n.openGovernment(raw, TypeHandover, maxHandover)
	if err == nil {
		err = Decode(payload, maxHandover, &h)
	}
	if err != nil {
		return h, "", fmt.Errorf("handover: %w", err)
	}
	return h, who, nil
}

// Follow verifies a link, and returns the successor's network. The result `confirmed` is true if this accord's ledger
// names the successor, and false if only the governments' signed Handover statements name it. If two links disagree,
// the confirmed one takes precedence.
// Errors: those of VerifyFounding and VerifyEntry; ErrNoQuorum with too few governments.
func (n *Network) Follow(l *Link) (next *Network, confirmed bool, err error) {
	if next, err = VerifyFounding(l.Founding); err != nil {
		return nil, false, err
	}
	if err := next.Accord.CheckFollows(n.Accord); err != nil {
		return nil, false, err
	}
	if len(l.Entry) == 0 {
		return next, false, n.checkHandovers(l, next.Digest)
	}
	if _, _, err := VerifyEntry(l.Entry, l.Proof, n.Policy()); err != nil {
		return nil, false, fmt.Errorf("the successor entry of accord %s: %w", n.Digest.Short(), err)
	}
	s, err := n.ParseSuccessor(l.Entry)
	if err != nil {
		return nil, false, err
	}
	if s.Accord != next.Digest || s.From != next.Accord.Founded {
		return nil, false, fmt.Errorf("%w: the ledger of accord %s says that accord %s follows, and this is the founding document of %s",
			ErrWrongAccord, n.Digest.Short(), s.Accord.Short(), next.Digest.Short())
	}
	return next, true, nil
}

// HandedOver verifies a link as Network.Follow does, and returns the Handover (the statement that the network has
// failed) that a quorum of governments signed. It returns nil if the link's proof is a Successor entry in the ledger
// instead.
func (n *Network) HandedOver(l *Link) (*Handover, error) {
	_, confirmed, err := n.Follow(l)
	if err != nil || confirmed {
		return nil, err
	}
	h, _, err := n.openHandover(l.Handovers[0])
	return &h, err
}

// checkHandovers returns an error unless a quorum of governments name the given accord and the same last checkpoint,
// and a quorum of nations cosigned that checkpoint.
func (n *Network) checkHandovers(l *Link, accord Hash) error {
	var first Handover
	var have []Nation
	for i, raw := range l.Handovers {
		h, who, err := n.openHandover(raw)
		if err != nil {
			return err
		}
		if i == 0 {
			first = h
		}
		if h != first || h.Accord != accord {
			return fmt.Errorf("%w: the governments of %s and %s hand over to different accords, or after different checkpoints", ErrNoQuorum, have[:min(1, len(have))], who)
		}
		if !slices.Contains(have, who) {
			have = append(have, who)
		}
	}
	if len(have) < n.Q {
		return fmt.Errorf("%w: the ledger of accord %s names no successor here, and %d governments hand over to accord %s: it takes %d of %d",
			ErrNoQuorum, n.Digest.Short(), len(have), accord.Short(), n.Q, n.N)
	}
	return n.VerifyNote(first.Size, first.Root, l.Checkpoint)
}
