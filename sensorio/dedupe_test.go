package sensorio

import (
	"testing"
	"time"

	"truceline/treaty"
)

// Would catch a second shot that is dropped because the sensor was started again and counts from 1 again; and a first
// one that is taken for a second because it comes again, or with its time put right; so is the second, also when the
// first is forgotten.
func TestNumbersBeginAgain(t *testing.T) {
	u := newDedupe(10 * time.Minute)
	for i, c := range []struct {
		recv  time.Duration // from the arrival of the first shot to now
		after time.Duration // from the first shot to what the sensor says now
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
		if got := u.again(&d, treaty.Time(1e18).Add(3*time.Minute+c.recv), 0); got != c.again {
			t.Errorf("%d: number 1, %s after the first: taken for one that came before: %v", i, c.after, got)
		}
	}
}

// A sensor is set up elsewhere and counts from 1 again. Would catch its first status taken for a duplicate: it would
// then seem to be on the move, and no judgement would rest on it.
func TestStatusAfterNumbersBeginAgain(t *testing.T) {
	u := newDedupe(10 * time.Minute)
	for i, c := range []struct {
		after     time.Duration // the first status
		duplicate bool
	}{{0, false}, {0, true}, {5 * time.Minute, false}, {5 * time.Minute, true}} {
		d := detection(1)
		d.Arrival, d.Status = nil, &treaty.SensorStatus{System: "OK"}
		d.Time.Value = d.Time.Value.Add(c.after)
		if got := u.again(&d, d.Time.Value, 0); got != c.duplicate {
			t.Errorf("%d: status number 1, %s after the first: duplicate is %v", i, c.after, got)
		}
	}
}
