package main

import (
	"fmt"
	"slices"
)

// Ratio is one comparison between measurements.
type Ratio struct {
	What string `json:"what"`
	// Value is the median of the rounds, and Low and High their range.
	Value float64 `json:"value"`
	Low   float64 `json:"low"`
	High  float64 `json:"high"`
}

// String formats r as one line of the report.
func (r Ratio) String() string {
	return fmt.Sprintf("%-60s %6.3g (%.3g to %.3g)", r.What, r.Value, r.Low, r.High)
}

// ratios compares the systems within each round, because the speed of a shared machine drifts. It omits a comparison
// unless both sides were measured.
func ratios(o options, got map[key][]Point) (out []Ratio) {
	add := func(what string, rounds []float64) {
		if len(rounds) > 0 {
			v := middle(rounds, func(v float64) float64 { return v })
			out = append(out, Ratio{what, v, slices.Min(rounds), slices.Max(rounds)})
		}
	}
	against := func(peer string, n, flight int, of func(Point) float64) (rounds []float64) {
		us, them := got[key{sysOurs, n, flight}], got[key{peer, n, flight}]
		for i := range min(len(us), len(them)) {
			if of(them[i]) > 0 { // a short round can end before the peer's first block
				rounds = append(rounds, of(us[i])/of(them[i]))
			}
		}
		return rounds
	}
	rate := func(p Point) float64 { return p.PerSecond }
	latency := func(p Point) float64 { return float64(p.P50) }
	for _, n := range o.nations {
		add(fmt.Sprintf("FINAL records a second, n=%d, 256 in flight, ours / CometBFT", n),
			against(sysComet, n, 256, rate))
		add(fmt.Sprintf("FINAL p50, n=%d, one in flight, ours / CometBFT", n),
			against(sysComet, n, 1, latency))
		add(fmt.Sprintf("p50, n=%d, one in flight, our FINAL / Raft's commit", n),
			against(sysRaft, n, 1, latency))
	}
	if len(o.flat) > 1 {
		add(fmt.Sprintf("CPU per record and node, n=%d..%d, spread around the middle", o.flat[0],
			o.flat[len(o.flat)-1]), cpuSpreads(o, got))
	}
	return out
}

// cpuSpreads returns for each round how far the CPU cost at any size lies from the midpoint of the lowest and the
// highest cost, as a share of that midpoint.
func cpuSpreads(o options, got map[key][]Point) (rounds []float64) {
	for i := range o.rounds {
		var costs []float64
		for _, n := range o.flat {
			if ps := got[key{sysOurs, n, o.inFlight[len(o.inFlight)-1]}]; i < len(ps) {
				costs = append(costs, float64(ps[i].CPUNode))
			}
		}
		if len(costs) > 1 {
			least, most := slices.Min(costs), slices.Max(costs)
			rounds = append(rounds, (most-least)/(most+least))
		}
	}
	return rounds
}
