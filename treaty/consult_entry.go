package treaty

import "fmt"

// ConsultationState is the stage of a consultation.
type ConsultationState uint8

// The states of a consultation. No state decides anything for a government, and silence never counts as consent.
const (
	// ConsultationOpen waits for the governments' answers.
	ConsultationOpen ConsultationState = iota + 1
	// ConsultationAffirmed means that enough governments have answered that the guarantee applies.
	ConsultationAffirmed
	// ConsultationLapsed means that the last deadline passed without enough affirmations. The consultation may still be
	// affirmed, and the next trigger reopens it.
	ConsultationLapsed
	// ConsultationVoid means that the breaches which opened the consultation have been superseded or withdrawn.
	ConsultationVoid
	// ConsultationStandingDown means that the party has not breached any trigger's clauses for the period Accord.Quiet.
	ConsultationStandingDown
	// ConsultationClosed means that enough governments have voted to close the consultation.
	ConsultationClosed
)

var consultationNames = names{"", "OPEN", "AFFIRMED", "LAPSED", "VOID", "STANDING_DOWN", "CLOSED"}

func (s ConsultationState) String() string               { return consultationNames.text(uint8(s)) }
func (s ConsultationState) Valid() bool                  { return consultationNames.valid(uint8(s)) }
func (s ConsultationState) MarshalText() ([]byte, error) { return []byte(s.String()), nil }
func (s *ConsultationState) UnmarshalText(b []byte) error {
	v, err := consultationNames.parse("state of a consultation", b)
	*s = ConsultationState(v)
	return err
}

// ConsultationEvent is the change to a consultation that a ledger entry reports.
type ConsultationEvent uint8

// The events.
const (
	EventTrigger   ConsultationEvent = iota + 1 // a trigger is met: a round of answers begins
	EventAsked                                  // f+1 nations asked to consult: a round of answers begins
	EventFirst                                  // the first deadline for answers has passed
	EventFull                                   // the last deadline for answers has passed
	EventAffirmed                               // enough governments have affirmed
	EventUndone                                 // the breaches that still stand no longer meet any trigger
	EventQuiet                                  // the period Accord.Quiet has passed without a breach
	EventAgain                                  // a new breach has ended the state STANDING_DOWN
	EventClosed                                 // enough governments have closed the consultation
	EventAnswer                                 // a government has answered
	EventTooFew                                 // affirmations have fallen below the required number
	EventWithdrawn                              // the nations have withdrawn a breach by this party
)

var consultationEventNames = names{
	"", "trigger", "asked", "first-deadline", "full-deadline", "affirmed", "undone",
	"quiet", "breach-again", "closed", "answer", "too-few", "withdrawn",
}

func (e ConsultationEvent) String() string { return consultationEventNames.text(uint8(e)) }

func (e ConsultationEvent) Valid() bool                  { return consultationEventNames.valid(uint8(e)) }
func (e ConsultationEvent) MarshalText() ([]byte, error) { return []byte(e.String()), nil }
func (e *ConsultationEvent) UnmarshalText(b []byte) error {
	v, err := consultationEventNames.parse("event of a consultation", b)
	*e = ConsultationEvent(v)
	return err
}

// Consultation is the ledger entry that reports one change to the governments' consultation about a party. Every node's
// tally derives it, and no nation signs it. A party has at most one consultation at a time.
type Consultation struct {
	// Opened is the id of the consultation's first entry, which identifies the consultation. It is zero in that entry.
	Opened Hash              `cbor:"1,keyasint,omitzero" json:"opened,omitzero"`
	Party  Party             `cbor:"2,keyasint" json:"party"`
	State  ConsultationState `cbor:"3,keyasint" json:"state"`
	Event  ConsultationEvent `cbor:"4,keyasint" json:"event"`
	Round  uint32            `cbor:"5,keyasint" json:"round"` // number of the round of answers, from 1
	// Grounds describes the breaches that started this round of answers. It is set if Event is EventTrigger.
	Grounds *Grounds `cbor:"6,keyasint,omitempty" json:"grounds,omitempty"`
	// Answers holds each government's latest answer, sorted by nation. Silent lists the governments that have not
	// answered in this round of answers, and had not affirmed the guarantee earlier.
	Answers []GovernmentStance `cbor:"7,keyasint" json:"answers"`
	Silent  []Nation           `cbor:"8,keyasint" json:"silent"`
	// First and Full are the first and the last deadline for the governments' answers. They are forecasts, which assume
	// that ledger time keeps advancing. Each is 0 once it has passed or no longer applies.
	First Time `cbor:"9,keyasint,omitempty" json:"first_deadline,omitempty"`
	Full  Time `cbor:"10,keyasint,omitempty" json:"full_deadline,omitempty"`
	// LedgerTime is the ledger time of the change that this entry reports.
	LedgerTime Time `cbor:"11,keyasint" json:"ledger_time"`
	Exercise   bool `cbor:"12,keyasint,omitempty" json:"exercise,omitempty"`
	// Summary is one plain sentence in English.
	Summary string `cbor:"13,keyasint" json:"summary"`
	// Answer is the id of the record that delivered a government's answer. It is set if Event is EventAnswer. The field
	// `Answered` counts all such records so far, so that a reader can check that a list of answers is complete. Both
	// fields need rules 1.
	Answer   Hash         `cbor:"14,keyasint,omitzero" json:"answer,omitzero"`
	Answered RunningCount `cbor:"15,keyasint,omitzero" json:"answered,omitzero"`
	// Withdrawn is the id of the withdrawn verdict. It is set if Event is EventWithdrawn.
	Withdrawn Hash `cbor:"16,keyasint,omitzero" json:"withdrawn,omitzero"`
}

