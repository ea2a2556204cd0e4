// Package promise checks the promises of docs/governments/trust.md over one rehearsal.
//
// The checker knows the true events, the simulated people's actions, and the data that users can read through commands
// and HTTP. It counts independently: it imports neither the tally nor package events, so that it cannot share their
// mistakes. It prints how often it has checked each promise, and package sim has the minimums of a campaign.
//
// # What is due, and what is allowed
//
//   - Innocence. None of the judge's limits is excused. A misplaced verdict is counted apart, and fails nothing, if a
//     round of the same party lacks its breach.
//   - No suppression. A breach is due if one search finds it in the evidence that honest nations delivered on time.
//     Only such breaches count as checks. A strike also counts as named if a shell beside it has got its verdict. In
//     the protocol tier, every assessment must count each witness that delivered on time.
//   - Promptness. A tracked round waits for no landing, so the protocol tier allows it 130 s less than the promise
//     does, counted from the last handover. Without a fault, each honest nation's record must be FINAL within 10 s, and
//     34 s more for each hostile nation.
//   - Consent. Rules 3 cannot discard a vote, so there an inquiry may replace some verdicts with signers who did not
//     know them.
//   - Guarantee. Each consultation is recounted from the breaches and the signed answers. If a trigger is met only
//     across a change of accord, the nodes have 90 s to request the consultation.
//   - Durability. A full disk or a lost raw log may cost a recording only until its verdict is FINAL at that node. With
//     a second copy, the same holds for a lost machine. In the protocol tier, each acknowledged detection must reach
//     another honest nation's disk.
//   - Attacks on the ground. A column is due if radars of two honest nations followed it and delivered on time, and
//     due as major with three. It must get one verdict in a ledger, without a party, and an alert at every node. A
//     major one must open one inquiry, and the officers' breach a consultation. No accusation of the defender may
//     stand on contested ground, under any accord. Every node must raise `sector-blind`, unless its machine is new.
//   - One account. A new route of the node fails until routes.go says what it shows. Around a change of accord, a site
//     may lack the breaches of the last 90 s before the time that it states.
//   - Alarms. `nation-floods`, which also reports a pause, must name no honest nation, and must name a plot.Glutton.
//   - Secrecy. public.txt lists the JSON keys and metrics that may be public. No id of an honest nation's seal, batch
//     or attestation may be public, unless a hostile government has put it into its own answer.
//   - Correction. The checker counts a breach's remaining sources from the records. It looks for each correction in
//     English pages, feeds and streams (also those filtered by party), briefings, commands and every node's status.
//   - Bounds. bounds.go has the margins for goroutines and heap.
//
// # Brief plots
//
// A brief plot is not checked for Guarantee, Proof, Secrecy, Bounds or Correction. Of its one round the checker demands
// more: it is due if its honest witnesses were connected whenever finality advanced, whatever their clocks or an
// offline search say. Each acknowledged record must be FINAL everywhere a minute after the last repair, unless several
// hostile leaders may delay it for longer. brief.go has the other demands.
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

// Figures holds the counts of an audit that sim.Figures describes.
type Figures struct {
	Withdrawn, Witnessed int
	Included             time.Duration
}

// Figures returns the counts of the audit.
func (c *Checker) Figures() Figures { return c.figures }

// Checker checks one rehearsal. Its methods may be called concurrently.
type Checker struct {
	plot    *plot.Plot
	tools   *access.Tools
	secrets []string

	// The audit sets these fields.
	notices []notice
	states  map[stateKey]networkState
	weapons []Weapon
	figures Figures
	files   int // numbers the files that commands read and write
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
