package sound

import "truceline/treaty"

// This file keeps the old names of exported identifiers, for compatibility.

// Material is the old name of PreparedEvidence.
//
// Deprecated: use PreparedEvidence.
type Material = PreparedEvidence

// Carriers is the old name of MostSupporting.
//
// Deprecated: use MostSupporting.
func (o *Shot) Carriers(e int) [][]treaty.Nation { return o.MostSupporting(e) }

// Swayers is the old name of Influential.
//
// Deprecated: use Influential.
func (q *Review) Swayers(o *Shot) []treaty.Nation { return q.Influential(o) }

// Crowd returns the nations that contributed to the event, and their number.
//
// Deprecated: use Contributors.
func (o *Shot) Crowd() (out []treaty.Nation, witnesses int) {
	out, _ = o.Contributors()
	return out, len(out)
}

// Listeners returns how many nations heard or saw the event.
//
// Deprecated: use Told.
func (o *Shot) Listeners() int { return len(o.Told()) }
