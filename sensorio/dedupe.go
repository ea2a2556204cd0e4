package sensorio

import (
	"slices"
	"time"

	"truceline/sensorio/rawlog"
	"truceline/treaty"
)

// maxRecent bounds how many detections a duplicate is recognised by, whatever the window: 65,536 of 32 bytes and their
// list entries are 5 MiB, and decoding them again at start takes about a second.
const maxRecent = 1 << 16

// restartGap is how far apart in time two sounds or statuses with the same id must be to count as different ones, from
// a sensor that has restarted its numbering. No sensor restarts faster, or corrects a time by more.
const restartGap = 10 * time.Second

// dedupe recognises a detection that comes again within a window of arrival times. It follows from the raw log alone,
// so it is rebuilt by reading the log from the oldest entry it still held.
type dedupe struct {
	window time.Duration
	seen   map[treaty.Hash][]treaty.Time // when the sensor measured those of one key, by arrival
	order  []recent                      // by arrival in the log
	head   int
}

type recent struct {
	key  treaty.Hash
	recv treaty.Time
	pos  rawlog.Position
}

func newDedupe(window time.Duration) *dedupe {
	return &dedupe{window: window, seen: map[treaty.Hash][]treaty.Time{}}
}

// keyOf is what makes two detections the same: the sensor's own id of it where it has one, else all of its content but
// the digest of the bytes that carried it.
func keyOf(d *treaty.Detection) treaty.Hash {
	if d.NativeID != "" {
		return treaty.HashOf([]byte("native\x00" + string(d.Sensor) + "\x00" + d.NativeID))
	}
	c := *d
	c.Raw = treaty.Hash{}
	return idOf(&c)
}

// idOf is a detection's ID but for its originals. One report stays the same in two spellings ("SE", "south-east"), and
// what was sealed before an upgrade is known again when a newer decoder keeps more of what the source said.
// Older rules seal the nearest class that they have, so that one counts.
func idOf(d *treaty.Detection) treaty.Hash {
	c := *d
	c.Originals, c.Class = nil, d.Class.BeforeFlights()
	return c.ID()
}

// forget drops what came too long before recv, and what is too much.
func (u *dedupe) forget(recv treaty.Time) {
	for u.head < len(u.order) && (recv.Sub(u.order[u.head].recv) > u.window || len(u.order)-u.head >= maxRecent) {
		key := u.order[u.head].key
		if u.seen[key] = u.seen[key][1:]; len(u.seen[key]) == 0 {
			delete(u.seen, key)
		}
		u.head++
	}
}

// again reports whether d came before, and remembers it.
func (u *dedupe) again(d *treaty.Detection, recv treaty.Time, pos rawlog.Position) bool {
	u.forget(recv)
	if u.head > len(u.order)/2 && u.head > 1024 {
		u.order = append(u.order[:0], u.order[u.head:]...)
		u.head = 0
	}
	key := keyOf(d)
	if slices.ContainsFunc(u.seen[key], func(at treaty.Time) bool {
		return d.Arrival == nil && d.Status == nil || d.Time.Value.Sub(at).Abs() <= restartGap
	}) {
		return true
	}
	u.seen[key] = append(u.seen[key], d.Time.Value)
	u.order = append(u.order, recent{key, recv, pos})
	return false
}

// oldest is the position of the oldest detection still remembered, or end when there is none.
func (u *dedupe) oldest(end rawlog.Position) rawlog.Position {
	if u.head < len(u.order) {
		return u.order[u.head].pos
	}
	return end
}
