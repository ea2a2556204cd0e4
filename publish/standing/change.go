package standing

import (
	"cmp"
	"fmt"
	"slices"

	"truceline/treaty"
)

// Change is what has become of a finding.
type Change uint8

// The changes.
const (
	Unchanged  Change = iota // no later verdict supersedes it
	Confirmed                // a later verdict has the same outcome and party
	SetAside                 // it was a breach, and its ground is contested
	Replaced                 // a later verdict has another outcome or party
	Overturned               // it was a breach, and an inquiry has cleared the party
	Withdrawn                // a quorum has withdrawn it
)

var changeNames = []string{"unchanged", "confirmed", "set_aside", "replaced", "overturned", "withdrawn"}

func (c Change) String() string { return changeNames[c] }

// MarshalText implements encoding.TextMarshaler.
func (c Change) MarshalText() ([]byte, error) { return []byte(c.String()), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (c *Change) UnmarshalText(text []byte) error {
	i := slices.Index(changeNames, string(text))
	if i < 0 {
		return fmt.Errorf("%.40q is not a change of a verdict", text)
	}
	*c = Change(i)
	return nil
}

// Stands reports whether the nations still hold the finding.
func (c Change) Stands() bool { return c == Unchanged || c == Confirmed }

// Annuls reports whether the finding has ended for good. No later verdict revives it.
func (c Change) Annuls() bool { return c == Overturned || c == Withdrawn }

// ChangeBy returns what a verdict makes of a finding that it supersedes, directly or through other verdicts. `later`
// may be nil.
func ChangeBy(finding, later *treaty.Verdict) Change {
	switch {
	case later == nil:
		return Unchanged
	case later.Withdrawn:
		return Withdrawn
	case later.Basis == treaty.BasisInquiry && later.Overturns(finding):
		return Overturned
	case finding.Outcome == treaty.Breach && IsContested(later):
		return SetAside
	case later.Outcome == finding.Outcome && later.Party == finding.Party:
		return Confirmed
	}
	return Replaced
}

// IsContested reports whether a quorum attested a breach, which the tally has set aside because its ground is
// contested. Such a verdict lists that quorum as dissenters.
func IsContested(v *treaty.Verdict) bool {
	if v.Outcome != treaty.Inconclusive || !slices.Contains(v.Reasons, treaty.ReasonContestedGround) {
		return false
	}
	accusers := 0
	for _, d := range v.Dissents {
		if d.Finding == treaty.Breach {
			accusers++
		}
	}
	return accusers >= treaty.Quorum(len(v.Attesters)+len(v.Dissents)+len(v.Missing))
}

// CanLoseSources reports whether a verdict rests on exhibits, which a nation can retract.
func CanLoseSources(v *treaty.Verdict) bool {
	return v.Basis == treaty.BasisInquiry && v.Outcome == treaty.Breach
}

// Result is a finding, and what has become of it.
type Result struct {
	Entry
	Change Change
	// Later is the first verdict that annuls the finding, or else the last that supersedes it. It is zero if there is
	// none. An export can prove a withdrawal without the withdrawing verdict.
	Later Entry
	// Unsourced is true if the finding stands, but the verdict in force has lost its sources.
	Unsourced bool
}

// InForce returns the verdict that takes the finding's place, or else the finding.
func (r Result) InForce() Entry { return cmp.Or(r.Later, r.Entry) }

// Of returns what has become of a finding.
func Of(h History, finding Entry) (Result, error) { return Result{Entry: finding}.Continue(h) }

// Continue updates a result with another history, such as that of a later accord.
func (r Result) Continue(h History) (Result, error) {
	if r.Change.Annuls() {
		return r, nil
	}
	later, err := Successors(h, r.InForce().ID)
	if err != nil {
		return r, err
	}
	announced := h.Announced(r.InForce().ID)
	for _, e := range later {
		if r = (Result{Entry: r.Entry, Change: ChangeBy(r.Verdict, e.Verdict), Later: e}); r.Change.Annuls() {
			return r, nil
		}
		announced = announced || h.Announced(e.ID)
	}
	switch now := r.InForce(); {
	case announced:
		r.Change, r.Unsourced = Withdrawn, false
	case !r.Unsourced && r.Change.Stands() && CanLoseSources(now.Verdict):
		r.Unsourced, err = h.Unsourced(now.ID)
	}
	return r, err
}
