package exhibitstore

import (
	"time"

	"truceline/node/peer"
)

const (
	minChunk = 4 << 10
	// minTarget is the queueing delay that a transfer may cause. A longer link may take half its round trip.
	minTarget = 25 * time.Millisecond
	maxPause  = 2 * time.Second
	// baseWindow is the number of chunks after which the shortest round trip is measured again, since routes change.
	baseWindow = 500
	// A chunk grows by 1/fastGrowth until the first queue, and then by 1/slowGrowth. A chunk that outgrows QUIC's
	// congestion window holds up votes for a round trip, so the limit must be probed rarely.
	fastGrowth, slowGrowth = 4, 32
)

// A pacer keeps a transfer from delaying votes, without knowing the capacity of the link. Like LEDBAT (RFC 6817) it
// treats any time beyond the shortest round trip as queueing. One chunk is in flight at a time. The pacer sizes it so
// that the queue stays near a target, and pauses longer as other traffic fills the link.
type pacer struct {
	chunk    int64
	growth   int64
	base     time.Duration // the shortest round trip
	previous time.Duration // the queueing delay of the previous chunk
}

func newPacer(roundTrip time.Duration) *pacer {
	return &pacer{chunk: minChunk, growth: fastGrowth, base: roundTrip}
}

// observe takes the time that a chunk took, and returns the pause before the next.
func (p *pacer) observe(elapsed time.Duration) time.Duration {
	p.base = min(p.base, elapsed)
	latest, target := elapsed-p.base, max(minTarget, p.base/2)
	delay := min(latest, p.previous) // one slow chunk is a lost packet or a busy processor
	p.previous = latest
	switch {
	case delay > target:
		p.chunk, p.growth = max(minChunk, p.chunk*int64(target)/int64(delay)), slowGrowth
	case latest < target:
		p.chunk = min(peer.MaxExhibitChunk, p.chunk+p.chunk/p.growth)
	}
	load := float64(delay) / float64(target)
	return time.Duration(min(float64(maxPause), float64(delay)*load*load))
}
