package judging

import (
	"cmp"
	"encoding/binary"
	"maps"
	"slices"
	"sync"
	"time"

	"truceline/attribution"
	"truceline/node/judging/search"
	"truceline/treaty"
)

// Evidence goes unjudged when a nation exceeds its share (the number of its detections that a search considers), when a
// search reaches a limit, or when sounds follow each other too closely to be separated. For each such detection the
// node records a mark: its nation, its kilometre of the line and its quarter-hour.
//
// A mark counts only against its own nation: coverage ignores that nation's microphones in that kilometre, as if they
// were silent. A place is too dense to judge when more than e of its watchers have marks near it. If the accord names
// no watchers, marks of two nations suffice. So flooding gains a nation no more than silence would, and the status
// names that nation.

// OverloadCause is the reason why evidence was not judged.
type OverloadCause string

// The causes of an overload.
const (
	OverShare   OverloadCause = "share"        // the nation sealed more detections than a search considers
	SearchLimit OverloadCause = "search-limit" // a search reached one of its limits
	Crowded     OverloadCause = "crowded"      // neighbouring microphones heard many sounds that fit no event
)

const (
	// denseWithinKm is the distance along the line within which unjudged evidence affects a place. It is about the
	// range at which a mortar is heard.
	denseWithinKm = 5
	// offLineCm is the distance from the line, 50 km, beyond which an unjudged detection is not recorded.
	offLineCm = 5_000_000
	// overloadShownFor is how long after the end of a quarter-hour, in ledger time, the status still lists its unjudged
	// evidence.
	overloadShownFor = time.Hour
)

// markKey is a nation, by its index in the roster, and a kilometre of the line.
type markKey struct {
	nation, km int
	sightings  bool // sightings of people and vehicles have marks of their own, which a count may cover
}

// mark summarizes one nation's unjudged detections at one kilometre of the line, in one quarter-hour.
type mark struct {
	from, until treaty.Time // zero in a mark that was read from the disk
	causes      []OverloadCause
	first       treaty.Position // where the first recorded detection was
	microphones bool            // a microphone made one of the detections
}

// quarterMarks holds the unjudged detections of one quarter-hour, summarized by nation and kilometre.
type quarterMarks map[markKey]mark

// overloads records where evidence was not judged in the recent quarter-hours. It is safe for concurrent use.
type overloads struct {
	net *treaty.Network
	// `marked` signals that takeUnsaved has something to return. One waiting signal suffices, so others are dropped.
	marked chan struct{}

	mu       sync.Mutex
	since    treaty.Time // earlier quarter-hours are forgotten
	quarters map[treaty.Time]quarterMarks
	unsaved  map[treaty.Time]bool
	lines    map[treaty.Time]kilometres // by day
}

func newOverloads(net *treaty.Network) *overloads {
	return &overloads{
		net: net, since: quarterOf(net.Accord.Founded), quarters: map[treaty.Time]quarterMarks{},
		unsaved: map[treaty.Time]bool{}, lines: map[treaty.Time]kilometres{}, marked: make(chan struct{}, 1),
	}
}

// kilometres holds a local tangent plane at the midpoint of each kilometre of the line.
type kilometres []treaty.Plane

// nearest returns the kilometre of the line that is nearest to p. ok is false if p is beyond offLineCm.
func (l kilometres) nearest(p treaty.Position) (km int, ok bool) {
	least := int64(offLineCm * offLineCm)
	for i := range l {
		north, east := l[i].Offset(p)
		if d := north*north + east*east; d < least {
			km, least, ok = i, d, true
		}
	}
	return km, ok
}

// line returns the kilometres of the line on the day of t.
func (o *overloads) line(t treaty.Time) kilometres {
	o.mu.Lock()
	defer o.mu.Unlock()
	day := treaty.DayOf(t)
	if _, ok := o.lines[day]; !ok {
		o.lines[day] = nil
		for _, s := range o.net.Accord.CoverageStops(day) {
			o.lines[day] = append(o.lines[day], treaty.PlaneAt(s.Beside(0)))
		}
	}
	return o.lines[day]
}

// note records that the given detections were not judged, and why.
func (o *overloads) note(cause OverloadCause, evidence []attribution.Evidence) {
	o.mu.Lock()
	since := o.since
	o.mu.Unlock()
	for _, e := range evidence {
		d, nation := e.Detection, o.net.Index(e.Nation)
		if nation < 0 || d.Time.Value < since {
			continue
		}
		at := d.Pose.Position
		if d.Location != nil && d.Arrival == nil {
			at = d.Location.Position
		}
		if km, ok := o.line(d.Time.Value).nearest(at); ok {
			o.mark(markKey{nation, km, attribution.OnGround(d)}, cause, d, at)
		}
	}
}

