package sensorio

import (
	"slices"
	"time"

	"truceline/sensorio/rawlog"
	"truceline/treaty"
)

// maxRecent bounds the number of detections in the duplicate filter. 65,536 keys of 32 bytes with their list entries
// take 5 MiB, and decoding them again at startup takes about a second.
const maxRecent = 1 << 16

// restartGap lets the duplicate filter allow for a sensor that restarts and reuses the ids of its detections. Two wave
// arrivals, or two status reports, with the same id count as distinct if their times differ by more than restartGap.
// The value assumes that a sensor needs longer than this to restart, and never corrects a resent timestamp by more.
const restartGap = 10 * time.Second

// dedupe is the duplicate filter: it recognises a detection that arrives again within a set time. Its state depends
// only on the raw log, so a restart rebuilds it by rereading the log from the filter's oldest entry.
type dedupe struct {
	window time.Duration
	seen   map[treaty.Hash][]treaty.Time // measurement times for each key, in order of arrival
	// order lists the detections in the order of the raw log. The entries before the index `head` have expired.
	order []recent
	head  int
}

type recent struct {
	key  treaty.Hash
	recv treaty.Time
	pos  rawlog.Position
}

func newDedupe(window time.Duration) *dedupe {
	return &dedupe{window: window, seen: map[treaty.Hash][]treaty.Time{}}
}

// keyOf returns the key by which the duplicate filter recognises d. The key is derived from the id that the sensor gave
// the detection, if there is one. Otherwise it is a hash of d's content, without the digest of the raw message.
func keyOf(d *treaty.Detection) treaty.Hash {
	if d.NativeID != "" {
		return treaty.HashOf([]byte("native\x00" + string(d.Sensor) + "\x00" + d.NativeID))
	}
	c := *d
	c.Raw = treaty.Hash{}
	return idOf(&c)
}

// idOf returns an id for d that ignores two differences that do not make d another detection:
//
//   - It omits d.Originals, the values as the sender wrote them. A report thus keeps its id if it is spelled
//     differently ("SE", "south-east"), or if a newer decoder keeps more of these values.
//   - It replaces an event class that protocol versions 0 and 1 do not define, such as AIRCRAFT, with its nearest
//     equivalent. A node that runs those versions makes the same replacement when it seals the detection.
func idOf(d *treaty.Detection) treaty.Hash {
	c := *d
	c.Originals, c.Class = nil, d.Class.BeforeFlights()
	return c.ID()
}

// forget evicts the entries that arrived more than u.window before recv, and the oldest entries beyond maxRecent.
func (u *dedupe) forget(recv treaty.Time) {
	for u.head < len(u.order) && (recv.Sub(u.order[u.head].recv) > u.window || len(u.order)-u.head >= maxRecent) {
		key := u.order[u.head].key
		if u.seen[key] = u.seen[key][1:]; len(u.seen[key]) == 0 {
			delete(u.seen, key)
		}
		u.head++
	}
}

// isDuplicate reports whether d has been seen before. If not, it records d.
func (u *dedupe) isDuplicate(d *treaty.Detection, recv treaty.Time, pos rawlog.Position) bool {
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

// oldest returns the raw log position of the oldest detection in the filter, or `end` if the filter is empty.
func (u *dedupe) oldest(end rawlog.Position) rawlog.Position {
	if u.head < len(u.order) {
		return u.order[u.head].pos
	}
	return end
}
