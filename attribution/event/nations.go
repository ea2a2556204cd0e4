package event

import "truceline/treaty"

// A finding must hold without any e nations, where e is the number of nations that may lie at its place.
const (
	// FewNations is the most nations for which the judge tries every way to leave out up to e of them. For ten, e is 3,
	// which gives 175 subsets. More nations are divided into panels.
	FewNations = 10
	// Backing is the number of nations, beyond the e that may lie, that must support a finding.
	Backing = 2
)

// Resilience returns e, the number of nations that may lie about an event, for a place without named watchers. near is
// the number of nations with a sensor in range. e is at least the ledger's fault bound f if near exceeds 2f, and at
// least the accord's minimum.
func Resilience(a *treaty.Accord, near int) int {
	e := treaty.Resilience(near)
	if f := treaty.Faulty(len(a.Members)); near > int(2*f) {
		e = max(e, f)
	}
	return max(e, int(a.Policy.Resilience))
}
