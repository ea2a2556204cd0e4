package view

import (
	"slices"

	"truceline/treaty"
)

// Checked describes what truceline observe has verified of one accord's ledger.
type Checked struct {
	Node    string      `json:"node"`
	Size    uint64      `json:"size"` // of the verified ledger; 0 before the first checkpoint
	Signers int         `json:"signers"`
	Nations int         `json:"nations"`
	Signed  treaty.Time `json:"signed,omitzero"`
	// Refused says what the node has forged or withheld.
	Refused []string `json:"refused,omitempty"`
	// Problem says why else the copy may be out of date.
	Problem string   `json:"problem,omitempty"`
	Whole   Progress `json:"whole"`
	// Revision changes whenever the list of verdicts may have changed.
	Revision uint64 `json:"revision"`

	// Trusted is the accord that the user named.
	Trusted treaty.Hash `json:"trusted"`
	Founded treaty.Time `json:"founded"`
	Follows treaty.Hash `json:"follows,omitzero"`
	// Successor is the entry in which the ledger names the next accord. Ended is true once that has taken over.
	Successor *treaty.Successor `json:"successor,omitempty"`
	Ended     bool              `json:"ended,omitempty"`
}

// Progress says how much of a ledger is copied.
type Progress struct {
	Read int64 `json:"read"`
	Of   int64 `json:"of"`
	// The copy has all of the ledger's Size entries as of the time Until. Both are zero until the ledgers of all later
	// accords are copied too.
	Until treaty.Time `json:"until,omitzero"`
	Size  uint64      `json:"size"`
}

// Warnings returns all reasons why the copy may be out of date. c may be nil.
func (c *Checked) Warnings() []string {
	switch {
	case c == nil:
		return nil
	case c.Problem == "":
		return slices.Clone(c.Refused)
	}
	return append(slices.Clone(c.Refused), c.Problem)
}
