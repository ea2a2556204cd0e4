package treaty

import (
	"cmp"
	"fmt"
)

// Incident proposes that some detections, from any nations, are one event to be judged.
type Incident struct {
	// Time and Position are the proposer's estimate of when and where the event happened. They are only for display:
	// each nation computes its own.
	Time     Time       `cbor:"1,keyasint" json:"time"`
	Position Position   `cbor:"2,keyasint" json:"position"`
	Class    EventClass `cbor:"3,keyasint" json:"class"`
	Cites    Cites      `cbor:"4,keyasint" json:"cites"`
	// Amends is the incident that this one reopens with late evidence, or zero for a new event.
	Amends Hash `cbor:"5,keyasint,omitzero" json:"amends,omitzero"`
	// IncursionFrom, under rules 5, is set if the event is an incursion. It is the party whose ground the group left.
	IncursionFrom Party `cbor:"6,keyasint,omitempty" json:"incursion_from,omitempty"`
}

// Check validates an incident.
func (i *Incident) Check() error {
	if err := i.Position.Check(); err != nil {
		return err
	}
	switch {
	case i.Time <= 0:
		return fmt.Errorf("%w: incident without time", ErrMalformed)
	case !i.Class.Valid():
		return fmt.Errorf("%w: incident: class %d is missing or unknown", ErrMalformed, i.Class)
	}
	return cmp.Or(checkText("incursion_from", string(i.IncursionFrom), MaxName), i.Cites.Check())
}

// ClauseID is the dotted number of a clause: "2.1" refines "2". The empty id means no clause.
type ClauseID string

// PartyOdds holds the probabilities that an event's place was controlled by party A, by party B, or by neither. They
// sum to one (the constant Certain).
type PartyOdds struct {
	A       PPM `cbor:"1,keyasint" json:"a_ppm"`
	B       PPM `cbor:"2,keyasint" json:"b_ppm"`
	Neither PPM `cbor:"3,keyasint" json:"neither_ppm"`
}

// Assessment is the result of one nation's computation on an incident. As in the intelligence standard ICD 203, the
// likelihood of a finding is separate from the confidence in its evidence.
type Assessment struct {
	Finding Finding `cbor:"1,keyasint" json:"finding"`
	// Party is the responsible party. It is set if and only if Finding is Breach.
	Party Party `cbor:"2,keyasint,omitempty" json:"party,omitempty"`
	// Clause is the most specific subclause that was broken. It is set if and only if Finding is Breach.
	Clause     ClauseID   `cbor:"3,keyasint,omitempty" json:"clause,omitempty"`
	Class      EventClass `cbor:"4,keyasint" json:"class"`
	Time       Time       `cbor:"5,keyasint" json:"time"`
	Position   Position   `cbor:"6,keyasint" json:"position"`
	Covariance Covariance `cbor:"7,keyasint" json:"covariance"`
	// Likelihood is the probability that the accord was broken by Party (for NoBreach: that it was not broken).
	Likelihood PPM        `cbor:"8,keyasint" json:"likelihood_ppm"`
	Confidence Confidence `cbor:"9,keyasint" json:"confidence"`
	Control    PartyOdds  `cbor:"10,keyasint" json:"control"`
	// Contributors are the nations whose detections the finding rests on, sorted.
	Contributors []Nation   `cbor:"11,keyasint" json:"contributors"`
	Modalities   []Modality `cbor:"12,keyasint" json:"modalities"` // in ascending order
	// Resilience is e: the finding was tested to hold when any e of the contributing nations are left out. If there are
	// too many ways to choose e nations, only some were tested. In that case, for each factor of the finding (such as
	// weapon or side), the test left out the e nations that contribute most to that factor.
	Resilience uint32   `cbor:"13,keyasint" json:"resilience"`
	Reasons    []Reason `cbor:"14,keyasint" json:"reasons"` // in ascending order
	// Cites are the detections that the finding rests on.
	Cites Cites `cbor:"15,keyasint" json:"cites"`
	// Method names the code and parameters that computed the assessment, for later audit.
	Method string `cbor:"16,keyasint" json:"method"`
	// Flight, under rules 2, is set for a passage or a strike.
	Flight *Flight `cbor:"17,keyasint,omitempty" json:"flight,omitempty"`
	// Incursion, under rules 5, is set for an incursion. Finding is then Inconclusive.
	Incursion *Incursion `cbor:"18,keyasint,omitempty" json:"incursion,omitempty"`
}

