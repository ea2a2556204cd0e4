package offline

import (
	"fmt"

	"truceline/treaty"
)

// Convicted holds the facts that a verified proof of misbehaviour establishes.
type Convicted struct {
	Valid    bool                    `json:"valid"`
	ID       treaty.Hash             `json:"id"`
	Accused  treaty.Nation           `json:"accused"`
	Kind     treaty.MisbehaviourKind `json:"kind"`
	Text     string                  `json:"text"`
	Reporter treaty.Nation           `json:"reporter"`
	Accord   treaty.Hash             `json:"accord"`
	Exercise bool                    `json:"exercise"`
	// Final reports whether an inclusion proof shows that the entry is FINAL. Otherwise the fields below are zero.
	Final      bool   `json:"final"`
	Index      uint64 `json:"index,omitempty"`
	Checkpoint uint64 `json:"checkpoint_size,omitempty"`
	Signers    int    `json:"signers,omitempty"`
	// PostQuantum is the result of checking the post-quantum proof. The caller of VerifyMisbehaviour sets it.
	PostQuantum *Protection `json:"post_quantum,omitempty"`
}

// VerifyMisbehaviour verifies a ledger entry that reports misbehaviour, using only the accord's keys. If the inclusion
// proof is not nil, it also checks that the entry is FINAL.
func VerifyMisbehaviour(net *treaty.Network, entry, proof []byte) (*Convicted, error) {
	r, err := treaty.PeekRecord(entry)
	if err != nil {
		return nil, err
	}
	if r.Misbehaviour == nil {
		return nil, fmt.Errorf("%w: the entry is not a misbehaviour", treaty.ErrMalformed)
	}
	text, err := convicts(net, r, proof != nil)
	if err != nil {
		return nil, err
	}
	out := &Convicted{
		Valid: true, ID: r.ID, Accused: r.Misbehaviour.Accused, Kind: r.Misbehaviour.Kind, Text: text,
		Reporter: r.Nation,
		Accord:   net.Digest, Exercise: net.Accord.Exercise,
	}
	if proof == nil {
		return out, nil
	}
	policy := net.LogOf(proof).Policy()
	if out.Checkpoint, out.Index, err = treaty.VerifyEntry(entry, proof, policy); err != nil {
		return nil, err
	}
	pol, err := readPolicy(policy)
	if err == nil {
		out.Signers, _, err = signers(proof, pol)
	}
	if err != nil {
		return nil, err
	}
	out.Final = true
	return out, nil
}

// convicts verifies the accused nation's signatures, and describes the misbehaviour that they prove. An entry of the
// public log omits those signatures, and relies on the quorum of nations that checked them. Such an entry is therefore
// accepted only with an inclusion proof.
func convicts(net *treaty.Network, r *treaty.Record, withProof bool) (text string, err error) {
	if m := r.Misbehaviour; r.Signed == nil {
		if !withProof {
			return "", fmt.Errorf("%w: this entry of a public log lacks the nation's signatures: give its proof too",
				treaty.ErrNotFinal)
		}
		return (&treaty.Convicts{Accused: m.Accused, Kind: m.Kind}).Text(), nil
	}
	if err := net.Verify(r.Signed); err != nil {
		return "", fmt.Errorf("the report: %w", err)
	}
	p, err := net.CheckMisbehaviour(r.Misbehaviour)
	return p.Text, err
}
