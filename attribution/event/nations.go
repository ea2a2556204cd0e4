package event

import "truceline/treaty"

// A finding must still hold when the evidence of any e nations is left out, where e is the number of nations that may
// lie at the event's place.
const (
	// FewNations is the largest number of nations for which the judge tries every way to leave out up to e of them. For
	// ten nations, e is 3, which gives 175 subsets. With more nations, the judge instead divides them into groups,
	// called panels.
	FewNations = 10
	// Backing is the number of nations, beyond the e that may lie, that must support a finding.
	Backing = 2
)

// Resilience returns e, the number of nations that may lie about an event, at a place for which the accord names no
// watchers. `near` is the number of nations with a sensor in range of the place. The result is never below the accord's
// minimum. If more than 2f nations have a sensor in range, the result is also at least f, the ledger's fault bound.
func Resilience(a *treaty.Accord, near int) int {
	e := treaty.Resilience(near)
	if f := treaty.Faulty(len(a.Members)); near > int(2*f) {
		e = max(e, f)
	}
	return max(e, int(a.Policy.Resilience))
}
