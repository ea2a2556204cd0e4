package treaty

import (
	"bytes"
	"fmt"
)

// Proven describes a verified misbehaviour.
type Proven struct {
	// About identifies the occasion of the contradiction, such as a window or a round of voting. All contradictions of
	// one kind on one occasion have the same value here, so that a nation is convicted only once per occasion.
	About Hash
	// Text describes the misbehaviour in neutral words.
	Text string
}

// CheckMisbehaviour returns an error unless the two statements convict the accused nation. They do if that nation
// signed both under this accord, and an honest node would never sign both. The result depends only on the record and
// the accord. A repeated statement, or a second signature on the same content, is not a contradiction.
// Errors: ErrMalformed, ErrTooLarge, ErrWrongAccord, ErrUnknownNation, ErrBadSignature, ErrNoConflict.
func (n *Network) CheckMisbehaviour(m *Misbehaviour) (Proven, error) {
	if err := m.Check(); err != nil {
		return Proven{}, err
	}
	var signed [2]*Signed
	var p Proven
	var err error
	switch m.Kind {
	case TwoVotes:
		signed, p, err = m.proveTwoVotes()
	case TwoHeads:
		signed, p, err = m.proveTwoHeads()
	case Censorship:
		signed, p, err = n.proveCensorship(m)
	default:
		signed, p, err = m.proveTwoRecords(n.Accord.Policy)
	}
	if err != nil {
		return Proven{}, err
	}
	for _, s := range signed {
		if k := s.Header.Claims.Issuer; k != m.Accused {
			return Proven{}, fmt.Errorf("%w: a statement of %s does not convict %s", ErrNoConflict, k, m.Accused)
		}
		if err := n.Verify(s); err != nil {
			return Proven{}, err
		}
	}
	return p, nil
}

// conviction returns the description of m as a verified misbehaviour. The argument `place` identifies the occasion of
// the contradiction, such as a window. Proven.About is the hash of that occasion and m.Kind.
func (m *Misbehaviour) conviction(place any, format string, args ...any) Proven {
	about := HashOf(Encode(struct {
		_     struct{} `cbor:",toarray"`
		Kind  MisbehaviourKind
		Place any
	}{Kind: m.Kind, Place: place}))
	return Proven{about, fmt.Sprintf("%s is recorded as having signed two different ", m.Accused) +
		fmt.Sprintf(format, args...)}
}

func (m *Misbehaviour) noConflict() error {
	return fmt.Errorf("%w: both %s may be honest", ErrNoConflict, m.Kind)
}

// parseVote parses and validates a signed vote, without verifying its signature.
func parseVote(raw []byte) (*Signed, Vote, error) {
	var v Vote
	s, err := ParseSigned(raw, MaxStatements)
	if err != nil {
		return nil, v, err
	}
	if s.Header.Type != TypeVote {
		return nil, v, fmt.Errorf("%w: %q is not a vote", ErrMalformed, s.Header.Type)
	}
	if err := Decode(s.Payload, MaxHead, &v); err != nil {
		return nil, v, fmt.Errorf("vote: %w", err)
	}
	return s, v, v.Check()
}

// proveTwoVotes checks that two votes with the same Height, Round and Step name different checkpoints. An honest nation
// stores each vote before sending it, and never votes twice. A difference in Vote.Prepared is ignored, because that
// field depends only on which signatures reached the nation first.
func (m *Misbehaviour) proveTwoVotes() (signed [2]*Signed, p Proven, err error) {
	var v [2]Vote
	for i, raw := range m.Statements {
		if signed[i], v[i], err = parseVote(raw); err != nil {
			return signed, p, err
		}
	}
	if v[0].Height != v[1].Height || v[0].Round != v[1].Round || v[0].Step != v[1].Step ||
		v[0].Checkpoint == v[1].Checkpoint {
		return signed, p, m.noConflict()
	}
	return signed, m.conviction([3]uint64{v[0].Height, v[0].Round, uint64(v[0].Step)},
		"%s votes for height %d, round %d",
		v[0].Step, v[0].Height, v[0].Round), nil
}

