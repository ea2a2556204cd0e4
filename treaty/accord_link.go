package treaty

import (
	"crypto"
	"fmt"
	"slices"
)

// Link is the file by which an observer gets from an accord that he trusts to the one that follows it. Either the
// ledger of the first says what follows, or, where its network can certify nothing any more, a quorum of its
// governments do.
type Link struct {
	Founding []byte `cbor:"1,keyasint"` // of the accord that follows, signed by all its members
	// Entry is what the ledger says (Successor), and Proof that it is FINAL, a C2SP tlog-proof.
	Entry []byte `cbor:"2,keyasint,omitempty"`
	Proof []byte `cbor:"3,keyasint,omitempty"`
	// Handovers are the governments' words, and Checkpoint the one that they name, as it was cosigned.
	Handovers  [][]byte `cbor:"4,keyasint,omitempty"`
	Checkpoint []byte   `cbor:"5,keyasint,omitempty"`
}

// MaxLink bounds a link.
const MaxLink = MaxFounding + MaxRecord + MaxProof + MaxNations*maxHandover + MaxCheckpointNote + 64

// DecodeLink reads a link strictly; Network.Follow says what it is worth.
func DecodeLink(b []byte) (*Link, error) {
	l := new(Link)
	if err := Decode(b, MaxLink, l); err != nil {
		return nil, fmt.Errorf("link between accords: %w", err)
	}
	return l, nil
}

// Handover is a government's word that the network of its accord can certify nothing any more, and which accord takes
// its place.
type Handover struct {
	Accord Hash `cbor:"1,keyasint" json:"accord"` // that takes over
	// Size and Root are the last checkpoint of the ledger that nations cosigned.
	Size uint64 `cbor:"2,keyasint" json:"size"`
	Root Hash   `cbor:"3,keyasint" json:"root"`
}

// TypeHandover marks a handover.
const TypeHandover ContentType = "application/vnd.truceline.handover-v1+cbor"

// maxHandover bounds a signed handover: header (256), payload (80), signature (64), framing.
const maxHandover = 512

// SignHandover signs a handover with one of a nation's government keys under the accord that can certify nothing any
// more.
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

// Follow checks that a link leads from this accord to the next. confirmed says that this accord's own ledger names it;
// else its governments do, for a network that can certify nothing any more, and a confirmed successor takes precedence.
// Errors: those of VerifyFounding and VerifyEntry; ErrNoQuorum with too few governments.
func (n *Network) Follow(l *Link) (next *Network, confirmed bool, err error) {
	if next, err = VerifyFounding(l.Founding); err != nil {
		return nil, false, err
	}
	if err := next.Accord.CheckFollows(n.Accord); err != nil {
		return nil, false, err
	}
	if len(l.Entry) == 0 {
		return next, false, n.handedOver(l, next.Digest)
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

// HandedOver is what a quorum of the governments say in a link that Follow takes; nil where this accord's own ledger
// names its successor.
func (n *Network) HandedOver(l *Link) (*Handover, error) {
	_, confirmed, err := n.Follow(l)
	if err != nil || confirmed {
		return nil, err
	}
	h, _, err := n.openHandover(l.Handovers[0])
	return &h, err
}

// handedOver checks that a quorum of the governments name an accord, and the same last checkpoint, which a quorum of
// the nations cosigned.
func (n *Network) handedOver(l *Link, accord Hash) error {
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
