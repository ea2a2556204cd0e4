package finality

import (
	"fmt"

	"truceline/treaty"
)

// Effect is an action that the machine's caller must perform. The caller performs effects in the order returned.
// Exactly one field is set.
type Effect struct {
	// Persist is the state to store. It must be durable before the caller performs any later effect.
	Persist *State
	// Say is a message to sign and send. The caller also passes this nation's own votes and round changes back to Step,
	// once they are durable.
	Say *Say
	// Certified is a new commit certificate. The caller stores three things together: the certificate, the ledger up to
	// its checkpoint, and a note that this checkpoint is to be cosigned. It then calls [Machine.Settled], and only that
	// call starts the agreement on the next checkpoint. If the ledger lacks the certified entries, the caller fetches
	// them first.
	Certified *treaty.Certificate
	// Cosigned holds q cosignatures of one certified checkpoint, which is therefore FINAL.
	Cosigned []*treaty.Cosignature
	// Equivocation is the proof that a nation signed two different votes for one height, round and step.
	Equivocation *Equivocation
}

// Say is an outgoing message. Exactly one field other than To is set. An empty To addresses all nations.
type Say struct {
	To          treaty.Nation
	Status      *treaty.Status
	Proposal    *treaty.Proposal
	Vote        *treaty.Vote
	RoundChange *treaty.RoundChange
	Certificate *treaty.Certificate   // forwarded as it is, without signing
	Cosignature *treaty.Cosignature   // this nation's own cosignature, which is already signed
	Cosigned    []*treaty.Cosignature // q cosignatures of one checkpoint, forwarded as they are
}

// Equivocation is evidence that a nation voted twice.
type Equivocation struct {
	Nation treaty.Nation
	A, B   Vote
}

// State is the voting state that must survive a crash, so that the nation never contradicts its own votes. It is stored
// as one database value, which is replaced atomically and synced.
type State struct {
	Height uint64 `cbor:"1,keyasint"`
	// Round is the highest round this nation has entered or asked for; it votes in no earlier one.
	Round uint64 `cbor:"2,keyasint"`
	// Prepared and Committed are the nation's last prepare and commit votes at this height.
	Prepared  *Cast `cbor:"3,keyasint,omitempty"`
	Committed *Cast `cbor:"4,keyasint,omitempty"`
	// Lock is the prepare certificate of the latest round in which this nation has voted to commit, at this height.
	Lock *treaty.Certificate `cbor:"5,keyasint,omitempty"`
}

// Cast is a vote that this nation has cast.
type Cast struct {
	Round      uint64            `cbor:"1,keyasint"`
	Checkpoint treaty.Checkpoint `cbor:"2,keyasint"`
	Prepared   treaty.Hash       `cbor:"3,keyasint,omitzero"`
}

// Encode returns the stored form of the state.
func (s *State) Encode() []byte { return treaty.Encode(s) }

// DecodeState decodes a stored state. After an error the store cannot be trusted, and the node must not vote.
func DecodeState(b []byte) (*State, error) {
	s := new(State)
	if err := treaty.DecodeStored(b, s); err != nil {
		return nil, fmt.Errorf("this node's vote state cannot be read, so it must not vote: %w", err)
	}
	return s, nil
}
