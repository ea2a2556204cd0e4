package judging

import "time"

// Each search processes minutes of evidence, however little is new, and on a busy line new evidence never stops. To
// leave processor time for sealing, answering and ordering, the next search of a kind waits pauseFactor times as long
// as the last one took. The live search must not miss evidence, so it waits at most longestPause. A backfill costs more
// and is less urgent.
const (
	pauseFactor          = 9
	longestPause         = 5 * time.Second
	longestBackfillPause = 10 * time.Second
)

// pause enforces the real-time delay between two searches of one kind.
type pause struct{ startedAt, until time.Time }

// start records that a search begins. The next may begin no sooner than shortest from now.
func (p *pause) start(shortest time.Duration) {
	p.startedAt = time.Now()
	p.until = p.startedAt.Add(shortest)
}

// end records that the search has ended, and extends the pause in proportion to its duration, by at most longest.
func (p *pause) end(longest time.Duration) {
	if until := time.Now().Add(min(pauseFactor*time.Since(p.startedAt), longest)); until.After(p.until) {
		p.until = until
	}
}

// left returns the remaining duration of the pause.
func (p *pause) left() time.Duration { return max(0, time.Until(p.until)) }
