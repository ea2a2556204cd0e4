package search

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"time"

	"truceline/attribution"
	"truceline/attribution/event"
	"truceline/treaty"
)

// buffer holds the measurements of the last minutes, and the latest status of every sensor, however old.
//
// The cost of a search grows with its evidence, so each nation has a quota, called its share, in each stretch or zone
// that it watches, and one for all other places. In each span of 20 s, only that many of its measurements are searched
// (see shareOf). To choose them, the buffer ranks the measurements by window, and within a window takes one from each
// sensor in turn. The ranking depends only on the nation's own batches, and not on the order in which they arrive. It
// is therefore the same at all nodes, and no nation's noise displaces another's evidence. Measurements over the share
// remain on disk and in the ledger.
type buffer struct {
	watches  *treaty.WatchMap
	length   time.Duration // the duration of a sealing window
	maxShare int           // the quota of measurements per 20 s for a nation that declares no microphones
	// maxArrivals is that nation's separate quota of sounds.
	maxArrivals int
	// airShare is each nation's quota of radar plots (positions of airborne objects) per 20 s. It is 0 unless the
	// accord forbids passages or strikes. If it is 0, the ordinary quota applies to plots too.
	airShare int
	// sensors is the default limit on how many of a nation's sensors have their status stored. The measurements of
	// sensors beyond the limit are still searched.
	sensors  int
	declared map[treaty.Nation]int // the number of microphones in the areas that each nation watches
	// strict is true if every detection that was sealed late is marked as not independent, because it could be a copy.
	// It is false under rules 0 to 3, where even honest nations cannot seal their backlog in time after an outage.
	// Under those rules a late detection counts in full, provided that a search loads its window.
	strict bool
	since  treaty.Time
	shares map[shareKey][]countedDetection // each sorted by window, then by countedDetection.ordinal
	status map[treaty.Nation]map[treaty.SensorID]sensorStatus
	// statusesThrough is the last window whose statuses are stored.
	statusesThrough treaty.Window
	// omitted holds one sample for each sensor whose radar plots or ground sightings exceeded its nation's quota.
	omitted map[shareKey]map[treaty.SensorID]attribution.Evidence
	// filter, if set, selects the detections to keep.
	filter func(*treaty.Detection) bool
}

// sensorStatus holds a sensor's last two status reports. The older report is needed by a search that ends before the
// window in which the newer report was sealed.
type sensorStatus struct {
	latest, previous countedDetection
	first            treaty.Window // the window of the earliest known status
}

func (s *sensorStatus) add(d countedDetection) {
	if s.latest.Detection == nil || d.window < s.first {
		s.first = d.window
	}
	switch {
	case s.latest.Detection == nil || compareEvidence(s.latest.Evidence, d.Evidence) < 0:
		s.latest, s.previous = d, s.latest
	case s.previous.Detection == nil || compareEvidence(s.previous.Evidence, d.Evidence) < 0:
		s.previous = d
	}
}

// through returns the sensor's latest status that was sealed in or before the given window. Only the last two statuses
// are kept. If the sensor did report by that window, but that status is no longer kept, the older of the two stands in
// for it. The result is false if the sensor's first status came after the window.
func (s *sensorStatus) through(last treaty.Window) (attribution.Evidence, bool) {
	for _, d := range [...]*countedDetection{&s.latest, &s.previous} {
		if d.Detection != nil && d.window <= last {
			return d.Evidence, true
		}
	}
	return s.previous.Evidence, s.previous.Detection != nil && s.first <= last
}

// shareKey identifies the measurements to which one quota applies: one nation's measurements of one kind, by its
// sensors in one area, in one span of 20 s.
type shareKey struct {
	event.Watcher
	span treaty.Window
	kind shareKind
}

// keyOf returns the share to which a measurement of the batch b is charged.
func (w *buffer) keyOf(b *treaty.Batch, d *treaty.Detection) shareKey {
	return shareKey{event.WatcherOf(w.watches, b.Nation, d), b.Window / w.perSpan(), kindOf(d)}
}

// shareKind is a kind of measurement that has a quota of its own.
type shareKind uint8

const (
	arrivals shareKind = iota // sounds at microphones
	airborne
	onGround // sightings of people and vehicles, of which a column would displace the tracks of its artillery
	others
)

func kindOf(d *treaty.Detection) shareKind {
	switch {
	case attribution.Airborne(d):
		return airborne
	case attribution.OnGround(d):
		return onGround
	case d.Arrival != nil && d.Modality == treaty.ModalityAcoustic:
		return arrivals
	}
	return others
}

// from returns the time of the oldest measurement of this kind that a search needs, if the
// search's evidence starts at `begin`. Airborne measurements are needed from an earlier time than ground ones.
func (k shareKey) from(begin treaty.Time) treaty.Time {
	if k.kind == airborne {
		return begin.Add(-airLead)
	}
	return begin
}

