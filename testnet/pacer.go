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

// pacer slows a sped-up sensor clock down while verdicts or searches wait. Else a small machine would be played to
// faster than its nodes can judge, and what they have not judged at its deadline is INCONCLUSIVE: that would say
// something of the machine, and nothing of the network.
type pacer struct {
	clock *sensorio.Clock
	most  float64 // its speed while nothing waits
	since time.Time
	from  treaty.Time
	slow  atomic.Bool // it has been slower
}

func newPacer(c *sensorio.Clock) *pacer {
	return &pacer{clock: c, most: c.Speed(), since: time.Now(), from: c.Now()}
}

// keep adjusts the speed until ctx ends, and says so when it first does.
func (p *pacer) keep(ctx context.Context, f *Follower, clients []*Client, w Watch) {
	for pause(ctx, 250*time.Millisecond) == nil {
		look, cancel := context.WithTimeout(ctx, answerWithin)
		unsearched := behind(look, clients)
		overloaded := errors.Is(look.Err(), context.DeadlineExceeded)
		cancel()
		if p.adjust(late(f.waiting(), len(clients), p.clock.Now()), unsearched, overloaded) {
			w.say("the sensor clock runs slower than asked for until the nodes have caught up")
		}
	}
}

// late is how many of some open incidents have waited for answers of so many nodes for more than a third of the time to
// their deadline.
func late(open []tally.IncidentView, nodes int, now treaty.Time) (n int) {
	for i := range open {
		if v := &open[i]; len(v.Attestations) < nodes && now.Sub(v.OrderedAt) > v.Deadline.Sub(v.OrderedAt)/3 {
			n++
		}
	}
	return n
}

// behind is how much of what is FINAL the slowest node has not searched for events.
func behind(ctx context.Context, clients []*Client) (most time.Duration) {
	for _, c := range clients {
		if v, err := c.Network(ctx); err == nil && v.Node.SearchedUntil != 0 {
			most = max(most, v.Node.LedgerTime.Sub(v.Node.SearchedUntil))
		}
	}
	return most
}

// mayBeLate is how many incidents may be late, and mayBehind how far the searches may be behind, before the clock slows
// down.
const (
	mayBeLate = 8
	mayBehind = 40 * time.Second
)

// A machine is overloaded on which the nodes take longer than answerWithin to say how they stand. With more input they
// would miss each other's pings, and drown in new connections. So the clock may then go down to leastSpeed.
const (
	answerWithin = time.Second
	leastSpeed   = 0.1
)

// adjust halves the clock's speed on an overloaded machine. It makes it a little slower while the nodes cannot keep up,
// though not below real time, and else a little faster again. It says whether it is slower for the first time.
func (p *pacer) adjust(late int, behind time.Duration, overloaded bool) (first bool) {
	speed := min(p.clock.Speed()*1.03, p.most)
	switch {
	case overloaded:
		speed = max(p.clock.Speed()/2, min(p.most, leastSpeed))
	case late > mayBeLate || behind > mayBehind:
		speed = max(p.clock.Speed()*0.93, min(speed, 1))
	}
	if speed == p.clock.Speed() || p.clock.SetSpeed(speed) != nil { // which takes any that is slower than another
		return false
	}
	return !p.slow.Swap(true)
}

// speed is how fast the clock has run on the mean, to a tenth.
func (p *pacer) speed() float64 {
	if !p.slow.Load() {
		return p.most
	}
	return math.Round(10*p.clock.Now().Sub(p.from).Seconds()/time.Since(p.since).Seconds()) / 10
}
