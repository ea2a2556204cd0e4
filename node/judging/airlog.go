package judging

import (
	"maps"
	"slices"
	"time"

	"truceline/attribution"
	"truceline/treaty"
)

// A passage names a party only if no earlier flight can be coming home, and a flight out would have been seen. A search
// sees minutes, and that question is about half an hour. The ledger has the passages that became verdicts; airLog keeps
// the rest, without their plots.

const (
	// keepAir also covers passages that a backfill finds some minutes late.
	keepAir = attribution.AirWatch + 15*time.Minute
	// statusEvery is how often a radar's unchanged status is kept, and maxStatuses how many of one radar are. One that
	// changes more often loses its oldest, and then does not count as watching.
	statusEvery, maxStatuses = 3 * time.Minute, 32
	// settledPassage is the age from which a search has all plots of a passage. From frozenPassage on it may have lost
	// the first of them.
	settledPassage, frozenPassage = time.Minute, 110 * time.Second
)

// airLog holds the recent statuses of radars, and all passages that searches have found. The pipeline owns it.
type airLog struct {
	active   bool            // the accord forbids passages or strikes
	limits   *evidenceWindow // for how many sensors a nation may have
	statuses map[treaty.Nation]map[treaty.SensorID][]attribution.Evidence
	passages treaty.Passages
	since    treaty.Time // from then on no passage is missing; zero before the first search
	prunedAt treaty.Time
}

func newAirLog(net *treaty.Network) *airLog {
	return &airLog{
		active: net.Accord.FollowsFlights(), limits: newEvidenceWindow(net),
		statuses: map[treaty.Nation]map[treaty.SensorID][]attribution.Evidence{},
	}
}

// add keeps the radars' statuses and gaps of a revealed batch.
func (l *airLog) add(seal treaty.Hash, b *treaty.Batch, independent bool) {
	if !l.active {
		return
	}
	latest := b.Window.End(l.limits.length).Add(maxAheadOfWindow)
	for i := range b.Detections {
		d := &b.Detections[i]
		if d.Modality == treaty.ModalityRadar && (d.Status != nil || d.Gap != nil) && d.Time.Value <= latest {
			own := *d // the copy lets the rest of the batch be freed
			ref := treaty.Ref{Seal: seal, Index: uint32(i)}
			l.keep(attribution.Evidence{Ref: ref, Nation: b.Nation, Detection: &own, Independent: independent})
		}
	}
}

func (l *airLog) keep(e attribution.Evidence) {
	if l.statuses[e.Nation] == nil {
		l.statuses[e.Nation] = map[treaty.SensorID][]attribution.Evidence{}
	}
	radars := l.statuses[e.Nation]
	list, known := radars[e.Detection.Sensor]
	i, repeated := slices.BinarySearchFunc(list, e, compareEvidence)
	if repeated || !known && len(radars) >= l.limits.sensorsOf(e.Nation) || i > 0 && addsNothing(&e, &list[i-1]) {
		return
	}
	list = slices.Insert(list, i, e)
	radars[e.Detection.Sensor] = list[max(0, len(list)-maxStatuses):]
}

// addsNothing reports whether a status repeats a recent one.
func addsNothing(e, before *attribution.Evidence) bool {
	now, was := e.Detection, before.Detection
	return now.Status != nil && was.Status != nil && before.Independent && now.Pose == was.Pose &&
		now.Time.Value.Sub(was.Time.Value) < statusEvery && now.Status.System == was.Status.System &&
		now.Status.RangeM == was.Status.RangeM && slices.Equal(now.Status.Sectors, was.Status.Sectors)
}

// near returns the statuses of the radars that may watch the line near a place.
func (l *airLog) near(p treaty.Position) (out []attribution.Evidence) {
	for _, radars := range l.statuses {
		for _, list := range radars {
			if isNear(list[0].Detection.Pose.Position, p, 1) {
				out = append(out, list...)
			}
		}
	}
	slices.SortFunc(out, compareEvidence)
	return out
}

// noteSearch takes in the passages of a search. searched is until when the evidence had been searched before it.
func (l *airLog) noteSearch(r *judgeResult, searched treaty.Time) {
	until := r.until
	if !r.backfill {
		// After a start, a failure or a jump, backfills find the missing passages only later.
		if r.failure != nil {
			l.since = r.through.End(l.limits.length)
			return
		}
		if l.since == 0 || r.from > searched.Add(-settledPassage) {
			l.since = max(l.since, r.from)
		}
		frozen := min(r.from.Add(liveDepth-frozenPassage), searched.Add(-settledPassage))
		l.passages = slices.DeleteFunc(l.passages, func(p treaty.Passage) bool { return p.Time >= max(frozen, r.from) })
		until = latestTime
	}
	known := len(l.passages)
	for _, p := range r.passages {
		again := slices.ContainsFunc(l.passages[:known], func(o treaty.Passage) bool { return attribution.SamePassage(&o, &p) })
		if p.Time >= r.from && p.Time < until && !again {
			l.passages = append(l.passages, p)
		}
	}
}

// noteEmpty notes that the evidence until a time holds nothing to search.
func (l *airLog) noteEmpty(searched treaty.Time) {
	if l.since == 0 {
		l.since = searched
	}
}

// complete returns a copy of a docket with this node's own knowledge of the passages before an event.
func (l *airLog) complete(d *treaty.Docket, e *attribution.Event) *treaty.Docket {
	with := *d
	with.Passages, with.PassagesSince = slices.Clone(d.Passages), l.since
	for _, p := range l.passages {
		if p.Time >= e.Time.Add(-attribution.AirWatch) {
			with.Passages = append(with.Passages, p)
		}
	}
	return &with
}

// forget drops what is too old at a final ledger time. It visits every radar, so it does so once a minute.
func (l *airLog) forget(final treaty.Time) {
	if !l.active || final < l.prunedAt.Add(time.Minute) {
		return
	}
	l.prunedAt = final
	oldest := final.Add(-keepAir)
	l.passages = slices.DeleteFunc(l.passages, func(p treaty.Passage) bool { return p.Time < oldest })
	if l.since != 0 {
		l.since = max(l.since, oldest)
	}
	for _, radars := range l.statuses {
		for id, list := range radars {
			radars[id] = slices.DeleteFunc(list, func(e attribution.Evidence) bool {
				return e.Detection.Time.Value < oldest.Add(-attribution.StatusLife)
			})
		}
		maps.DeleteFunc(radars, func(_ treaty.SensorID, list []attribution.Evidence) bool { return len(list) == 0 })
	}
}
