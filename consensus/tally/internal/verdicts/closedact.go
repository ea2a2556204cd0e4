package verdicts

import (
	"cmp"
	"slices"

	"truceline/treaty"
)

// ClosedAct is the time and place of an act that the nodes may not judge again. It is stored, and immutable.
type ClosedAct struct {
	Time     treaty.Time     `cbor:"1,keyasint"`
	Position treaty.Position `cbor:"2,keyasint"`
	// OpenToOthers, under rules 6, leaves the act open to a BREACH by any party but Cleared, which may be empty.
	OpenToOthers bool         `cbor:"3,keyasint,omitempty"`
	Cleared      treaty.Party `cbor:"4,keyasint,omitempty"`
}

// Bars reports whether the act is closed to the given finding.
func (a *ClosedAct) Bars(f treaty.Finding, p treaty.Party) bool {
	return !a.OpenToOthers || f != treaty.Breach || p == a.Cleared
}

// ActOf returns the act that v judges.
func ActOf(v *treaty.Verdict) *ClosedAct { return &ClosedAct{Time: v.Time, Position: v.Position} }

// Matches reports whether an act at time t and position p is the same as the receiver's act, by treaty.Verdict.SameAct.
// A nil receiver matches no act.
func (a *ClosedAct) Matches(t treaty.Time, p treaty.Position) bool {
	return a != nil &&
		(&treaty.Verdict{Time: t, Position: p}).SameAct(&treaty.Verdict{Time: a.Time, Position: a.Position})
}

// ClosedActs is a list of acts, sorted by time, so that an attestation need not be compared with all of them. An act
// may occur in it more than once.
type ClosedActs []ClosedAct

func compareActs(a, b ClosedAct) int {
	p, q := a.Position, b.Position
	return cmp.Or(cmp.Compare(a.Time, b.Time), cmp.Compare(p.LatE7, q.LatE7), cmp.Compare(p.LonE7, q.LonE7))
}

// SortActs returns the list of the given acts, without the nil ones.
func SortActs(acts []*ClosedAct) (l ClosedActs) {
	for _, a := range acts {
		if a != nil {
			l = append(l, *a)
		}
	}
	slices.SortFunc(l, compareActs)
	return l
}

// Add inserts an act, unless it is nil.
func (l *ClosedActs) Add(a *ClosedAct) {
	if a != nil {
		k, _ := slices.BinarySearchFunc(*l, *a, compareActs)
		*l = slices.Insert(*l, k, *a)
	}
}

// Remove deletes one occurrence of an act, which may be nil.
func (l *ClosedActs) Remove(a *ClosedAct) {
	if a == nil {
		return
	}
	if k, ok := slices.BinarySearchFunc(*l, *a, compareActs); ok {
		*l = slices.Delete(*l, k, k+1)
	}
}

// Matches reports whether any act of the list matches time t and position p.
func (l ClosedActs) Matches(t treaty.Time, p treaty.Position) bool {
	return l.MatchesFunc(t, p, func(*ClosedAct) bool { return true })
}

// MatchesFunc is like Matches, but considers only the acts for which `counts` returns true.
func (l ClosedActs) MatchesFunc(t treaty.Time, p treaty.Position, counts func(*ClosedAct) bool) bool {
	// compareTime is 0 for the acts that are close enough in time, wherever they are.
	compareTime := func(a ClosedAct, t treaty.Time) int {
		if a.Matches(t, a.Position) {
			return 0
		}
		return cmp.Compare(a.Time, t)
	}
	for k, _ := slices.BinarySearchFunc(l, t, compareTime); k < len(l) && compareTime(l[k], t) == 0; k++ {
		if l[k].Matches(t, p) && counts(&l[k]) {
			return true
		}
	}
	return false
}
