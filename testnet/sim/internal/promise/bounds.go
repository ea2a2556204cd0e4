package promise

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"truceline/treaty"
)

// Usage is the number of goroutines and the live heap of one machine, measured after a period without acts or faults.
type Usage struct {
	Goroutines int
	HeapBytes  int64
	// Running counts the goroutines of all machines by function, such as "pool.(*Pool).Run".
	Running map[string]int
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
	// If two nodes dial each other at the same moment, they keep both TCP connections.
	goroutinesPerPeer = 4
	// A node asks a hostile nation for this many of its batches at once.
	fetchesPerPeer = 4
	heapMargin     = 24e6
	heapPerAccord  = 8e6
	// The model judge's sensors report so little that the evidence hardly counts, unless radars follow a column or
	// a nation proposes hundreds of false incidents.
	modelledHeapMargin = 12e6
)

func hasPrefixIn(s string, prefixes []string) bool {
	return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(s, prefix) })
}

// ExpectBounded checks that a machine's usage at the end of the rehearsal has not grown too much since its beginning.
func (c *Checker) ExpectBounded(first, last Usage) {
	ended := 0
	for a := c.plot.InForce(now()); a.Before != nil; a = a.Before {
		ended++
	}
	// A node has goroutines and buffers for each peer.
	n := len(c.plot.InForce(now()).Nations)
	scale := max(1, float64(n)/float64(len(c.plot.Accords[0].Nations)))
	limit := Usage{
		Goroutines: int(float64(first.Goroutines)*scale*(1+goroutineMargin)) + ended*goroutinesPerAccord +
			(n-1)*goroutinesPerPeer,
		HeapBytes: first.HeapBytes + heapMargin + int64(ended)*heapPerAccord,
	}
	if c.plot.Glutton != nil { // its own node tries to restore each file that it has invented
		limit.Goroutines += int(treaty.MaxOpenExhibitBytes/treaty.MaxExhibitFile) / n
	} else if c.plot.Modelled && c.plot.Attack == nil {
		limit.HeapBytes -= heapMargin - modelledHeapMargin
	}
	if c.plot.Modelled {
		c.expectNoLeak(first, last)
	}
	c.expect(Bounds, last.Goroutines <= limit.Goroutines && last.HeapBytes <= limit.HeapBytes, now(),
		"a machine has grown from %s to %s; the limit is %s", first, last, limit)
}

// perPeer lists the prefixes of the functions that run once for each peer or connection, and start when first needed.
// Only the limit on all goroutines applies to them.
var perPeer = []string{"peer.", "raftnet.", "exhibitstore.(*Store).Run", "member.(*signingGuard).askAll"}

// expectNoLeak checks that no kind of goroutine has multiplied. The limit on all goroutines would hide a slow leak.
func (c *Checker) expectNoLeak(first, last Usage) {
	var grown []string
	// Each node may start two more goroutines of a kind. A successor's node has more periodic tasks, and an archive.
	margin := 2 * len(c.plot.Nations)
	if len(c.plot.Accords) > 1 {
		margin *= 5 * len(c.plot.Accords) / 2
	}
	for _, function := range slices.Sorted(maps.Keys(last.Running)) {
		was, is, extra := first.Running[function], last.Running[function], 0
		if strings.HasPrefix(function, "judging.(*batchCollector).fetchMissing") {
			extra = fetchesPerPeer * len(c.plot.Hostile) * (len(c.plot.Nations) - 1)
		}
		if is > was+max(margin, extra) && !hasPrefixIn(function, perPeer) {
			grown = append(grown, fmt.Sprintf("the goroutines of %s from %d to %d", function, was, is))
		}
	}
	c.expect(Bounds, len(grown) == 0, now(), "these have grown: %s", strings.Join(grown, "; "))
}
