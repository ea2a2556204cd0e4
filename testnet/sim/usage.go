package sim

import (
	"math"
	"path"
	"runtime"
	"strings"
	"testing/synctest"
	"time"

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

// goroutinesByFunction counts the goroutines of all nodes by their outermost function of the program.
func goroutinesByFunction() map[string]int {
	records := make([]runtime.StackRecord, runtime.NumGoroutine()+100)
	n, _ := runtime.GoroutineProfile(records) // the slice is large enough while all other goroutines are blocked
	counts := map[string]int{}
	for _, r := range records[:n] {
		outermost, frames := "", runtime.CallersFrames(r.Stack())
		for more := true; more; {
			var frame runtime.Frame
			if frame, more = frames.Next(); strings.HasPrefix(frame.Function, "truceline/") {
				outermost = path.Base(frame.Function)
			}
		}
		counts[outermost]++
	}
	delete(counts, "")
	return counts
}

// lastingGoroutines counts the goroutines by function twice, and returns the lower counts. A leak shows in both
// samples, whereas the requests of a periodic poll show in one at most.
func lastingGoroutines() map[string]int {
	const gap = 1500 * time.Millisecond // longer than a request, and out of phase with periods of whole seconds
	synctest.Wait()
	counts := goroutinesByFunction()
	time.Sleep(gap)
	synctest.Wait()
	later := goroutinesByFunction()
	for function, n := range counts {
		counts[function] = min(n, later[function])
	}
	return counts
}

// usageSince returns the growth in goroutines and heap since the given measurement, divided by the number of members of
// the accord in force.
func (h *rehearsal) usageSince(idle promise.Usage) promise.Usage {
	// A leader has goroutines for each follower, and a hostile one may just have been deposed.
	for waited := 0; h.inForce.Leader() < 0 && waited < 10; waited++ {
		h.sleepUntil(h.now().Add(time.Second))
	}
	synctest.Wait()
	now, n := usage(), h.inForce.Net.N
	return promise.Usage{
		Goroutines: (now.Goroutines - idle.Goroutines) / n, HeapBytes: (now.HeapBytes - idle.HeapBytes) / int64(n),
		Running: goroutinesByFunction(),
	}
}
