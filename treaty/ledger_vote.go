package treaty

import (
	"fmt"

	voi "github.com/oasisprotocol/curve25519-voi/primitives/ed25519"
)

// Checkpoint is a size and Merkle root of the ledger, with the position in the Raft log at which the ledger had that
// size. Observers see only size and root (C2SP tlog-checkpoint). Nations also agree on the position, so that a node can
// resume from a certificate alone.
type Checkpoint struct {
	Size uint64 `cbor:"1,keyasint" json:"size"`
	Root Hash   `cbor:"2,keyasint" json:"root"`
	// Index and Term identify the Raft entry that brought the ledger to this size.
	Index uint64 `cbor:"3,keyasint" json:"index"`
	Term  uint64 `cbor:"4,keyasint" json:"term"`
}

// Step is one of the two phases of a round of voting.
type Step uint8

// The steps.
const (
	StepPrepare Step = 1
	StepCommit  Step = 2
)

func (s Step) String() string { return names{"", "prepare", "commit"}.text(uint8(s)) }

// Vote is a nation's prepare or commit vote for one checkpoint in one round. Height numbers the successive checkpoints
// that the nations decide.
type Vote struct {
	Height     uint64     `cbor:"1,keyasint"`
	Round      uint64     `cbor:"2,keyasint"`
	Step       Step       `cbor:"3,keyasint"`
	Checkpoint Checkpoint `cbor:"4,keyasint"`
	// Prepared is the digest of the prepare certificate on which a commit vote rests. It is zero in a prepare vote. If
	// the nation later votes against that certificate, this signed digest proves its fault (see the paper "BFT Protocol
	// Forensics").
	Prepared Hash `cbor:"5,keyasint,omitzero"`
}

// VoteSig is one nation's signature in a certificate.
type VoteSig struct {
	Nation   Nation `cbor:"1,keyasint"`
	Prepared Hash   `cbor:"2,keyasint,omitzero"`
	Sig      []byte `cbor:"3,keyasint"`
}

// Certificate holds q votes of one round and step for one checkpoint. A nation that sees a certificate of prepare votes
// is locked on the checkpoint, as in PBFT. A certificate of commit votes decides the checkpoint.
type Certificate struct {
	Height     uint64     `cbor:"1,keyasint"`
	Round      uint64     `cbor:"2,keyasint"`
	Step       Step       `cbor:"3,keyasint"`
	Checkpoint Checkpoint `cbor:"4,keyasint"`
	Sigs       []VoteSig  `cbor:"5,keyasint"` // sorted by nation
}

// Digest returns the SHA-256 of the certificate's canonical encoding.
func (c *Certificate) Digest() Hash { return HashOf(Encode(c)) }

// maxRound bounds Vote.Height and Vote.Round. It is far more than several certificates a second would reach in 15
// years.
const maxRound = 1 << 40

func checkVoteTarget(height, round uint64, c Checkpoint) error {
	switch {
	case height == 0 || height > maxRound:
		return fmt.Errorf("%w: height %d, must be 1 to 2^40", ErrMalformed, height)
	case round > maxRound:
		return fmt.Errorf("%w: round %d, at most 2^40", ErrMalformed, round)
	case c.Size == 0 || c.Size > maxIndex:
		return fmt.Errorf("%w: checkpoint of size %d, must be 1 to 2^62", ErrMalformed, c.Size)
	case c.Index > maxIndex:
		return fmt.Errorf("%w: checkpoint at index %d, at most 2^62", ErrMalformed, c.Index)
	case c.Term > maxRound:
		return fmt.Errorf("%w: checkpoint of term %d, at most 2^40", ErrMalformed, c.Term)
	}
	return nil
}

// Check validates a vote.
func (v *Vote) Check() error {
	switch {
	case v.Step != StepPrepare && v.Step != StepCommit:
		return fmt.Errorf("%w: vote of step %d, must be prepare or commit", ErrMalformed, v.Step)
	case v.Step == StepCommit && v.Prepared.IsZero():
		return fmt.Errorf("%w: a commit must name its prepare certificate", ErrMalformed)
	case v.Step == StepPrepare && !v.Prepared.IsZero():
		return fmt.Errorf("%w: a prepare must not name a prepare certificate", ErrMalformed)
	}
	return checkVoteTarget(v.Height, v.Round, v.Checkpoint)
}

