package sim

import (
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"truceline/testnet/adversary"
	"truceline/testnet/sim/internal/plot"
	"truceline/treaty"
)

// Run is one simulated run of a network, as part of a Campaign. Its seed and the list of network sizes determine all
// its random choices.
type Run struct {
	Seed    uint64
	Nations int

	// Truceline and Verifier run the programs truceline and truceline-verify. The caller must supply them, because this
	// package cannot import them.
	Truceline, Verifier Program

	plot     *plot.Plot
	rng      *rand.Rand
	figures  Figures
	promises []Promise
	weapons  []Weapon
	watchdog watchdog
	story    io.Writer // receives the readable account of the run; nil means the test's output
}

// Figures counts the activity in a run, as evidence that the run was not vacuous.
type Figures struct {
	Faults       int    `json:"faults"`
	Entries      uint64 `json:"entries"`
	Acknowledged int    `json:"acknowledged"`
	Verdicts     int    `json:"verdicts"`
	Withdrawn    int    `json:"withdrawn"`
	Convicted    int    `json:"convicted"`
	// Witnessed counts the breaches that only a few nations heard, but that the network still had to find because those
	// nations stayed connected.
	Witnessed int           `json:"witnessed"`
	Virtual   time.Duration `json:"virtualNs"`
	// Included is the longest time that a record took to become FINAL everywhere, counted from its acknowledgement or
	// from the healing of the last fault. Only a brief plot sets Witnessed and Included.
	Included time.Duration `json:"includedNs"`
}

// Add adds the figures of another run to f. For Included it keeps the maximum.
func (f *Figures) Add(o Figures) {
	f.Faults += o.Faults
	f.Entries += o.Entries
	f.Acknowledged += o.Acknowledged
	f.Verdicts += o.Verdicts
	f.Withdrawn += o.Withdrawn
	f.Convicted += o.Convicted
	f.Witnessed += o.Witnessed
	f.Virtual += o.Virtual
	f.Included = max(f.Included, o.Included)
}

// NewRun generates a run with a brief plot (see plot.Brief). Like every run, it must be played alone in its process.
func NewRun(seed uint64, sizes []int) *Run {
	p := plot.DrawBrief(seed, sizes, plot.Options{
		DrawCast: drawCast, Leaders: adversary.Laggards, Rules: []uint32{treaty.NewestRules},
		Denials: adversary.TalkerRemarks,
	})
	return &Run{Seed: seed, Nations: len(p.Nations), rng: rand.New(rand.NewPCG(seed, 42)), plot: p}
}

// drawCast chooses one or two hostile behaviours at random, in the syntax of adversary.ParseCast.
func drawCast(rng *rand.Rand, nations []treaty.Nation) string {
	// Leave out "cloner", which needs a second node and is covered by TestDiskCloners, and "framer", which needs an
	// inquiry.
	behaviours := slices.DeleteFunc(adversary.Behaviours(), func(b adversary.Behaviour) bool {
		return b.Name == adversary.Cloner || b.Name == adversary.Framer
	})
	var parts []string
	for range 1 + rng.IntN(2) {
		b := behaviours[rng.IntN(len(behaviours))]
		part := b.Name
		if b.Takes == "NATION" || b.Takes != "" && rng.IntN(2) == 0 {
			part += ":" + string(nations[rng.IntN(len(nations))])
		}
		if !slices.Contains(parts, part) {
			parts = append(parts, part)
		}
	}
	return strings.Join(parts, "+")
}

// String describes the run in one line.
func (r *Run) String() string { return fmt.Sprintf("seed %d n=%d %s", r.Seed, r.Nations, r.plot) }
