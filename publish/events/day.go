package events

import (
	"slices"
	"time"

	"truceline/treaty"
)

// A Day maintains the events that began on one day. It gives the same results as Join, but after a change it regroups
// only the verdicts that the change can affect. It is not safe for concurrent use.
//
// Verdicts that may concern the same barrage, flight or incident form a cluster. Two clusters are in the same component
// if one may hold the impacts of the other's fire. No event depends on a verdict outside its component.
type Day struct {
	start    treaty.Time
	clusters clusterIndex
	changed  []*cluster
	joined   bool          // Events has been called
	events   []joinedEvent // newest first
}

// component is a set of clusters (groups of nearby verdicts) whose verdicts are joined into events together, because
// one cluster may hold the impacts of another's fire.
type component struct {
	clusters []*cluster
	outdated bool
}

type joinedEvent struct {
	*Event
	from *component
}

// NewDay returns an empty Day that begins at start.
func NewDay(start treaty.Time) *Day { return &Day{start: start, clusters: newClusterIndex()} }

// Has reports whether the verdict with an id has been added.
func (d *Day) Has(id treaty.Hash) bool { return d.clusters.find(id) != nil }

// Add adds a verdict. If the verdict is already known, Add updates the facts that accompany it, such as j.Harm. As with
// Join, the caller should add the verdicts of the adjacent days too.
func (d *Day) Add(j Judged) {
	if known := d.clusters.find(j.ID); known == nil {
		d.changed = append(d.changed, d.clusters.insert(j)...)
	} else if known.Judged != j {
		known.Judged, known.cluster.read = j, false
		d.changed = append(d.changed, known.cluster)
	}
}

// Events returns the day's events, newest first. Each event's Members slice is shared with d, and must not be modified.
func (d *Day) Events() []Event {
	if len(d.changed) > 0 {
		d.rejoin()
	}
	list := make([]Event, len(d.events))
	for i, e := range d.events {
		list[i] = *e.Event
	}
	return list
}

func (d *Day) rejoin() {
	pending := d.changed
	if !d.joined { // on the first call, skip the clusters of verdicts that lie wholly outside this day
		pending = slices.DeleteFunc(pending, func(c *cluster) bool { return !d.touches(c) })
	}
	for _, c := range pending {
		pending = append(pending, c.dissolve()...)
	}
	var added []joinedEvent
	for _, c := range pending {
		if c.component == nil && len(c.verdicts) > 0 {
			added = append(added, d.join(d.componentOf(c))...)
		}
	}
	kept := slices.DeleteFunc(d.events, func(e joinedEvent) bool { return e.from.outdated })
	d.events, d.changed, d.joined = mergeEvents(kept, added), nil, true
}

// touches reports whether the cluster's time span overlaps the day.
func (d *Day) touches(c *cluster) bool {
	return c.last >= d.start && c.first < d.start.Add(24*time.Hour)
}

// dissolve marks c's component (the clusters whose verdicts were joined into events together with c's) as outdated. It
// returns all clusters of that component, which must be joined again.
func (c *cluster) dissolve() []*cluster {
	old := c.component
	if old == nil {
		return nil
	}
	old.outdated = true
	for _, other := range old.clusters {
		other.component = nil
	}
	return old.clusters
}

// componentOf collects all clusters (groups of nearby verdicts) that are linked to c, directly or indirectly, and
// returns them as a new component. Two clusters are linked if one may hold the impacts of the other's fire. Any
// existing component that contains such a cluster is dissolved and absorbed.
func (d *Day) componentOf(c *cluster) *component {
	k := &component{clusters: []*cluster{c}}
	c.component = k
	for i := 0; i < len(k.clusters); i++ {
		for _, other := range d.clusters.inReachOf(k.clusters[i]) {
			if other.component != k {
				other.dissolve()
				other.component, k.clusters = k, append(k.clusters, other)
			}
		}
	}
	return k
}

func (d *Day) join(k *component) (list []joinedEvent) {
	if !slices.ContainsFunc(k.clusters, d.touches) {
		return nil
	}
	var judged []Judged
	for _, c := range k.clusters {
		judged = c.appendTo(judged)
	}
	for _, e := range Join(judged) {
		if treaty.DayOf(e.Time) == d.start {
			list = append(list, joinedEvent{&e, k})
		}
	}
	return list
}

// mergeEvents inserts events into a list that is ordered newest first.
func mergeEvents(sorted, added []joinedEvent) []joinedEvent {
	newestFirst := func(a, b joinedEvent) int { return byAct(b.Members[0].Judged, a.Members[0].Judged) }
	slices.SortFunc(added, newestFirst)
	merged := make([]joinedEvent, 0, len(sorted)+len(added))
	for _, e := range added {
		i, _ := slices.BinarySearchFunc(sorted, e, newestFirst)
		merged, sorted = append(append(merged, sorted[:i]...), e), sorted[i:]
	}
	return append(merged, sorted...)
}
