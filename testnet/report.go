package testnet

import (
	"math"
	"slices"
	"time"

	"truceline/testnet/scenario"
	"truceline/treaty"
)

// Report is the result of playing a scenario.
type Report struct {
	Scenario string        `json:"scenario"`
	Seed     uint64        `json:"seed"`
	Took     time.Duration `json:"took_ns"`
	Events   int           `json:"events"`

	// Table matches the true events with the verdicts.
	Table *scenario.Table `json:"table"`
	// Final is the latency from an event to its FINAL verdict. Beyond is the part of that latency after the sound
	// reached the farthest sensor in range. Both are measured on the sensor clock, so the network's own delays look
	// longer if that clock is accelerated.
	Final  Spread `json:"event_to_final"`
	Beyond Spread `json:"beyond_the_sound"`
	// Consultations compares the expected and actual consultations, if the scenario expects any.
	Consultations []Consulted `json:"consultations,omitempty"`
	// EachNode is the mean resource usage of a node during the scenario, or nil if it is unknown.
	EachNode *Usage `json:"each_node,omitempty"`

	Outcome
}

// Outcome holds the results of the checks that apply to every run, whatever was played.
type Outcome struct {
	Speed float64 `json:"speed"`
	// Behind is the lag of ledger time behind the sensor clock when the last incident was judged.
	Behind  time.Duration   `json:"behind_ns,omitempty"`
	Nations int             `json:"nations"`
	Faulty  int             `json:"may_lie"`
	Quorum  int             `json:"quorum"`
	Down    []treaty.Nation `json:"down,omitempty"` // nodes that were down at the end
	// Hostile lists the attacking nations. Judged is the number of honest nations whose ledgers were compared.
	Hostile []HostileNation `json:"hostile,omitempty"`
	Judged  int             `json:"judged"`

	Proofs Proven `json:"proofs"`
	// Violations lists the broken invariants that Check found.
	Violations []string `json:"violations,omitempty"`
	// Unfinished describes the work that remained when the session stopped waiting, because the computer was too slow
	// or too few nations were up. It does not imply a wrong verdict. It is empty if everything was judged.
	Unfinished string `json:"unfinished,omitempty"`
}

// HostileNation names an attacking nation and its behaviours.
type HostileNation struct {
	Nation treaty.Nation `json:"nation"`
	Does   string        `json:"does"`
}

// Sound reports whether every verdict verified, all nations hold the same ledger, and nothing is left to judge.
func (o *Outcome) Sound() bool {
	return o.Proofs.Verified == o.Proofs.Verdicts && len(o.Violations) == 0 && o.Unfinished == ""
}

// TooSlow reports whether the run's only failure is that it did not finish.
func (o *Outcome) TooSlow() bool {
	return o.Unfinished != "" && o.Proofs.Verified == o.Proofs.Verdicts && len(o.Violations) == 0
}

// TooFast reports whether the accelerated clock ran too fast for the machine, so that evidence was late or nearly late.
// The threshold is only half of the permitted lag of ledger time (treaty.MaxBehind), because the lag is measured when
// the scenario has ended, and is greater while it plays.
func (o *Outcome) TooFast() bool { return o.Behind > treaty.MaxBehind/2 }

// Spread summarizes a distribution of durations by its median and 99th percentile.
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

// OK reports whether no verdict was wrong, the run passed the checks of [Outcome.Sound], and all consultations went as
// expected.
func (r *Report) OK() bool {
	return r.Table.OK() && r.Sound() && !slices.ContainsFunc(r.Consultations, func(c Consulted) bool {
		return !c.Right()
	})
}
