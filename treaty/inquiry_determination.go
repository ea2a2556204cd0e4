package treaty

import (
	"cmp"
	"fmt"
	"strings"
)

// Determination is the conclusion of a nation's officer in an inquiry. The nation's latest one counts.
type Determination struct {
	Inquiry Hash    `cbor:"1,keyasint" json:"inquiry"`
	Finding Finding `cbor:"2,keyasint" json:"finding"`
	// Party and Clause are set exactly for a Breach.
	Party  Party    `cbor:"3,keyasint,omitempty" json:"party,omitempty"`
	Clause ClauseID `cbor:"4,keyasint,omitempty" json:"clause,omitempty"`
	// Class, Time and Position describe the act.
	Class      EventClass     `cbor:"5,keyasint" json:"class"`
	Time       Time           `cbor:"6,keyasint" json:"time"`
	Position   Position       `cbor:"7,keyasint" json:"position"`
	Confidence Confidence     `cbor:"8,keyasint" json:"confidence"`
	Exhibits   []CitedExhibit `cbor:"9,keyasint" json:"exhibits"` // relied on; by id, ascending
	Reasons    string         `cbor:"10,keyasint" json:"reasons"`
	// Successor, under rules 4, is the verdict that the officer saw in place of the requested one.
	Successor Hash `cbor:"11,keyasint,omitzero" json:"successor,omitzero"`
}

const placeholderPrefix = "LAPSED. This is not an officer's conclusion."

// PlaceholderReasons returns the reasons of a placeholder. Rules 3 have no abstention, so a node replaces its nation's
// determination with a placeholder when a successor supersedes the verdict that the officer saw.
func PlaceholderReasons(successor Hash) string {
	return fmt.Sprintf("%s The node has replaced a determination that was signed before verdict %s.",
		placeholderPrefix, successor.Short())
}

// IsPlaceholder reports whether d has the reasons of a placeholder.
func (d *Determination) IsPlaceholder() bool { return strings.HasPrefix(d.Reasons, placeholderPrefix) }

// Check validates a determination.
func (d *Determination) Check() error {
	switch {
	case d.Inquiry.IsZero() || !d.Finding.Valid() || !d.Confidence.Valid() || d.Reasons == "":
		return fmt.Errorf("%w: a determination needs an inquiry, a finding, a confidence and reasons", ErrMalformed)
	case (d.Finding == Breach) != (d.Party != ""), (d.Finding == Breach) != (d.Clause != ""):
		return fmt.Errorf("%w: a BREACH names a party and a clause, and no other finding does", ErrMalformed)
	case !d.Class.Valid() || d.Time <= 0:
		return fmt.Errorf("%w: a determination needs the class and the time of the act", ErrMalformed)
	case len(d.Exhibits) > MaxCitedExhibits:
		return fmt.Errorf("%w: a determination relies on at most %d exhibits", ErrTooLarge, MaxCitedExhibits)
	}
	for i, x := range d.Exhibits {
		if !x.Kind.Valid() || i > 0 && CompareHash(d.Exhibits[i-1].ID, x.ID) >= 0 {
			return fmt.Errorf("%w: a determination lists its exhibits in ascending order, with kinds", ErrMalformed)
		}
	}
	return cmp.Or(d.Position.Check(), checkText("party", string(d.Party), MaxName),
		checkText("clause", string(d.Clause), MaxName), checkText("reasons", d.Reasons, MaxText))
}
