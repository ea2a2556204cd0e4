package kept

import (
	"errors"
	"io"
	"io/fs"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"truceline/internal/kv"
	"truceline/sensorio/ndjson"
	"truceline/sensorio/rawlog"
	"truceline/treaty"
)

// piece is what is to be kept of one piece of the ledger. Messages are looked for once for all of it, since the raw
// log is only read forward.
type piece struct {
	k      *Keeper
	b      *pebble.Batch
	news   bool             // b has something that must be synced
	frames frames           // what b adds, for the second copy
	wanted map[string]*want // by detectionKey
	// batch is that of the seal last looked at, nil if it is gone.
	last  *sealed
	batch *treaty.Batch
}

// want is a cited detection whose message is looked for.
type want struct {
	seal  *sealed
	index uint32
	by    []treaty.Nation // who cite it: one of them must have something left of MaxPerDay
	found bool
	// What its message is known by.
	raw    treaty.Hash
	sensor treaty.SensorID
	native string
	time   treaty.Time
}

// maxWanted and pieceBytes bound a piece.
const (
	maxWanted  = 4096
	pieceBytes = 4 << 20
)

func (p *piece) full() bool { return len(p.wanted) >= maxWanted || p.b.Len() >= pieceBytes }

// cited takes in that a nation cites detections of one seal.
func (p *piece) cited(by treaty.Nation, s *sealed, indexes []uint32) error {
	for _, i := range indexes {
		if s.done[i] {
			continue
		}
		if err := p.detection(by, s, i); err != nil {
			return err
		}
	}
	return nil
}

// detection takes in that a nation cites a detection.
func (p *piece) detection(by treaty.Nation, s *sealed, index uint32) error {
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
	p.wanted[string(k)] = &want{
		seal: s, index: index, by: []treaty.Nation{by},
		raw: d.Raw, sensor: d.Sensor, native: d.NativeID, time: d.Time.Value,
	}
	return nil
}

// open makes a seal the last, and keeps its batch and the first checkpoint over it, unless they are kept already.
// known is false where the nation that cites it has used up the day.
func (p *piece) open(by treaty.Nation, s *sealed) (known bool, err error) {
	b, err := p.k.store.Batch(&treaty.Seal{Window: s.window, Digest: s.digest})
	if errors.Is(err, ErrNotKept) {
		if b, err = p.k.cfg.Batch(s.digest); err != nil {
			return false, err
		}
		if known, err = p.keepBatch(by, s, b); err != nil || !known {
			return false, err
		}
	} else if err != nil && !errors.Is(err, ErrGone) && !errors.Is(err, ErrCorrupt) { // what is damaged fsck tells
		return false, err
	}
	p.last, p.batch = s, b
	return true, nil
}

func (p *piece) keepBatch(by treaty.Nation, s *sealed, b *treaty.Batch) (bool, error) {
	k := batchKey(s.window, s.digest)
	if b == nil {
		p.k.noteLoss(k)
		return true, p.put(k, nil)
	}
	size, note, err := p.k.cfg.Ledger.CosignedOver(s.entry)
	if err != nil {
		return false, err
	}
	raw := treaty.Encode(b)
	if !p.k.pays(by, len(raw)+len(note)) {
		return false, nil
	}
	p.k.state.Usage.Batches++
	return true, errors.Join(p.put(k, raw), p.put(key(kindCheckpoint, kv.Uint64(size)), note))
}

func (p *piece) put(k, v []byte) error {
	p.news = true
	p.k.state.Usage.Bytes += uint64(len(k) + len(v))
	if p.k.copying && len(v) > 0 {
		p.frames.add(k, v)
	}
	return p.b.Set(k, v, nil)
}

// finish looks for the messages and writes everything, synced, with how far the ledger is read.
func (p *piece) finish(cursor *uint64, next uint64) error {
	if err := p.messages(); err != nil {
		return err
	}
	*cursor = next
	return p.commit()
}

func (p *piece) commit() error {
	how := pebble.NoSync
	if p.news {
		how = pebble.Sync
	}
	if err := errors.Join(p.k.save(p.b), p.b.Commit(how)); err != nil {
		return err
	}
	p.b.Reset()
	p.news = false
	if len(p.frames) > 0 {
		p.k.setCopyResult(p.k.cfg.Copy.write(p.frames))
	}
	return nil
}

// lookBack is how much of the raw log before a window's part is searched too. Detections whose seal the ledger
// refused are sealed once more in a later window, mostly within a minute.
const lookBack = 64 << 20

// messages keeps the messages of all wanted detections, and marks those that are gone.
func (p *piece) messages() error {
	if len(p.wanted) == 0 {
		return nil
	}
	f := finder{p: p, byRaw: map[treaty.Hash][]*want{}, left: len(p.wanted)}
	var parts [2][]stretch
	for _, w := range p.wanted {
		f.byRaw[w.raw] = append(f.byRaw[w.raw], w)
		at, err := p.k.placeOf(w.seal.window)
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
			for _, part := range merged(parts[i], back) {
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

// finder finds the messages of wanted detections.
type finder struct {
	p     *piece
	byRaw map[treaty.Hash][]*want
	left  int
}

// read looks at one part of a raw log.
func (f *finder) read(log *rawlog.Log, part stretch) error {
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
		case errors.Is(err, fs.ErrNotExist) && !removed: // the oldest segment went just now: the next one is there
			removed = true
			continue
		case err != nil:
			return err
		}
		if err := f.look(&e.Raw); err != nil {
			return err
		}
	}
	return nil
}

// look keeps a message if one of the wanted detections came in it.
func (f *finder) look(m *rawlog.Raw) error {
	hash := treaty.HashOf(m.Bytes)
	ws := f.byRaw[hash]
	if len(ws) == 0 { // an adapter names the recording that it made the detection of
		if d, err := ndjson.Decode(m.Bytes); err == nil {
			ws = slices.DeleteFunc(slices.Clone(f.byRaw[d.Raw]), func(w *want) bool {
				sealed := treaty.Detection{Raw: w.raw, Sensor: w.sensor, NativeID: w.native}
				sealed.Time.Value = w.time
				return !sealed.SealedFrom(&d)
			})
		}
	}
	var kept []treaty.Window // under which it is now
	for _, w := range ws {
		if w.found {
			continue
		}
		w.found = true
		f.left--
		if !slices.Contains(kept, w.seal.window) {
			if ok, err := f.p.message(w, hash, m); err != nil {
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
	if f.p.b.Len() < pieceBytes {
		return nil
	}
	return f.p.commit()
}

// message keeps a message, if one of those who cite the detection may have that today.
func (p *piece) message(w *want, hash treaty.Hash, m *rawlog.Raw) (kept bool, err error) {
	k := messageKey(w.seal.window, hash)
	if kept, err = p.k.store.has(k); kept || err != nil {
		return kept, err
	}
	v := treaty.Encode(&Message{m.SourceID, m.Peer, m.Recv, m.MediaType, m.Bytes})
	if !slices.ContainsFunc(w.by, func(by treaty.Nation) bool { return p.k.pays(by, len(v)) }) {
		return false, nil
	}
	return true, p.put(k, v)
}
