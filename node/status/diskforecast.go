package status

import (
	"slices"
	"time"
)

// DiskForecast predicts when the data folder's file system will be full.
type DiskForecast struct {
	// GrowthPerDay is the daily increase of the used space, in bytes, whichever program causes it.
	GrowthPerDay int64 `json:"growth_bytes_per_day"`
	// DaysLeft is nil if the used space does not grow.
	DaysLeft *float64 `json:"days_left,omitempty"`
}

const (
	oneDay         = 24 * time.Hour
	sampleInterval = time.Hour
	forecastWindow = 7 * oneDay
)

// DiskHistory holds hourly samples of a disk's usage for one week. The zero value is empty.
type DiskHistory struct {
	Samples  []DiskSample `json:"samples"`
	daysLeft float64      // the result of the previous forecast
}

// DiskSample is one measurement. It records used bytes, not free ones, so that it stays valid if the disk is enlarged.
type DiskSample struct {
	At   time.Time `json:"at"`
	Used int64     `json:"used"`
}

// Record adds a sample if one is due, and reports whether it did.
func (h *DiskHistory) Record(now time.Time, d Disk) bool {
	h.Samples = slices.DeleteFunc(h.Samples, func(s DiskSample) bool {
		// samples lie in the future if the clock was set back
		return s.At.After(now) || now.Sub(s.At) > forecastWindow+sampleInterval
	})
	if n := len(h.Samples); n > 0 && now.Sub(h.Samples[n-1].At) < sampleInterval {
		return false
	}
	h.Samples = append(h.Samples, DiskSample{At: now, Used: int64(d.Total) - int64(d.Free)})
	return true
}

// Forecast extrapolates the history, or returns nil if it spans less than a day.
func (h *DiskHistory) Forecast(d Disk) *DiskForecast {
	growth, ok := h.growthPerDay()
	if !ok {
		return nil
	}
	f := &DiskForecast{GrowthPerDay: growth}
	if growth <= 0 {
		return f
	}
	// The database's compactions make the free space fluctuate. Ignore a gain of up to 10 %, so that the alarm does not
	// turn on and off repeatedly.
	if days := float64(d.Free) / float64(growth); days < h.daysLeft || days > 1.1*h.daysLeft {
		h.daysLeft = days
	}
	f.DaysLeft = new(h.daysLeft)
	return f
}

// growthPerDay returns the larger of the mean and the median daily growth. The mean alone would hide growth for a week
// after a large deletion, and the median alone would miss growth that comes in bursts.
func (h *DiskHistory) growthPerDay() (growth int64, ok bool) {
	rate := func(from, to DiskSample) int64 {
		return int64(float64(to.Used-from.Used) / (float64(to.At.Sub(from.At)) / float64(oneDay)))
	}
	var daily []int64
	for i, from := range h.Samples {
		later := h.Samples[i:]
		if k := slices.IndexFunc(later, func(s DiskSample) bool { return s.At.Sub(from.At) >= oneDay }); k >= 0 {
			daily = append(daily, rate(from, later[k]))
		}
	}
	if len(daily) == 0 {
		return 0, false
	}
	slices.Sort(daily)
	return max(daily[len(daily)/2], rate(h.Samples[0], h.Samples[len(h.Samples)-1])), true
}
