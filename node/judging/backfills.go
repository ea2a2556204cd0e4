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

// span identifies one minute, counted from 1970. A backfill (a search of older evidence) looks for the events that
// originated in one span.
type span int64

const (
	spanLength = time.Minute
	// maxBackfills bounds the number of backfills (searches of an older minute) whose evidence is held in memory. After
	// its last use, a backfill stays in memory for at least backfillLife of real time, so that its events can be
	// proposed and attested. An evicted minute can be searched again.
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

// searchedEvidence holds the evidence that one search examined, and the events that it found. It is immutable.
type searchedEvidence struct {
	search.Snapshot
	found []attribution.Event // all events found, including those outside the period (search.Result.All)
}

// backfill is the result of searching one older minute (a span) for events.
type backfill struct {
	// `until` is the end of the period that was searched for events. The live search (of the last few minutes) covered
	// the rest of the minute.
	until            treaty.Time
	seq              uint64 // eventSearches.seq when the search began
	events           []attribution.Event
	searchedEvidence           // zero if there are no events
	usedAt           time.Time // the real time of its last use, for eviction
}

// eventSearches tracks which periods have been searched for events, and which must be searched again. One counter, seq,
// numbers both the searches and the requests for a search. A request is satisfied by a search that began after it. Only
// the pipeline's goroutine uses eventSearches.
type eventSearches struct {
	liveFrom treaty.Time // start of the period of the live search, which covers the last few minutes
	liveSeq  uint64      // the value of `seq` when the last live search began
	seq      uint64
	// requested holds, for each minute, the number (seq) of each nation's latest request to search it. A nation
	// requests a search by revealing evidence from that minute, or by proposing an incident in it.
	requested   map[span]map[treaty.Nation]uint64
	lastTurn    map[treaty.Nation]uint64 // the value of seq when each nation's request was last served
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
	l.setRequest(s, by, l.seq)
}

func (l *eventSearches) setRequest(s span, by treaty.Nation, seq uint64) {
	if l.requested[s] == nil {
		l.requested[s] = map[treaty.Nation]uint64{}
	}
	l.requested[s][by] = seq
}

// latestRequest returns the number of the latest request to search a minute, or 0.
func (l *eventSearches) latestRequest(s span) (latest uint64) {
	for _, at := range l.requested[s] {
		latest = max(latest, at)
	}
	return latest
}

// noteBatch requests a search of each minute in which the events that the batch measured may have happened.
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

// gaps checks whether the searches for events around time t are up to date. `covered` is true if those searches have
// seen all evidence that had arrived when the counter l.seq had the value `seq`. `spans` lists the minutes that still
// need a backfill (a search of older evidence). The check extends a few seconds to each side of t, because another
// nation may date the event slightly differently.
func (l *eventSearches) gaps(t treaty.Time, seq uint64) (spans []span, covered bool) {
	const slack = 5 * time.Second
	covered = true
	for s := spanOf(t.Add(-slack)); s <= spanOf(t.Add(slack)); s++ {
		first, last := max(t.Add(-slack), s.begins()), min(t.Add(slack), s.ends()-1)
		// Only requests up to the number `seq` matter, but a later one may have overwritten such a request.
		needed := min(seq, l.latestRequest(s))
		if last >= l.liveFrom && l.liveSeq < needed {
			covered = false
		}
		if first >= l.liveFrom {
			continue
		}
		last = min(last, l.liveFrom-1)
		if o := l.backfills[s]; o != nil && last < o.until && o.seq >= needed {
			continue
		}
		spans, covered = append(spans, s), false
	}
	return spans, covered
}

// requestGaps requests, on behalf of the given nation, a search of each minute around t whose search is not up to date
// (see eventSearches.gaps). It skips the minutes that the nation has already requested.
func (l *eventSearches) requestGaps(t treaty.Time, by treaty.Nation, seq uint64) {
	spans, _ := l.gaps(t, seq)
	for _, s := range spans {
		if _, known := l.requested[s][by]; !known {
			l.setRequest(s, by, 0) // it brings no evidence, so it outdates no search
		}
	}
}

// nextBackfill returns the older minute to search next, and the nation that requested it. Nations take turns. It
// considers only minutes whose evidence is complete by t. ok is false if no search is due, or if the memory for
// backfills is full and none may be evicted yet.
func (l *eventSearches) nextBackfill(t treaty.Time) (s span, by treaty.Nation, ok bool) {
	for k, want := range l.requested {
		if min(k.ends(), l.liveFrom).Add(search.SoundTravel) > t || !l.awaitsBackfill(k) {
			continue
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

// awaitsBackfill reports whether a requested minute has a part that the live search does not cover, and that no
// backfill has searched since the last request.
func (l *eventSearches) awaitsBackfill(s span) bool {
	if s.begins() >= l.liveFrom {
		return false
	}
	o := l.backfills[s]
	return o == nil || o.until != min(s.ends(), l.liveFrom) || o.seq < l.latestRequest(s)
}

// leastRecentlyUsed considers the backfills (searches of an older minute) that hold evidence in memory. It returns the
// minute of the least recently used one, and the number of such backfills.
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

// beginBackfill records that a backfill (a search of an older minute) begins at the request of the given nation, which
// uses up that nation's turn. It returns the backfill's sequence number.
func (l *eventSearches) beginBackfill(by treaty.Nation) uint64 {
	l.seq++
	l.lastTurn[by] = l.seq
	return l.seq
}

// keepBackfill stores the result of searching one minute, and drops the requests that this search satisfies. It evicts
// the least recently used result if there are too many.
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

// dropRequests deletes the requests to search the given minute whose sequence numbers are at most `seq`.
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

// forget drops the search requests and the search results of all minutes that ended before the given time.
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

// events returns the events that all backfills (searches of an older minute) have found, in time order.
func (l *eventSearches) events() (out []attribution.Event) {
	for _, s := range slices.Sorted(maps.Keys(l.backfills)) {
		out = append(out, l.backfills[s].events...)
	}
	return out
}
