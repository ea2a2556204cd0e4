package judging

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"truceline/attribution"
	"truceline/node/judging/search"
	"truceline/treaty"
)

// This file schedules the searches for events. The live search covers the last minutes, and is repeated for each window
// that brings new measurements. Evidence that arrives later (after an outage, from a jammed nation, or in withheld
// batches) is searched by backfills, each of which covers one span of a minute:
//
//	origins    ... │ span 7 │ span 8 │ span 9 ┆ liveFrom ─────────── live search ───────────►
//	evidence       ├─ lead ─┼────────┼─ tail ─┤                (of the backfill of span 8)
//
// An event belongs to the span that contains its origin time. A search also loads the evidence on both sides of its
// span, so that the late arrivals of a neighbouring event are not mistaken for a new event.
//
// Scheduling is fair. Backfills alternate with live searches, and nations take turns with the spans that their batches
// or incidents request. So f nations that reveal old windows one by one delay each request of another nation by only f
// backfills.

// span is the number of a minute since 1970. Each backfill searches the origin times of one span.
type span int64

const (
	spanLength = time.Minute
	// maxBackfills bounds the backfills whose evidence is held in memory. backfillLife is the real time after its last
	// use for which each is safe from eviction, so that its events can be proposed and answered. An evicted span can be
	// requested again.
	maxBackfills = 12
	backfillLife = 20 * time.Second
)

func spanOf(t treaty.Time) span {
	s := span(t / treaty.Time(spanLength))
	if t < s.begins() {
		s--
	}
	return s
}

func (s span) begins() treaty.Time { return treaty.Time(s) * treaty.Time(spanLength) }
func (s span) ends() treaty.Time   { return (s + 1).begins() }

// searchedEvidence is the snapshot of one search, with its events. It is immutable.
type searchedEvidence struct {
	search.Snapshot
	found []attribution.Event // all events found, including those outside the period (search.Result.All)
}

// backfill is the result of searching one span.
type backfill struct {
	until            treaty.Time // the end of the searched origin times; the live search covered any rest
	seq              uint64      // eventSearches.seq when the search began
	events           []attribution.Event
	searchedEvidence           // zero if there are no events
	usedAt           time.Time // the real time of its last use, for eviction
}

// eventSearches tracks which periods have been searched for events, and which must be searched again. Searches and
// requests are numbered by one counter, seq: a request is satisfied by a search that began after it. The pipeline's
// goroutine owns it.
type eventSearches struct {
	liveFrom treaty.Time // the earliest origin time that the live search covers
	liveSeq  uint64      // seq when the last live search began
	seq      uint64
	// requested holds, for each span, the seq of each nation's latest request. A nation requests a span by revealing
	// evidence in it, or by proposing an incident about it.
	requested   map[span]map[treaty.Nation]uint64
	lastTurn    map[treaty.Nation]uint64 // seq at a nation's last turn
	backfills   map[span]*backfill
	liveWasLast bool // the last search was the live one
}

func newEventSearches() *eventSearches {
	return &eventSearches{
		requested: map[span]map[treaty.Nation]uint64{}, lastTurn: map[treaty.Nation]uint64{},
		backfills: map[span]*backfill{},
	}
}

func (l *eventSearches) request(s span, by treaty.Nation) {
	l.seq++
	if l.requested[s] == nil {
		l.requested[s] = map[treaty.Nation]uint64{}
	}
	l.requested[s][by] = l.seq
}

// noteBatch requests a search of each span in which the batch's measurements may have their origin.
func (l *eventSearches) noteBatch(b *treaty.Batch, end treaty.Time) {
	first, last := end.Add(search.MaxAhead), end.Add(-treaty.MaxBehind)
	for i := range b.Detections {
		if d := &b.Detections[i]; d.Status == nil {
			first, last = min(first, d.Time.Value), max(last, d.Time.Value)
		}
	}
	first, last = max(first, end.Add(-treaty.MaxBehind)), min(last, end.Add(search.MaxAhead))
	if last < first {
		return
	}
	for s := spanOf(first.Add(-search.SoundTravel)); s <= spanOf(last); s++ {
		l.request(s, b.Nation)
	}
}

