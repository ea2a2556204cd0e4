package picker

import (
	"errors"
	"fmt"
	"math"
	"time"
)

// Config holds the picker's settings for one channel.
type Config struct {
	// Rate is samples per second, 1 to 200,000.
	Rate float64
	// Low and High are the corner frequencies of the band-pass filter, in Hz. Low must be positive. High is at most
	// 0.45 times Rate, or 0 for no upper corner.
	Low, High float64
	// `Short` and `Long` are the time constants of the short-term and long-term averages of energy (STA and LTA). After
	// a channel starts, no onset is picked until one long time constant has passed.
	Short, Long time.Duration
	// `On` is the ratio of the short-term to the long-term average of energy at which the picker triggers. The picker
	// can trigger again only after the ratio has fallen below `Off`.
	On, Off float64
	// The exact onset is searched for in a period that begins `Before` earlier than a trigger, and ends `After` later.
	// A pick is emitted at the end of that period.
	Before, After time.Duration
	// Dead is the dead time: the minimum time between two triggers. It must not be shorter than `After`.
	Dead time.Duration
}

// Seismic returns the settings for explosions at 10 to 200 km from short-period seismometers. They follow Dando et al.
// (Nature 2023): P waves are sought between 6 and 16 Hz, with short-term and long-term averages over 0.3 and 3 s.
func Seismic(rate float64) Config {
	return Config{
		Rate: rate, Low: 6, High: min(16, 0.45*rate), Short: 300 * time.Millisecond, Long: 3 * time.Second, On: 5,
		Off:    2,
		Before: 1500 * time.Millisecond, After: 700 * time.Millisecond, Dead: time.Second,
	}
}

// Infrasound returns the settings for explosions at 50 to 500 km, in the band of 0.5 to 5 Hz.
func Infrasound(rate float64) Config {
	return Config{
		Rate: rate, Low: 0.5, High: min(5, 0.45*rate), Short: 2 * time.Second, Long: 40 * time.Second, On: 4, Off: 2,
		Before: 8 * time.Second, After: 5 * time.Second, Dead: 8 * time.Second,
	}
}

// Acoustic returns the settings for shots and bursts within a few kilometres of a microphone, above 150 Hz.
func Acoustic(rate float64) Config {
	return Config{
		Rate: rate, Low: 150, High: min(3000, 0.45*rate), Short: 4 * time.Millisecond, Long: 250 * time.Millisecond,
		On: 8, Off: 3,
		Before: 30 * time.Millisecond, After: 12 * time.Millisecond, Dead: 40 * time.Millisecond,
	}
}

const (
	maxRate = 200_000
	// maxWindow bounds the number of samples that are searched around a trigger (Config.Before plus Config.After). That
	// limits the memory of a channel to 256 KiB.
	maxWindow = 1 << 15
	minSide   = 8 // minimum number of samples on each side of an onset
)

// Validate reports all problems.
func (c Config) Validate() error {
	var errs []error
	bad := func(format string, args ...any) { errs = append(errs, fmt.Errorf("picker: "+format, args...)) }
	if !(c.Rate >= 1 && c.Rate <= maxRate) {
		bad("a rate of %v Hz, must be 1 to %d", c.Rate, maxRate)
		return errors.Join(errs...)
	}
	if !(c.Low > 0 && c.Low < 0.45*c.Rate) || math.IsNaN(c.High) ||
		c.High != 0 && !(c.High > c.Low && c.High <= 0.45*c.Rate) {
		bad("the band of %v to %v Hz: 0 < low < high <= 0.45 of the rate", c.Low, c.High)
	}
	if c.Short <= 0 || c.samples(c.Short) < 1 || c.Long < 4*c.Short || c.Long > time.Hour {
		bad("averages over %s and %s: the short one takes a sample at least, the long one four of the short and at most an hour", c.Short, c.Long)
	}
	if !(c.On > c.Off && c.Off >= 1 && c.On <= 1e6) {
		bad("ratios %v on, %v off: 1 <= off < on", c.On, c.Off)
	}
	if b, a := c.samples(c.Before), c.samples(c.After); b < minSide || a < minSide || b+a > maxWindow {
		bad("%s before and %s after a trigger are %d and %d samples: at least %d each, together at most %d", c.Before,
			c.After, b, a, minSide, maxWindow)
	}
	if c.Dead < c.After || c.Dead > time.Hour {
		bad("a dead time of %s: at least %s (after), at most an hour", c.Dead, c.After)
	}
	return errors.Join(errs...)
}

// samples returns d as a whole number of samples.
func (c Config) samples(d time.Duration) int {
	return int(math.Round(min(max(d.Seconds()*c.Rate, 0), 1<<40)))
}
