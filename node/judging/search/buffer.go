package search

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"time"

	"truceline/attribution"
	"truceline/treaty"
)

// window holds what was measured within the last minutes, and the latest status of every sensor, however old.
//
// A search takes longer the more evidence it has, so only a share of each nation counts: the first shareOf measurements
// of each span of 20 s, by window, and within a window one of each sensor before the second of any. That depends on the
// nation's own batches alone and not on their order, so it is the same at all nodes, and no nation's noise displaces
// another's evidence. What does not count stays on disk and in the ledger.
type window struct {
	length   time.Duration // of a sealing window
	maxShare int
	airShare int                   // in plots, where the accord forbids passages; otherwise what flies has a plain share
	sensors  int                   // of one nation whose status counts; what its other sensors hear is evidence all the same
	declared map[treaty.Nation]int // microphones in the areas that each nation watches
	// strict denies independence to every late detection. Under older rules a network that stood still could not
	// seal its backlog in time, so a late detection counts there if a search happens to load its window.
	strict bool
	since  treaty.Time
	shares map[shareKey][]countedDetection // each by window and turn
	status map[treaty.Nation]map[treaty.SensorID]sensorStatus
	// omitted has one of each sensor's plots or sightings that did not fit into a share.
	omitted map[shareKey]map[treaty.SensorID]attribution.Evidence
	// only, if set, selects the detections that are kept.
	only func(*treaty.Detection) bool
}

// sensorStatus is what a sensor said of itself last, and the last time before: while the window of the latest is not
// searched, that still holds.
type sensorStatus struct {
	latest, before countedDetection
	first          treaty.Window // of the earliest status that is known
}

func (s *sensorStatus) add(d countedDetection) {
	if s.latest.Detection == nil || d.window < s.first {
		s.first = d.window
	}
	switch {
	case s.latest.Detection == nil || compareEvidence(s.latest.Evidence, d.Evidence) < 0:
		s.latest, s.before = d, s.latest
	case s.before.Detection == nil || compareEvidence(s.before.Evidence, d.Evidence) < 0:
		s.before = d
	}
}

// through is what the sensor had said last by the end of a window, or the oldest that is kept if it has spoken twice
// since; false: it had said nothing.
func (s *sensorStatus) through(last treaty.Window) (attribution.Evidence, bool) {
	for _, d := range [...]*countedDetection{&s.latest, &s.before} {
		if d.Detection != nil && d.window <= last {
			return d.Evidence, true
		}
	}
	return s.before.Evidence, s.before.Detection != nil && s.first <= last
}

// shareKey is one nation's windows of one stretch of time.
type shareKey struct {
	nation treaty.Nation
	number treaty.Window
	air    bool
}

// from returns from when on the share's measurements are needed by evidence that begins at a time.
func (k shareKey) from(begin treaty.Time) treaty.Time {
	if k.air {
		return begin.Add(-airLead)
	}
	return begin
}

// countedDetection is a detection that counts.
type countedDetection struct {
	window treaty.Window
	turn   int // its number in its batch among those of its sensor
	attribution.Evidence
}

// What f nations that make nothing but noise may add to a live search: 12 spans of their shares and a status of each
// sensor. A search then takes some seconds (BenchmarkFlood) and verdicts come so much later; a smaller share would
// leave out shots of an honest barrage, which is worse. Short spans, so that a barrage uses a share up for seconds and
// not for minutes.
const (
	shareSpan  = 20 * time.Second
	floodShare = 700
	// floodPlots is the same for plots of what flies, which cost far less. No nation has more than mostPlots.
	floodPlots, mostPlots = 24_000, 6_000
	// allSensors is how many sensors' statuses count, divided equally among the nations: twice as many as the longest
	// line has. Without one it is not known how far a sensor hears, and what it heard of one shot may be taken for
	// another's.
	allSensors = 20_000
	// perMicrophone is how many measurements in a span, and how many statuses, a declared microphone allows.
	perMicrophone = 2
)

// airLead is how much longer than other measurements the plots of what flies are kept. Even the oldest event of a search
// then has all that may excuse it: attribution.Lookback, and 30 s more for the beginning of a track.
const airLead = attribution.Lookback + 30*time.Second - Lead