// Grounds describes the breaches that met a trigger. They are all the breaches of the trigger's clauses in the period
// [From, Until), except those that had been superseded or withdrawn when the trigger was met.
type Grounds struct {
	Trigger  string `cbor:"1,keyasint" json:"trigger"`
	From     Time   `cbor:"2,keyasint" json:"from"`
	Until    Time   `cbor:"3,keyasint" json:"until"`
	Quarters uint32 `cbor:"4,keyasint" json:"quarters"`
	// Stretches are the stretches that had a breach, in order along the line.
	Stretches []string `cbor:"5,keyasint,omitempty" json:"stretches,omitempty"`
	// Count is the number of the BREACH verdicts. Verdicts is the SHA-256 of their ids, concatenated in ascending
	// order. With these two fields a reader can check that a list of the verdicts is complete.
	Count    uint32 `cbor:"6,keyasint" json:"count"`
	Verdicts Hash   `cbor:"7,keyasint" json:"verdicts"`
}

// GovernmentStance is a government's current stance, with the id of the record that delivered its answer.
type GovernmentStance struct {
	Nation Nation `cbor:"1,keyasint" json:"nation"`
	Stance Stance `cbor:"2,keyasint" json:"stance"`
	Record Hash   `cbor:"3,keyasint" json:"record"`
	// Mandate and Until are copied from the government's answer: they are its parliament's decision, and the time at
	// which an approval expires. Late is true if the answer arrived while no round of answers was running. These three
	// fields and `Holds` need rules 1.
	Mandate Mandate `cbor:"4,keyasint,omitempty" json:"mandate,omitempty"`
	Until   Time    `cbor:"5,keyasint,omitempty" json:"until,omitempty"`
	Late    bool    `cbor:"6,keyasint,omitempty" json:"late,omitempty"`
	// Holds is set if this answer withdraws an earlier affirmation. It is the time until which that affirmation still
	// counts.
	Holds Time `cbor:"7,keyasint,omitempty" json:"holds,omitempty"`
}

// TypeConsultation marks a consultation's ledger entry.
const TypeConsultation ContentType = "application/vnd.truceline.consultation-v1+cbor"

// ConsultationEntry returns a consultation's ledger entry. Its SHA-256 is the entry's id.
func (n *Network) ConsultationEntry(c *Consultation) []byte {
	return n.derivedEntry(TypeConsultation, c)
}

// PeekConsultation decodes a consultation's ledger entry of any network, and returns the accord and epoch that it
// names.
func PeekConsultation(entry []byte) (c *Consultation, accord Hash, epoch uint32, err error) {
	c = new(Consultation)
	accord, epoch, err = peekDerived(entry, TypeConsultation, c)
	if err == nil {
		err = c.check()
	}
	if err != nil {
		return nil, Hash{}, 0, err
	}
	return c, accord, epoch, nil
}

func (c *Consultation) check() error {
	switch {
	case !c.State.Valid():
		return fmt.Errorf("%w: consultation: state %d is missing or unknown", ErrMalformed, c.State)
	case !c.Event.Valid():
		return fmt.Errorf("%w: consultation: event %d is missing or unknown", ErrMalformed, c.Event)
	case c.Round == 0:
		return fmt.Errorf("%w: consultation without a round", ErrMalformed)
	}
	return nil
}

// ParseConsultation reads a consultation's ledger entry of this network.
func (n *Network) ParseConsultation(entry []byte) (*Consultation, error) {
	c, accord, epoch, err := PeekConsultation(entry)
	if err == nil {
		err = n.checkAccord(accord, epoch)
	}
	if err != nil {
		return nil, err
	}
	return c, nil
}

// Name returns the id of the whole consultation, which is the id of its first ledger entry. The argument is the id of
// the entry c itself.
func (c *Consultation) Name(id Hash) Hash {
	if c.Opened.IsZero() {
		return id
	}
	return c.Opened
}
