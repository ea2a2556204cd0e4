package promise

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"truceline/attribution"
)

// Usage is the number of goroutines and the live heap of one machine, measured after a period without acts or faults.
type Usage struct {
	Goroutines int
	HeapBytes  int64
	// Elements holds the sizes of a node's maps and slices by field, such as "pool.Pool.byID", at the node with the most.
	Elements map[string]int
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
	// The model judge's sensors report so little that the evidence hardly counts, unless radars follow a column.
	modelledHeapMargin = 12e6
)

// bounded lists the prefixes of the fields that may grow, because their limit lies beyond a rehearsal's reach.
var bounded = []string{
	// the evidence and the cases within the accord's horizon
	"tally.", "cases.index.", "cases.incident.", "cases.answer.", "event.RefIndex.", "judging.batchCollector.",
	"search.Snapshot.", "search.Assessment.", "event.Event.", "search.Searcher.evidence", "kept.Keeper.seals",
	// the preprocessed evidence of the last search that needed the real judge
	"flight.", "sight.", "judge.Scene.", "sound.PreparedEvidence.",
	// caches of a fixed size or age
	"sigcache.", "events.", "observe.limiter.", "misbehaviour.Reporter.recent", "sensorio.dedupe.",
	"search.buffer.status", "judging.recentAnswer.", "finalize.Finalizer.equivocators", "sensorio.tracker.lastBatch",
	// the accords and their maps
	"changeover.Accord.", "node.AccordNode.", "ground.Atlas.", "ground.Map.", "ground.area.", "cover.Hearing.",
	"judging.overloads.lines",
	// the microphones of the last day
	"cover.Roll.", "judging.coverage.",
	// the sensors of the last month, the vehicles of the last hour, and the incursions of the last week
	"cover.Monitor.Sensors", "incursion.Counter.passes", "incursion.tracker.tracks", "incursion.Count.",
}

// cached lists the prefixes of the fields that keep a few elements for each recent verdict, exhibit or checkpoint.
var cached = []string{
	"view.", "barrage.", "exhibit.", "exhibitstore.", "finality.Machine.roots", "kept.",
	"judging.Beside.", "judging.searchedEvidence.", "judging.EventDesk.recent", "cases.Machine.", "alert.", "cover.",
}

// After a plot's aftermath, the fields with these prefixes hold no case, and only the seals within the horizon.
var (
	ofCases = []string{"cases.index.", "tally.State.incidents", "tally.incident."}
	ofSeals = []string{"tally.", "judging.batchCollector."}
)

// ofEvents lists the fields that hold the events of the latest searches.
var ofEvents = []string{
	"cases.events.list", "judging.eventFinder.events", "judging.eventFinder.liveFound", "judging.backfill.events",
}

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
	if c.plot.Modelled && c.plot.Attack == nil {
		limit.HeapBytes -= heapMargin - modelledHeapMargin
	}
	if c.plot.Modelled {
		c.expectNoLeak(first, last)
	}
	c.expect(Bounds, last.Goroutines <= limit.Goroutines && last.HeapBytes <= limit.HeapBytes, now(),
		"a machine has grown from %s to %s; the limit is %s", first, last, limit)
}

// recentEvidence returns the number of the plot's detections that a node may still hold for its searches.
func (c *Checker) recentEvidence() (n int) {
	// The search keeps 350 s of ledger time, which in a quiet network lags by up to a minute.
	const liveFor = 7 * time.Minute
	for _, reports := range c.plot.Reports {
		for _, r := range reports {
			age := now().Sub(c.healedAfter(r.At)) // a fault delays the seal
			// The track of an airborne object is kept longer, because it can excuse a later shot.
			if attribution.Airborne(&r.Detection) {
				age -= attribution.Lookback
			}
			if r.Detection.Status == nil && age < liveFor {
				n++
			}
			if attribution.OnGround(&r.Detection) { // a second buffer keeps these beyond the end of any plot
				n++
			}
		}
	}
	return n * (1 + len(c.plot.Hostile)) // a hostile nation may seal copies
}

// perPeer lists the prefixes of the functions that run once for each peer or connection, and start when first needed.
// Only the limit on all goroutines applies to them.
var perPeer = []string{"peer.", "raftnet.", "exhibitstore.(*Store).Run", "member.(*signingGuard).askAll"}

// mayGrowBy returns the number of elements that a field may gain over the rehearsal.
func (c *Checker) mayGrowBy(field string) int {
	usual, inCache, expired := 10*len(c.plot.Nations)+c.entries/100, 120+c.entries/20, c.plot.Aftermath
	events := len(c.plot.Signals) * (1 + min(1, len(c.plot.Liars)))
	switch {
	case expired && hasPrefixIn(field, ofCases):
		return 0
	case expired && hasPrefixIn(field, ofSeals):
		return usual
	case expired && field == "sensorio.dedupe.seen":
		return 2 * c.mostReports(11*time.Minute) // a key and a time for each detection of about ten minutes
	case hasPrefixIn(field, bounded):
		return math.MaxInt
	case field == "view.journal.entries": // each report of harm, and each correction, repeats its act's verdicts
		return inCache + 8*len(c.harm)
	case field == "judging.withdrawals.parsed": // a verdict has three lists of nations
		return 2 * c.byOfficers * (4 + 3*len(c.plot.Nations))
	case field == "judging.searchedEvidence.found": // a backfill also finds the events of the minutes around it
		return max(inCache, 6*events)
	case hasPrefixIn(field, cached):
		return inCache
	case slices.Contains(ofEvents, field):
		// The last search and twelve backfills can hold all true and invented events, but each only once. A movement
		// lasts, so each of them can find it.
		return max(usual, events+13*len(c.plot.Movements))
	case field == "search.buffer.shares":
		return usual + c.recentEvidence()
	}
	return usual
}

// mostReports returns the highest number of detections that one nation has reported in the last part of the plot.
func (c *Checker) mostReports(period time.Duration) (most int) {
	for _, reports := range c.plot.Reports {
		n := 0
		for _, r := range reports {
			if r.At <= c.plot.End && c.plot.End.Sub(r.At) < period {
				n++
			}
		}
		most = max(most, n)
	}
	return most
}

// expectNoLeak checks that no map or slice of a node has grown with the ledger, and no kind of goroutine has multiplied.
func (c *Checker) expectNoLeak(first, last Usage) {
	var grown []string
	for _, field := range slices.Sorted(maps.Keys(last.Elements)) {
		if was, is := first.Elements[field], last.Elements[field]; is-was > c.mayGrowBy(field) {
			grown = append(grown, fmt.Sprintf("%s from %d to %d", field, was, is))
		}
	}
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
