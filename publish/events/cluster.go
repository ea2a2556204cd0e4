package events

import (
	"iter"
	"math"
	"slices"
	"time"

	"truceline/publish/barrage"
	"truceline/treaty"
)

// cluster holds verdicts that refer to each other, or that are so close that they may concern the same barrage or
// flight. Clustering errs towards including a verdict: an extra verdict costs only time, whereas a missing verdict
// would change the events.
type cluster struct {
	verdicts    []*clustered // empty after the cluster was merged into another
	first, last treaty.Time
	component   *component

	read     bool // whether `barrages` is up to date
	barrages []barrage.Barrage
	visit    uint64 // the number of the last search that visited the cluster
}

type clustered struct {
	Judged
	cluster *cluster
}

func (c *cluster) appendTo(judged []Judged) []Judged {
	for _, v := range c.verdicts {
		judged = append(judged, v.Judged)
	}
	return judged
}

func (c *cluster) readBarrages() []barrage.Barrage {
	if !c.read {
		c.read, c.barrages = true, nil
		members := standingMembers(c.appendTo(nil))
		at := indexByVerdict(members)
		timeOf := func(id treaty.Hash) treaty.Time { return members[at[id]].sensed.Time }
		for reading := range readFire(members, (*Member).isConfirmed) {
			c.barrages = append(c.barrages, reading.Barrages...)
			for i := range reading.Barrages {
				c.barrages = append(c.barrages, runsOf(&reading.Barrages[i], timeOf)...)
			}
		}
	}
	return c.barrages
}

// clusterIndex finds clusters by id and by time.
type clusterIndex struct {
	byID        map[treaty.Hash]*clustered
	byReference map[treaty.Hash]*clustered // for each id, one verdict that has this id or refers to it
	byMinute    map[treaty.Time][]placed
	searches    uint64
}

// placed holds a copy of a verdict's position, so that a search rejects distant verdicts without following a pointer.
type placed struct {
	latE7, lonE7 int64
	flight       bool
	*clustered
}

func newClusterIndex() clusterIndex {
	return clusterIndex{
		byID: map[treaty.Hash]*clustered{}, byReference: map[treaty.Hash]*clustered{},
		byMinute: map[treaty.Time][]placed{},
	}
}

func (x *clusterIndex) find(id treaty.Hash) *clustered { return x.byID[id] }

const minute = treaty.Time(time.Minute)

// around yields the verdicts minute by minute, for the period [first-margin, last+margin].
func (x *clusterIndex) around(first, last treaty.Time, margin time.Duration) iter.Seq[[]placed] {
	return func(yield func([]placed) bool) {
		for m := first.Add(-margin) / minute; m <= last.Add(margin)/minute; m++ {
			if !yield(x.byMinute[m]) {
				return
			}
		}
	}
}

// insert adds a new verdict, and returns the clusters that have changed.
func (x *clusterIndex) insert(j Judged) []*cluster {
	v, added := j.Verdict, &clustered{Judged: j}
	added.cluster = &cluster{verdicts: []*clustered{added}, first: v.Time, last: v.Time}
	var changed []*cluster
	link := func(other *clustered) {
		if other.cluster == added.cluster {
			return
		}
		if absorbed := merge(other.cluster, added.cluster); absorbed.component != nil {
			changed = append(changed, absorbed)
		}
	}
	references := [...]treaty.Hash{j.ID, j.YieldsTo, v.Incident, v.Case, v.Amends, {}}
	if v.Flight != nil {
		references[len(references)-1] = v.Flight.Passage
	}
	if isOnArea(v) { // such verdicts are few, and may concern one strike although they are hours apart
		references[len(references)-1] = treaty.HashOf([]byte("areas"))
	}
	for _, id := range references {
		if other := x.byReference[id]; other != nil {
			link(other)
		} else if !id.IsZero() {
			x.byReference[id] = added
		}
	}
	x.eachNeighbour(v, link)
	x.byID[j.ID] = added
	at := placed{v.Position.LatE7, v.Position.LonE7, v.Flight != nil, added}
	x.byMinute[v.Time/minute] = append(x.byMinute[v.Time/minute], at)
	return append(changed, added.cluster)
}

// merge moves the verdicts of the smaller cluster to the larger, and returns the emptied cluster.
func merge(a, b *cluster) *cluster {
	if len(a.verdicts) < len(b.verdicts) {
		a, b = b, a
	}
	for _, v := range b.verdicts {
		v.cluster = a
	}
	a.verdicts, a.read = append(a.verdicts, b.verdicts...), false
	a.first, a.last = min(a.first, b.first), max(a.last, b.last)
	b.verdicts, b.barrages = nil, nil
	return b
}

// eachNeighbour calls the given function for each verdict that may concern the same barrage, act or flight as v.
func (x *clusterIndex) eachNeighbour(v *treaty.Verdict, do func(*clustered)) {
	// northE7 is about 1.5 km, in 1e-7 degrees of latitude. Successive rounds of a barrage lie within that distance of
	// each other, and so do two accords' verdicts on the same act. turnE7 is 360 degrees.
	const northE7, turnE7 = 150_000, 3_600_000_000
	p := v.Position
	eastE7 := int64(northE7 / max(0.01, math.Cos(float64(p.LatE7)/1e7*math.Pi/180)))
	for verdicts := range x.around(v.Time, v.Time, barrage.Pause) {
		for i := range verdicts {
			o := &verdicts[i]
			north, east := max(o.latE7-p.LatE7, p.LatE7-o.latE7), max(o.lonE7-p.LonE7, p.LonE7-o.lonE7)
			near := north <= northE7 && min(east, turnE7-east) <= eastE7
			if near || o.flight && v.Flight != nil && mayBeOneFlight(v, o.Verdict) {
				do(o.clustered)
			}
		}
	}
}

func mayBeOneFlight(a, b *treaty.Verdict) bool {
	if roleOf(b) == RoleCrossing {
		a, b = b, a
	}
	flown := b.Time.Sub(a.Time)
	return roleOf(a) == RoleCrossing && roleOf(b) == RoleStrike && flown >= 0 && flown <= trackedFor && mayReach(a, b)
}

// inReachOf returns the other clusters (groups of nearby verdicts) that may hold the impacts of the fire in c, or the
// fire that caused the impacts in c.
func (x *clusterIndex) inReachOf(c *cluster) (linked []*cluster) {
	own := c.readBarrages()
	for i := range own {
		b := &own[i]
		fits := func(o barrage.Barrage) bool { return b.MayBeLandingOf(&o) || o.MayBeLandingOf(b) }
		x.searches++
		c.visit = x.searches
		for verdicts := range x.around(b.First, b.Last, barrage.Reach) {
			for _, v := range verdicts {
				if other := v.cluster; other.visit != x.searches {
					other.visit = x.searches
					if slices.ContainsFunc(other.readBarrages(), fits) {
						linked = append(linked, other)
					}
				}
			}
		}
	}
	return linked
}
