package sim

import (
	"math"
	"runtime"
	"strings"

	"truceline/testnet/sim/internal/promise"
)

// heapSampleBytes is the sampling interval of the heap profile. The sampling error is about 0.3 MB per machine.
const heapSampleBytes = 128 << 10

// simulated lists the packages whose memory represents disks and links, and so does not count as a node's heap.
var simulated = []string{"github.com/cockroachdb/pebble/v2/vfs.", "github.com/marcopolo/simnet."}

// usage returns the goroutines and the live heap of the process, without the simulated disks and links.
func usage() promise.Usage {
	for range 3 { // a sync.Pool survives one collection, and the heap profile lags by another
		runtime.GC()
	}
	var records []runtime.MemProfileRecord
	n, complete := runtime.MemProfile(nil, false)
	for !complete {
		records = make([]runtime.MemProfileRecord, n+100)
		n, complete = runtime.MemProfile(records, false)
	}
	var live float64
	for _, r := range records[:n] {
		if !isSimulated(r.Stack()) {
			size := float64(r.InUseBytes()) / float64(r.InUseObjects())
			live += float64(r.InUseBytes()) / -math.Expm1(-size/heapSampleBytes) // divide by the sampling probability
		}
	}
	return promise.Usage{Goroutines: runtime.NumGoroutine(), HeapBytes: int64(live)}
}

func isSimulated(stack []uintptr) bool {
	frames := runtime.CallersFrames(stack)
	for more := true; more; {
		var frame runtime.Frame
		frame, more = frames.Next()
		for _, prefix := range simulated {
			if strings.HasPrefix(frame.Function, prefix) {
				return true
			}
		}
	}
	return false
}

// usageSince returns the growth in goroutines and heap since the given measurement, divided by the number of members of
// the accord in force.
func (h *rehearsal) usageSince(idle promise.Usage) promise.Usage {
	now, n := usage(), h.inForce.Net.N
	return promise.Usage{
		Goroutines: (now.Goroutines - idle.Goroutines) / n, HeapBytes: (now.HeapBytes - idle.HeapBytes) / int64(n),
	}
}
