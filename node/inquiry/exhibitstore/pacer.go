package exhibitstore

import (
	"time"

	"truceline/node/peer"
)

const (
	minChunk = 4 << 10
	// minTarget is the queueing delay that a transfer may always cause. On a slow link the allowed delay is half the
	// round-trip time, if that is longer.
	minTarget = 25 * time.Millisecond
	maxPause  = 2 * time.Second
	// baseWindow is the number of chunks after which the shortest round trip is measured again, since routes change.
	baseWindow = 500
	// The chunk size grows by 1/fastGrowth per chunk until the queueing delay first exceeds its target, and then by
	// 1/slowGrowth. A chunk larger than QUIC's congestion window delays votes for a round trip, so slow growth keeps
	// such chunks rare.
	fastGrowth, slowGrowth = 4, 32
)

// A pacer keeps a transfer from delaying votes, without knowing the capacity of the network link. Like LEDBAT (RFC
// 6817) it treats any time beyond the shortest round trip as queueing delay. One chunk is in flight at a time. The
// pacer sizes the chunks so that the delay stays near a target, and pauses longer between them as other traffic fills
// the link.
type pacer struct {
	chunk    int64
	growth   int64
	base     time.Duration // the shortest round trip
	previous time.Duration // the queueing delay of the previous chunk
}

func newPacer(roundTrip time.Duration) *pacer {
	return &pacer{chunk: minChunk, growth: fastGrowth, base: roundTrip}
}

// observe adjusts the chunk size to the time that the last chunk took, and returns the pause before the next chunk.
func (p *pacer) observe(elapsed time.Duration) time.Duration {
	p.base = min(p.base, elapsed)
	latest, target := elapsed-p.base, max(minTarget, p.base/2)
	delay := min(latest, p.previous) // ignore a single slow chunk: a lost packet or a busy processor can cause it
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
