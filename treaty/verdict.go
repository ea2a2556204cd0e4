package treaty

import (
	"cmp"
	"fmt"

	"truceline/internal/sameshot"
)

// Dissent is a nation whose finding differs from the verdict's.
type Dissent struct {
	Nation  Nation  `cbor:"1,keyasint" json:"nation"`
	Finding Finding `cbor:"2,keyasint" json:"finding"`
	Party   Party   `cbor:"3,keyasint,omitempty" json:"party,omitempty"`
}

// Verdict is the result of counting attestations under the accord. Every node's tally derives it, and no nation signs
// it. It becomes final when a quorum cosigns a checkpoint of the ledger that contains it.
type Verdict struct {
	Incident Hash `cbor:"1,keyasint" json:"incident"` // record id of the incident judged
	// Amends is the id of the verdict that this one supersedes, or zero for the first verdict on an event.
	Amends  Hash    `cbor:"2,keyasint,omitzero" json:"amends,omitzero"`
	Outcome Finding `cbor:"3,keyasint" json:"outcome"`
	Party   Party   `cbor:"4,keyasint,omitempty" json:"party,omitempty"` // set if and only if Outcome is Breach
	// Clause is the most specific clause that q nations find broken. It is set if and only if Outcome is Breach.
	Clause ClauseID `cbor:"5,keyasint,omitempty" json:"clause,omitempty"`
	// Class is the class that most attesting nations name. The fields `Time`, `Position` and `Likelihood` are medians
	// over the nations that agree with the outcome; of two middle values, the lower is taken. If no outcome has a
	// quorum, the medians are taken over all nations that attested.
	Class      EventClass `cbor:"6,keyasint" json:"class"`
	Time       Time       `cbor:"7,keyasint" json:"time"`
	Position   Position   `cbor:"8,keyasint" json:"position"`
	Likelihood PPM        `cbor:"9,keyasint" json:"likelihood_ppm"`
	Confidence Confidence `cbor:"10,keyasint" json:"confidence"`
	Attesters  []Nation   `cbor:"11,keyasint" json:"attesters"` // nations that agree with the outcome, sorted
	Dissents   []Dissent  `cbor:"12,keyasint" json:"dissents"`  // sorted by nation
	Missing    []Nation   `cbor:"13,keyasint" json:"missing"`   // nations that have not attested, sorted
	// Independent lists, in ascending order, the nations whose evidence supports the finding and was sealed before they
	// could have copied it from others.
	Independent []Nation   `cbor:"14,keyasint" json:"independent"`
	Modalities  []Modality `cbor:"15,keyasint" json:"modalities"`
	Resilience  uint32     `cbor:"16,keyasint" json:"resilience"`
	Reasons     []Reason   `cbor:"17,keyasint" json:"reasons"`
	// LedgerTime is the ledger time at which the verdict was reached.
	LedgerTime Time `cbor:"18,keyasint" json:"ledger_time"`
	Exercise   bool `cbor:"19,keyasint,omitempty" json:"exercise,omitempty"`
	// Summary is one plain sentence in English.
	Summary string `cbor:"20,keyasint" json:"summary"`
	// Withdrawn, under rules 1, means that this entry is not a new finding, but withdraws the verdict whose id is in
	// the field `Amends`. The field `Attesters` then lists the quorum that voted for the withdrawal.
	Withdrawn bool `cbor:"21,keyasint,omitempty" json:"withdrawn,omitempty"`
	// EarlierAccord, under rules 2, is set if the superseded verdict and its incident are in an earlier accord's
	// ledger.
	EarlierAccord Hash `cbor:"22,keyasint,omitzero" json:"earlier_accord,omitzero"`
	// Flight, under rules 2, is set for a passage or a strike. It holds the description on which more than f of the
	// attesting nations agree.
	Flight *Flight `cbor:"23,keyasint,omitempty" json:"flight,omitempty"`
	// Basis is the kind of evidence by which a BREACH names its party.
	Basis Basis `cbor:"27,keyasint,omitempty" json:"basis"`
	// Ground, from rules 3 on, is the party that holds the event's place, if that is certain. It is not an accusation.
	Ground Party `cbor:"28,keyasint,omitempty" json:"ground,omitempty"`
	// Inquiry is the id of the inquiry that produced this verdict. A withdrawal copies the id from the withdrawn
	// verdict. In a verdict by inquiry, the field `Independent` lists the nations whose files the officers relied on.
	// An event that was first examined by an inquiry into an area has no incident, so the field `Incident` holds the id
	// of that inquiry instead.
	Inquiry Hash `cbor:"29,keyasint,omitzero" json:"inquiry,omitzero"`
	// CountsAt is the time at which a BREACH by inquiry counts for triggers; see TriggerTime.
	CountsAt Time `cbor:"30,keyasint,omitempty" json:"counts_at,omitempty"`
	// Incursion and Occupation, under rules 5, describe an attack on the ground.
	Incursion  *Incursion  `cbor:"31,keyasint,omitempty" json:"incursion,omitempty"`
	Occupation *Occupation `cbor:"32,keyasint,omitempty" json:"occupation,omitempty"`
	// EndedAt is set if an inquiry has found that the incursion or occupation is over. The breach still stands.
	EndedAt Time `cbor:"33,keyasint,omitempty" json:"ended_at,omitempty"`
	// Interference marks a BREACH of a clause that forbids interference with sensors, for readers without the accord.
	Interference bool `cbor:"34,keyasint,omitempty" json:"interference,omitempty"`

	// The remaining fields are set only under an accord with a public log, whose readers cannot see incidents and
	// attestations. The field `Witnesses` is the number of nations with independent evidence. It replaces the list of
	// those nations in `Independent`, which is then empty.
	Witnesses uint32 `cbor:"24,keyasint,omitempty" json:"witnesses,omitempty"`
	// UncertaintyM is the uncertainty of Position in metres: the median, over the attesting nations, of the radius that
	// contains the event with a probability of 95 %.
	UncertaintyM uint32 `cbor:"25,keyasint,omitempty" json:"uncertainty_m,omitempty"`
	// Case is the id of the event's first incident. It is set if the field `Incident` names a later incident that
	// reopened the event.
	Case Hash `cbor:"26,keyasint,omitzero" json:"case,omitzero"`
}

