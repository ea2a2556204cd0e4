package sim

import (
	"slices"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/node/member"
)

// shortHorizon is the horizon of a decade that ages quickly. Its seals move to the archive after five minutes.
const shortHorizon = 3 * time.Minute

// age runs the first accord until all nodes have pruned their ledgers, and then replaces one node's disk. The decade
// goes on with pruned nodes, of which one has started from a snapshot.
func (d *decade) age() {
	a := d.inForce
	for i := range 256 { // only whole tiles are archived
		a.Submit(i%a.Net.N, "the years pass")
		time.Sleep(20 * time.Millisecond)
	}
	d.pass(d.now().Add(2 * shortHorizon))
	a.awaitArchives()

	replaced := a.seats[a.Net.N-1]
	c := d.computers[replaced.nation]
	c.cut()
	replaced.disk, replaced.newDisk = a.disk(replaced, vfs.NewCrashableMem()), true
	c.start()
	a.Wait("started from a snapshot", time.Minute, func() bool {
		n := replaced.up()
		return n != nil && slices.ContainsFunc(n.Status().Problems, func(p member.Problem) bool {
			return p.Kind == member.HistoryMissing
		})
	})
	d.say("%s has lost its disk, and starts from a snapshot", replaced.nation)
	for range 6 { // backup mode ends only after new certificates
		a.Submit(0, "the ledger grows")
		d.pass(d.now().Add(10 * time.Second))
	}
	a.Ready()
	a.awaitArchives()
}

// awaitArchives waits until every node has moved seals to its archive.
func (a *accord) awaitArchives() {
	for _, s := range a.seats {
		a.Wait("archived by "+string(s.nation), 2*shortHorizon, func() bool {
			n := s.up()
			return n != nil && n.Status().Archive.Archived > 0
		})
	}
}
