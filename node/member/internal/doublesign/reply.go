package doublesign

import (
	"bytes"
	"fmt"

	"truceline/consensus/finality"
	"truceline/node/peer"
	"truceline/treaty"
)

// reply holds the latest statements that a peer has seen from the caller. Votes and records carry the caller's own
// signature, and the certificate carries a quorum's, so a hostile peer can withhold them but not forge them.
type reply struct {
	Certificate []byte         `cbor:"1,keyasint,omitempty"` // the peer's last certificate
	Votes       [][]byte       `cbor:"2,keyasint,omitempty"` // the caller's latest prepare vote, commit vote and round change
	Record      []byte         `cbor:"3,keyasint,omitempty"` // the caller's latest record
	Others      OtherInstances `cbor:"4,keyasint,omitempty"`
	// Token is the time of the reply on the peer's private clock. The caller echoes it in its next request.
	Token uint64 `cbor:"5,keyasint,omitempty"`
}

// Answer is the content of a peer's reply.
type Answer struct {
	Height    uint64         // the height of the peer's last certificate
	Record    *treaty.Record // this nation's latest record, or nil
	Unstored  string         // describes a signed statement that this node's disk lacks, or ""
	Instances OtherInstances
	Token     uint64
}

var errMalformedReply = fmt.Errorf("%w: peer memory reply", treaty.ErrMalformed)

// ParseReply decodes a reply, but fills in only Answer.Instances and Answer.Token. Neither needs a signature check.
func ParseReply(raw []byte) (answer Answer, err error) {
	var r reply
	if err := treaty.Decode(raw, peer.MaxMemory, &r); err != nil {
		return answer, err
	}
	if r.Others > NewerInstanceRuns {
		return answer, errMalformedReply
	}
	return Answer{Instances: r.Others, Token: r.Token}, nil
}

// VerifyReply verifies a reply, and compares it with this node's stored vote state and last sequence number.
func VerifyReply(
	net *treaty.Network, self treaty.Nation, raw []byte, state finality.State, last uint64,
) (answer Answer, err error) {
	var r reply
	if err := treaty.Decode(raw, peer.MaxMemory, &r); err != nil {
		return answer, err
	}
	if !bytes.Equal(treaty.Encode(r), raw) || len(r.Votes) > 3 || r.Others > NewerInstanceRuns {
		return answer, errMalformedReply
	}
	answer.Instances, answer.Token = r.Others, r.Token
	if len(r.Certificate) > 0 {
		c, err := treaty.DecodeCertificate(r.Certificate)
		if err != nil {
			return answer, err
		}
		if c.Step != treaty.StepCommit {
			return answer, fmt.Errorf("%w: not a commit certificate", treaty.ErrMalformed)
		}
		if err := net.VerifyCertificate(c); err != nil {
			return answer, err
		}
		answer.Height = c.Height
		for _, s := range c.Sigs {
			if s.Nation == self && (c.Height > state.Height || c.Height == state.Height && state.Committed == nil) {
				answer.Unstored = fmt.Sprintf(
					"this node's commit is in the certificate of height %d, but not on this disk", c.Height)
			}
		}
	}
	for _, b := range r.Votes {
		o, err := finality.Parse(b)
		if err != nil {
			return answer, err
		}
		if o.Signed.Header.Claims.Issuer != self {
			return answer, fmt.Errorf("%w: a vote of %s", treaty.ErrMalformed, o.Signed.Header.Claims.Issuer)
		}
		if err := net.Verify(o.Signed); err != nil {
			return answer, err
		}
		msg, err := o.Finish(net)
		if err != nil {
			return answer, err
		}
		if msg.RoundChange == nil && msg.Vote == nil {
			return answer, fmt.Errorf("%w: got %q, want a vote or wish", treaty.ErrMalformed, o.Type)
		}
		if missingFrom(state, msg) {
			answer.Unstored = fmt.Sprintf(
				"a peer holds a vote or wish of ours for height %d, round %d, that is not on this disk",
				o.Height, o.Round)
		}
	}
	if len(r.Record) > 0 {
		rec, err := net.ParseRecord(r.Record)
		if err != nil {
			return answer, err
		}
		if rec.Nation != self {
			return answer, fmt.Errorf("%w: a record of %s", treaty.ErrMalformed, rec.Nation)
		}
		if err := net.Verify(rec.Signed); err != nil {
			return answer, err
		}
		answer.Record = rec
		if rec.Seq > last {
			answer.Unstored = fmt.Sprintf("a peer holds our record %d, but the last one on this disk is %d",
				rec.Seq, last)
		}
	}
	return answer, nil
}

// missingFrom reports whether this nation's vote or round change is newer than the stored state, or contradicts it.
func missingFrom(s finality.State, msg finality.Message) bool {
	beyond := func(have *finality.Cast, v *finality.Vote) bool {
		if v.Height != s.Height {
			return v.Height > s.Height
		}
		return have == nil || v.Round > have.Round || v.Round == have.Round && v.Checkpoint != have.Checkpoint
	}
	switch {
	case msg.RoundChange != nil:
		return msg.RoundChange.Height > s.Height || msg.RoundChange.Height == s.Height && msg.RoundChange.Round > s.Round
	case msg.Vote.Step == treaty.StepCommit:
		return beyond(s.Committed, msg.Vote)
	}
	return beyond(s.Prepared, msg.Vote)
}
