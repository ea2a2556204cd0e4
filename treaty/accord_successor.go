package treaty

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Each accord has its own ledger, with its own name (Accord.Origin). At its time of founding, a successor replaces the
// accord named in Accord.Follows.

// SuccessorLead returns how long before its founding a successor must be chosen, so that nodes and observers can
// prepare. The time is shorter for an exercise, whose clock may run fast.
func (a *Accord) SuccessorLead() time.Duration {
	if a.Exercise {
		return time.Minute
	}
	return 24 * time.Hour
}

// CheckFollows checks that the receiver can be the successor of the given accord. The error lists every reason why it
// cannot. The receiver must already have passed Accord.Check.
func (a *Accord) CheckFollows(before *Accord) error {
	var p problems
	digest := before.Digest()
	if a.Follows.IsZero() {
		p.addIf(true, "it names no accord that it follows: follows must be %s", digest)
	} else {
		p.addIf(a.Follows != digest, "it follows accord %s, and this is accord %s", a.Follows.Short(), digest.Short())
	}
	p.addIf(a.Exercise && !before.Exercise, "it is an exercise and follows an accord that is not one")
	p.addIf(!a.Exercise && before.Exercise, "it is not an exercise and follows one")
	p.addIf(a.Epoch != before.Epoch+1, "its epoch is %d, must be %d: one more than that of its predecessor", a.Epoch,
		before.Epoch+1)
	p.addIf(a.Founded <= before.Founded,
		"it is founded at %s, which is not later than its predecessor, at %s", a.Founded, before.Founded)
	p.addIf(a.Origin == before.Origin, "its origin %q is its predecessor's: every ledger needs its own origin",
		a.Origin)
	name := func(m Member, k Key) string { return string(m.Nation) + "'s " + k.Role.String() + " key" }
	old := map[string]string{}
	for _, m := range before.Members {
		for _, k := range m.Keys {
			old[string(k.Public)] = name(m, k)
		}
	}
	for _, m := range a.Members {
		for _, k := range m.Keys {
			was, reused := old[string(k.Public)]
			p.addIf(reused && !a.Policy.KeepsKeys(),
				"%s was %s in the previous accord: every member makes new keys, and a new card", name(m, k), was)
			p.addIf(reused && a.Policy.KeepsKeys() && was != name(m, k),
				"%s was %s in the previous accord: a key can be kept only by its nation, in its role", name(m, k), was)
		}
	}
	return p.err("successor")
}

// Successor returns a draft of an accord that replaces the receiver at the given time. The draft has the same terms,
// with the rules raised to at least DefaultRules. It omits the members, and the lines that have ended by that time.
func (a *Accord) Successor(at Time) *Accord {
	next := *a
	next.Follows, next.Epoch, next.Founded, next.Origin, next.Members = a.Digest(), a.Epoch+1, at, nextOrigin(a.Origin),
		nil
	next.Policy.Rules = max(a.Policy.Rules, DefaultRules)
	next.Lines = slices.DeleteFunc(slices.Clone(a.Lines), func(l Line) bool { return l.Until != 0 && l.Until <= at })
	return &next
}

// nextOrigin increments the last part of a log's name (Accord.Origin): line.example/1 becomes line.example/2.
func nextOrigin(origin string) string {
	i := strings.LastIndexByte(origin, '/')
	if n, err := strconv.ParseUint(origin[i+1:], 10, 32); i > 0 && err == nil {
		return fmt.Sprintf("%s/%d", origin[:i], n+1)
	}
	return origin + "/2"
}
