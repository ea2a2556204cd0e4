package treaty

import "fmt"

// ConsultationState is how far a consultation is.
type ConsultationState uint8

// The states. No state decides anything for a government: silence is never consent.
const (
	// ConsultationOpen waits for the governments' answers.
	ConsultationOpen ConsultationState = iota + 1
	// ConsultationAffirmed: enough governments have said that the guarantee applies.
	ConsultationAffirmed
	// ConsultationLapsed: the time for answers has passed without. It may still be affirmed, and the next trigger opens
	// it again.
	ConsultationLapsed
	// ConsultationVoid: the breaches that began it stand no more.
	ConsultationVoid
	// ConsultationStandingDown: it was quiet for as long as the accord asks.
	ConsultationStandingDown
	// ConsultationClosed: enough governments have said that it is over.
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

// ConsultationEvent is why the ledger tells of a consultation.
type ConsultationEvent uint8

// The events.
const (
	EventTrigger   ConsultationEvent = iota + 1 // a trigger is met: a round of answers begins
	EventAsked                                  // f+1 nations ask: the same
	EventFirst                                  // the first time to answer is over
	EventFull                                   // the full time is over
	EventAffirmed                               // enough governments have affirmed
	EventUndone                                 // no trigger is met any more by the breaches that still stand
	EventQuiet                                  // it was quiet for long enough
	EventAgain                                  // it was, and is not any more
	EventClosed                                 // enough governments have closed it
	EventAnswer                                 // a government has answered
	EventTooFew                                 // it was affirmed, and fewer than needed affirm now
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

// Consultation is what the ledger tells of the governments' consultation about one party, each time that something
// happens to it. Like a verdict it is derived by every node's tally and signed by none. One stands for a party at a
// time.
type Consultation struct {
	// Opened is the id of the entry that began the consultation, by which everybody names it; zero in that entry
	// itself.
	Opened Hash              `cbor:"1,keyasint,omitzero" json:"opened,omitzero"`
	Party  Party             `cbor:"2,keyasint" json:"party"`
	State  ConsultationState `cbor:"3,keyasint" json:"state"`
	Event  ConsultationEvent `cbor:"4,keyasint" json:"event"`
	Round  uint32            `cbor:"5,keyasint" json:"round"` // of answers, from 1
	// Grounds are what began the round, set with EventTrigger.
	Grounds *Grounds `cbor:"6,keyasint,omitempty" json:"grounds,omitempty"`
	// Answers are the governments' latest, by nation. Silent are those without one since the round began, unless they
	// have affirmed.
	Answers []GovernmentStance `cbor:"7,keyasint" json:"answers"`
	Silent  []Nation           `cbor:"8,keyasint" json:"silent"`
	// First and Full are when the round's deadlines pass unless ledger time stands still; 0 once they have, or do not
	// matter.
	First Time `cbor:"9,keyasint,omitempty" json:"first_deadline,omitempty"`
	Full  Time `cbor:"10,keyasint,omitempty" json:"full_deadline,omitempty"`
	// LedgerTime is the ledger's time at which it happened.
	LedgerTime Time `cbor:"11,keyasint" json:"ledger_time"`
	Exercise   bool `cbor:"12,keyasint,omitempty" json:"exercise,omitempty"`
	// Summary is one plain sentence in English.
	Summary string `cbor:"13,keyasint" json:"summary"`
	// Answer is the record that brought the answer which an EventAnswer tells of, and Answered counts all such records
	// so far: with the answers at hand anybody can check that none was left out or put in. Both are of rules 1.
	Answer   Hash         `cbor:"14,keyasint,omitzero" json:"answer,omitzero"`
	Answered RunningCount `cbor:"15,keyasint,omitzero" json:"answered,omitzero"`
	// Withdrawn is the verdict that an EventWithdrawn tells of.
	Withdrawn Hash `cbor:"16,keyasint,omitzero" json:"withdrawn,omitzero"`
}

// Grounds are the breaches that met a trigger: all that stood then, of its clauses and between its times.
type Grounds struct {
	Trigger   string   `cbor:"1,keyasint" json:"trigger"`
	From      Time     `cbor:"2,keyasint" json:"from"`
	Until     Time     `cbor:"3,keyasint" json:"until"`
	Quarters  uint32   `cbor:"4,keyasint" json:"quarters"`
	Stretches []string `cbor:"5,keyasint,omitempty" json:"stretches,omitempty"` // in which they lie, along the line
	// Count is how many verdicts there are, and Verdicts the SHA-256 of their ids, one after the other, rising: with
	// the verdicts at hand anybody can check that none was left out or put in.
	Count    uint32 `cbor:"6,keyasint" json:"count"`
	Verdicts Hash   `cbor:"7,keyasint" json:"verdicts"`
}

// GovernmentStance is where a government stands, and the record that brought its answer.
type GovernmentStance struct {
	Nation Nation `cbor:"1,keyasint" json:"nation"`
	Stance Stance `cbor:"2,keyasint" json:"stance"`
	Record Hash   `cbor:"3,keyasint" json:"record"`
	// What follows is of rules 1. Late is an answer that came while no round ran.
	Mandate Mandate `cbor:"4,keyasint,omitempty" json:"mandate,omitempty"`
	Until   Time    `cbor:"5,keyasint,omitempty" json:"until,omitempty"`
	Late    bool    `cbor:"6,keyasint,omitempty" json:"late,omitempty"`
	// Holds is until when an earlier affirmation counts that this answer withdraws.
	Holds Time `cbor:"7,keyasint,omitempty" json:"holds,omitempty"`
}

// TypeConsultation marks a consultation's ledger entry.
const TypeConsultation ContentType = "application/vnd.truceline.consultation-v1+cbor"

// ConsultationEntry is a consultation's ledger entry; its SHA-256 is the entry's id.
func (n *Network) ConsultationEntry(c *Consultation) []byte {
	return n.derivedEntry(TypeConsultation, c)
}

// PeekConsultation reads a consultation's ledger entry without knowing the network, as PeekVerdict does a verdict's.
func PeekConsultation(entry []byte) (c *Consultation, accord Hash, epoch uint32, err error) {
	c = new(Consultation)
	accord, epoch, err = peekDerived(entry, TypeConsultation, c)
	if err == nil && (!c.State.Valid() || !c.Event.Valid() || c.Round == 0) {
		err = fmt.Errorf("%w: consultation without state, event or round", ErrMalformed)
	}
	if err != nil {
		return nil, Hash{}, 0, err
	}
	return c, accord, epoch, nil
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

// Name is by what everybody names the consultation that an entry tells of: id is the entry's own.
func (c *Consultation) Name(id Hash) Hash {
	if c.Opened.IsZero() {
		return id
	}
	return c.Opened
}
