package citedevidence

import (
	"errors"
	"io"
	"io/fs"
	"slices"

	"truceline/internal/kv"
	"truceline/sensorio/ndjson"
	"truceline/sensorio/rawlog"
	"truceline/treaty"
)

// chunk collects the evidence that a range of ledger entries cites. All its sensor messages are looked up in one pass,
// because the raw log can only be read sequentially.
type chunk struct {
	k         *Keeper
	b         kv.Batch
	needsSync bool                       // b holds evidence, and must be synced
	frames    frames                     // the same evidence, encoded for the copy on a second disk
	wanted    map[string]*citedDetection // by detectionKey
	added     map[string]bool            // the batch keys in b, which the store does not show yet
	// `last` is the seal that was opened last.
	last *sealed
	// `batch` caches the batch of the seal that was opened last. It is nil if that batch has been pruned.
	batch *treaty.Batch
}

// citedDetection is a detection whose sensor message must be found in the raw log.
type citedDetection struct {
	seal  *sealed
	index uint32
	by    []treaty.Nation // the citing nations, one of which must have quota left
	found bool
	// These fields identify the message.
	raw    treaty.Hash
	sensor treaty.SensorID
	native string
	time   treaty.Time
}

// maxWanted bounds the number of cited detections in a chunk, and chunkBytes the size of its write batch.
const (
	maxWanted  = 4096
	chunkBytes = 4 << 20
)

func (p *chunk) full() bool { return len(p.wanted) >= maxWanted || p.b.Len() >= chunkBytes }

// addCitations records that a nation cites detections of one seal.
func (p *chunk) addCitations(by treaty.Nation, s *sealed, indexes []uint32) error {
	for _, i := range indexes {
		if s.done[i] {
			continue
		}
		if err := p.addDetection(by, s, i); err != nil {
			return err
		}
	}
	return nil
}

// addDetection adds a cited detection to p.wanted, unless its message is already stored.
func (p *chunk) addDetection(by treaty.Nation, s *sealed, index uint32) error {
	k := detectionKey(s.window, s.digest, index)
	if w := p.wanted[string(k)]; w != nil {
		if !slices.Contains(w.by, by) {
			w.by = append(w.by, by)
		}
		return nil
	}
	if have, err := p.k.store.has(k); have || err != nil {
		s.done[index] = have
		return err
	}
	if p.last != s {
		if known, err := p.open(by, s); err != nil || !known {
			return err
		}
	}
	if p.batch == nil || int(index) >= len(p.batch.Detections) {
		return nil
	}
	d := &p.batch.Detections[index]
	p.wanted[string(k)] = &citedDetection{
		seal: s, index: index, by: []treaty.Nation{by},
		raw: d.Raw, sensor: d.Sensor, native: d.NativeID, time: d.Time.Value,
	}
	return nil
}

// open loads a seal's batch into p.batch. If the batch is not stored yet, open stores it together with the first
// checkpoint that covers the seal. `known` is false if the citing nation has exhausted its quota.
func (p *chunk) open(by treaty.Nation, s *sealed) (known bool, err error) {
	b, err := p.k.store.Batch(&treaty.Seal{Window: s.window, Digest: s.digest})
	if errors.Is(err, ErrNotKept) {
		if b, err = p.k.cfg.Batch(s.digest); err != nil {
			return false, err
		}
		known, err = p.keepBatch(by, s, b)
		if err != nil || !known {
			return false, err
		}
	} else if err != nil && !errors.Is(err, ErrGone) && !errors.Is(err, ErrCorrupt) { // fsck reports corruption
		return false, err
	}
	p.last, p.batch = s, b
	return true, nil
}

func (p *chunk) keepBatch(by treaty.Nation, s *sealed, b *treaty.Batch) (bool, error) {
	k := batchKey(s.window, s.digest)
	if p.added[string(k)] {
		return true, nil
	}
	if b == nil {
		p.added[string(k)] = true
		p.k.noteLoss(k)
		return true, p.put(k, nil)
	}
	size, note, err := p.k.cfg.Ledger.CosignedOver(s.entry)
	if err != nil {
		return false, err
	}
	raw := treaty.Encode(b)
	if !p.k.charge(by, len(raw)+len(note)) {
		return false, nil
	}
	p.added[string(k)] = true
	p.k.state.Usage.Batches++
	return true, errors.Join(p.put(k, raw), p.put(key(kindCheckpoint, kv.Uint64(size)), note))
}

func (p *chunk) put(k, v []byte) error {
	p.needsSync = true
	p.k.state.Usage.Bytes += uint64(len(k) + len(v))
	if p.k.copying && len(v) > 0 {
		p.frames.add(k, v)
	}
	return p.b.Set(k, v, nil)
}

// finish looks up the sensor messages of the cited detections, and commits the chunk together with the new ledger
// position.
func (p *chunk) finish(cursor *uint64, next uint64) error {
	if err := p.storeMessages(); err != nil {
		return err
	}
	*cursor = next
	return p.commit()
}

