package inquiryapi

import (
	"cmp"

	"truceline/publish/standing"
	"truceline/treaty"
)

// Verdict is a verdict with its id, and with what has become of it.
type Verdict struct {
	ID treaty.Hash `json:"id"`
	*treaty.Verdict
	// SupersededBy is the next verdict on the act, or the earlier one to which this verdict yields.
	SupersededBy treaty.Hash `json:"superseded_by,omitzero"`
	// Change and ChangedBy are those of standing.Result.
	Change    standing.Change `json:"change,omitzero"`
	ChangedBy treaty.Hash     `json:"changed_by,omitzero"`
}

// NewVerdict describes a verdict of a history.
func NewVerdict(h standing.History, e standing.Entry) (*Verdict, error) {
	status, errStatus := standing.StatusOf(h, e.ID, e.Verdict)
	r, err := standing.Of(h, e)
	next := cmp.Or(status.Successor.ID, status.YieldsTo)
	return &Verdict{e.ID, e.Verdict, next, r.Change, r.Later.ID}, cmp.Or(errStatus, err)
}

// InForce reports whether this is the valid verdict on its act. The finding of another may still stand (see
// StandingChange).
func (v *Verdict) InForce() bool { return v.SupersededBy.IsZero() }

// NextVerdict returns the id of the verdict that takes this one's place, or zero.
func (v *Verdict) NextVerdict() treaty.Hash { return v.SupersededBy }

// StandingChange returns what has become of the finding, and the verdict that made it so. A verdict that yields to an
// earlier one counts as replaced.
func (v *Verdict) StandingChange() (standing.Change, treaty.Hash) {
	if v.Change == standing.Unchanged && !v.InForce() {
		return standing.Replaced, v.SupersededBy
	}
	return v.Change, v.ChangedBy
}
