package sim

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"regexp"
	"runtime/pprof"
	"sync/atomic"
	"syscall"
	"time"

	"truceline/internal/sleep"
)

// standstillLimit is how long virtual time may stand still in a network of up to ten nations.
const standstillLimit = 30 * time.Second

// longestStandstill returns the processor time for which a run's virtual time may stand still.
func (r *Run) longestStandstill() time.Duration {
	if r.plot.Brief == nil && !r.plot.Modelled { // after a restart, all nodes search a battery's fire at once
		return standstillLimit * time.Duration(r.Nations) / 2
	}
	return standstillLimit * time.Duration(1+r.Nations/11)
}

// watchdog detects that virtual time stands still. That happens if a goroutine spins, or waits for a mutex whose holder
// sleeps.
type watchdog struct {
	ticks     atomic.Uint64
	suspended atomic.Bool
}

// tick counts the progress of virtual time until ctx ends. It must run inside the synctest bubble.
func (w *watchdog) tick(ctx context.Context) {
	for sleep.For(ctx, 250*time.Millisecond) {
		w.ticks.Add(1)
	}
}

// excuse runs a computation of the simulator that may take longer than the limit.
func (w *watchdog) excuse(compute func()) {
	w.suspended.Store(true)
	defer w.suspended.Store(false)
	compute()
}

// awaitHang returns once virtual time has stood still for the given processor time, or for half as much real time in
// an idle process. It then prints all stacks. It must run outside the synctest bubble.
func (w *watchdog) awaitHang(limit time.Duration, out io.Writer) {
	ticks, since, usedThen := w.ticks.Load(), time.Now(), processorTime()
	for {
		time.Sleep(limit / 30)
		used := processorTime() - usedThen
		switch {
		case w.ticks.Load() != ticks || w.suspended.Load():
			ticks, since, usedThen = w.ticks.Load(), time.Now(), processorTime()
		case used >= limit, time.Since(since) >= limit/2 && used < limit/100 && !hasWork():
			fmt.Fprintf(out, "VIOLATION: the run hangs: virtual time has stood still for %s, with %s of processor time\n",
				time.Since(since).Round(time.Second), used.Round(time.Second))
			_ = pprof.Lookup("goroutine").WriteTo(out, 2) // the run fails in any case
			return
		}
	}
}

var workingGoroutine = regexp.MustCompile(
	`(?m)^goroutine \d+ \[(running|runnable|preempted|syscall|IO wait|GC |wait for GC).*synctest bubble`)

// hasWork reports whether a goroutine of the run waits only for a processor, the garbage collector, the kernel or a
// child process. The process is then starved by a busy machine, and not idle.
func hasWork() bool {
	var stacks bytes.Buffer
	_ = pprof.Lookup("goroutine").WriteTo(&stacks, 2) // writing to a buffer cannot fail
	return workingGoroutine.Match(stacks.Bytes())
}

// processorTime returns the processor time that this process has used.
func processorTime() time.Duration {
	var u syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &u) // fails only for an invalid argument
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}