// mark records an unjudged detection under the quarter-hour of the detection's time. Sound travels slowly, so the shot
// may have been fired in the previous quarter-hour. If so, the detection is recorded there too.
func (o *overloads) mark(k markKey, cause OverloadCause, d *treaty.Detection, at treaty.Position) {
	o.mu.Lock()
	defer o.mu.Unlock()
	t := d.Time.Value
	for _, q := range [...]treaty.Time{quarterOf(t.Add(-search.SoundTravel)), quarterOf(t)} {
		if q < o.since {
			continue
		}
		if o.quarters[q] == nil {
			o.quarters[q] = quarterMarks{}
		}
		m, ok := o.quarters[q][k]
		if !ok {
			m.from, m.until, m.first = t, t, at
		}
		m.from, m.until = min(m.from, t), max(m.until, t)
		if !slices.Contains(m.causes, cause) {
			m.causes = append(slices.Clone(m.causes), cause)
		}
		if d.Modality == treaty.ModalityAcoustic && !m.microphones {
			m.microphones, o.unsaved[q] = true, true
			select {
			case o.marked <- struct{}{}:
			default:
			}
		}
		o.quarters[q][k] = m
	}
}

// forget drops the quarter-hours before the one that contains t.
func (o *overloads) forget(t treaty.Time) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.since = max(o.since, quarterOf(t))
	maps.DeleteFunc(o.quarters, func(q treaty.Time, _ quarterMarks) bool { return q < o.since })
	maps.DeleteFunc(o.lines, func(day treaty.Time, _ kilometres) bool { return day < treaty.DayOf(o.since) })
}

// of returns a copy of a quarter-hour's marks (summaries of unjudged detections, by nation and kilometre).
func (o *overloads) of(quarter treaty.Time) quarterMarks {
	o.mu.Lock()
	defer o.mu.Unlock()
	out := quarterMarks{}
	maps.Copy(out, o.quarters[quarter])
	return out
}

// takeUnsaved returns the quarter-hours in which new places with unjudged microphone detections were recorded since the
// last call.
func (o *overloads) takeUnsaved() []treaty.Time {
	o.mu.Lock()
	defer o.mu.Unlock()
	out := slices.Sorted(maps.Keys(o.unsaved))
	clear(o.unsaved)
	return out
}

// markSize is the length of an encoded mark: one byte for the nation, four for the kilometre.
const markSize = 5

// encode serializes the marks (unjudged detections by nation and kilometre) that involve microphones. The computation
// of coverage needs no others.
func (q quarterMarks) encode() (b []byte) {
	for _, k := range q.keys() {
		if q[k].microphones {
			b = binary.BigEndian.AppendUint32(append(b, byte(k.nation)), uint32(k.km))
		}
	}
	return b
}

// merge adds to q the marks that quarterMarks.encode has serialized in b.
func (q quarterMarks) merge(b []byte) {
	for ; len(b) >= markSize; b = b[markSize:] {
		k := markKey{nation: int(b[0]), km: int(binary.BigEndian.Uint32(b[1:]))}
		m := q[k]
		m.microphones = true
		q[k] = m
	}
}

// keys returns the keys of q, sorted by nation and kilometre.
func (q quarterMarks) keys() []markKey {
	return slices.SortedFunc(maps.Keys(q), func(a, b markKey) int {
		return cmp.Or(cmp.Compare(a.nation, b.nation), cmp.Compare(a.km, b.km))
	})
}

// dense returns, for each kilometre of the line, whether fire there was too dense to judge in a quarter-hour. It
// returns nil if all evidence was judged.
func (q quarterMarks) dense(net *treaty.Network, quarter treaty.Time) []bool {
	if len(q) == 0 {
		return nil
	}
	stops, roster := net.Accord.CoverageStops(treaty.DayOf(quarter)), net.Nations()
	near := make([][]int, len(stops)) // the nations with unjudged evidence near each kilometre
	for k, m := range q {
		for km := max(0, k.km-denseWithinKm); m.microphones && km <= min(k.km+denseWithinKm, len(stops)-1); km++ {
			if !slices.Contains(near[km], k.nation) {
				near[km] = append(near[km], k.nation)
			}
		}
	}
	out := make([]bool, len(stops))
	for km, nations := range near {
		if len(nations) < 2 {
			continue
		}
		watch := net.Watches.At(stops[km].Beside(0), quarter)
		nations = slices.DeleteFunc(nations, func(n int) bool { return n >= net.N || !watch.Counts(roster[n]) })
		out[km] = len(nations) > watch.ResilienceOr(1)
	}
	return out
}
