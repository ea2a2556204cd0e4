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
	// Amends is the id of the verdict that this one supersedes, zero for a first one.
	Amends  Hash    `cbor:"2,keyasint,omitzero" json:"amends,omitzero"`
	Outcome Finding `cbor:"3,keyasint" json:"outcome"`
	Party   Party   `cbor:"4,keyasint,omitempty" json:"party,omitempty"` // set exactly for Breach
	// Clause is the most specific clause with q votes. It is set exactly for a Breach.
	Clause ClauseID `cbor:"5,keyasint,omitempty" json:"clause,omitempty"`
	// Class is the class most attesters name. Time, Position and Likelihood are lower medians over the nations that
	// agree with the outcome; with no quorum, over all that attested.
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
	// Withdrawn, under rules 1, means that this is not a new finding: a quorum, listed in Attesters, has withdrawn the
	// verdict named in Amends.
	Withdrawn bool `cbor:"21,keyasint,omitempty" json:"withdrawn,omitempty"`
	// EarlierAccord, under rules 2, is set if the superseded verdict and its incident are in an earlier accord's ledger.
	EarlierAccord Hash `cbor:"22,keyasint,omitzero" json:"earlier_accord,omitzero"`
	// Flight, under rules 2, is set for a passage or a strike, as more than f of the attesting nations describe it.
	Flight *Flight `cbor:"23,keyasint,omitempty" json:"flight,omitempty"`
	// Basis is the kind of evidence by which a BREACH names its party.
	Basis Basis `cbor:"27,keyasint,omitempty" json:"basis"`
	// Ground, under rules 3, is the party that holds the event's place, if that is certain. It is not an accusation.
	Ground Party `cbor:"28,keyasint,omitempty" json:"ground,omitempty"`
	// Inquiry is the id of the inquiry that produced this verdict, or the verdict that it withdraws. Independent then
	// lists the nations whose files were relied on. If the subject was an area, Incident holds the first inquiry's id.
	Inquiry Hash `cbor:"29,keyasint,omitzero" json:"inquiry,omitzero"`
	// CountsAt is set in a BREACH by inquiry; see TriggerTime.
	CountsAt Time `cbor:"30,keyasint,omitempty" json:"counts_at,omitempty"`

	// The remaining fields are set only under an accord with a public log, which has no incidents and attestations.
	// Witnesses is the number of independent nations; Independent is then empty.
	Witnesses uint32 `cbor:"24,keyasint,omitempty" json:"witnesses,omitempty"`
	// UncertaintyM is the median radius of the attesting nations' 95 % regions, in metres.
	UncertaintyM uint32 `cbor:"25,keyasint,omitempty" json:"uncertainty_m,omitempty"`
	// Case is the id of the event's first incident, if Incident is an amendment.
	Case Hash `cbor:"26,keyasint,omitzero" json:"case,omitzero"`
}

func (v *Verdict) hasPublicFields() bool {
	return v.Witnesses != 0 || v.UncertaintyM != 0 || !v.Case.IsZero()
}

func (v *Verdict) needsRules3() bool {
	return v.Basis != BasisMeasured || v.Ground != "" || !v.Inquiry.IsZero() || v.CountsAt != 0
}

// TriggerTime returns the time at which a BREACH counts for triggers: the time of the act or, under rules 3, the time
// of the verdict if an inquiry was the first to find the breach. A confirmed breach keeps its earlier time.
func (v *Verdict) TriggerTime() Time { return cmp.Or(v.CountsAt, v.Time) }

// Overturns reports whether v, which supersedes old, clears the party that old accused.
func (v *Verdict) Overturns(old *Verdict) bool { return old.Outcome == Breach && v.Party != old.Party }

// IndependentNations returns the number of nations whose independent evidence carries the finding.
func (v *Verdict) IndependentNations() int { return len(v.Independent) + int(v.Witnesses) }

// Word returns the verdict in one word: its outcome, or WITHDRAWN.
func (v *Verdict) Word() string {
	if v.Withdrawn {
		return "WITHDRAWN"
	}
	return v.Outcome.String()
}

// SameAct reports whether two verdicts may be about one act: their origins are within a second and about a kilometre.
// It lets a reader of two consecutive accords' ledgers count an act near the changeover once. Merging two distinct acts
// that close does not change whether a trigger is met.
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
