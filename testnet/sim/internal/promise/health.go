package promise

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"truceline/testnet/sim/internal/plot"
	"truceline/treaty"
)

// lasting is the minimum duration of a fault for which an alarm is required.
const lasting = time.Minute

// alarm is one of the conditions that `truceline node status` reports.
type alarm struct{ Kind, Class, About, What string }

func (a alarm) String() string { return a.Kind + ": " + a.What }

func (a alarm) names(k treaty.Nation) bool { return strings.Contains(a.About+" "+a.What, string(k)) }

// alarms returns the alarms in a nation's status: the conditions whose class is "fault".
func (c *Checker) alarms(ctx context.Context, k treaty.Nation) ([]alarm, error) {
	var status struct{ Conditions []alarm }
	// The command exits with 1 whenever there is an alarm, so an error counts only if there is no output.
	if err := c.tools.RunAt(ctx, k, &status, "node", "status"); err != nil && status.Conditions == nil {
		return nil, err
	}
	return slices.DeleteFunc(status.Conditions, func(a alarm) bool { return a.Class != "fault" }), nil
}

// ExpectAlarm checks that an honest node that can observe the fault raises the matching alarm. Call it just before the
// fault is repaired.
func (c *Checker) ExpectAlarm(ctx context.Context, f plot.Fault) {
	affected := func(k treaty.Nation) bool { return slices.Contains(f.Nations, k) }
	ofKind := func(kind string) func(alarm) bool { return func(a alarm) bool { return a.Kind == kind } }
	namesAll := func(nations []treaty.Nation) func(alarm) bool {
		return func(a alarm) bool {
			return !slices.ContainsFunc(nations, func(k treaty.Nation) bool { return !a.names(k) })
		}
	}
	witnesses, right := f.Nations, ofKind("no-quorum")
	switch f.Kind {
	case plot.Outage:
	case plot.Partition, plot.PowerCut:
		members := c.plot.InForce(f.From).Nations
		witnesses, right = slices.DeleteFunc(slices.Clone(members), affected), namesAll(f.Nations)
		if next := c.plot.InForce(now()).Nations; !slices.Equal(next, members) {
			return // during a change of accord, the status may come from either accord
		}
	case plot.OneWayCut:
		witnesses, right = f.Nations[1:], namesAll(f.Nations[:1])
	case plot.WrongClock:
		right = ofKind("clock")
	case plot.LostArchive:
		right = ofKind("archive")
	default:
		return // the other faults end within seconds, or are harmless
	}
	i := slices.IndexFunc(witnesses, func(k treaty.Nation) bool { return !c.plot.IsHostile(k) })
	if i < 0 || now().Sub(f.From) < lasting {
		return
	}
	alarms, err := c.alarms(ctx, witnesses[i])
	c.expect(Alarms, slices.ContainsFunc(alarms, right),
		now(), "no alarm at %s names the %s; it has %v (%v)", witnesses[i], f, alarms, err)
}

// ExpectCalm checks that no honest node has an alarm, apart from those that hostile nations cause.
func (c *Checker) ExpectCalm(ctx context.Context) {
	hostile := slices.Collect(maps.Keys(c.plot.Hostile))
	for _, k := range c.honest() {
		alarms, err := c.alarms(ctx, k)
		alarms = slices.DeleteFunc(alarms, func(a alarm) bool {
			return slices.ContainsFunc(hostile, a.names) || a.Kind == "no-margin" && len(hostile) > 0
		})
		c.expect(Alarms, err == nil && len(alarms) == 0, now(), "%s has alarms without a fault: %v (%v)", k, alarms,
			err)
	}
}

// Usage is the number of goroutines and the live heap of one machine, measured after a period without acts or faults.
type Usage struct {
	Goroutines int
	HeapBytes  int64
}

func (u Usage) String() string {
	return fmt.Sprintf("%d goroutines and %.1f MB", u.Goroutines, float64(u.HeapBytes)/1e6)
}

// The growth in goroutines and heap that a machine may show over a rehearsal without breaking the promise Bounds. Some
// growth is legitimate: caches start empty, evidence stays in memory for the accord's horizon, and each ended accord
// keeps a store open.
const (
	goroutineMargin     = 0.1
	goroutinesPerAccord = 20
	heapMargin          = 24e6
	heapPerAccord       = 8e6
)

// ExpectBounded checks that a machine's usage at the end of the rehearsal has not grown too much since its beginning.
func (c *Checker) ExpectBounded(first, last Usage) {
	ended := 0
	for a := c.plot.InForce(now()); a.Before != nil; a = a.Before {
		ended++
	}
	// A node has goroutines and buffers for each peer.
	peers := float64(len(c.plot.InForce(now()).Nations)) / float64(len(c.plot.Accords[0].Nations))
	limit := Usage{
		Goroutines: int(float64(first.Goroutines)*max(peers, 1)*(1+goroutineMargin)) + ended*goroutinesPerAccord,
		HeapBytes:  first.HeapBytes + heapMargin + int64(ended)*heapPerAccord,
	}
	c.expect(Bounds, last.Goroutines <= limit.Goroutines && last.HeapBytes <= limit.HeapBytes, now(),
		"a machine has grown from %s to %s; the limit is %s", first, last, limit)
}
