package heapgoal

import (
	"runtime"
	"runtime/debug"
	"testing"
)

// awaitPercent collects garbage until GOGC is within a range.
func awaitPercent(t *testing.T, least, most int64) {
	t.Helper()
	var percent int64
	for range 10_000 {
		runtime.GC()
		if percent = metric("/gc/gogc:percent"); percent >= least && percent <= most {
			return
		}
	}
	t.Fatalf("GOGC is %d, want %d to %d", percent, least, most)
}

func TestFollowsTheLiveHeap(t *testing.T) {
	t.Setenv("GOGC", "")
	defer debug.SetGCPercent(debug.SetGCPercent(333))
	stop := Start()
	half := make([]byte, goal/2)
	awaitPercent(t, 90, 100)
	more := make([]byte, goal)
	awaitPercent(t, minPercent, minPercent)
	runtime.KeepAlive(half)
	runtime.KeepAlive(more)
	awaitPercent(t, maxPercent, maxPercent)
	stop()
	awaitPercent(t, 333, 333)
}

func TestEnvironmentTakesPrecedence(t *testing.T) {
	t.Setenv("GOGC", "333")
	defer debug.SetGCPercent(debug.SetGCPercent(333))
	defer Start()()
	awaitPercent(t, 333, 333)
}