// proveTwoHeads checks that a leader signed two contradictory hashes of its log (see Head). All contradictions within
// one term and one run of the leader's process count as a single misbehaviour, whatever their index.
func (m *Misbehaviour) proveTwoHeads() (signed [2]*Signed, p Proven, err error) {
	var h [2]Head
	for i, raw := range m.Statements {
		if signed[i], h[i], err = ParseHead(raw); err != nil {
			return signed, p, err
		}
	}
	if !h[0].Contradicts(h[1]) {
		return signed, p, m.noConflict()
	}
	place := struct {
		_     struct{} `cbor:",toarray"`
		Term  uint64
		Start Hash
	}{Term: h[0].Term, Start: h[0].Start}
	return signed, m.conviction(place, "orders as leader of term %d", h[0].Term), nil
}

// proveCensorship checks that a leader promised in a Receipt to order a record, and then voted for a ledger without
// that record. An honest leader stores a receipt before sending it, and in round 0 never votes for a checkpoint that
// breaks the promise.
func (n *Network) proveCensorship(m *Misbehaviour) (signed [2]*Signed, p Proven, err error) {
	var r Receipt
	var v Vote
	if signed[0], r, err = ParseReceipt(m.Statements[0]); err != nil {
		return signed, p, err
	}
	if signed[1], v, err = parseVote(m.Statements[1]); err != nil {
		return signed, p, err
	}
	o, err := ParseOmission(m.Statements[2])
	if err != nil {
		return signed, p, err
	}
	if !r.Bound(v.Checkpoint) || !v.Own() {
		return signed, p, m.noConflict()
	}
	if err := n.checkOmission(o, v.Checkpoint, r.Leaf); err != nil {
		return signed, p, err
	}
	p = m.conviction(r.Leaf, "")
	p.Text = fmt.Sprintf("%s is recorded as having promised, as leader of term %d, to order a record by entry %d, and having voted for the ledger up to entry %d without it",
		m.Accused, r.Term, r.By, v.Checkpoint.Index)
	return signed, p, nil
}

// proveTwoRecords checks that two records conflict in the way that m.Kind names. An honest nation stores a record's
// number before sending it, attests to each incident once, and seals each window once (node/evidence).
func (m *Misbehaviour) proveTwoRecords(policy Policy) (signed [2]*Signed, p Proven, err error) {
	var r [2]*Record
	for i, raw := range m.Statements {
		if r[i], err = ParseRecord(raw); err != nil {
			return signed, p, err
		}
		if err := r[i].CheckRules(policy); err != nil {
			return signed, p, err
		}
		signed[i] = r[i].Signed
	}
	a, b := r[0], r[1]
	switch {
	case m.Kind == TwoAttestations && a.Attestation != nil && b.Attestation != nil:
		x, y := a.Attestation, b.Attestation
		if x.Incident == y.Incident && !bytes.Equal(Encode(&x.Assessment), Encode(&y.Assessment)) {
			return signed, m.conviction(x.Incident, "assessments of incident %s", x.Incident), nil
		}
	case m.Kind == TwoSeals && a.Seal != nil && b.Seal != nil:
		x, y := a.Seal, b.Seal
		if x.Window == y.Window && (x.Digest != y.Digest || x.Count != y.Count) {
			return signed, m.conviction(uint64(x.Window), "seals of window %d", uint64(x.Window)), nil
		}
	case m.Kind == TwoRecords && a.Seq == b.Seq:
		if a.Type() != b.Type() || !bytes.Equal(a.Signed.Payload, b.Signed.Payload) {
			return signed, m.conviction(a.Seq, "records of number %d", a.Seq), nil
		}
	}
	return signed, p, m.noConflict()
}

// VoteMessage rebuilds a signed vote from its signature in a certificate, for use in a Misbehaviour. It does not verify
// the signature. It returns nil if the signer is not a member.
func (n *Network) VoteMessage(v Vote, sig VoteSig) []byte {
	protected := n.headers[sig.Nation][TypeVote]
	if protected == nil {
		return nil
	}
	return encodeSign1(protected, Encode(v), sig.Sig)
}
