package citedevidence

import (
	"cmp"
	"encoding/binary"
	"errors"
	"math"
	"slices"
	"time"

	"truceline/internal/kv"
	"truceline/sensorio/rawlog"
	"truceline/treaty"
)

// logRange is a range of positions in a raw log.
type logRange struct{ from, to rawlog.Position }

// location tells where a window's sensor messages are: in this node's raw log, and in that of the nation's node under
// the predecessor or successor.
type location [2]logRange

// logs returns the raw logs to which a location refers. The second may be nil.
func (k *Keeper) logs() [2]*rawlog.Log {
	if k.cfg.AdjacentLog == nil {
		return [2]*rawlog.Log{k.cfg.Raw}
	}
	return [2]*rawlog.Log{k.cfg.Raw, k.cfg.AdjacentLog()}
}

// adjacentStartTimeout is how long to wait for this nation's node under the predecessor or successor, which starts
// after this node.
const adjacentStartTimeout = 2 * time.Minute

// awaitsAdjacent reports whether this nation's node under the predecessor or successor is not running yet, but may
// still start. Meanwhile the messages in its raw log must not count as lost.
func (k *Keeper) awaitsAdjacent() bool {
	return k.cfg.AdjacentLog != nil && time.Now().Before(k.adjacentDeadline) && k.cfg.AdjacentLog() == nil
}

// Sealed records where the raw logs hold the messages of a newly sealed window. These messages follow those of the
// previously sealed window. If a power cut loses this write, the messages are searched for between the locations of the
// neighbouring windows. Calls must not overlap.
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
		// On the first call, start further back in the other accord's raw log, because the other accord's node may
		// already have marked this window's messages as sealed.
		if i == 1 && k.before[1].from == 0 {
			k.before[1].from = sealed - min(lookBack, sealed)
		}
		v = binary.BigEndian.AppendUint64(v, uint64(k.before[i].from))
		v = binary.BigEndian.AppendUint64(v, uint64(log.End()))
		k.before[i].from = sealed
	}
	return k.cfg.DB.Set(key(kindLocation, kv.Uint64(uint64(w))), v, kv.NoSync)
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

// locationOf returns where the raw logs hold a window's messages. If no location is stored for the window, the result
// reaches from the previous stored window to the next.
func (k *Keeper) locationOf(w treaty.Window) (p location, err error) {
	it, err := k.cfg.DB.NewIter(key(kindLocation), key(kindLocation+1))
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

// mergeRanges extends each range backwards by the given number of bytes, and returns the sorted union of the ranges.
//
// A window's range is empty if its detections did not pass through this raw log. It is also empty if the adjacent node
// had sealed them before this node began to, so an empty range is extended too.
func mergeRanges(parts []logRange, back rawlog.Position) (out []logRange) {
	parts = slices.Clone(parts)
	for i := range parts {
		parts[i].from -= min(back, parts[i].from)
	}
	parts = slices.DeleteFunc(parts, func(s logRange) bool { return s.from >= s.to })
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
