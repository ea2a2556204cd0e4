package sensorio

import (
	"testing"
	"testing/synctest"
	"time"

	"truceline/treaty"
)

// Would catch a clock that runs at the wrong speed, or wakes a sleeper early.
func TestClock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		base := treaty.Time(1e18)
		c, err := NewClock(time.Now(), base, 20)
		if err != nil {
			t.Fatal(err)
		}
		start := time.Now()
		if err := c.SleepUntil(t.Context(), base.Add(time.Minute)); err != nil {
			t.Fatal(err)
		}
		if d := time.Since(start); d < 3*time.Second || d > 3*time.Second+time.Microsecond {
			t.Errorf("a minute at speed 20 took %s", d)
		}
		if c.Now() < base.Add(time.Minute) {
			t.Errorf("woken at %s", c.Now())
		}
		if d := RealClock().Until(treaty.TimeOf(time.Now().Add(time.Second))); d != time.Second+1 {
			t.Errorf("real clock: %s", d)
		}
		for _, speed := range []float64{0, -1, MaxSpeed + 1} {
			if _, err := NewClock(time.Now(), base, speed); err == nil {
				t.Errorf("speed %v is accepted", speed)
			}
		}
	})
}

// A clock with a scheduled change of speed must convert times consistently before, at and after the change.
func TestClockThatChangesItsSpeed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		base := treaty.TimeOf(began)
		c, err := NewClock(began, base, 1)
		if err != nil {
			t.Fatal(err)
		}
		for _, leg := range []struct {
			after time.Duration
			speed float64
		}{{10 * time.Second, 1000}, {20 * time.Second, 2}} {
			if c, err = c.Then(began.Add(leg.after), leg.speed); err != nil {
				t.Fatal(err)
			}
		}
		for _, want := range []struct{ real, shown time.Duration }{
			{5 * time.Second, 5 * time.Second},
			{10 * time.Second, 10 * time.Second},
			{11 * time.Second, 1010 * time.Second},
			{20 * time.Second, 10_010 * time.Second},
			{30 * time.Second, 10_030 * time.Second},
		} {
			if err := c.SleepUntil(t.Context(), base.Add(want.shown)); err != nil {
				t.Fatal(err)
			}
			if real := time.Since(began).Round(time.Millisecond); real != want.real || c.Now().Sub(base).Round(time.Second) != want.shown {
				t.Errorf("after %s it shows %s more; want %s after %s", real, c.Now().Sub(base), want.shown, want.real)
			}
		}
		if _, err := c.Then(began, 1); err == nil {
			t.Error("it takes a change before its last one")
		}
	})
}

// A clock that is slowed down during SleepUntil must neither jump nor wake the sleeper early.
func TestSetSpeed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		base := treaty.TimeOf(began)
		c, err := NewClock(began, base, 10)
		if err != nil {
			t.Fatal(err)
		}
		time.AfterFunc(5*time.Second, func() {
			if err := c.SetSpeed(2); err != nil || c.Speed() != 2 {
				t.Errorf("speed %g: %v", c.Speed(), err)
			}
			if d := c.Now().Sub(base); d != 50*time.Second {
				t.Errorf("it shows %s more when its speed changes, want 50s", d)
			}
		})
		if err := c.SleepUntil(t.Context(), base.Add(time.Minute)); err != nil {
			t.Fatal(err)
		}
		if d := time.Since(began).Round(time.Millisecond); d != 10*time.Second {
			t.Errorf("a minute, 50 s of it at speed 10 and the rest at 2, took %s", d)
		}
		if err := c.SetSpeed(0); err == nil || c.Speed() != 2 {
			t.Errorf("speed 0: %v; it runs at %g", err, c.Speed())
		}
	})
}

// Would catch a SleepUntil that keeps using the slow speed long after the clock has been sped up.
func TestSleepFollowsSpeed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, err := NewClock(time.Now(), 1e18, 10)
		if err != nil {
			t.Fatal(err)
		}
		if err := c.SetSpeed(0.1); err != nil {
			t.Fatal(err)
		}
		time.AfterFunc(time.Second, func() { _ = c.SetSpeed(10) })
		until := c.Now().Add(time.Minute)
		if err := c.SleepUntil(t.Context(), until); err != nil || c.Now().Sub(until) > time.Second {
			t.Errorf("woke %s late: %v", c.Now().Sub(until), err)
		}
	})
}
