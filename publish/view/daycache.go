package view

import (
	"runtime/debug"
	"sync"

	"truceline/internal/release"
	"truceline/publish/index"
	"truceline/publish/internal/cache"
	"truceline/treaty"
)

const (
	maxDayBytes = 192 << 20
	// These estimate the memory of a decoded verdict, and of a short row such as an event's sketch.
	verdictBytes, rowBytes = 1200, 256
)

// These parts of a day are never stored. They make a change to a day cost only the work that it needs.
const (
	dayJournal index.DayPart = iota // see journal
	dayJoiner                       // see joiner
)

type dayKey struct {
	day  treaty.Time
	part index.DayPart
}

type cachedPart struct {
	stamp treaty.Hash
	value any
	bytes int
}

// dayCache holds decoded parts of days. The zero value is empty.
type dayCache struct {
	once  sync.Once
	parts cache.Cache[dayKey, cachedPart]
}

func (c *dayCache) open() cache.Cache[dayKey, cachedPart] {
	c.once.Do(func() {
		c.parts = cache.New(maxDayBytes, func(_ dayKey, p cachedPart) uint32 {
			// However heavy the fire, the few parts that the present day needs must fit.
			return uint32(min(rowBytes+p.bytes, maxDayBytes/16))
		})
	})
	return c.parts
}

func recall[T any](r *Reader, key dayKey, stamp treaty.Hash) (value T, ok bool) {
	if p, found := r.days.open().GetIfPresent(key); found && p.stamp == stamp {
		value, ok = p.value.(T)
	}
	return value, ok
}

func (r *Reader) remember(key dayKey, stamp treaty.Hash, value any, bytes int) {
	r.days.open().Set(key, cachedPart{stamp, value, bytes})
}

// program identifies this build. Another build may join or count events differently, so it is part of every stamp.
var program = sync.OnceValue(func() string {
	name := release.Version
	if info, ok := debug.ReadBuildInfo(); ok {
		name += " " + info.Main.Version
	}
	return name
})

// partOf returns a part of a day from memory or from the index, or else computes and stores it. `stamp` must cover all
// that `compute` reads. The caller must not modify the result.
func partOf[T any](
	d *day, part index.DayPart, stamp treaty.Hash, bytes func(T) int, compute func() (T, error),
) (T, error) {
	r, key := d.reader, dayKey{d.start, part}
	value, ok := recall[T](r, key, stamp)
	if ok {
		return value, nil
	}
	ok, err := r.Index.LoadPart(d.start, part, stamp, &value)
	if !ok && err == nil {
		if value, err = compute(); err == nil {
			ok, err = d.keep(part, stamp, func() (any, error) { return value, nil })
		}
	}
	if ok && err == nil {
		r.remember(key, stamp, value, bytes(value))
	}
	return value, err
}

// keep reports whether the day is unchanged since its stamp was taken, so that a part that was computed meanwhile fits
// its stamp. It then stores the part, unless the day is today or yesterday, which change with every new verdict.
func (d *day) keep(part index.DayPart, stamp treaty.Hash, value func() (any, error)) (bool, error) {
	now, err := d.calendar.day(d.start)
	if err != nil || now.stamp != d.stamp {
		return false, err
	}
	if !d.reader.isPast(d.start) {
		return true, nil
	}
	v, err := value()
	if err != nil {
		return false, err
	}
	return true, d.reader.Index.StorePart(d.start, part, stamp, v)
}

func (r *Reader) isPast(day treaty.Time) bool {
	return day.Add(2*oneDay) <= r.Index.Log().FinalLedgerTime()
}
