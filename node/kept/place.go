package kept

import (
	"cmp"
	"encoding/binary"
	"errors"
	"math"
	"slices"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"truceline/internal/kv"
	"truceline/sensorio/rawlog"
	"truceline/treaty"
)

// stretch is a part of a raw log.
type stretch struct{ from, to rawlog.Position }

// place is where the messages of a window are: in this node's raw log, and in that of the node beside.
type place [2]stretch

// logs are the raw logs that a place is about. The second may be nil.
func (k *Keeper) logs() [2]*rawlog.Log {
	if k.cfg.Beside == nil {
		return [2]*rawlog.Log{k.cfg.Raw}
	}
	return [2]*rawlog.Log{k.cfg.Raw, k.cfg.Beside()}
}

// besideWithin is how long the node beside is waited for when this one has started: it starts later.
const besideWithin = 2 * time.Minute

// awaitsBeside reports whether the node beside is still to start. What is only in its raw log is not gone.
func (k *Keeper) awaitsBeside() bool {
	return k.cfg.Beside != nil && time.Now().Before(k.besideBy) && k.cfg.Beside() == nil
}

// Sealed notes where the messages of a window are that was sealed just now: behind what was sealed before it. The
// note may be lost in a power cut; then the windows beside it say where to look. Calls must not overlap.
func (k *Keeper) Sealed(w treaty.Window) error {
	if k.awaitsBeside() {
		return nil
	}
	var v []byte
	for i, log := range k.logs() {
		if log == nil {
			continue
		}
		sealed := log.Checkpoint().Sealed
		if i == 1 && k.before[1].from == 0 { // the first time: the node beside may have sealed the same messages before
			k.before[1].from = sealed - min(lookBack, sealed)
		}
		v = binary.BigEndian.AppendUint64(v, uint64(k.before[i].from))
		v = binary.BigEndian.AppendUint64(v, uint64(log.End()))
		k.before[i].from = sealed
	}
	return k.cfg.DB.Set(key(kindPlace, kv.Uint64(uint64(w))), v, pebble.NoSync)
}

func decodePlace(v []byte) (p place) {
	for i := range p {
		if len(v) >= 16 {
			p[i].from = rawlog.Position(binary.BigEndian.Uint64(v))
			p[i].to = rawlog.Position(binary.BigEndian.Uint64(v[8:]))
			v = v[16:]
		}
	}
	return p
}

// placeOf is where the messages of a window are. Where that was not written down it lies between the windows before and
// behind.
func (k *Keeper) placeOf(w treaty.Window) (p place, err error) {
	it, err := k.cfg.DB.NewIter(&pebble.IterOptions{LowerBound: key(kindPlace), UpperBound: key(kindPlace + 1)})
	if err != nil {
		return p, err
	}
	p[0].to, p[1].to = math.MaxUint64, math.MaxUint64
	at := key(kindPlace, kv.Uint64(uint64(w)))
	exact := false
	if it.SeekGE(at) {
		exact = slices.Equal(it.Key(), at)
		p = decodePlace(it.Value())
	}
	if !exact {
		var before place
		if it.SeekLT(at) {
			before = decodePlace(it.Value())
		}
		p[0].from, p[1].from = before[0].from, before[1].from
	}
	return p, errors.Join(it.Error(), it.Close())
}

// merged are the same parts in order, with so many bytes before each, and nothing twice. An empty one stays out: its
// detections came past that log.
func merged(parts []stretch, back rawlog.Position) (out []stretch) {
	parts = slices.DeleteFunc(slices.Clone(parts), func(s stretch) bool { return s.from >= s.to })
	for i := range parts {
		parts[i].from -= min(back, parts[i].from)
	}
	slices.SortFunc(parts, func(a, b stretch) int { return cmp.Compare(a.from, b.from) })
	for _, s := range parts {
		if n := len(out); n > 0 && s.from <= out[n-1].to {
			out[n-1].to = max(out[n-1].to, s.to)
			continue
		}
		out = append(out, s)
	}
	return out
}
