package treaty

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// Determination is the conclusion of a nation's officer in an inquiry. The nation's latest one counts.
type Determination struct {
	Inquiry Hash    `cbor:"1,keyasint" json:"inquiry"`
	Finding Finding `cbor:"2,keyasint" json:"finding"`
	// Party and Clause are set if and only if Finding is Breach.
	Party  Party    `cbor:"3,keyasint,omitempty" json:"party,omitempty"`
	Clause ClauseID `cbor:"4,keyasint,omitempty" json:"clause,omitempty"`
	// Class, Time and Position describe the act.
	Class      EventClass `cbor:"5,keyasint" json:"class"`
	Time       Time       `cbor:"6,keyasint" json:"time"`
	Position   Position   `cbor:"7,keyasint" json:"position"`
	Confidence Confidence `cbor:"8,keyasint" json:"confidence"`
	// Exhibits are the exhibits that the officer relied on, sorted by id.
	Exhibits []CitedExhibit `cbor:"9,keyasint" json:"exhibits"`
	Reasons  string         `cbor:"10,keyasint" json:"reasons"`
	// Successor, under rules 4, is set if the verdict under inquiry had already been superseded. It is the id of the
	// later verdict, which the officer examined instead.
	Successor Hash `cbor:"11,keyasint,omitzero" json:"successor,omitzero"`
	// Occupation, under rules 5, is the ground that the party has taken. Its exhibit must be among Exhibits.
	Occupation *Occupation `cbor:"12,keyasint,omitempty" json:"occupation,omitempty"`
	// EndedAt, under rules 5, is when an incursion or an occupation ended. It is zero while the act continues.
	EndedAt Time `cbor:"13,keyasint,omitempty" json:"ended_at,omitempty"`
}

const placeholderPrefix = "LAPSED. This is not an officer's conclusion."

// PlaceholderReasons returns the text of Determination.Reasons for a placeholder: a determination whose only purpose is
// to cancel the previous one. A node files a placeholder when the verdict that its officer examined has been
// superseded. The node cannot simply abstain, because rules 3 offer no way to do so.
func PlaceholderReasons(successor Hash) string {
	return fmt.Sprintf("%s The node has replaced a determination that was signed before verdict %s.",
		placeholderPrefix, successor.Short())
}

// IsPlaceholder reports whether d is not an officer's conclusion, but only cancels an earlier determination (see
// PlaceholderReasons).
func (d *Determination) IsPlaceholder() bool { return strings.HasPrefix(d.Reasons, placeholderPrefix) }

// Check validates a determination.
func (d *Determination) Check() error {
	switch {
	case d.Inquiry.IsZero():
		return fmt.Errorf("%w: a determination needs an inquiry", ErrMalformed)
	case !d.Finding.Valid():
		return fmt.Errorf("%w: a determination needs a finding", ErrMalformed)
	case !d.Confidence.Valid():
		return fmt.Errorf("%w: a determination needs a confidence", ErrMalformed)
	case d.Reasons == "":
		return fmt.Errorf("%w: a determination needs reasons", ErrMalformed)
	case (d.Finding == Breach) != (d.Party != ""), (d.Finding == Breach) != (d.Clause != ""):
		return fmt.Errorf("%w: a BREACH names a party and a clause, and no other finding does", ErrMalformed)
	case !d.Class.Valid() || d.Time <= 0:
		return fmt.Errorf("%w: a determination needs the class and the time of the act", ErrMalformed)
	case d.Finding != Breach && (d.Occupation != nil || d.EndedAt != 0):
		return fmt.Errorf("%w: only a BREACH has occupied ground or an end", ErrMalformed)
	case d.EndedAt != 0 && d.EndedAt < d.Time:
		return fmt.Errorf("%w: the act ends before it begins", ErrMalformed)
	case d.Occupation != nil &&
		!slices.ContainsFunc(d.Exhibits, func(x CitedExhibit) bool { return x.ID == d.Occupation.Exhibit }):
		return fmt.Errorf("%w: a determination must rely on the exhibit that shows the occupied ground", ErrMalformed)
	case len(d.Exhibits) > MaxCitedExhibits:
		return fmt.Errorf("%w: a determination relies on at most %d exhibits", ErrTooLarge, MaxCitedExhibits)
	}
	for i, x := range d.Exhibits {
		if !x.Kind.Valid() {
			return fmt.Errorf("%w: determination: exhibit %s has no valid kind", ErrMalformed, x.ID.Short())
		}
		if i > 0 && CompareHash(d.Exhibits[i-1].ID, x.ID) >= 0 {
			return fmt.Errorf("%w: determination: exhibits are not in ascending order at %s", ErrMalformed, x.ID.Short())
		}
	}
	return cmp.Or(d.Position.Check(), d.Occupation.Check(), checkText("party", string(d.Party), MaxName),
		checkText("clause", string(d.Clause), MaxName), checkText("reasons", d.Reasons, MaxText))
}
