// Package promise checks the promises of docs/governments/trust.md over one rehearsal.
//
// The checker knows the true events, the simulated people's actions, and the data that users can read through commands
// and HTTP. It counts independently: it imports neither the tally nor package events, so that it cannot share their
// mistakes.
package promise

import (
	"cmp"
	"fmt"
	"slices"
	"sync"
	"time"

	"truceline/testnet/sim/internal/access"
	"truceline/testnet/sim/internal/plot"
	"truceline/treaty"
)

// Name names a promise.
type Name string

// The promises.
const (
	Innocence     Name = "innocence"
	NoSuppression Name = "no suppression"
	Promptness    Name = "promptness"
	Consent       Name = "consent"
	Guarantee     Name = "guarantee"
	Proof         Name = "proof"
	OneAccount    Name = "one account"
	Durability    Name = "durability"
	Alarms        Name = "alarms"
	Secrecy       Name = "secrecy"
	Bounds        Name = "bounds"
	Correction    Name = "correction"
)

var names = []Name{
	Innocence, NoSuppression, Promptness, Consent, Guarantee, Proof, OneAccount, Durability, Alarms, Secrecy, Bounds,
	Correction,
}

// Outcome is the result for one promise.
type Outcome struct {
	Promise Name `json:"promise"`
	// Checks is the number of times that the promise was checked.
	Checks     int         `json:"checks"`
	Violations []Violation `json:"violations,omitempty"`
	// Misplaced counts the breaches that name the right party at another of its launches, which Innocence allows.
	Misplaced int `json:"misplaced,omitempty"`
}

// Violation is one failed check.
type Violation struct {
	At   treaty.Time `json:"at"`
	Text string      `json:"text"`
	// Known is the symptom of the known bug (see knownFaults) that excuses the violation, or "".
	Known string `json:"known,omitempty"`
}

// Broken reports whether the promise has a violation that no known bug excuses.
func (o Outcome) Broken() bool {
	return slices.ContainsFunc(o.Violations, func(v Violation) bool { return v.Known == "" })
}

// Checker checks one rehearsal. Its methods may be called concurrently.
type Checker struct {
	plot    *plot.Plot
	tools   *access.Tools
	secrets []string

	// The audit sets these fields.
	notices []notice
	states  map[stateKey]networkState
	weapons []Weapon
	files   int // numbers the files that commands read and write
	entries int // the size of the last ledger
	// byOfficers counts the withdrawals and the verdicts of inquiries.
	byOfficers int
	// private holds the ids of the records that an accord with a public log keeps from the public.
	private map[string]bool

	mu       sync.Mutex
	outcomes map[Name]Outcome
	history
}

// New returns a checker for a rehearsal. Call p.Stage first.
func New(p *plot.Plot, tools *access.Tools) *Checker {
	c := &Checker{plot: p, tools: tools, secrets: secretsOf(p), outcomes: map[Name]Outcome{}}
	c.sizes, c.states = map[copyKey][]sizeSample{}, map[stateKey]networkState{}
	for _, name := range names {
		c.outcomes[name] = Outcome{Promise: name}
	}
	return c
}

// Outcomes returns the result so far for each promise, in the order of docs/governments/trust.md. Each promise's
// violations are sorted by time.
func (c *Checker) Outcomes() (all []Outcome) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, name := range names {
		o := c.outcomes[name]
		o.Violations = slices.SortedStableFunc(slices.Values(o.Violations), func(a, b Violation) int {
			return cmp.Compare(a.At, b.At)
		})
		all = append(all, o)
	}
	return all
}

// expect counts one check of a promise, and records a violation if `holds` is false. It returns `holds`.
func (c *Checker) expect(name Name, holds bool, at treaty.Time, format string, args ...any) bool {
	return c.expectOr(name, "", holds, at, format, args...)
}

// expectOr is like expect, but labels a failure with the given symptom, by which knownFaults can excuse it.
func (c *Checker) expectOr(name Name, s symptom, holds bool, at treaty.Time, format string, args ...any) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	o := c.outcomes[name]
	o.Checks++
	if !holds {
		o.Violations = append(o.Violations, Violation{at, fmt.Sprintf(format, args...), excuse(name, s)})
	}
	c.outcomes[name] = o
	return holds
}

func now() treaty.Time { return treaty.TimeOf(time.Now()) }
