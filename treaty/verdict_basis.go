package treaty

import (
	"fmt"
	"slices"
)

// Basis is the kind of evidence by which a verdict blames a party. Before rules 3 every verdict has BasisMeasured.
type Basis uint8

// The bases.
const (
	// BasisMeasured means that the evidence identifies the party. It is the zero value, so signed bytes omit it.
	BasisMeasured Basis = iota
	// BasisPresumed means that the evidence shows from whose ground a strike came, and the accord makes that party
	// responsible.
	BasisPresumed
	// BasisInquiry means that the officers of a quorum examined exhibits. Such a verdict has no likelihood.
	BasisInquiry
)

var basisNames = names{"measured", "presumed", "inquiry"}

func (b Basis) String() string               { return basisNames.text(uint8(b)) }
func (b Basis) Valid() bool                  { return int(b) < len(basisNames) }
func (b Basis) MarshalText() ([]byte, error) { return []byte(b.String()), nil }
func (b *Basis) UnmarshalText(text []byte) error {
	i := slices.Index(basisNames, string(text))
	if i < 0 {
		return fmt.Errorf("%w: basis %q: use measured, presumed or inquiry", ErrMalformed, text)
	}
	*b = Basis(i)
	return nil
}

// BasisOf returns the basis of a finding. f is nil unless the finding is about a passage or a strike.
func (p Policy) BasisOf(finding Finding, f *Flight) Basis {
	if p.PresumesStrikes() && finding == Breach && f != nil && f.Act == ActStrike && !f.Kind.IsMunition() {
		return BasisPresumed
	}
	return BasisMeasured
}

// Blame is a clause's rule for assigning responsibility. The zero value requires evidence of who committed the act.
type Blame uint8

// ByOrigin, from rules 3 on, makes a party responsible for the strikes that come from its ground.
const ByOrigin Blame = 1

var blameNames = names{"", "origin"}

func (b Blame) String() string               { return blameNames.text(uint8(b)) }
func (b Blame) Valid() bool                  { return blameNames.valid(uint8(b)) }
func (b Blame) MarshalText() ([]byte, error) { return []byte(b.String()), nil }
func (b *Blame) UnmarshalText(text []byte) error {
	v, err := blameNames.parse("by", text)
	*b = Blame(v)
	return err
}

// BlamesOrigin reports whether a clause makes a party responsible for strikes that come from its ground. It does if the
// clause or one of its ancestors has `by: origin`.
func (a *Accord) BlamesOrigin(id ClauseID) bool {
	for ; id != ""; id = id.Parent() {
		if slices.ContainsFunc(a.Clauses, func(c Clause) bool { return c.ID == id && c.By == ByOrigin }) {
			return true
		}
	}
	return false
}

// checkBlame validates the By field of each clause.
func (a *Accord) checkBlame(p *problems) {
	for _, c := range a.Clauses {
		if c.By == 0 {
			continue
		}
		p.addIf(!c.By.Valid(), "clause %q: by must be origin", c.ID)
		p.addIf(!a.Policy.PresumesStrikes(), "clause %q: `by: origin` needs `rules: 3` in the policy", c.ID)
		p.addIf(c.Act != ActStrike, "clause %q: `by: origin` needs `act: strike`", c.ID)
	}
}

// Holder returns the party that controls a place with a probability of at least MinFactor, or "" if neither does.
func (a *Accord) Holder(odds PartyOdds) Party {
	switch {
	case odds.A >= a.Policy.MinFactor:
		return a.Parties[0].Code
	case odds.B >= a.Policy.MinFactor:
		return a.Parties[1].Code
	}
	return ""
}
