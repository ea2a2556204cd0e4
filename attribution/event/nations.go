package event

import "truceline/treaty"

// A finding must stand without any e nations, as many as may lie.
const (
	// FewNations are left out each by itself. With ten, e is 3 and every way of leaving three or fewer of them out
	// (175) is computed. More nations than that are a crowd (judge/panels.go).
	FewNations = 10
	// Backing is how many nations must come to a finding by themselves beyond the e that may lie.
	Backing = 2
)

// Resilience returns e for a place without watchers: the number of nations that may lie about an event near which so
// many nations have a sensor. It is f of the roster where 2f+1 are near, and never less than the accord requires.
func Resilience(a *treaty.Accord, near int) int {
	e := treaty.Resilience(near)
	if f := treaty.Faulty(len(a.Members)); near > int(2*f) {
		e = max(e, f)
	}
	return max(e, int(a.Policy.Resilience))
}