// countedDetection is a detection that fits into its nation's quota, with the keys that rank it within the quota.
type countedDetection struct {
	window  treaty.Window
	ordinal int // its position among its sensor's detections in the batch
	attribution.Evidence
}

// These limits bound the noise that f flooding nations can add to one search of recent evidence. A quota applies to a
// span of 20 s, and a search covers 16 spans. So these nations can add at most 16 times their quotas in each area, plus
// one status for each sensor. BenchmarkFlood measures the search of one such area, which delays verdicts by as much. A
// smaller quota would drop shots of a real barrage, which is worse. Spans are short, so that a barrage exhausts a quota
// for seconds instead of minutes.
const (
	shareSpan = 20 * time.Second
	// floodShare is the combined quota of f nations: the number of their measurements that count in one span of 20 s.
	floodShare = 700
	// floodPlots is the combined quota of f nations for radar plots, which cost far less to search than other
	// measurements. maxPlots caps one nation's part of that quota.
	floodPlots, maxPlots = 24_000, 6_000
	// maxSensors is the number of sensors whose status is kept, divided equally among the nations. It is twice the
	// number of sensors on the longest contact line. Without its status a sensor's range is unknown, and its detections
	// may be assigned to the wrong shot.
	maxSensors = 20_000
	// perMicrophone scales a nation's quotas to the microphones that the accord declares for it. Each microphone allows
	// this many measurements per 20 s, and this many stored sensor statuses.
	perMicrophone = 2
	// floodArrivals and arrivalsPerMicrophone replace floodShare and perMicrophone for sounds. In an opening barrage a
	// microphone hears up to 40 in 20 s.
	floodArrivals, arrivalsPerMicrophone = 2100, 60
)

// airLead is how much longer radar plots are kept than other measurements. The track of an airborne object can explain a
// later event, so even the oldest event of a search needs the tracks that precede it. Such a track may lie up to
// attribution.Lookback before the event. A further 30 s cover the start of the track.
const airLead = attribution.Lookback + 30*time.Second - Lead

func newEvidenceBuffer(net *treaty.Network) *buffer {
	declared := map[treaty.Nation]int{}
	for _, k := range net.Nations() {
		declared[k] = net.Accord.DeclaredMicrophones(k)
	}
	airShare := 0
	if net.Accord.FollowsFlights() {
		airShare = min(maxPlots, floodPlots/net.F)
	}
	return &buffer{
		watches: net.Watches, declared: declared, airShare: airShare, strict: net.Accord.Policy.SealsReportWait(),
		length: net.Accord.Policy.Window(), maxShare: max(1, floodShare/net.F), sensors: maxSensors / net.N,
		maxArrivals: floodArrivals / net.F, statusesThrough: allWindows,
		shares: map[shareKey][]countedDetection{}, status: map[treaty.Nation]map[treaty.SensorID]sensorStatus{},
		omitted: map[shareKey]map[treaty.SensorID]attribution.Evidence{},
	}
}

// shareOf returns a nation's quota: the number of its measurements that count in one span of 20 s. The accord does not
// state how an area's microphones are divided among its watchers. So each watcher's quota allows for all of the area's
// microphones, up to floodShare.
func (w *buffer) shareOf(k treaty.Nation) int {
	return max(w.maxShare, min(floodShare, perMicrophone*w.declared[k]))
}

// arrivalsOf is like shareOf, for the sounds at a nation's microphones.
func (w *buffer) arrivalsOf(k treaty.Nation) int {
	return max(w.maxArrivals, min(floodArrivals, arrivalsPerMicrophone*w.declared[k]))
}

// sensorsOf returns the number of a nation's sensors whose status is kept.
func (w *buffer) sensorsOf(k treaty.Nation) int {
	return max(w.sensors, perMicrophone*w.declared[k])
}

// compareEvidence orders evidence by time, and then by seal id and index (treaty.Ref).
func compareEvidence(a, b attribution.Evidence) int {
	if by := cmp.Compare(a.Detection.Time.Value, b.Detection.Time.Value); by != 0 {
		return by
	}
	return a.Ref.Compare(b.Ref)
}

// perSpan returns the number of windows in shareSpan, the period to which a quota applies.
func (w *buffer) perSpan() treaty.Window { return treaty.Window(max(1, shareSpan/w.length)) }