func newWindow(net *treaty.Network) *window {
	declared := map[treaty.Nation]int{}
	for _, k := range net.Nations() {
		declared[k] = net.Accord.DeclaredMicrophones(k)
	}
	airShare := 0
	if net.Accord.FollowsFlights() {
		airShare = min(mostPlots, floodPlots/net.F)
	}
	return &window{
		declared: declared, airShare: airShare, strict: net.Accord.Policy.SealsReportWait(),
		length: net.Accord.Policy.Window(), maxShare: max(1, floodShare/net.F), sensors: allSensors / net.N,
		shares: map[shareKey][]countedDetection{}, status: map[treaty.Nation]map[treaty.SensorID]sensorStatus{},
		omitted: map[shareKey]map[treaty.SensorID]attribution.Evidence{},
	}
}

// shareOf returns how many of a nation's measurements count in a span. The accord does not say how an area's
// microphones are divided among its watchers, so each has room for all of them, but never more than f liars share.
func (w *window) shareOf(k treaty.Nation) int {
	return max(w.maxShare, min(floodShare, perMicrophone*w.declared[k]))
}

// sensorsOf returns of how many of a nation's sensors the status counts.
func (w *window) sensorsOf(k treaty.Nation) int {
	return max(w.sensors, perMicrophone*w.declared[k])
}

func compareEvidence(a, b attribution.Evidence) int {
	if by := cmp.Compare(a.Detection.Time.Value, b.Detection.Time.Value); by != 0 {
		return by
	}
	return a.Ref.Compare(b.Ref)
}

// perSpan is how many windows share a share.
func (w *window) perSpan() treaty.Window { return treaty.Window(max(1, shareSpan/w.length)) }

// add adds a batch. It returns the nation's measurements that exceed its share, and how many of its statuses exceed its
// limit of sensors.
func (w *window) add(b Batch) (over []attribution.Evidence, statuses int) {
	latest := b.Window.End(w.length).Add(MaxAhead)
	if latest < w.since.Add(-airLead) {
		return nil, 0
	}
	var ground, air []countedDetection
	turns := map[treaty.SensorID]int{}
	for i := range b.Detections {
		d := &b.Detections[i]
		if w.only != nil && !w.only(d) {
			continue
		}
		c := countedDetection{window: b.Window, turn: turns[d.Sensor], Evidence: b.evidence(i)}
		if w.strict && IsLate(d, b.Window.End(w.length)) {
			c.Independent = false
		}
		if w.only != nil || d.Status != nil { // a long-lived pointer would keep the whole batch in memory
			c.Detection = new(*d)
		}
		switch {
		case d.Time.Value > latest:
			continue
		case d.Status != nil:
			if !w.keepStatus(c) {
				statuses++
			}
			continue
		case attribution.Airborne(d):
			air = append(air, c)
		default:
			ground = append(ground, c)
		}
		turns[d.Sensor]++
	}
	span := b.Window / w.perSpan()
	over = w.addToShare(shareKey{b.Nation, span, false}, ground)
	return append(over, w.addToShare(shareKey{b.Nation, span, true}, air)...), statuses
}

// addToShare adds measurements to a share, and returns those that do not fit.
func (w *window) addToShare(key shareKey, added []countedDetection) (over []attribution.Evidence) {
	if len(added) == 0 {
		return nil
	}
	share := append(w.shares[key], added...)
	slices.SortFunc(share, func(a, b countedDetection) int {
		return cmp.Or(cmp.Compare(a.window, b.window), cmp.Compare(a.turn, b.turn), a.Ref.Compare(b.Ref))
	})
	share = slices.CompactFunc(share, func(a, b countedDetection) bool { return a.Ref == b.Ref })
	fit := min(len(share), w.shareOf(key.nation))
	if key.air && w.airShare > 0 {
		fit = fitPlots(share, w.airShare)
	}
	if key.air || w.only != nil {
		w.noteOmitted(key, share[fit:])
	}
	for _, c := range share[fit:] {
		over = append(over, c.Evidence)
	}
	w.shares[key] = slices.Clip(slices.Delete(share, fit, len(share)))
	return over
}

