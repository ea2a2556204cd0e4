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

// Clock is the sensor clock, which times the arrival of messages, the sealing windows and deadlines. In production it
// shows real time. A demo or a replay runs it faster, and may change its speed with [Clock.Then] or [Clock.SetSpeed],
// while Raft and finality stay on real time. A Clock is safe for concurrent use. It relies only on the standard package
// time, so it also works in a testing/synctest bubble.
type Clock struct {
	realBase time.Time
	base     treaty.Time
	speed    float64               // multiple of real time; 0 for the system clock
	next     *Clock                // the clock after the next scheduled change of speed, or nil
	changed  atomic.Pointer[Clock] // the clock that SetSpeed installed in place of this one, or nil
}

// MaxSpeed bounds how much faster than real time a Clock may run: a window of 2 s must not shrink below the time that
// one synced write takes.
const MaxSpeed = 1000

// RealClock returns a Clock that follows the system clock, including any steps made by NTP.
func RealClock() *Clock { return new(Clock) }

// NewClock returns a clock that shows the time `base` at the real time realBase, and from then on runs `speed` times as
// fast as real time. Processes that pass the same arguments agree on the time.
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

// Then returns a clock that runs like c up to the given real time, and at the given speed afterwards. That time must be
// later than every change of speed that c already has.
func (c *Clock) Then(at time.Time, speed float64) (*Clock, error) {
	last := &Clock{realBase: c.realBase, base: c.base, speed: c.speed}
	if c.next != nil {
		rest, err := c.next.Then(at, speed)
		last.next = rest
		return last, err
	}
	if !at.After(c.realBase) {
		return nil, errors.New("sensor clock: a change of speed must come after the start and all earlier changes")
	}
	next, err := NewClock(at, c.At(at), speed)
	last.next = next
	return last, err
}

// SetSpeed changes the speed of c from now on, and cancels any change scheduled with [Clock.Then].
//
// A goroutine that is waiting in SleepUntil never wakes early if the clock slows down, but may wake late if the clock
// speeds up. If the goroutine went to sleep before the first call of SetSpeed, it sleeps as long as the old speed
// required. Otherwise it wakes at most maxSleep late.
func (c *Clock) SetSpeed(speed float64) error {
	now := time.Now()
	next, err := NewClock(now, c.At(now), speed)
	if err == nil {
		c.changed.Store(next)
	}
	return err
}

// current returns the clock that SetSpeed last installed, or else c.
func (c *Clock) current() *Clock {
	if p := c.changed.Load(); p != nil {
		return p
	}
	return c
}

// Speed returns how many times faster than real time the clock runs. It ignores changes scheduled with [Clock.Then].
func (c *Clock) Speed() float64 {
	c = c.current()
	if c.speed == 0 {
		return 1
	}
	return c.speed
}

// Now returns the current sensor time.
func (c *Clock) Now() treaty.Time { return c.At(time.Now()) }

// At returns the sensor time that corresponds to a real time.
func (c *Clock) At(real time.Time) treaty.Time {
	c = c.current()
	if c.next != nil && !real.Before(c.next.realBase) {
		return c.next.At(real)
	}
	if c.speed == 0 {
		return treaty.TimeOf(real)
	}
	return c.base.Add(time.Duration(float64(real.Sub(c.realBase)) * c.speed))
}

// Real converts a duration of sensor time, starting now, to real time.
func (c *Clock) Real(d time.Duration) time.Duration {
	c = c.current()
	if c.next != nil {
		return time.Until(c.realTimeOf(c.Now().Add(d)))
	}
	if c.speed == 0 {
		return d
	}
	return time.Duration(float64(d) / c.speed)
}

// realTimeOf returns the real time at which the clock shows t.
func (c *Clock) realTimeOf(t treaty.Time) time.Time {
	if c.next != nil && t >= c.next.base {
		return c.next.realTimeOf(t)
	}
	if c.speed == 0 {
		return t.Std()
	}
	return c.realBase.Add(time.Duration(float64(t.Sub(c.base)) / c.speed))
}

// Until returns the real time that remains until the clock shows t, or 0 if t has passed.
func (c *Clock) Until(t treaty.Time) time.Duration {
	d := t.Sub(c.Now())
	if d <= 0 {
		return 0
	}
	// Add one nanosecond, so that rounding never makes a caller that sleeps for this duration wake before t.
	return c.Real(d) + 1
}

// AfterFunc calls f in its own goroutine once the duration d has passed on this clock.
func (c *Clock) AfterFunc(d time.Duration, f func()) *time.Timer { return time.AfterFunc(c.Real(d), f) }

// NewTimer returns a timer that fires once the duration d has passed on this clock.
func (c *Clock) NewTimer(d time.Duration) *time.Timer { return time.NewTimer(c.Real(d)) }

// SleepUntil blocks until the clock shows t or ctx is done, and returns ctx.Err().
func (c *Clock) SleepUntil(ctx context.Context, t treaty.Time) error {
	for {
		d := c.Until(t)
		if d == 0 {
			return ctx.Err()
		}
		if c.changed.Load() != nil { // the speed may change again during the sleep
			d = min(d, maxSleep)
		}
		if !sleep.For(ctx, d) {
			return ctx.Err()
		}
	}
}

// maxSleep bounds a single sleep after SetSpeed was called, so that sleepers notice further changes of speed.
const maxSleep = 100 * time.Millisecond
