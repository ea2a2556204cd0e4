package sensorio

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"truceline/internal/sleep"
	"truceline/treaty"
)

// Clock is the sensor clock: ingest times, windows and deadlines run on it. In service it is real time; a demo or a
// replay runs it faster (Then, SetSpeed: not all the time), while Raft and finality stay on real time. It is safe for
// concurrent use, and it uses package time for everything, so that it runs on a testing/synctest bubble's clock too.
type Clock struct {
	realBase time.Time
	base     treaty.Time
	speed    float64               // 0: real time
	next     *Clock                // what it goes on as, from that clock's realBase on; nil: it goes on as it is
	changed  atomic.Pointer[Clock] // what it is since SetSpeed; nil: what it was made as
}

// MaxSpeed bounds how much faster than real time a Clock may run: a window of 2 s must not shrink below the time that
// one synced write takes.
const MaxSpeed = 1000

// RealClock is the machine's own clock; steps of NTP show.
func RealClock() *Clock { return new(Clock) }

// NewClock is a clock that shows base when real time is realBase, and from there runs speed times as fast. Processes
// that are given the same three agree on the time.
func NewClock(realBase time.Time, base treaty.Time, speed float64) (*Clock, error) {
	var errs []error
	if !(speed > 0 && speed <= MaxSpeed) {
		errs = append(errs, fmt.Errorf("sensor clock: speed %v is not above 0 and at most %d", speed, MaxSpeed))
	}
	if base < 1 {
		errs = append(errs, errors.New("sensor clock: base must be after 1970-01-01"))
	}
	if len(errs) > 0 {
		return nil, errors.Join(errs...)
	}
	return &Clock{realBase: realBase, base: base, speed: speed}, nil
}

// Then is a clock that runs as this one does until real time is at, and from there on at another speed. at lies behind
// every change so far.
func (c *Clock) Then(at time.Time, speed float64) (*Clock, error) {
	last := &Clock{realBase: c.realBase, base: c.base, speed: c.speed}
	if c.next != nil {
		rest, err := c.next.Then(at, speed)
		last.next = rest
		return last, err
	}
	if !at.After(c.realBase) {
		return nil, errors.New("sensor clock: it changes its speed before it begins to run at that speed")
	}
	next, err := NewClock(at, c.At(at), speed)
	last.next = next
	return last, err
}

// SetSpeed has the clock itself run at another speed from now on, whatever was to follow. Who sleeps until some time
// wakes early if it now runs slower, and goes on sleeping. If it runs faster he wakes late: the first time by what is
// left of that sleep at most, from then on by a tenth of a second.
func (c *Clock) SetSpeed(speed float64) error {
	now := time.Now()
	next, err := NewClock(now, c.At(now), speed)
	if err == nil {
		c.changed.Store(next)
	}
	return err
}

// present is the clock as it runs now.
func (c *Clock) present() *Clock {
	if p := c.changed.Load(); p != nil {
		return p
	}
	return c
}

// Speed is how many times faster than real time the clock runs, before what is to follow.
func (c *Clock) Speed() float64 {
	c = c.present()
	if c.speed == 0 {
		return 1
	}
	return c.speed
}

// Now is the sensor time.
func (c *Clock) Now() treaty.Time { return c.At(time.Now()) }

// At is the sensor time at a real time.
func (c *Clock) At(real time.Time) treaty.Time {
	c = c.present()
	if c.next != nil && !real.Before(c.next.realBase) {
		return c.next.At(real)
	}
	if c.speed == 0 {
		return treaty.TimeOf(real)
	}
	return c.base.Add(time.Duration(float64(real.Sub(c.realBase)) * c.speed))
}

// Real is how long d of sensor time takes in real time.
func (c *Clock) Real(d time.Duration) time.Duration {
	c = c.present()
	if c.next != nil {
		return time.Until(c.when(c.Now().Add(d)))
	}
	if c.speed == 0 {
		return d
	}
	return time.Duration(float64(d) / c.speed)
}

// when is the real time at which the clock shows t.
func (c *Clock) when(t treaty.Time) time.Time {
	if c.next != nil && t >= c.next.base {
		return c.next.when(t)
	}
	if c.speed == 0 {
		return t.Std()
	}
	return c.realBase.Add(time.Duration(float64(t.Sub(c.base)) / c.speed))
}

// Until is how long in real time it takes until the clock shows t; not negative.
func (c *Clock) Until(t treaty.Time) time.Duration {
	d := t.Sub(c.Now())
	if d <= 0 {
		return 0
	}
	// One nanosecond more, so that rounding never wakes a sleeper before its time.
	return c.Real(d) + 1
}

// AfterFunc calls f in its own goroutine after d of sensor time.
func (c *Clock) AfterFunc(d time.Duration, f func()) *time.Timer { return time.AfterFunc(c.Real(d), f) }

// NewTimer fires after d of sensor time.
func (c *Clock) NewTimer(d time.Duration) *time.Timer { return time.NewTimer(c.Real(d)) }

// SleepUntil returns nil when the clock shows t, or the context's error when that is done first.
func (c *Clock) SleepUntil(ctx context.Context, t treaty.Time) error {
	for {
		d := c.Until(t)
		if d == 0 {
			return ctx.Err()
		}
		if c.changed.Load() != nil { // it may soon run faster
			d = min(d, lookAgain)
		}
		if !sleep.For(ctx, d) {
			return ctx.Err()
		}
	}
}

// lookAgain is how long anybody sleeps at once by a clock whose speed was set.
const lookAgain = 100 * time.Millisecond
