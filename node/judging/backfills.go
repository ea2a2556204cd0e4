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

// Where events are searched for. The live search covers the last minutes, again with every window that brings
// something. What comes later than that (after an outage of the whole network, from a jammed nation, when batches were
// withheld) is searched by backfills, each of one span of a minute:
//
//	origins    ... │ span 7 │ span 8 │ span 9 ┆ liveFrom ─────────── live search ───────────►
//	evidence       ├─ lead ─┼────────┼─ tail ─┤                (of the backfill of span 8)
//
// An event belongs to where its time is. Evidence before a search's first origin and behind its last is there to be
// claimed by the events of its neighbours: the tail of an event whose beginning is out of sight would else be taken for
// another event.
//
// Turns are fair: a backfill follows a live search that waits, and nations take turns with the spans that their
// batches, or incidents, request. So f nations that reveal old windows one by one make the others wait for f backfills
// each, and not for all of theirs.

// span numbers spans of origin times.
type span int64

const (
	spanLength = time.Minute
	// maxBackfills is how many with evidence are held at once, and backfillLife the real time that each has for what it
	// found to be proposed and answered. A span can be requested again.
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
	found []attribution.Event // see search.Result.All
}

// backfill is the search of one span, and what it found.
type backfill struct {
	until            treaty.Time // of the origins; before the span's end if the live search still had the rest
	seq              uint64      // eventSearches.seq when it began
	events           []attribution.Event
	searchedEvidence           // zero if there are no events
	usedAt           time.Time // real time
}

// eventSearches is where events were searched for, and where that is to be done again. The pipeline owns it. Searches
// and requests share one counter, seq: a request is met by a search that began after it.
type eventSearches struct {
	liveFrom treaty.Time // the first origin of the live search
	liveSeq  uint64      // seq when the last live search began
	seq      uint64
	// by whom, and at which seq: its evidence came, or its incident is about it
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

// noteBatch requests the spans that a batch may have news of.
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

// gaps reports whether the origins around t have been searched in all evidence that was here at seq. It also returns
// the spans that need a backfill for that. The slack allows for another nation dating the event slightly differently.
func (l *eventSearches) gaps(t treaty.Time, seq uint64) (spans []span, covered bool) {
	const slack = 5 * time.Second
	covered = true
	for _, t := range []treaty.Time{t.Add(-slack), t.Add(slack)} {
		s := spanOf(t)
		if t >= l.liveFrom {
			for _, at := range l.requested[s] {
				// Else the next live search has it. A nation's request since seq hides whether it made one before.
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

// requestGaps requests the backfills that gaps names, unless the nation has requested them already.
func (l *eventSearches) requestGaps(t treaty.Time, by treaty.Nation, seq uint64) {
	spans, _ := l.gaps(t, seq)
	for _, s := range spans {
		if _, known := l.requested[s][by]; !known {
			l.request(s, by)
		}
	}
}

// nextBackfill is the span to be searched next, and whose turn it is, of those whose evidence is complete through t.
func (l *eventSearches) nextBackfill(t treaty.Time) (s span, by treaty.Nation, ok bool) {
	for k, want := range l.requested {
		until := min(k.ends(), l.liveFrom)
		if k.begins() >= l.liveFrom || until.Add(search.SoundTravel) > t {
			continue
		}
		if o := l.backfills[k]; o != nil && o.until == until && o.seq >= slices.Max(slices.Collect(maps.Values(want))) {
			continue // the rest is the live search's
		}
		for n := range want { // the order of the walk does not matter: the least of a set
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

// leastRecentlyUsed is the backfill that was used longest ago of those that hold evidence, and how many do.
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

// beginBackfill notes that a backfill begins in a nation's turn. It returns its seq.
func (l *eventSearches) beginBackfill(by treaty.Nation) uint64 {
	l.seq++
	l.lastTurn[by] = l.seq
	return l.seq
}

// keepBackfill keeps what the search of a span found.
func (l *eventSearches) keepBackfill(s span, o *backfill) {
	if stalest, full := l.leastRecentlyUsed(); full >= maxBackfills {
		delete(l.backfills, stalest)
	}
	l.backfills[s] = o
	switch o.until {
	case s.ends():
		l.dropRequests(s, o.seq)
	case l.liveFrom: // and the live search had the rest
		l.dropRequests(s, min(o.seq, l.liveSeq))
	}
}

// dropRequests forgets the requests for a span that were made by seq.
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

// finishLive notes that the last live search stands for all evidence through t.
func (l *eventSearches) finishLive(t treaty.Time) {
	for s := range l.requested {
		if s.begins() >= l.liveFrom && s.ends().Add(search.SoundTravel) <= t {
			l.dropRequests(s, l.liveSeq)
		}
	}
}

// forget drops what is older than the horizon.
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

// events are those of all backfills, by time.
func (l *eventSearches) events() (out []attribution.Event) {
	for _, s := range slices.Sorted(maps.Keys(l.backfills)) {
		out = append(out, l.backfills[s].events...)
	}
	return out
}