func (v *Verdict) hasPublicFields() bool {
	return v.Witnesses != 0 || v.UncertaintyM != 0 || !v.Case.IsZero()
}

func (v *Verdict) needsRules3() bool {
	return v.Basis != BasisMeasured || v.Ground != "" || !v.Inquiry.IsZero() || v.CountsAt != 0
}

// TriggerTime returns the time at which a BREACH counts for triggers. Normally that is the time of the act. Under rules
// 3 only, a breach that an inquiry was the first to find counts at the time of the verdict instead. If an inquiry only
// confirms a known breach, the breach keeps its earlier time.
func (v *Verdict) TriggerTime() Time { return cmp.Or(v.CountsAt, v.Time) }

// Overturns reports whether v clears the party that the given verdict accused. The given verdict is the one that v
// supersedes.
func (v *Verdict) Overturns(old *Verdict) bool { return old.Outcome == Breach && v.Party != old.Party }

// IndependentNations returns the number of nations whose evidence supports the finding and cannot have been copied from
// others.
func (v *Verdict) IndependentNations() int { return len(v.Independent) + int(v.Witnesses) }

// Word returns the verdict in one word: its outcome, or WITHDRAWN.
func (v *Verdict) Word() string {
	if v.Withdrawn {
		return "WITHDRAWN"
	}
	return v.Outcome.String()
}

// SameAct reports whether two verdicts may be about one act: their times are within a second, and their positions
// within about a kilometre. When one accord replaces another, both may judge the same act, and SameAct lets a reader of
// both ledgers count that act once. Two distinct acts may be mistaken for one, but they are then so close together that
// the mistake does not change whether a trigger is met.
func (v *Verdict) SameAct(w *Verdict) bool {
	return sameshot.Act(v.origin(), w.origin())
}

func (v *Verdict) origin() sameshot.Origin {
	return sameshot.Origin{TimeNs: int64(v.Time), LatE7: v.Position.LatE7, LonE7: v.Position.LonE7}
}

// TypeVerdict marks a verdict's ledger entry.
const TypeVerdict ContentType = "application/vnd.truceline.verdict-v1+cbor"

// VerdictEntry returns a verdict's ledger entry. Its SHA-256 is the verdict's id.
func (n *Network) VerdictEntry(v *Verdict) []byte { return n.derivedEntry(TypeVerdict, v) }

// ParseVerdict reads a verdict's ledger entry of this network.
func (n *Network) ParseVerdict(entry []byte) (*Verdict, error) {
	v, accord, epoch, err := PeekVerdict(entry)
	if err == nil {
		err = n.checkAccord(accord, epoch)
	}
	if err != nil {
		return nil, err
	}
	return v, nil
}

// PeekVerdict decodes a verdict's ledger entry of any network, and returns the accord and epoch that it names. It
// serves an observer who has no accord, and who must authenticate the entry with VerifyEntry.
func PeekVerdict(entry []byte) (v *Verdict, accord Hash, epoch uint32, err error) {
	v = new(Verdict)
	accord, epoch, err = peekDerived(entry, TypeVerdict, v)
	if err == nil && !v.Outcome.Valid() {
		err = fmt.Errorf("%w: verdict without outcome", ErrMalformed)
	}
	if err != nil {
		return nil, Hash{}, 0, err
	}
	return v, accord, epoch, nil
}
