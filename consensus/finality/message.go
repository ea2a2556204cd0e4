package finality

import (
	"fmt"

	"truceline/treaty"
)

// Message is a verified protocol message. Exactly one field other than From is set. Certificates and cosignatures carry
// their own signatures, so for them From is only the forwarding nation.
type Message struct {
	From        treaty.Nation
	Status      *treaty.Status
	Proposal    *Proposal
	Vote        *Vote
	RoundChange *SignedRoundChange
	Certificate *treaty.Certificate
	Cosignature *treaty.Cosignature
	Cosigned    []*treaty.Cosignature // cosignatures of one checkpoint, which one nation has gathered and forwarded
}

// repeats reports whether msg duplicates o, an earlier message of the same signer and height. The check is needed
// because any peer can replay signed messages. Two different votes of one step are not duplicates, because together
// they prove equivocation.
func (msg Message) repeats(o Message) bool {
	switch {
	case msg.Status != nil:
		return o.Status != nil
	case msg.Proposal != nil:
		return o.Proposal != nil && o.Proposal.Round == msg.Proposal.Round
	case msg.Vote != nil:
		return o.Vote != nil && o.Vote.Vote == msg.Vote.Vote
	case msg.RoundChange != nil:
		return o.RoundChange != nil && o.RoundChange.Round == msg.RoundChange.Round
	case msg.Certificate != nil:
		return o.Certificate != nil && o.Certificate.Round == msg.Certificate.Round
	}
	return false
}

// Proposal is a round's proposed checkpoint, together with the parsed form of the round changes that it encloses.
type Proposal struct {
	treaty.Proposal
	Opened []SignedRoundChange // the parsed form of each element of RoundChanges
}

// Vote is a vote together with its signature, in the form that a certificate needs.
type Vote struct {
	treaty.Vote
	Sig treaty.VoteSig
}

// SignedRoundChange is a round change together with its signer and its signed bytes, which a proposal can include.
type SignedRoundChange struct {
	treaty.RoundChange
	From treaty.Nation
	Raw  []byte
}

// Place is a message's type and position in the protocol. It is read before the signature is verified, so that unwanted
// messages are cheap to drop.
type Place struct {
	Type   treaty.ContentType
	Height uint64
	Round  uint64
	Step   treaty.Step
}

// Opened is a parsed message whose signature has yet to be checked.
type Opened struct {
	Place
	Signed *treaty.Signed
	msg    Message
}

// Vote returns the message's vote, or nil if the message is not a vote.
func (o *Opened) Vote() *treaty.Vote {
	if o.msg.Vote == nil {
		return nil
	}
	return &o.msg.Vote.Vote
}

// Parse decodes a signed message strictly, within the size limits. It does not verify signatures.
func Parse(raw []byte) (*Opened, error) {
	s, err := treaty.ParseSigned(raw, treaty.MaxVote)
	if err != nil {
		return nil, err
	}
	o := &Opened{Signed: s, msg: Message{From: s.Header.Claims.Issuer}}
	o.Type = s.Header.Type
	switch o.Type {
	case treaty.TypeStatus:
		v := new(treaty.Status)
		if err := treaty.Decode(s.Payload, treaty.MaxVote, v); err != nil {
			return nil, err
		}
		o.msg.Status, o.Height = v, v.Height
	case treaty.TypeVote:
		v := new(Vote)
		if err := treaty.Decode(s.Payload, treaty.MaxVote, &v.Vote); err != nil {
			return nil, err
		}
		if err := v.Check(); err != nil {
			return nil, err
		}
		v.Sig = treaty.VoteSigOf(s, v.Vote)
		o.msg.Vote, o.Height, o.Round, o.Step = v, v.Height, v.Round, v.Step
	case treaty.TypeRoundChange:
		w, err := parseRoundChange(s)
		if err != nil {
			return nil, err
		}
		o.msg.RoundChange, o.Height, o.Round = w, w.Height, w.Round
	case treaty.TypeProposal:
		p := new(Proposal)
		if err := treaty.Decode(s.Payload, treaty.MaxVote, &p.Proposal); err != nil {
			return nil, err
		}
		if len(p.RoundChanges) > treaty.MaxNations {
			return nil, fmt.Errorf("%w: proposal with %d wishes", treaty.ErrTooLarge, len(p.RoundChanges))
		}
		o.msg.Proposal, o.Height, o.Round = p, p.Height, p.Round
	default:
		return nil, fmt.Errorf("%w: %q is not a finality message", treaty.ErrMalformed, o.Type)
	}
	return o, nil
}

