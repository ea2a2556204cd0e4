package sensorio

import (
	"slices"

	"truceline/sensorio/rawlog"
	"truceline/treaty"
)

// tracker records which messages of the raw log still have unsealed detections. From this it derives the raw log's
// checkpoint, which tells a restart where to resume and which detections are already sealed.
type tracker struct {
	open  []*message // the messages from the oldest unsealed one onwards, in the order of the raw log
	byID  map[treaty.Hash]*message
	done  map[treaty.Hash]bool // detections sealed before a crash that have not been reread yet
	limit int                  // maximum number of entries in `done`
	// recovering is set while messages from before the last start are being reread.
	recovering bool
	end        rawlog.Position // all messages before this position have been processed

	held   int // number of detections in byID that are still held back while radar tracks are thinned
	listed int // number of already sealed detections that belong to the messages in t.open
	// `replaced` maps the id of each unsealed trajectory to the ids of the radar measurements that were merged into it.
	replaced map[treaty.Hash][]treaty.Hash
	// lastBatch holds the ids of the detections that were sealed just before this run started. It keeps a trajectory
	// that is merged from radar measurements from being sealed twice. The `done` map cannot serve for this: it is
	// cleared once the old messages are reread, but the trajectory is merged again only some seconds later.
	lastBatch map[treaty.Hash]bool
}

// message tracks one message of the raw log that a restart would have to read again, because it or an earlier message
// has unsealed detections.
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

// track records the detections of the message at pos. `ids` lists the detections that still have to be sealed, and
// `already` lists the detections that were sealed before a crash.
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
			// The id belongs to no tracked message. While old messages are being reread after a restart, its message
			// has not been reached yet, so remember that the id is sealed. At any other time, the id belongs to a
			// simulated detection that bypassed the raw log, and is ignored.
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

// drop records that a detection was discarded as a redundant part of a radar track, and so will never be sealed. After
// a restart the detection may be decoded again, and is then discarded again.
func (t *tracker) drop(id treaty.Hash) {
	if m := t.byID[id]; m != nil {
		delete(t.byID, id)
		m.waiting--
	}
}

// replace records that the detections listed in `parts` were merged into the trajectory with the given id. It reports
// whether the caller must still pass that trajectory to the sealer.
func (t *tracker) replace(id treaty.Hash, parts []treaty.Hash) bool {
	if t.lastBatch[id] {
		t.sealed(parts)
		return false
	}
	earlier, again := t.replaced[id]
	t.replaced[id] = append(earlier, parts...)
	return !again
}

// trim stops tracking the oldest messages, up to the first message that still has an unsealed detection.
func (t *tracker) trim() {
	for len(t.open) > 0 && t.open[0].waiting == 0 {
		t.listed -= len(t.open[0].sealed)
		t.open[0], t.open = nil, t.open[1:]
	}
}

// has reports whether a detection waits to be sealed.
func (t *tracker) has(id treaty.Hash) bool { return t.byID[id] != nil }

// pending returns the number of detections that were passed to the sealer but are not yet sealed.
func (t *tracker) pending() int { return len(t.byID) - t.held }

// checkpoint returns the raw log's checkpoint for the current state: which detections are sealed, and from where a
// restart must reread the log to rebuild the duplicate filter u.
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
