package sim

import (
	"bytes"
	"log/slog"

	"truceline/node/evidence"
	"truceline/sensorio/ndjson"
	"truceline/treaty"
)

// noteDetections tells the checker of the detections in a message that a nation's node has acknowledged.
func (h *rehearsal) noteDetections(k treaty.Nation, lines []byte) {
	for line := range bytes.Lines(lines) {
		d, err := ndjson.Decode(bytes.TrimSpace(line))
		if err != nil {
			h.t.Error(err)
		}
		h.checker.Detected(k, &d)
	}
}

// inspect stops an accord's network and checks its disks. It tells the checker which detections have reached another
// honest nation.
func (h *rehearsal) inspect(a *accord) {
	h.succession.inspect(a)
	if !h.plot.Modelled {
		return
	}
	read := map[treaty.Hash]bool{}
	for _, i := range a.honest() {
		if err := h.noteReceived(a.World, a.seats[i], read); err != nil {
			h.t.Errorf("the evidence of %s cannot be read: %v", a.seats[i].nation, err)
		}
	}
}

// noteReceived reads the other nations' batches on a stopped node's disk, unless their seals are in `read`.
func (h *rehearsal) noteReceived(w *World, s *seat, read map[treaty.Hash]bool) error {
	db, l, err := w.store(s)
	if err != nil {
		return err
	}
	defer db.Close()
	store, err := evidence.Open(evidence.Config{DB: db, Net: w.Net, Nation: s.nation, Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		return err
	}
	entries, failed := l.AllEntries(0, l.CosignedSize())
	for _, entry := range entries {
		if treaty.IsDerived(entry) || read[treaty.EntryID(entry)] {
			continue
		}
		r, err := treaty.ParseRecord(entry)
		if err != nil {
			return err
		}
		if r.Seal == nil || r.Seal.Count == 0 || h.plot.IsHostile(r.Nation) {
			read[r.ID] = true
		} else if batch, err := store.Batch(r.Seal.Digest); err == nil && r.Nation != s.nation {
			read[r.ID] = true
			h.checker.Received(batch)
		}
	}
	return failed()
}