func parseRoundChange(s *treaty.Signed) (*SignedRoundChange, error) {
	if s.Header.Type != treaty.TypeRoundChange {
		return nil, fmt.Errorf("%w: expected a wish, got %q", treaty.ErrMalformed, s.Header.Type)
	}
	w := &SignedRoundChange{From: s.Header.Claims.Issuer, Raw: s.Raw}
	if err := treaty.Decode(s.Payload, treaty.MaxVote, &w.RoundChange); err != nil {
		return nil, err
	}
	if w.Height == 0 || w.Round == 0 {
		return nil, fmt.Errorf("%w: wish for height %d, round %d: both must be at least 1", treaty.ErrMalformed,
			w.Height, w.Round)
	}
	return w, nil
}

// Finish verifies the certificates and round changes inside a parsed message, and returns the message. The caller must
// have verified the message's own signature with Network.Verify or VerifyAll.
func (o *Opened) Finish(net *treaty.Network) (Message, error) {
	switch {
	case o.msg.RoundChange != nil:
		if err := o.msg.RoundChange.checkPrepared(); err != nil || o.msg.RoundChange.Prepared == nil {
			return o.msg, err
		}
		return o.msg, net.VerifyCertificate(o.msg.RoundChange.Prepared)
	case o.msg.Proposal != nil:
		return o.msg, o.msg.Proposal.open(net)
	}
	return o.msg, nil
}

// open parses and verifies the round changes inside a proposal, and allows one per nation. It verifies their signatures
// in one batch, and each distinct certificate once.
func (p *Proposal) open(net *treaty.Network) error {
	var signed []*treaty.Signed
	requested := map[treaty.Nation]bool{}
	for _, raw := range p.RoundChanges {
		s, err := treaty.ParseSigned(raw, treaty.MaxCertificate+512)
		if err != nil {
			return err
		}
		w, err := parseRoundChange(s)
		if err != nil {
			return err
		}
		if requested[w.From] || w.Height != p.Height || w.Round != p.Round {
			return fmt.Errorf("%w: proposal of height %d, round %d with a surplus wish: %s for height %d, round %d",
				treaty.ErrMalformed, p.Height, p.Round, w.From, w.Height, w.Round)
		}
		requested[w.From] = true
		signed = append(signed, s)
		p.Opened = append(p.Opened, *w)
	}
	for _, err := range net.VerifyAll(signed) {
		if err != nil {
			return err
		}
	}
	good := map[treaty.Hash]bool{}
	for i := range p.Opened {
		w := &p.Opened[i]
		if err := w.checkPrepared(); err != nil {
			return err
		}
		if w.Prepared == nil || good[treaty.HashOf(treaty.Encode(w.Prepared))] {
			continue
		}
		if err := net.VerifyCertificate(w.Prepared); err != nil {
			return err
		}
		good[treaty.HashOf(treaty.Encode(w.Prepared))] = true
	}
	return nil
}

// checkPrepared validates the certificate that a round change may carry. It must be a prepare certificate of the round
// change's height and of an earlier round. checkPrepared does not verify signatures.
func (w *SignedRoundChange) checkPrepared() error {
	c := w.Prepared
	if c == nil {
		return nil
	}
	if c.Step != treaty.StepPrepare || c.Height != w.Height || c.Round >= w.Round {
		return fmt.Errorf("%w: wish of %s for height %d, round %d carries a %s certificate of height %d, round %d",
			treaty.ErrMalformed, w.From, w.Height, w.Round, c.Step, c.Height, c.Round)
	}
	return nil
}

// Open parses and verifies a single message. To verify signatures in batches, use Parse and Finish.
func Open(net *treaty.Network, raw []byte) (Message, error) {
	o, err := Parse(raw)
	if err != nil {
		return Message{}, err
	}
	if err := net.Verify(o.Signed); err != nil {
		return Message{}, err
	}
	return o.Finish(net)
}
