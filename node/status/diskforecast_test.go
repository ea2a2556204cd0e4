package status

import (
	"fmt"
	"testing"

	"truceline/node/alert"
)

// Would catch a forecast that a deletion, a burst or a larger disk misleads, and one from too few samples.
func TestDiskForecast(t *testing.T) {
	t.Parallel()
	const gib = 1 << 30
	for _, c := range []struct {
		name    string
		hours   int
		usedGiB func(hour int) int
		want    string
	}{
		{"less than a day", 23, func(h int) int { return h }, "unknown"},
		{"one day", 24, func(h int) int { return h }, "40 days"},
		{"constant", 200, func(int) int { return 7 }, "never"},
		{"shrinking", 200, func(h int) int { return 500 - h }, "never"},
		{"a large deletion", 168, func(h int) int { return 500 + h - h/100*400 }, "40 days"},
		{"one burst in a week", 168, func(h int) int { return h / 100 * 168 }, "40 days"},
		{"growth that stopped over a week ago", 400, func(h int) int { return min(h, 200) }, "never"},
	} {
		var h DiskHistory
		for hour := range c.hours + 1 {
			total := uint64(1000+hour/50*1000) * gib // the disk is enlarged repeatedly
			h.Record(at(3600*float64(hour)), Disk{Free: total - uint64(c.usedGiB(hour))*gib, Total: total})
		}
		got := "unknown"
		if f := h.Forecast(Disk{Free: 960 * gib}); f != nil && f.DaysLeft != nil {
			got = fmt.Sprintf("%.0f days", *f.DaysLeft)
		} else if f != nil {
			got = "never"
		}
		if got != c.want {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}

// Would catch an alarm that comes late, flaps while the free space fluctuates, or outlasts its remedy.
func TestDiskAlarmComesOnceThirtyDaysAhead(t *testing.T) {
	t.Parallel()
	const perHour, fullAtHour = 20 << 20, 60 * 24
	var h DiskHistory
	s := healthy()
	alarm := func(hour int, d Disk) bool {
		h.Record(at(3600*float64(hour)), d)
		s.Disk, s.DiskForecast = d, h.Forecast(d)
		all := Conditions(s, noon)
		return len(all) == 1 && all[0].Kind == alert.DiskFilling
	}
	var changes []int
	for hour := range 40 * 24 {
		free := uint64(fullAtHour-hour+hour%5) * perHour
		if alarm(hour, Disk{Free: free, Total: 100 << 30}) != (len(changes)%2 == 1) {
			changes = append(changes, hour)
		}
	}
	if len(changes) != 1 || changes[0] < 27*24 || changes[0] > 30*24 {
		t.Errorf("the alarm changed at hours %v; the disk is full at hour %d", changes, fullAtHour)
	}
	if alarm(40*24, Disk{Free: s.Disk.Free + 100<<30, Total: 200 << 30}) {
		t.Error("the alarm persists on a larger disk")
	}
}
