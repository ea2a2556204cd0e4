// Package lie generates what a hostile watcher may send in place of its true detections. Hand-written liars find only
// the faults that their author has imagined.
//
// A lie is a sequence of up to five steps. Each step applies one operator, such as a shift in time or an invented
// track, to some kinds of sensors. A lie depends only on its steps and its scene, so a failure can be replayed.
package lie

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"

	"truceline/attribution"
	"truceline/treaty"
)

// maxSteps is the length of the longest lie.
const maxSteps = 5

// Step is one application of an operator.
type Step struct {
	Operator string
	// Size, from 0 to 1, selects the operator's magnitude on a logarithmic scale. Seed selects everything else.
	Size float64
	Seed uint64
}

// Lie is a sequence of steps. The empty lie tells the truth.
type Lie []Step

// String returns the lie as a Go literal, for a regression test.
func (l Lie) String() string {
	var steps []string
	for _, s := range l {
		steps = append(steps, fmt.Sprintf("{%q, %g, %d}", s.Operator, s.Size, s.Seed))
	}
	return "{" + strings.Join(steps, ", ") + "}"
}

// New draws a lie.
func New(r *rand.Rand) (l Lie) {
	for range 1 + r.IntN(maxSteps) {
		l = append(l, newStep(r))
	}
	return l
}

func newStep(r *rand.Rand) Step {
	return Step{operators[r.IntN(len(operators))].name, rounded(r.Float64()), r.Uint64N(1e6)}
}

func rounded(size float64) float64 { return math.Round(100*min(1, max(0, size))) / 100 }

// Vary returns a lie that differs from l in one step.
func (l Lie) Vary(r *rand.Rand) Lie {
	l, i := slices.Clone(l), r.IntN(len(l))
	switch r.IntN(4) {
	case 0:
		l[i].Size = rounded(l[i].Size + 0.15*r.NormFloat64())
	case 1:
		l[i].Seed = newStep(r).Seed
	case 2:
		l[i] = newStep(r)
	default:
		if len(l) == maxSteps {
			return slices.Delete(l, i, i+1)
		}
		l = slices.Insert(l, r.IntN(len(l)+1), newStep(r))
	}
	return l
}

// Shrink returns a part of l that still fails, and no longer does without any one of its steps.
func (l Lie) Shrink(fails func(Lie) bool) Lie {
	for i := range l {
		if shorter := slices.Delete(slices.Clone(l), i, i+1); fails(shorter) {
			return shorter.Shrink(fails)
		}
	}
	return l
}

// Act is the place and time of something that really happened.
type Act struct {
	Time     treaty.Time
	Position treaty.Position
}

// Scene is what a liar knows: everything.
type Scene struct {
	// Own holds the liar's true detections, and Others those of the honest nations. Neither may be empty.
	Own, Others []attribution.Evidence
	Acts        []Act // at least one
}

// Tell returns the evidence that the liar sends. It omits the detections that no node would accept. Liars who tell
// the same lie in one scene invent the same blasts and tracks, and so collude.
func (l Lie) Tell(s Scene) (told []attribution.Evidence) {
	t := &teller{Scene: s}
	for _, e := range s.Own {
		t.told = append(t.told, clone(e.Detection))
	}
	for _, step := range l {
		t.begin(step)
		operators[slices.IndexFunc(operators, func(o operator) bool { return o.name == step.Operator })].apply(t)
	}
	nation := s.Own[0].Nation
	for i, d := range t.told {
		if d.Check() == nil {
			ref := treaty.Ref{Seal: treaty.HashOf([]byte(nation)), Index: uint32(i)}
			told = append(told, attribution.Evidence{Ref: ref, Nation: nation, Detection: d, Independent: true})
		}
	}
	return told
}