func (p *chunk) commit() error {
	p.k.saveLosses() // first, because a loss that the store has marked is not found again
	how := kv.NoSync
	if p.needsSync {
		how = kv.Sync
	}
	if err := errors.Join(p.k.save(p.b), p.b.Commit(how)); err != nil {
		return err
	}
	p.b.Reset()
	p.needsSync = false
	if len(p.frames) > 0 {
		p.k.setCopyResult(p.k.cfg.Copy.write(p.frames))
	}
	return nil
}

// lookBack is how many bytes further back the raw log is searched if a message is not among those of its seal's window.
// This finds the messages of detections whose first seal the ledger refused. Such detections are sealed again in a
// later window, usually within a minute.
const lookBack = 64 << 20

// storeMessages stores the sensor messages of all detections in p.wanted, and marks the missing ones as lost.
func (p *chunk) storeMessages() error {
	if len(p.wanted) == 0 {
		return nil
	}
	f := finder{p: p, byRaw: map[treaty.Hash][]*citedDetection{}, left: len(p.wanted)}
	var parts [2][]logRange
	for _, w := range p.wanted {
		f.byRaw[w.raw] = append(f.byRaw[w.raw], w)
		at, err := p.k.locationOf(w.seal.window)
		if err != nil {
			return err
		}
		parts[0], parts[1] = append(parts[0], at[0]), append(parts[1], at[1])
	}
	for _, back := range []rawlog.Position{0, lookBack} {
		for i, log := range p.k.logs() {
			if log == nil {
				continue
			}
			for _, part := range mergeRanges(parts[i], back) {
				if err := f.read(log, part); err != nil {
					return err
				}
			}
		}
	}
	for k, w := range p.wanted {
		if !w.found {
			p.k.noteLoss([]byte(k))
			if err := p.put([]byte(k), nil); err != nil {
				return err
			}
		}
	}
	return nil
}

// finder searches the raw logs for the sensor messages behind cited detections.
type finder struct {
	p     *chunk
	byRaw map[treaty.Hash][]*citedDetection
	left  int
}

// read scans one range of a raw log.
func (f *finder) read(log *rawlog.Log, part logRange) error {
	r := log.Reader(part.from)
	defer r.Close()
	removed := false
	for f.left > 0 && r.Position() < part.to {
		e, err := r.Next()
		switch {
		case errors.Is(err, io.EOF):
			return nil
		case errors.Is(err, rawlog.ErrDamaged):
			continue
		case errors.Is(err, fs.ErrNotExist) && !removed: // the oldest segment was just deleted; try the next
			removed = true
			continue
		case err != nil:
			return err
		}
		if err := f.match(&e.Raw); err != nil {
			return err
		}
	}
	return nil
}

// match stores a message if a detection in the chunk's wanted list was decoded from it.
func (f *finder) match(m *rawlog.Raw) error {
	hash := treaty.HashOf(m.Bytes)
	ws := f.byRaw[hash]
	// A detection that an adapter posted as NDJSON carries the hash of the sensor's recording, not that of the posted
	// message. Decode the message to get that hash.
	if len(ws) == 0 {
		if d, err := ndjson.Decode(m.Bytes); err == nil {
			ws = slices.DeleteFunc(slices.Clone(f.byRaw[d.Raw]), func(w *citedDetection) bool {
				sealed := treaty.Detection{Raw: w.raw, Sensor: w.sensor, NativeID: w.native}
				sealed.Time.Value = w.time
				return !sealed.SealedFrom(&d)
			})
		}
	}
	var kept []treaty.Window // the windows under which the message is now stored
	for _, w := range ws {
		if w.found {
			continue
		}
		w.found = true
		f.left--
		if !slices.Contains(kept, w.seal.window) {
			if ok, err := f.p.storeMessage(w, hash, m); err != nil {
				return err
			} else if !ok {
				continue
			}
			kept = append(kept, w.seal.window)
		}
		if err := f.p.put(detectionKey(w.seal.window, w.seal.digest, w.index), hash[:]); err != nil {
			return err
		}
	}
	if f.p.b.Len() < chunkBytes {
		return nil
	}
	return f.p.commit()
}

// storeMessage stores a message, if one of the citing nations has enough quota.
func (p *chunk) storeMessage(w *citedDetection, hash treaty.Hash, m *rawlog.Raw) (kept bool, err error) {
	k := messageKey(w.seal.window, hash)
	kept, err = p.k.store.has(k)
	if kept || err != nil {
		return kept, err
	}
	v := treaty.Encode(&Message{m.SourceID, m.Peer, m.Recv, m.MediaType, m.Bytes})
	if !slices.ContainsFunc(w.by, func(by treaty.Nation) bool { return p.k.charge(by, len(v)) }) {
		return false, nil
	}
	return true, p.put(k, v)
}
