package testnet

import (
	"context"
	"errors"
	"math"
	"sync/atomic"
	"time"

	"truceline/consensus/tally"
	"truceline/sensorio"
	"truceline/treaty"
)

// pacer slows an accelerated sensor clock while the nodes fall behind. Otherwise a small machine would receive
// detections faster than its nodes can judge them, and incidents would end INCONCLUSIVE at their deadline. The report
// would then measure the machine instead of the network.
type pacer struct {
	clock    *sensorio.Clock
	maxSpeed float64 // the requested speed, used while the nodes keep up
	since    time.Time
	from     treaty.Time
	slowed   atomic.Bool // whether the speed was ever reduced
}

func newPacer(c *sensorio.Clock) *pacer {
	return &pacer{clock: c, maxSpeed: c.Speed(), since: time.Now(), from: c.Now()}
}

// run adjusts the clock's speed until ctx ends. It prints a notice at the first slowdown.
func (p *pacer) run(ctx context.Context, f *Follower, clients []*Client, w Progress) {
	for pause(ctx, 250*time.Millisecond) == nil {
		look, cancel := context.WithTimeout(ctx, overloadTimeout)
		unsearched := searchLag(look, clients)
		overloaded := errors.Is(look.Err(), context.DeadlineExceeded)
		cancel()
		if p.adjust(countLate(f.waiting(), len(clients), p.clock.Now()), unsearched, overloaded) {
			w.say("the sensor clock runs slower than asked for until the nodes have caught up")
		}
	}
}

// countLate returns the number of open incidents that still lack some node's attestation after a third of the time to
// their deadline.
func countLate(open []tally.IncidentView, nodes int, now treaty.Time) (n int) {
	for i := range open {
		if v := &open[i]; len(v.Attestations) < nodes && now.Sub(v.OrderedAt) > v.Deadline.Sub(v.OrderedAt)/3 {
			n++
		}
	}
	return n
}

// searchLag returns how far the slowest node's search for events lags behind its ledger time.
func searchLag(ctx context.Context, clients []*Client) (most time.Duration) {
	for _, c := range clients {
		if v, err := c.Network(ctx); err == nil && v.Node.SearchedUntil != 0 {
			most = max(most, v.Node.LedgerTime.Sub(v.Node.SearchedUntil))
		}
	}
	return most
}

// The accelerated clock slows down if more than maxLate incidents are late (see countLate), or if a node's search for
// events lags behind ledger time by more than maxSearchLag.
const (
	maxLate      = 8
	maxSearchLag = 40 * time.Second
)

// The machine counts as overloaded if polling all nodes takes longer than overloadTimeout. With more input, the nodes
// would miss each other's pings and be swamped by reconnections. So on an overloaded machine the clock may run slower
// than real time, down to minSpeed.
const (
	overloadTimeout = time.Second
	minSpeed        = 0.1
)

// adjust halves the clock's speed on an overloaded machine. Otherwise it slows the clock by 7 % while the nodes lag,
// though not below real time, and speeds it up by 3 % while they keep up. It reports whether this was the first
// slowdown.
func (p *pacer) adjust(late int, behind time.Duration, overloaded bool) (first bool) {
	speed := min(p.clock.Speed()*1.03, p.maxSpeed)
	switch {
	case overloaded:
		speed = max(p.clock.Speed()/2, min(p.maxSpeed, minSpeed))
	case late > maxLate || behind > maxSearchLag:
		speed = max(p.clock.Speed()*0.93, min(speed, 1))
	}
	if speed == p.clock.Speed() || p.clock.SetSpeed(speed) != nil { // SetSpeed rejects only an invalid speed
		return false
	}
	return !p.slowed.Swap(true)
}

// speed returns the clock's mean speed so far, rounded to a tenth.
func (p *pacer) speed() float64 {
	if !p.slowed.Load() {
		return p.maxSpeed
	}
	return math.Round(10*p.clock.Now().Sub(p.from).Seconds()/time.Since(p.since).Seconds()) / 10
}
