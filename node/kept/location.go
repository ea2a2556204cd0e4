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

// logRange is a range of positions in a raw log.
type logRange struct{ from, to rawlog.Position }

// location holds the ranges of a window's messages in this node's raw log and in the adjacent node's.
type location [2]logRange

// logs returns the raw logs to which a location refers. The second may be nil.
func (k *Keeper) logs() [2]*rawlog.Log {
	if k.cfg.Beside == nil {
		return [2]*rawlog.Log{k.cfg.Raw}
	}
	return [2]*rawlog.Log{k.cfg.Raw, k.cfg.Beside()}
}

// adjacentStartTimeout is how long to wait for the adjacent accord's node, which starts after this one.
const adjacentStartTimeout = 2 * time.Minute

// awaitsAdjacent reports whether the adjacent node may still start. Until then, its messages must not count as lost.
func (k *Keeper) awaitsAdjacent() bool {
	return k.cfg.Beside != nil && time.Now().Before(k.adjacentDeadline) && k.cfg.Beside() == nil
}

// Sealed records the location of a newly sealed window's messages, which follow those sealed before. If a power cut
// loses the write, the neighbouring windows bound the search instead. Calls must not overlap.
func (k *Keeper) Sealed(w treaty.Window) error {
	if k.awaitsAdjacent() {
		return nil
	}
	var v []byte
	for i, log := range k.logs() {
		if log == nil {
			continue
		}
		sealed := log.Checkpoint().Sealed
		if i == 1 && k.before[1].from == 0 { // first call: the adjacent node may already have sealed these messages
			k.before[1].from = sealed - min(lookBack, sealed)
		}
		v = binary.BigEndian.AppendUint64(v, uint64(k.before[i].from))
		v = binary.BigEndian.AppendUint64(v, uint64(log.End()))
		k.before[i].from = sealed
	}
	return k.cfg.DB.Set(key(kindLocation, kv.Uint64(uint64(w))), v, pebble.NoSync)
}

func decodeLocation(v []byte) (p location) {
	for i := range p {
		if len(v) >= 16 {
			p[i].from = rawlog.Position(binary.BigEndian.Uint64(v))
			p[i].to = rawlog.Position(binary.BigEndian.Uint64(v[8:]))
			v = v[16:]
		}
	}
	return p
}

// locationOf returns the location of a window's messages. If none is stored, it spans the neighbouring windows.
func (k *Keeper) locationOf(w treaty.Window) (p location, err error) {
	it, err := k.cfg.DB.NewIter(&pebble.IterOptions{LowerBound: key(kindLocation), UpperBound: key(kindLocation + 1)})
	if err != nil {
		return p, err
	}
	p[0].to, p[1].to = math.MaxUint64, math.MaxUint64
	at := key(kindLocation, kv.Uint64(uint64(w)))
	exact := false
	if it.SeekGE(at) {
		exact = slices.Equal(it.Key(), at)
		p = decodeLocation(it.Value())
	}
	if !exact {
		var before location
		if it.SeekLT(at) {
			before = decodeLocation(it.Value())
		}
		p[0].from, p[1].from = before[0].from, before[1].from
	}
	return p, errors.Join(it.Error(), it.Close())
}

// mergeRanges extends each range backwards by back bytes, and returns their sorted union. It drops empty ranges, whose
// detections did not pass through this log.
func mergeRanges(parts []logRange, back rawlog.Position) (out []logRange) {
	parts = slices.DeleteFunc(slices.Clone(parts), func(s logRange) bool { return s.from >= s.to })
	for i := range parts {
		parts[i].from -= min(back, parts[i].from)
	}
	slices.SortFunc(parts, func(a, b logRange) int { return cmp.Compare(a.from, b.from) })
	for _, s := range parts {
		if n := len(out); n > 0 && s.from <= out[n-1].to {
			out[n-1].to = max(out[n-1].to, s.to)
			continue
		}
		out = append(out, s)
	}
	return out
}
