package treaty

import (
	"fmt"
	"slices"
)

// Basis is the way in which a verdict blames a party. Before rules 3 every verdict is BasisMeasured.
type Basis uint8

// The bases.
const (
	// BasisMeasured means that the evidence shows who did it. It is the zero value, and so is absent from signed bytes.
	BasisMeasured Basis = iota
	// BasisPresumed means that the evidence shows from whose ground a strike came, and that the accord makes that party
	// answer for it.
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

// BasisOf returns the basis of a finding. f is nil unless it is about a passage or a strike.
func (p Policy) BasisOf(finding Finding, f *Flight) Basis {
	if p.PresumesStrikes() && finding == Breach && f != nil && f.Act == ActStrike && !f.Kind.IsMunition() {
		return BasisPresumed
	}
	return BasisMeasured
}

// Blame is a clause's rule for who answers for an act. The zero value needs evidence of who did it.
type Blame uint8

// ByOrigin, under rules 3, makes a party answer for the strikes that come from its ground.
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

// BlamesOrigin reports whether a clause, or one above it, says `by: origin`.
func (a *Accord) BlamesOrigin(id ClauseID) bool {
	for ; id != ""; id = id.Parent() {
		if slices.ContainsFunc(a.Clauses, func(c Clause) bool { return c.ID == id && c.By == ByOrigin }) {
			return true
		}
	}
	return false
}

// checkBlame checks the clauses that say who answers for an act.
func (a *Accord) checkBlame(p *problems) {
	for _, c := range a.Clauses {
		if c.By == 0 {
			continue
		}
		p.bad(!c.By.Valid(), "clause %q: by must be origin", c.ID)
		p.bad(!a.Policy.PresumesStrikes(), "clause %q: `by: origin` needs `rules: 3` in the policy", c.ID)
		p.bad(c.Act != ActStrike, "clause %q: `by: origin` needs `act: strike`", c.ID)
	}
}

// Holder returns the party that surely holds a place with the given odds, or "" if neither does.
func (a *Accord) Holder(odds PartyOdds) Party {
	switch {
	case odds.A >= a.Policy.MinFactor:
		return a.Parties[0].Code
	case odds.B >= a.Policy.MinFactor:
		return a.Parties[1].Code
	}
	return ""
}
