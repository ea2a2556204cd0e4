package sim

import (
	"context"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"truceline/node"
	"truceline/node/alert"
	"truceline/node/peer"
	nodestatus "truceline/node/status"
	"truceline/treaty"
)

// editor is a Tamper that only passes its node's records through a function.
type editor func(treaty.Body) treaty.Body

func (e editor) Author(b treaty.Body) treaty.Body                   { return e(b) }
func (editor) Out(_ treaty.Nation, _ peer.Class, m []byte) [][]byte { return [][]byte{m} }
func (editor) In(treaty.Nation, peer.Class, []byte) bool            { return true }
func (editor) Serve(treaty.Nation) bool                             { return true }
func (editor) Run(context.Context, node.AdversaryAPI) error         { return nil }

// withEditor returns the options of four nations, of which the last has the given editor.
func withEditor(seed uint64, e editor) Options {
	return Options{
		Seed: seed, Timing: realTiming, SteadyPower: true,
		Hostile: map[int]func(*World, int) node.Tamper{3: func(*World, int) node.Tamper { return e }},
	}
}

func (w *World) hasAlarm(i int, kind alert.Kind) bool {
	status := w.seats[i].up().Status()
	return slices.ContainsFunc(nodestatus.Conditions(&status, time.Now()), func(c alert.Condition) bool {
		return c.Kind == kind
	})
}

func (w *World) awaitBreach(i int) {
	w.t.Helper()
	w.Wait("the shot has a BREACH", 4*time.Minute, func() bool {
		time.Sleep(time.Second)
		for _, v := range w.Verdicts(i) {
			if v.Verdict.Outcome == treaty.Breach {
				return true
			}
		}
		return false
	})
}

// Before ledger time begins, the tally accepts a seal of any window. Would catch a search that such a seal stops.
func TestSealOf1970StopsNoSearch(t *testing.T) {
	forEachSeed(t, func(t *testing.T, seed uint64) {
		var sealed atomic.Bool
		w := New(t, withEditor(seed, func(b treaty.Body) treaty.Body {
			if _, ok := b.(*treaty.Seal); ok && !sealed.Swap(true) {
				return &treaty.Seal{Window: treaty.Window(5 + seed%20)}
			}
			return b
		}))
		w.Start(3)
		time.Sleep(3 * time.Second)
		w.StartAll()
		w.Ready()
		time.Sleep(150 * time.Second)
		w.Play()
		w.awaitBreach(0)
		w.playing.Wait()
		w.Close()
	})
}

// The judging goroutines of one or two nodes block, while those nodes go on voting. With two, no window closes any more.
// Would catch a standstill without an alarm, an alarm at nodes that still judge, and one that outlasts the fault.
func TestStalledJudgingRaisesAlarm(t *testing.T) {
	for _, first := range []int{3, 2} {
		forEachSeed(t, func(t *testing.T, seed uint64) {
			var blocks atomic.Bool
			resume := make(chan struct{})
			o := withEditor(seed, func(b treaty.Body) treaty.Body {
				if blocks.Load() {
					<-resume
				}
				return b
			})
			o.Hostile[first] = o.Hostile[3]
			w := New(t, o)
			w.StartAll()
			w.Ready()
			time.Sleep(2 * time.Minute)
			blocks.Store(true)
			time.Sleep(7 * time.Minute)
			for i := range w.seats {
				if got := w.hasAlarm(i, alert.JudgingStalled); got != (i == 3 || first == 2) {
					t.Errorf("nodes %d to 3 are blocked, and node %d has the alarm: %v", first, i, got)
				}
			}
			close(resume)
			w.Wait("the alarm ends", 3*time.Minute, func() bool { return !w.hasAlarm(3, alert.JudgingStalled) })
			w.Close()
		})
	}
}