// gaps reports whether the origin times around t have been searched in all evidence that had arrived by seq. It also
// returns the spans that still need a backfill. The slack allows for another nation dating the event slightly
// differently.
func (l *eventSearches) gaps(t treaty.Time, seq uint64) (spans []span, covered bool) {
	const slack = 5 * time.Second
	covered = true
	for _, t := range []treaty.Time{t.Add(-slack), t.Add(slack)} {
		s := spanOf(t)
		if t >= l.liveFrom {
			for _, at := range l.requested[s] {
				// The last live search must have begun after the request, or after seq. Only a nation's latest request
				// is stored, so one made after seq may hide an earlier one.
				covered = covered && (at <= l.liveSeq || l.liveSeq >= seq)
			}
			continue
		}
		if o := l.backfills[s]; o != nil && t < o.until && (o.seq >= seq || len(l.requested[s]) == 0) {
			continue
		}
		spans, covered = append(spans, s), false
	}
	return spans, covered
}

// requestGaps requests a backfill of each span that gaps returns, unless the nation has already requested it.
func (l *eventSearches) requestGaps(t treaty.Time, by treaty.Nation, seq uint64) {
	spans, _ := l.gaps(t, seq)
	for _, s := range spans {
		if _, known := l.requested[s][by]; !known {
			l.request(s, by)
		}
	}
}

// nextBackfill returns the span to search next, and the nation whose turn that uses. It considers only spans whose
// evidence is complete by t. ok is false if none is due, or if no held backfill may be evicted yet.
func (l *eventSearches) nextBackfill(t treaty.Time) (s span, by treaty.Nation, ok bool) {
	for k, want := range l.requested {
		until := min(k.ends(), l.liveFrom)
		if k.begins() >= l.liveFrom || until.Add(search.SoundTravel) > t {
			continue
		}
		if o := l.backfills[k]; o != nil && o.until == until && o.seq >= slices.Max(slices.Collect(maps.Values(want))) {
			continue // already searched; the live search covers the rest of the span
		}
		for n := range want { // map order does not affect the minimum
			if !ok || cmp.Or(cmp.Compare(l.lastTurn[n], l.lastTurn[by]), cmp.Compare(n, by), cmp.Compare(k, s)) < 0 {
				s, by, ok = k, n, true
			}
		}
	}
	if ok {
		if stalest, full := l.leastRecentlyUsed(); full >= maxBackfills && time.Since(l.backfills[stalest].usedAt) < backfillLife {
			return 0, "", false
		}
	}
	return s, by, ok
}

// leastRecentlyUsed returns the least recently used of the backfills that hold evidence, and their number.
func (l *eventSearches) leastRecentlyUsed() (s span, full int) {
	for _, k := range slices.Sorted(maps.Keys(l.backfills)) {
		if l.backfills[k].Evidence == nil {
			continue
		}
		if full == 0 || l.backfills[k].usedAt.Before(l.backfills[s].usedAt) {
			s = k
		}
		full++
	}
	return s, full
}

// beginBackfill records that a backfill begins in a nation's turn, and returns the backfill's seq.
func (l *eventSearches) beginBackfill(by treaty.Nation) uint64 {
	l.seq++
	l.lastTurn[by] = l.seq
	return l.seq
}

// keepBackfill stores the result of a span's search, evicting another if necessary, and drops the requests that it
// satisfies.
func (l *eventSearches) keepBackfill(s span, o *backfill) {
	if stalest, full := l.leastRecentlyUsed(); full >= maxBackfills {
		delete(l.backfills, stalest)
	}
	l.backfills[s] = o
	switch o.until {
	case s.ends():
		l.dropRequests(s, o.seq)
	case l.liveFrom: // the live search covered the rest of the span
		l.dropRequests(s, min(o.seq, l.liveSeq))
	}
}

// dropRequests deletes the requests for a span that are numbered seq or lower.
func (l *eventSearches) dropRequests(s span, seq uint64) {
	for n, at := range l.requested[s] {
		if at <= seq {
			delete(l.requested[s], n)
		}
	}
	if len(l.requested[s]) == 0 {
		delete(l.requested, s)
	}
}

// finishLive drops the requests that the last live search has satisfied, given that it saw all evidence up to t.
func (l *eventSearches) finishLive(t treaty.Time) {
	for s := range l.requested {
		if s.begins() >= l.liveFrom && s.ends().Add(search.SoundTravel) <= t {
			l.dropRequests(s, l.liveSeq)
		}
	}
}

// forget drops the requests and backfills of spans before the horizon.
func (l *eventSearches) forget(horizon treaty.Time) {
	for s := range l.requested {
		if s.ends() < horizon {
			delete(l.requested, s)
		}
	}
	for s := range l.backfills {
		if s.ends() < horizon {
			delete(l.backfills, s)
		}
	}
}

// events returns the events of all backfills, in time order.
func (l *eventSearches) events() (out []attribution.Event) {
	for _, s := range slices.Sorted(maps.Keys(l.backfills)) {
		out = append(out, l.backfills[s].events...)
	}
	return out
}
