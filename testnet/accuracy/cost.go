package accuracy

import (
	"context"
	"fmt"
	"runtime"
	"syscall"
	"time"

	"truceline/testnet/scenario"
	"truceline/treaty"
)

// cost measures the CPU time of grouping detections into events, and of assessing the events. Run it on an otherwise
// idle machine.
func cost(ctx context.Context, r *run) ([]Row, error) {
	_, length := r.hours(1)
	n, err := lineNight(r.seed(7), 400, length, nil)
	if err != nil {
		return nil, err
	}
	s, err := n.solve(ctx, len(n.ev), r.progress)
	return []Row{
		Row{
			What: "arrivals associated and located per second of processor time", Value: s.PerSecond,
			N: s.Arrivals,
		}.atLeast(5000),
		Row{
			What:  "processor time of one assessment, with its leave-out runs",
			Value: s.Assess.Seconds() * 1000, Unit: " ms",
			N: s.Events,
		}.atMost(10),
	}, err
}

// Solving holds the cost of grouping detections into events and locating those events. Times are this process's CPU
// time, including garbage collection. So the figures are per core, and exclude time spent waiting for a free core.
type Solving struct {
	Arrivals int `json:"arrivals"`
	Events   int `json:"events"` // number of events found in the arrivals
	Happened int `json:"happened"`
	// PerSecond is the number of arrivals associated and located per second of CPU time.
	PerSecond float64 `json:"per_second"`
	// Assess is the CPU time of one whole assessment of one event, including its repetitions with nations left out.
	Assess time.Duration `json:"assess_ns"`
}

// String formats the measurement as one line.
func (s Solving) String() string {
	return fmt.Sprintf("associate and locate  %.0f arrivals/s of one core (%d arrivals, %d events found of %d); one assessment %.2f ms",
		s.PerSecond, s.Arrivals, s.Events, s.Happened, s.Assess.Seconds()*1000)
}

// Solve measures the solver on a simulated hour of a 100 km line with 60 stations and 400 events, of which it assesses
// 50.
func Solve(ctx context.Context) (Solving, error) {
	s, err := scenario.Rate(7, 400, time.Hour, 60, 100)
	if err != nil {
		return Solving{}, err
	}
	n, err := nightOf(s, lineNations)
	if err != nil {
		return Solving{}, err
	}
	return n.solve(ctx, 50, func(int, int) {})
}

// solve measures the CPU time that it takes to group all of n's evidence into events, and to assess those events. It
// assesses no more than `most` events.
func (n *night) solve(ctx context.Context, most int, progress func(done, of int)) (Solving, error) {
	progress(0, 3)
	runtime.GC()
	begin := cpuTime()
	prepared := n.judge.Prepare(n.ev) // as a node does, once for each search
	es := prepared.Associate()
	s := Solving{
		Arrivals: n.picks, Events: len(es), Happened: len(n.truth),
		PerSecond: float64(n.picks) / (cpuTime() - begin).Seconds(),
	}
	progress(1, 3)
	es = es[:min(most, len(es))]
	begin = cpuTime()
	for _, e := range es {
		if ctx.Err() != nil {
			return s, ctx.Err()
		}
		prepared.Assess(e, new(treaty.LedgerFacts))
	}
	s.Assess = (cpuTime() - begin) / time.Duration(max(1, len(es)))
	progress(3, 3)
	return s, nil
}

// cpuTime returns this process's user plus system time.
func cpuTime() time.Duration {
	var u syscall.Rusage
	if syscall.Getrusage(syscall.RUSAGE_SELF, &u) != nil {
		return 0
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}