// add adds a nation's batch. It returns the measurements that exceed the nation's quota. It also returns the number of
// status reports that were dropped because the nation has too many sensors.
func (w *buffer) add(b Batch) (over []attribution.Evidence, statuses int) {
	latest := b.Window.End(w.length).Add(MaxAhead)
	if latest < w.since.Add(-airLead) {
		return nil, 0
	}
	var keys []shareKey // in the order of the batch
	added := map[shareKey][]countedDetection{}
	turns := map[treaty.SensorID]int{}
	for i := range b.Detections {
		d := &b.Detections[i]
		if w.filter != nil && !w.filter(d) {
			continue
		}
		c := countedDetection{window: b.Window, ordinal: turns[d.Sensor], Evidence: b.evidence(i)}
		if w.strict && IsLate(d, b.Window.End(w.length)) {
			c.Independent = false
		}
		if w.filter != nil || d.Status != nil { // copy it: a long-lived pointer would keep the whole batch in memory
			c.Detection = new(*d)
		}
		switch {
		case d.Time.Value > latest:
			continue
		case d.Status != nil:
			if b.Window <= w.statusesThrough && !w.keepStatus(c) {
				statuses++
			}
			continue
		}
		key := w.keyOf(b.Batch, d)
		if added[key] = append(added[key], c); len(added[key]) == 1 {
			keys = append(keys, key)
		}
		turns[d.Sensor]++
	}
	for _, key := range keys {
		over = append(over, w.addToShare(key, added[key])...)
	}
	return over, statuses
}

// addToShare adds measurements to the quota that key identifies, and returns those that do not fit.
func (w *buffer) addToShare(key shareKey, added []countedDetection) (over []attribution.Evidence) {
	share := append(w.shares[key], added...)
	slices.SortFunc(share, func(a, b countedDetection) int {
		return cmp.Or(cmp.Compare(a.window, b.window), cmp.Compare(a.ordinal, b.ordinal), a.Ref.Compare(b.Ref))
	})
	share = slices.CompactFunc(share, func(a, b countedDetection) bool { return a.Ref == b.Ref })
	fit := min(len(share), w.shareOf(key.Nation))
	if key.kind == arrivals {
		fit = min(len(share), w.arrivalsOf(key.Nation))
	} else if key.kind == airborne && w.airShare > 0 {
		fit = fitPlots(share, w.airShare)
	}
	if key.kind == airborne || w.filter != nil {
		w.noteOmitted(key, share[fit:])
	}
	for _, c := range share[fit:] {
		over = append(over, c.Evidence)
	}
	w.shares[key] = slices.Clip(slices.Delete(share, fit, len(share)))
	return over
}

// fitPlots returns the length of the longest prefix of list that holds at most the given number of plots (radar
// positions). Each point of a trajectory counts as one plot.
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

// noteOmitted records which sensors have measurements that exceeded their nation's quota.
func (w *buffer) noteOmitted(key shareKey, over []countedDetection) {
	for _, c := range over {
		if w.omitted[key] == nil {
			w.omitted[key] = map[treaty.SensorID]attribution.Evidence{}
		}
		if sensors := w.omitted[key]; len(sensors) < w.sensorsOf(key.Nation) {
			sensors[c.Detection.Sensor] = c.Evidence
		}
	}
}

// allOmitted returns the samples of the measurements that exceeded a quota, sorted by compareEvidence. They become
// attribution.Context.Omitted.
func (w *buffer) allOmitted() (all []attribution.Evidence) {
	for _, sensors := range w.omitted {
		all = slices.AppendSeq(all, maps.Values(sensors))
	}
	slices.SortFunc(all, compareEvidence)
	return all
}

// keepStatus stores a sensor's status. It returns false if the sensor is new and its nation has reached its limit.
func (w *buffer) keepStatus(d countedDetection) bool {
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

// forget expires the measurements before t. An expired measurement still counts against its nation's quota, until the
// whole 20 s span to which it belongs has expired.
func (w *buffer) forget(t treaty.Time) {
	w.since = max(w.since, t)
	for m := range w.shares {
		if ((m.span+1)*w.perSpan() - 1).End(w.length).Add(MaxAhead) < m.from(w.since) {
			delete(w.shares, m)
			delete(w.omitted, m)
		}
	}
}

// statuses returns each sensor's latest status as of the given window, sorted by compareEvidence.
func (w *buffer) statuses(last treaty.Window) (out []attribution.Evidence) {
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

// begin returns the time at which the evidence starts for a search that ends with the given window. The result normally
// depends only on that window, so all nodes agree on it. If a node's search lags by over a minute, some of the evidence
// has expired, and the result is later.
func (w *buffer) begin(last treaty.Window) treaty.Time {
	if last == allWindows {
		return w.since
	}
	return max(last.End(w.length).Add(-EvidenceDepth), w.since.Add(-MaxAhead))
}

// allWindows is later than any real window.
const allWindows = treaty.Window(math.MaxUint64)

// all returns the evidence of all windows, sorted by compareEvidence.
func (w *buffer) all() []attribution.Evidence { return w.through(allWindows) }

// through returns the evidence up to and including the given window, sorted by compareEvidence.
func (w *buffer) through(last treaty.Window) []attribution.Evidence {
	statuses, since := w.statuses(last), w.begin(last)
	size := len(statuses)
	for _, share := range w.shares {
		size += len(share)
	}
	// Sort on copies of the times. That is several times faster than following each detection's pointer in every
	// comparison.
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
