package sensorio

import (
	"testing"
	"time"

	"truceline/treaty"
)

// Would catch a new shot that is dropped as a duplicate because its sensor restarted and reused an id. Would also catch
// a resent shot, with the same or a corrected time, that counts as new, even after an older shot with its id has
// expired.
func TestNumbersBeginAgain(t *testing.T) {
	u := newDedupe(10 * time.Minute)
	for i, c := range []struct {
		recv  time.Duration // from the arrival of the first shot to now
		after time.Duration // from the first shot to the reported time of this one
		again bool
	}{
		{0, 0, false},
		{0, 0, true},
		{0, 200 * time.Millisecond, true},
		{2 * time.Minute, 2 * time.Minute, false},
		{2 * time.Minute, 2 * time.Minute, true},
		{2 * time.Minute, 2*time.Minute + 200*time.Millisecond, true},
		{2 * time.Minute, 0, true},
		{11 * time.Minute, 2 * time.Minute, true},
		{13 * time.Minute, 2 * time.Minute, false},
	} {
		d := detection(1)
		d.Time.Value = d.Time.Value.Add(c.after)
		if got := u.isDuplicate(&d, treaty.Time(1e18).Add(3*time.Minute+c.recv), 0); got != c.again {
			t.Errorf("%d: number 1, %s after the first: taken for one that came before: %v", i, c.after, got)
		}
	}
}

// A sensor is set up elsewhere, and restarts its ids at 1. Would catch its first status being dropped as a duplicate:
// the sensor would then seem to be moving, and no judgement would use it.
func TestStatusAfterNumbersBeginAgain(t *testing.T) {
	u := newDedupe(10 * time.Minute)
	for i, c := range []struct {
		after     time.Duration // time since the first status
		duplicate bool
	}{{0, false}, {0, true}, {5 * time.Minute, false}, {5 * time.Minute, true}} {
		d := detection(1)
		d.Arrival, d.Status = nil, &treaty.SensorStatus{System: "OK"}
		d.Time.Value = d.Time.Value.Add(c.after)
		if got := u.isDuplicate(&d, d.Time.Value, 0); got != c.duplicate {
			t.Errorf("%d: status number 1, %s after the first: duplicate is %v", i, c.after, got)
		}
	}
}
