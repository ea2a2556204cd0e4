// Package promise checks the promises of docs/governments/trust.md over one rehearsal.
//
// The checker knows the plot, the people's actions, and the data that users can read through commands and HTTP. It
// counts independently: it imports neither the tally nor package events, so that it cannot share their mistakes.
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
)

var names = []Name{
	Innocence, NoSuppression, Promptness, Consent, Guarantee, Proof, OneAccount, Durability, Alarms, Secrecy, Bounds,
}

// Outcome is the result for one promise.
type Outcome struct {
	Promise Name `json:"promise"`
	// Checks is the number of times that the promise was checked.
	Checks int `json:"checks"`
	// CloseCalls counts the rounds in dense fire that the checker's own search found and the network missed.
	CloseCalls int         `json:"close_calls,omitempty"`
	Violations []Violation `json:"violations,omitempty"`
}

// Violation is one failed check.
type Violation struct {
	At   treaty.Time `json:"at"`
	Text string      `json:"text"`
	// Known is the known fault that excuses the violation, or "".
	Known string `json:"known,omitempty"`
}

// Broken reports whether the promise has a violation that no known fault excuses.
func (o Outcome) Broken() bool {
	return slices.ContainsFunc(o.Violations, func(v Violation) bool { return v.Known == "" })
}

// Checker checks one rehearsal. Its methods may be called concurrently.
type Checker struct {
	plot    *plot.Plot
	tools   *access.Tools
	secrets []string

	mu       sync.Mutex
	outcomes map[Name]*Outcome
	history
}

// New returns a checker for a staged plot.
func New(p *plot.Plot, tools *access.Tools) *Checker {
	c := &Checker{plot: p, tools: tools, secrets: secretsOf(p), outcomes: map[Name]*Outcome{}}
	c.sizes = map[copyKey][]sizeSample{}
	for _, name := range names {
		c.outcomes[name] = &Outcome{Promise: name}
	}
	return c
}

// Outcomes returns the results so far, in the order of the manual. Violations are in the order of time.
func (c *Checker) Outcomes() (all []Outcome) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, name := range names {
		o := *c.outcomes[name]
		o.Violations = slices.SortedStableFunc(slices.Values(o.Violations), func(a, b Violation) int {
			return cmp.Compare(a.At, b.At)
		})
		all = append(all, o)
	}
	return all
}

// expect counts a check, and records a violation unless it holds. It returns holds.
func (c *Checker) expect(name Name, holds bool, at treaty.Time, format string, args ...any) bool {
	return c.expectOr(name, "", holds, at, format, args...)
}

// expectOr is like expect, for a check whose failure has the given symptom.
func (c *Checker) expectOr(name Name, s symptom, holds bool, at treaty.Time, format string, args ...any) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	o := c.outcomes[name]
	o.Checks++
	if !holds {
		o.Violations = append(o.Violations, Violation{at, fmt.Sprintf(format, args...), excuse(name, s)})
	}
	return holds
}

func now() treaty.Time { return treaty.TimeOf(time.Now()) }
