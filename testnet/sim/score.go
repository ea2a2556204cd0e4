package sim

import (
	"math"
	"slices"

	"truceline/testnet/sim/internal/promise"
)

// Score sums up a series of rehearsals. A promise that was hardly tested is not kept, and neither is one whose judge
// names too few rounds. The zero value is empty.
type Score struct {
	Promises []PromiseScore `json:"promises,omitempty"`
	Weapons  []WeaponScore  `json:"weapons,omitempty"`
	runs     int
}

// PromiseScore sums up the checks of one promise (docs/governments/trust.md#the-promises).
type PromiseScore struct {
	Promise string `json:"promise"`
	Checks  int    `json:"checks"`
	// Needed is the least number of checks for this many runs.
	Needed int `json:"needed"`
	// Known lists the seeds of the runs whose violations are all excused by a known fault. Broken lists the seeds of
	// the runs with any other violation.
	Known  []uint64 `json:"known,omitempty"`
	Broken []uint64 `json:"broken,omitempty"`
	// Misplaced counts the breaches that name the right party at another of its launches.
	Misplaced int `json:"misplaced,omitempty"`
}

// WeaponScore sums up the rounds of one weapon. Needed is the least number whose party must be named.
type WeaponScore struct {
	Weapon
	Needed int `json:"needed"`
}

// checksPerTenRuns holds the least number of checks of each promise. Each is at most a third of the usual number in the
// protocol tier. Fewer than ten runs need none, because a single plot may not touch a promise.
var checksPerTenRuns = map[promise.Name]int{
	promise.Innocence: 30, promise.NoSuppression: 10, promise.Promptness: 10, promise.Consent: 3, promise.Guarantee: 30,
	promise.Proof: 100, promise.OneAccount: 1000, promise.Durability: 100, promise.Alarms: 100, promise.Secrecy: 100,
	promise.Bounds: 10, promise.Correction: 20,
}

// checksPerTenBriefRuns is the same for brief plots.
var checksPerTenBriefRuns = map[promise.Name]int{
	promise.Innocence: 3, promise.NoSuppression: 1, promise.Promptness: 100, promise.Durability: 100,
}

// leastShare is the share of each weapon's rounds whose party must be named.
const leastShare = 0.5

// Add adds the result of one run.
func (t *Score) Add(r Result) {
	t.runs++
	least := checksPerTenRuns
	if r.plot != nil && r.plot.Brief != nil {
		least = checksPerTenBriefRuns
	}
	for i, p := range r.Promises {
		if i == len(t.Promises) {
			t.Promises = append(t.Promises, PromiseScore{Promise: string(p.Promise)})
		}
		row := &t.Promises[i]
		row.Checks, row.Needed = row.Checks+p.Checks, t.runs/10*least[p.Promise]
		row.Misplaced += p.Misplaced
		if p.Broken() {
			row.Broken = append(row.Broken, r.Seed)
		} else if len(p.Violations) > 0 {
			row.Known = append(row.Known, r.Seed)
		}
	}
	for i, w := range r.Weapons {
		if i == len(t.Weapons) {
			t.Weapons = append(t.Weapons, WeaponScore{Weapon: Weapon{Weapon: w.Weapon}})
		}
		row := &t.Weapons[i]
		row.Rounds, row.Named = row.Rounds+w.Rounds, row.Named+w.Named
		// The margin is wide, because the rounds of one battery are named or missed together.
		n := float64(row.Rounds)
		row.Needed = int(max(0, leastShare*n-1.5*math.Sqrt(n)))
	}
}

// FallsShort reports whether a promise has too few checks, or a weapon too few named rounds.
func (t *Score) FallsShort() bool {
	return slices.ContainsFunc(t.Promises, func(p PromiseScore) bool { return p.Checks < p.Needed }) ||
		slices.ContainsFunc(t.Weapons, func(w WeaponScore) bool { return w.Named < w.Needed })
}
