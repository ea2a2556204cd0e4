package sensorio

import (
	"slices"

	"truceline/sensorio/rawlog"
	"truceline/treaty"
)

// tracker records which messages of the raw log still have unsealed detections, and derives the checkpoint from that.
type tracker struct {
	open  []*message // in the order of the log
	byID  map[treaty.Hash]*message
	done  map[treaty.Hash]bool // detections sealed before a crash that have not been reread yet
	limit int                  // maximum size of done
	// recovering is set while messages from before the last start are being reread.
	recovering bool
	end        rawlog.Position // all messages before this position have been processed

	held   int // number of detections in byID that the thinner still holds back
	listed int // number of sealed detections in the open messages
	// replaced holds the detections that each unsealed trajectory stands for.
	replaced map[treaty.Hash][]treaty.Hash
	// lastBatch holds the detections of the last batch before the start, which the checkpoint may have missed. Unlike
	// done it outlasts the recovery, because a trajectory is rebuilt only some seconds after its last plot has been
	// read.
	lastBatch map[treaty.Hash]bool
}

// message is a message of the raw log that the checkpoint cannot pass yet.
type message struct {
	pos     rawlog.Position
	waiting int
	sealed  []treaty.Hash
}

func newTracker(limit int) *tracker {
	return &tracker{
		byID: map[treaty.Hash]*message{}, done: map[treaty.Hash]bool{}, limit: limit,
		replaced: map[treaty.Hash][]treaty.Hash{}, lastBatch: map[treaty.Hash]bool{},
	}
}

// track records the detections of the message at pos: ids are still to be sealed, and already were sealed before a
// crash.
func (t *tracker) track(pos, end rawlog.Position, ids, already []treaty.Hash) {
	t.end = end
	for _, id := range already {
		delete(t.done, id)
	}
	if len(ids) == 0 && (len(already) == 0 || len(t.open) == 0) {
		return
	}
	m := &message{pos: pos, waiting: len(ids), sealed: already}
	t.open, t.listed = append(t.open, m), t.listed+len(already)
	for _, id := range ids {
		t.byID[id] = m
	}
}

// wasSealed reports whether a detection that is decoded again after a crash is sealed already.
func (t *tracker) wasSealed(id treaty.Hash) bool { return t.done[id] }

// sealed records that the detections with the given ids are in a stored batch.
func (t *tracker) sealed(ids []treaty.Hash) {
	for _, id := range ids {
		if parts, ok := t.replaced[id]; ok {
			delete(t.replaced, id)
			t.sealed(parts)
			continue
		}
		m := t.byID[id]
		if m == nil {
			// After recovery, an unknown id is that of a simulated detection, which bypassed the raw log.
			if t.recovering && len(t.done) < t.limit {
				t.done[id], t.lastBatch[id] = true, true
			}
			continue
		}
		delete(t.byID, id)
		m.waiting--
		m.sealed, t.listed = append(m.sealed, id), t.listed+1
	}
	t.trim()
}

// drop notes that a detection will not be sealed. A restart may decode it again, and then thins it again.
func (t *tracker) drop(id treaty.Hash) {
	if m := t.byID[id]; m != nil {
		delete(t.byID, id)
		m.waiting--
	}
}

// replace notes that a trajectory stands for some detections, and reports whether it has yet to be sealed.
func (t *tracker) replace(id treaty.Hash, parts []treaty.Hash) bool {
	if t.lastBatch[id] {
		t.sealed(parts)
		return false
	}
	earlier, again := t.replaced[id]
	t.replaced[id] = append(earlier, parts...)
	return !again
}

// trim removes the oldest open messages, up to the first that has an unsealed detection.
func (t *tracker) trim() {
	for len(t.open) > 0 && t.open[0].waiting == 0 {
		t.listed -= len(t.open[0].sealed)
		t.open[0], t.open = nil, t.open[1:]
	}
}

// has reports whether a detection waits to be sealed.
func (t *tracker) has(id treaty.Hash) bool { return t.byID[id] != nil }

// pending returns the number of detections that are handed over but not sealed.
func (t *tracker) pending() int { return len(t.byID) - t.held }

// checkpoint returns the checkpoint for the current state of t and of the duplicate filter u.
func (t *tracker) checkpoint(u *dedupe) rawlog.Checkpoint {
	c := rawlog.Checkpoint{Sealed: t.end}
	if len(t.open) > 0 {
		c.Sealed = t.open[0].pos
	}
	for _, m := range t.open {
		c.Done = append(c.Done, m.sealed...)
	}
	for id := range t.done {
		c.Done = append(c.Done, id)
	}
	slices.SortFunc(c.Done, treaty.CompareHash)
	c.Done = slices.Compact(c.Done)
	c.Recent = min(u.oldest(c.Sealed), c.Sealed)
	return c
}
