package treaty

import (
	"cmp"
	"fmt"
	"slices"
)

// CoveredBreach is a further BREACH verdict that an inquiry covers, such as another round of its subject's barrage.
//
// It repeats the fields that the tally needs to supersede the verdict, because the tally may have discarded its own
// data, and hundreds of whole verdicts would not fit in a record. A nation compares them with its ledger before it
// joins the inquiry.
type CoveredBreach struct {
	Verdict  Hash       `cbor:"1,keyasint" json:"verdict"`
	Incident Hash       `cbor:"2,keyasint" json:"incident"`
	Case     Hash       `cbor:"3,keyasint,omitzero" json:"case,omitzero"`
	Party    Party      `cbor:"4,keyasint" json:"party"`
	Basis    Basis      `cbor:"5,keyasint,omitempty" json:"basis"`
	Class    EventClass `cbor:"6,keyasint" json:"class"`
	Time     Time       `cbor:"7,keyasint" json:"time"`
	Position Position   `cbor:"8,keyasint" json:"position"`
	// Accord is the accord whose ledger holds the verdict. A request omits it if it is that of the subject.
	Accord Hash `cbor:"9,keyasint,omitzero" json:"accord,omitzero"`
}

// CoveredBreachOf describes the verdict in a ledger entry. It reports false unless that is a BREACH.
func CoveredBreachOf(entry []byte) (CoveredBreach, bool) {
	v, accord, _, err := PeekVerdict(entry)
	if err != nil || v.Outcome != Breach {
		return CoveredBreach{}, false
	}
	return CoveredBreach{HashOf(entry), v.Incident, v.Case, v.Party, v.Basis, v.Class, v.Time, v.Position, accord}, true
}

// Covered returns a copy of q.Covers in which each breach names its accord.
func (q *InquiryRequest) Covered() []CoveredBreach {
	_, accord, _, _ := PeekVerdict(q.Verdict)
	all := slices.Clone(q.Covers)
	for i := range all {
		all[i].Accord = cmp.Or(all[i].Accord, accord)
	}
	return all
}

// CoversUnrelated reports whether the request covers a breach although its subject is no breach by the same party.
// Officers who clear that subject have not examined that act, so an honest nation takes no part in such an inquiry.
func (q *InquiryRequest) CoversUnrelated() bool {
	subject, _ := q.Subject()
	return slices.ContainsFunc(q.Covers, func(b CoveredBreach) bool { return !b.accusesLike(subject) })
}

func (b CoveredBreach) accusesLike(v *Verdict) bool {
	return v != nil && v.Outcome == Breach && v.Party == b.Party
}

// Cover sets q.Covers to as many of the given breaches as fit in a request, from the first. It omits the unrelated
// ones (see CoversUnrelated), so the subject must be set.
func (q *InquiryRequest) Cover(breaches []CoveredBreach) {
	subject, accord, _, _ := PeekVerdict(q.Verdict)
	room := maxSubjects - len(q.Verdict)
	q.Covers = nil
	for _, b := range breaches {
		if !b.accusesLike(subject) {
			continue
		}
		if b.Accord == accord {
			b.Accord = Hash{}
		}
		if room -= len(Encode(b)); room < 0 {
			break
		}
		q.Covers = append(q.Covers, b)
	}
}

func (q *InquiryRequest) checkCovers() error {
	size, listed := len(q.Verdict), map[Hash]bool{HashOf(q.Verdict): true}
	for _, b := range q.Covers {
		switch size += len(Encode(b)); {
		case size > maxSubjects:
			return fmt.Errorf("%w: the verdicts under inquiry take more than %d bytes", ErrTooLarge, maxSubjects)
		case listed[b.Verdict]:
			return fmt.Errorf("%w: the inquiry lists verdict %s twice", ErrMalformed, b.Verdict.Short())
		case b.Verdict.IsZero() || b.Incident.IsZero() || b.Party == "" || b.Time <= 0,
			!b.Class.Valid() || !b.Basis.Valid():
			return fmt.Errorf("%w: the inquiry covers %s, which is not a breach", ErrMalformed, b.Verdict.Short())
		}
		if err := cmp.Or(b.Position.Check(), checkText("party", string(b.Party), MaxName)); err != nil {
			return err
		}
		listed[b.Verdict] = true
	}
	return nil
}
