package sim

import (
	"cmp"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"truceline/consensus/raftnet"
	"truceline/node"
	"truceline/testnet/sim/internal/plot"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// succession runs the networks of successive accords, with one computer for each nation.
type succession struct {
	*Run
	t         *testing.T
	inForce   *accord
	computers map[treaty.Nation]*computer
}

// accord is the network of one accord.
type accord struct {
	*World
	fix *treatytest.Fixture
}

func (r *Run) newSuccession(t *testing.T) *succession {
	if r.story == nil {
		r.story = t.Output()
	}
	return &succession{Run: r, t: t, computers: map[treaty.Nation]*computer{}}
}

// say adds a line to the readable account of the run (Result.Story). Any goroutine may call it.
func (d *succession) say(format string, args ...any) {
	_, _ = fmt.Fprintf(d.story, "%s%s  %s\n", storyMark, plot.Clock(d.now()), fmt.Sprintf(format, args...))
}

func (d *succession) now() treaty.Time { return treaty.TimeOf(time.Now()) }

// connect starts the network of o.Fixture on its members' computers.
func (d *succession) connect(o Options) *accord {
	a, nations, configure := &accord{fix: o.Fixture}, o.Fixture.Net.Nations(), o.Config
	founding := a.fix.Founding()
	o.Seed, o.Archive, o.Timing = d.Seed, true, cmp.Or(o.Timing, raftnet.DefaultTiming())
	o.Config = func(i int, cfg *node.Config) {
		cfg.Founding = founding
		if configure != nil {
			configure(i, cfg)
		}
	}
	a.World = New(d.t, o)
	a.unload = func() {
		for _, k := range nations {
			d.computers[k].remove(a.World)
		}
	}
	for _, k := range nations {
		if d.computers[k] == nil {
			d.computers[k] = newComputer(d.t, k, d.say)
		}
		d.computers[k].join(a.World)
	}
	d.awaitComputers()
	return a
}

// awaitComputers waits until every powered computer runs the nodes of all its accords. A computer may close and reopen
// its nodes at any time, but in virtual time that happens only while the caller sleeps. So the caller may use the nodes
// until its next sleep.
func (d *succession) awaitComputers() {
	deadline := time.Now().Add(time.Minute)
	for {
		synctest.Wait()
		var late []treaty.Nation
		for k, c := range d.computers {
			if c.opening() {
				late = append(late, k)
			}
		}
		if len(late) == 0 {
			return
		}
		if time.Now().After(deadline) {
			d.t.Fatalf("VIOLATION: after a minute not all nodes of %v run", late)
		}
		time.Sleep(100 * time.Millisecond)
	}
}

// sleepUntil sleeps until the given time, and then until no computer is reopening its nodes.
func (d *succession) sleepUntil(until treaty.Time) {
	time.Sleep(until.Sub(d.now()))
	d.awaitComputers()
}

// mustStay fails the test if a nation has changed over to an accord that never came into force.
func (d *succession) mustStay(old, next *accord) {
	for _, k := range old.Net.Nations() {
		if d.computers[k].activeWorld() != old.World {
			d.t.Errorf("VIOLATION: %s has gone over to accord %d, which did not follow", k, next.Net.Accord.Epoch)
		}
	}
}

// mustHaveChangedOver fails the test if an honest member of both accords still sends its sensors' reports to the old
// accord's node.
func (d *succession) mustHaveChangedOver(old, next *accord) {
	for _, i := range next.honest() {
		k := next.seats[i].nation
		j := old.Net.Index(k)
		if j >= 0 && old.seats[j].tamper == nil && d.computers[k].activeWorld() != next.World {
			d.t.Errorf("VIOLATION: %s has not changed over to accord %d", k, next.Net.Accord.Epoch)
		}
	}
}

// leave stops an accord's network, and removes it from all computers.
func (d *succession) leave(a *accord) {
	if !a.closed {
		a.Close()
	}
	d.awaitComputers()
}

// inspect stops an accord's network, and checks the disks of its nodes.
func (d *succession) inspect(a *accord) {
	a.End()
	a.fsckAll()
	d.figures.Entries += a.finalSize
	d.figures.Convicted += len(a.convicted)
}
