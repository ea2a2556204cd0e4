// Package heapgoal paces the garbage collector of a node: rarely while the heap is small, and often when it is large.
//
// GOMEMLIMIT would do the same until the live heap reaches the limit, and then spend half of the processor on
// collections. That would happen during heavy fire, when the node needs the processor most.
package heapgoal

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"sync"
)

const (
	// goal is the size in bytes to which the heap may grow between collections, as far as the bounds of GOGC allow.
	goal                   = 300 << 20
	minPercent, maxPercent = 50, 200
)

// Start sets GOGC after every collection, until stop is called. It does nothing if the environment sets GOGC.
func Start() (stop func()) {
	if os.Getenv("GOGC") != "" {
		return func() {}
	}
	p := &pacer{original: debug.SetGCPercent(maxPercent)}
	p.adjust()
	return p.stop
}

type pacer struct {
	mu       sync.Mutex
	stopped  bool
	original int // GOGC before Start
}

// adjust sets GOGC for the current live heap, and schedules itself for the end of the next collection.
func (p *pacer) adjust() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.stopped {
		return
	}
	debug.SetGCPercent(percentFor(metric("/gc/heap/live:bytes")))
	// The cleanup runs when the next collection frees this dummy object. The object holds a pointer, because a small
	// object without pointers could share its allocation with a live object, and never be collected.
	runtime.AddCleanup(new(*byte), (*pacer).adjust, p)
}

func (p *pacer) stop() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.stopped = true
	debug.SetGCPercent(p.original)
}

// percentFor returns the GOGC that lets the heap grow from `live` bytes to `goal` bytes before the next collection.
func percentFor(live int64) int {
	return int(min(max(100*(goal-live)/max(live, 1), minPercent), maxPercent))
}

func metric(name string) int64 {
	sample := []metrics.Sample{{Name: name}}
	metrics.Read(sample)
	return int64(sample[0].Value.Uint64())
}
