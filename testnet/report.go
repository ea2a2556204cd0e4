package testnet

import (
	"math"
	"slices"
	"time"

	"truceline/testnet/feed"
	"truceline/treaty"
)

// Report is what a played night came to.
type Report struct {
	Scenario string        `json:"scenario"`
	Seed     uint64        `json:"seed"`
	Took     time.Duration `json:"took_ns"`
	Events   int           `json:"events"`

	// Table is what happened and what was decided.
	Table *feed.Table `json:"table"`
	// Final is from an event to its verdict being FINAL; Beyond the same from when its sound had reached the farthest
	// sensor that could hear it. Both in the sensor clock's time, which a sped-up run stretches the network's part of.
	Final  Spread `json:"event_to_final"`
	Beyond Spread `json:"beyond_the_sound"`
	// Consultations are what should and what did come to the governments, of a scenario that says so.
	Consultations []Consulted `json:"consultations,omitempty"`
	// EachNode is what a node took while the night was played, where that is known.
	EachNode *Usage `json:"each_node,omitempty"`

	Outcome
}

// Outcome is what must hold of any run, whatever was played.
type Outcome struct {
	Speed float64 `json:"speed"`
	// Behind is how far the ledger's time was behind the sensor clock when all was judged.
	Behind  time.Duration   `json:"behind_ns,omitempty"`
	Nations int             `json:"nations"`
	Faulty  int             `json:"may_lie"`
	Quorum  int             `json:"quorum"`
	Down    []treaty.Nation `json:"down,omitempty"` // nodes that were down at the end
	// Hostile are the nations that attacked; Judged how many honest ones' ledgers were compared.
	Hostile []HostileNation `json:"hostile,omitempty"`
	Judged  int             `json:"judged"`

	Proofs Proven `json:"proofs"`
	// Violations are what Check found.
	Violations []string `json:"violations,omitempty"`
	// Unfinished says what the network was still judging when nobody waited any more: the computer was too slow, or too
	// few nations are up. It is not a fault of what was decided; empty: all is judged.
	Unfinished string `json:"unfinished,omitempty"`
}

// HostileNation is who attacked, and how.
type HostileNation struct {
	Nation treaty.Nation `json:"nation"`
	Does   string        `json:"does"`
}

// Sound says that every verdict verified, that all nations hold one ledger, and that nothing is left to judge.
func (o *Outcome) Sound() bool {
	return o.Proofs.Verified == o.Proofs.Verdicts && len(o.Violations) == 0 && o.Unfinished == ""
}

// TooSlow says that nothing is wrong but that the network did not come to its end.
func (o *Outcome) TooSlow() bool {
	return o.Unfinished != "" && o.Proofs.Verified == o.Proofs.Verdicts && len(o.Violations) == 0
}

// TooFast says that the sensor clock ran too fast for the machine: evidence came late, or nearly so. While all was
// played the ledger was further behind than in the end.
func (o *Outcome) TooFast() bool { return o.Behind > treaty.MaxBehind/2 }

// Spread is a distribution of durations.
type Spread struct {
	N   int           `json:"n"`
	P50 time.Duration `json:"p50_ns"`
	P99 time.Duration `json:"p99_ns"`
}

func spreadOf(ds []time.Duration) Spread {
	if len(ds) == 0 {
		return Spread{}
	}
	slices.Sort(ds)
	at := func(p float64) time.Duration { return ds[min(len(ds)-1, max(0, int(math.Ceil(p*float64(len(ds))))-1))] }
	return Spread{N: len(ds), P50: at(0.50), P99: at(0.99)}
}

func (r *Report) measure() {
	var final, beyond []time.Duration
	for _, row := range r.Table.Rows {
		if row.Event != nil && row.Verdict != nil && row.Verdict.Final != 0 {
			final = append(final, row.Verdict.Final.Sub(row.Event.Time))
			beyond = append(beyond, row.Beyond)
		}
	}
	r.Final, r.Beyond = spreadOf(final), spreadOf(beyond)
}

// OK says that nobody was shown what is not so: no wrong verdict, none that does not verify, no two ledgers.
func (r *Report) OK() bool {
	return r.Table.OK() && r.Sound() && !slices.ContainsFunc(r.Consultations, func(c Consulted) bool {
		return !c.Right()
	})
}
