package judging

import "time"

// Each search processes minutes of evidence, however little of it is new, and on a busy line new evidence never stops.
// To leave processor time for sealing, attesting and ordering, the next search of the same kind waits pauseFactor times
// as long as the last one took. The live search (of the last few minutes) must not miss evidence, so it waits at most
// longestPause. A backfill (of an older minute) costs more and is less urgent, so it may wait longer.
const (
	pauseFactor          = 9
	longestPause         = 5 * time.Second
	longestBackfillPause = 10 * time.Second
)

// pause enforces the real-time delay between two searches of one kind.
type pause struct{ startedAt, until time.Time }

// start records that a search begins. The next search may begin only after the given duration.
func (p *pause) start(shortest time.Duration) {
	p.startedAt = time.Now()
	p.until = p.startedAt.Add(shortest)
}

// end records that the search has ended. The pause then lasts pauseFactor times as long as the search took, but no
// longer than the given limit. The pause is never shorter than the minimum that was passed to pause.start.
func (p *pause) end(longest time.Duration) {
	if until := time.Now().Add(min(pauseFactor*time.Since(p.startedAt), longest)); until.After(p.until) {
		p.until = until
	}
}

// left returns the remaining duration of the pause.
func (p *pause) left() time.Duration { return max(0, time.Until(p.until)) }