// Check validates an assessment's fields and their consistency.
func (a *Assessment) Check() error {
	switch {
	case !a.Finding.Valid():
		return fmt.Errorf("%w: assessment: finding %d is missing or unknown", ErrMalformed, a.Finding)
	case !a.Class.Valid():
		return fmt.Errorf("%w: assessment: class %d is missing or unknown", ErrMalformed, a.Class)
	case !a.Confidence.Valid():
		return fmt.Errorf("%w: assessment: confidence %d is missing or unknown", ErrMalformed, a.Confidence)
	case (a.Finding == Breach) != (a.Party != ""), (a.Finding == Breach) != (a.Clause != ""):
		return fmt.Errorf("%w: a breach names a party and a clause, nothing else does", ErrMalformed)
	case a.Incursion != nil && (a.Finding != Inconclusive || a.Flight != nil):
		return fmt.Errorf("%w: the assessment of an incursion is INCONCLUSIVE, and has no flight", ErrMalformed)
	case a.Time <= 0:
		return fmt.Errorf("%w: assessment without time", ErrMalformed)
	case a.Likelihood > Certain:
		return fmt.Errorf("%w: likelihood %d ppm is above 100 %%", ErrMalformed, a.Likelihood)
	case uint64(a.Control.A)+uint64(a.Control.B)+uint64(a.Control.Neither) != uint64(Certain):
		return fmt.Errorf("%w: control probabilities do not sum to one", ErrMalformed)
	case len(a.Contributors) > MaxNations:
		return fmt.Errorf("%w: assessment lists %d contributors, at most %d", ErrTooLarge, len(a.Contributors),
			MaxNations)
	case len(a.Modalities) > MaxReasons:
		return fmt.Errorf("%w: assessment lists %d modalities, at most %d", ErrTooLarge, len(a.Modalities), MaxReasons)
	case len(a.Reasons) > MaxReasons:
		return fmt.Errorf("%w: assessment lists %d reasons, at most %d", ErrTooLarge, len(a.Reasons), MaxReasons)
	}
	if err := cmp.Or(checkSet("contributors", a.Contributors), checkSet("modalities", a.Modalities),
		checkSet("reasons", a.Reasons)); err != nil {
		return err
	}
	for _, t := range []struct{ name, s string }{
		{"party", string(a.Party)}, {"clause", string(a.Clause)}, {"method", a.Method},
	} {
		if err := checkText(t.name, t.s, MaxName); err != nil {
			return err
		}
	}
	if err := a.Position.Check(); err != nil {
		return err
	}
	if err := a.Covariance.Check(); err != nil {
		return err
	}
	if a.Flight != nil {
		if err := a.Flight.Check(); err != nil {
			return err
		}
	}
	return cmp.Or(a.Incursion.Check(), a.Cites.Check())
}

// checkSet returns an error unless an assessment's list is strictly ascending, and holds only valid values.
func checkSet[T interface {
	~string | ~uint8
	Valid() bool
}](name string, values []T) error {
	if !ascending(values) {
		return fmt.Errorf("%w: assessment: %s are not in ascending order", ErrMalformed, name)
	}
	for _, v := range values {
		if !v.Valid() {
			return fmt.Errorf("%w: assessment: %s include the unknown value %.16q", ErrMalformed, name, fmt.Sprint(v))
		}
	}
	return nil
}

// ascending reports whether s is sorted and has no duplicates.
func ascending[T ~string | ~uint8](s []T) bool {
	for i := 1; i < len(s); i++ {
		if s[i-1] >= s[i] {
			return false
		}
	}
	return true
}

// Attestation is an assessment of one incident, signed by the nation: automatically, or by its duty officer.
type Attestation struct {
	Incident   Hash       `cbor:"1,keyasint" json:"incident"`
	Assessment Assessment `cbor:"2,keyasint" json:"assessment"`
	// Reviewed is true if a duty officer approved or changed the assessment.
	Reviewed bool `cbor:"3,keyasint,omitempty" json:"reviewed,omitempty"`
}

// Check validates an attestation.
func (a *Attestation) Check() error {
	if a.Incident.IsZero() {
		return fmt.Errorf("%w: attestation without incident", ErrMalformed)
	}
	return a.Assessment.Check()
}

// Remark is a nation's free-text statement. About is the id of its subject in the ledger, or zero if it has none.
type Remark struct {
	About Hash   `cbor:"1,keyasint,omitzero" json:"about,omitzero"`
	Text  string `cbor:"2,keyasint" json:"text"`
	// Withdraws, under rules 1, is a verdict that the nation votes to withdraw. The field `About` is then the verdict's
	// id, and `Text` gives the reason.
	Withdraws *Verdict `cbor:"3,keyasint,omitempty" json:"withdraws,omitempty"`
	// Earlier, under rules 2, is the accord whose ledger holds the withdrawn verdict, or nil for this accord.
	Earlier *EarlierAccord `cbor:"4,keyasint,omitempty" json:"earlier,omitempty"`
}

// Check validates a remark.
func (r *Remark) Check() error {
	if r.Text == "" {
		return fmt.Errorf("%w: empty remark", ErrMalformed)
	}
	if v := r.Withdraws; v != nil && v.Outcome != Breach && v.Outcome != NoBreach && v.Incursion == nil {
		return fmt.Errorf("%w: only a finding can be withdrawn, and this is %s", ErrMalformed, v.Outcome)
	}
	if v := r.Withdraws; v == nil && r.Earlier != nil ||
		v != nil && v.Basis != BasisInquiry && !v.EarlierAccord.IsZero() {
		return fmt.Errorf("%w: remark: only a withdrawal names an earlier accord", ErrMalformed)
	}
	return checkText("remark", r.Text, MaxText)
}