// SignVote signs a vote. Sync the vote to disk before sending the result.
func (s *Signer) SignVote(v Vote) ([]byte, error) { return s.Sign(TypeVote, Encode(v)) }

// VoteSigOf returns the signature of a verified vote message, for use in a certificate.
func VoteSigOf(s *Signed, v Vote) VoteSig {
	return VoteSig{Nation: s.Header.Claims.Issuer, Prepared: v.Prepared, Sig: s.sig}
}

// DecodeCertificate decodes a certificate. Network.VerifyCertificate verifies it.
func DecodeCertificate(b []byte) (*Certificate, error) {
	c := new(Certificate)
	if err := Decode(b, MaxCertificate, c); err != nil {
		return nil, err
	}
	return c, nil
}

// VerifyCertificate returns an error unless c has valid votes of at least q distinct members, and no invalid ones.
// Errors: ErrMalformed, ErrNoQuorum, ErrUnknownNation, ErrBadSignature.
func (n *Network) VerifyCertificate(c *Certificate) error {
	if c == nil {
		return fmt.Errorf("%w: no certificate", ErrNoQuorum)
	}
	if err := checkVoteTarget(c.Height, c.Round, c.Checkpoint); err != nil {
		return err
	}
	if len(c.Sigs) > n.N {
		return fmt.Errorf("%w: %d signatures of %d nations", ErrMalformed, len(c.Sigs), n.N)
	}
	if len(c.Sigs) < n.Q {
		return fmt.Errorf("%w: %d signatures, need %d of %d", ErrNoQuorum, len(c.Sigs), n.Q, n.N)
	}
	sigs := make([]treatySignature, len(c.Sigs))
	for i, s := range c.Sigs {
		if i > 0 && c.Sigs[i-1].Nation >= s.Nation {
			return fmt.Errorf("%w: certificate signatures are not in ascending order", ErrMalformed)
		}
		m, ok := n.Member(s.Nation)
		if !ok {
			return fmt.Errorf("%w: %s in a certificate", ErrUnknownNation, s.Nation)
		}
		v := Vote{Height: c.Height, Round: c.Round, Step: c.Step, Checkpoint: c.Checkpoint, Prepared: s.Prepared}
		if err := v.Check(); err != nil {
			return err
		}
		if len(s.Sig) != voi.SignatureSize {
			return fmt.Errorf("%w: signature of %d bytes", ErrMalformed, len(s.Sig))
		}
		sigs[i] = treatySignature{m, toBeSigned(n.headers[s.Nation][TypeVote], Encode(v)), s.Sig}
	}
	for i, valid := range n.verifySignatures(sigs...) {
		if !valid {
			return fmt.Errorf("%w: %s of %s in a certificate", ErrBadSignature, c.Step, c.Sigs[i].Nation)
		}
	}
	return nil
}

// Status reports a nation's progress in the finality protocol.
type Status struct {
	Height    uint64     `cbor:"1,keyasint"` // number of the checkpoint being decided: the last certified one's, plus 1
	Frontier  Checkpoint `cbor:"2,keyasint"` // the checkpoint of all records that the nation has applied
	Certified Checkpoint `cbor:"3,keyasint"` // the last certificate's checkpoint; zero size at the start
}

// RoundChange is a nation's vote to move to a later round, like a view change in PBFT. It carries the latest prepare
// certificate (the one with the highest round) that its signer has seen at this `Height`. Heights number the successive
// checkpoints that the nations decide.
type RoundChange struct {
	Height   uint64       `cbor:"1,keyasint"`
	Round    uint64       `cbor:"2,keyasint"`
	Prepared *Certificate `cbor:"3,keyasint,omitempty"`
}

// Proposal names the checkpoint to vote on. After round 0 it carries the q signed round changes that opened the round.
// If any of those round changes hold a prepare certificate, the proposal must name the checkpoint of the certificate
// with the highest round.
type Proposal struct {
	Height       uint64     `cbor:"1,keyasint"`
	Round        uint64     `cbor:"2,keyasint"`
	Checkpoint   Checkpoint `cbor:"3,keyasint"`
	RoundChanges [][]byte   `cbor:"4,keyasint,omitempty"` // COSE_Sign1 of RoundChange
}