// fitPlots returns how many detections of a list hold at most so many plots. A trajectory has one for each point.
func fitPlots(list []countedDetection, plots int) int {
	for i := range list {
		if t := list[i].Detection.Trajectory; t != nil {
			plots -= len(t.Points) - 1
		}
		plots--
		if plots < 0 {
			return i
		}
	}
	return len(list)
}

// noteOmitted remembers which sensors have lost measurements of a share.
func (w *window) noteOmitted(key shareKey, over []countedDetection) {
	for _, c := range over {
		if w.omitted[key] == nil {
			w.omitted[key] = map[treaty.SensorID]attribution.Evidence{}
		}
		if sensors := w.omitted[key]; len(sensors) < w.sensorsOf(key.nation) {
			sensors[c.Detection.Sensor] = c.Evidence
		}
	}
}

// allOmitted returns what attribution.Context.Omitted needs, in evidence order.
func (w *window) allOmitted() (all []attribution.Evidence) {
	for _, sensors := range w.omitted {
		all = slices.AppendSeq(all, maps.Values(sensors))
	}
	slices.SortFunc(all, compareEvidence)
	return all
}

// keepStatus keeps a sensor's latest status, unless its nation has too many sensors.
func (w *window) keepStatus(d countedDetection) bool {
	all := w.status[d.Nation]
	if all == nil {
		all = map[treaty.SensorID]sensorStatus{}
		w.status[d.Nation] = all
	}
	s, known := all[d.Detection.Sensor]
	if !known && len(all) >= w.sensorsOf(d.Nation) {
		return false
	}
	s.add(d)
	all[d.Detection.Sensor] = s
	return true
}

// forget drops what was measured before t. A share is full also of what is forgotten, until all of it is.
func (w *window) forget(t treaty.Time) {
	w.since = max(w.since, t)
	for m := range w.shares {
		if ((m.number+1)*w.perSpan() - 1).End(w.length).Add(MaxAhead) < m.from(w.since) {
			delete(w.shares, m)
			delete(w.omitted, m)
		}
	}
}

// statuses are the sensors' latest ones of the windows up to the last.
func (w *window) statuses(last treaty.Window) (out []attribution.Evidence) {
	for _, sensors := range w.status {
		for _, s := range sensors {
			if e, ok := s.through(last); ok {
				out = append(out, e)
			}
		}
	}
	slices.SortFunc(out, compareEvidence)
	return out
}

// begin is when what a search through a window sees begins. Nothing else but the window says it, unless the node is
// more than a minute behind: then it has forgotten some.
func (w *window) begin(last treaty.Window) treaty.Time {
	if last == allWindows {
		return w.since
	}
	return max(last.End(w.length).Add(-EvidenceDepth), w.since.Add(-MaxAhead))
}

// allWindows is after every window.
const allWindows = treaty.Window(math.MaxUint64)

// all is the evidence of all windows, in its one order.
func (w *window) all() []attribution.Evidence { return w.through(allWindows) }

// through returns the evidence of the windows up to the last, in evidence order.
func (w *window) through(last treaty.Window) []attribution.Evidence {
	statuses, since := w.statuses(last), w.begin(last)
	size := len(statuses)
	for _, share := range w.shares {
		size += len(share)
	}
	// Sorting small keys is several times faster than following each detection's pointer.
	type dated struct {
		time     treaty.Time
		evidence *attribution.Evidence
	}
	all := make([]dated, 0, size)
	for key, share := range w.shares {
		for i := range share {
			if m := &share[i]; m.window <= last && m.Detection.Time.Value >= key.from(since) {
				all = append(all, dated{m.Detection.Time.Value, &m.Evidence})
			}
		}
	}
	for i := range statuses {
		all = append(all, dated{statuses[i].Detection.Time.Value, &statuses[i]})
	}
	slices.SortFunc(all, func(a, b dated) int {
		if a.time != b.time {
			return cmp.Compare(a.time, b.time)
		}
		return a.evidence.Ref.Compare(b.evidence.Ref)
	})
	out := make([]attribution.Evidence, len(all))
	for i := range all {
		out[i] = *all[i].evidence
	}
	return out
}
