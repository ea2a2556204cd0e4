package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"runtime/metrics"
	"sync"
	"time"

	"truceline/sensorio"
	"truceline/treaty"
)

// SoakConfig sets the load and duration of a soak test. Time is virtual: the sensors' clock advances as fast as the
// detections are processed.
type SoakConfig struct {
	Hours      int
	Nations    int
	Sensors    int // total for all nations
	Detections int // total for all nations and hours
	Dir        string
	// Progress, if not nil, is called with the number of detections that the nodes have acknowledged.
	Progress func(done int64)
}

// The limits of a soak test: one week, with four times the sensors and detections of the design load.
const (
	maxSoakHours      = 7 * 24
	maxSoakSensors    = 40_000
	maxSoakDetections = 84_000_000
)

// Validate returns an error that lists every field that is out of range.
func (c SoakConfig) Validate() error {
	var errs []error
	for _, x := range []struct {
		name         string
		v, low, high int
	}{
		{"hours", c.Hours, 1, maxSoakHours},
		{"nations", c.Nations, treaty.MinNations, treaty.MaxNations},
		{"sensors", c.Sensors, c.Nations, maxSoakSensors},
		// Each hour needs at least one status per sensor and one arrival per nation.
		{"detections", c.Detections, (c.Sensors + c.Nations) * c.Hours, maxSoakDetections},
	} {
		if x.v < x.low || x.v > x.high {
			errs = append(errs, fmt.Errorf("%s: %d is not %d to %d", x.name, x.v, x.low, x.high))
		}
	}
	return errors.Join(errs...)
}

// SoakHour holds the totals of all nations for one virtual hour.
type SoakHour struct {
	Hour       int `json:"hour"`
	Detections int `json:"detections"` // sealed, revealed, and read back from disk
	Seals      int `json:"seals"`
	// Live is the peak live heap, and Resident the peak resident memory of the process.
	Live     uint64 `json:"live_bytes"`
	Resident uint64 `json:"resident_bytes"`
	// Disk is the size of the raw logs at the end of the hour, and Batches the size of the hour's batches.
	Disk    int64         `json:"disk_bytes"`
	Batches int64         `json:"batch_bytes"`
	Took    time.Duration `json:"took_ns"`
}

// Soak is the result of a soak test.
type Soak struct {
	Hours []SoakHour `json:"hours"`
	Sent  int        `json:"sent"`  // distinct detections sent
	Again int        `json:"again"` // detections sent again, as after a missed acknowledgement
	Lost  int        `json:"lost"`  // detections that are in no batch
	Twice int        `json:"twice"` // detections that were sealed more than once
	Grows bool       `json:"grows"` // the live heap kept growing
}

// Good reports whether no detection was lost or duplicated, and memory use stayed flat.
func (s *Soak) Good() bool { return s.Lost == 0 && s.Twice == 0 && !s.Grows }

// RunSoak posts a busy line's detections to a network of real nodes, with real disk syncs. It reads the revealed
// batches back from disk, and accounts for every detection. It passes the totals of every virtual hour to
// the callback. The nodes judge nothing, because the detections belong to no event.
//
// All nodes restart once, at a moment when they have detections that are acknowledged but not sealed. The restart is in
// the first third of the run, so that the memory it needs does not count as growth.
func RunSoak(ctx context.Context, cfg SoakConfig, each func(SoakHour)) (out Soak, err error) {
	if err := cfg.Validate(); err != nil {
		return out, err
	}
	dir, err := os.MkdirTemp(cfg.Dir, "soak-")
	if err != nil {
		return out, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	r := &soakRun{SoakConfig: cfg, soakSensors: soakSensors{sensors: cfg.Sensors}}
	if r.net, err = foundNetwork(dir, cfg.Nations); err != nil {
		return out, err
	}
	if r.clock, err = sensorio.NewClock(time.Now(), soakBegin, leastSpeed); err != nil {
		return out, err
	}
	ctx, r.fail = context.WithCancelCause(ctx)
	defer r.fail(nil)
	if err := r.start(ctx); err != nil {
		return out, err
	}
	defer func() { r.stop() }()
	for h := range cfg.Hours {
		hour, begin := SoakHour{Hour: h + 1}, time.Now()
		stop := hour.watch()
		err := r.hour(ctx, &hour)
		stop()
		if hour.Took = time.Since(begin); err != nil {
			return out, fmt.Errorf("virtual hour %d: %w", h+1, cmp.Or(context.Cause(ctx), err))
		}
		out.Hours = append(out.Hours, hour)
		each(hour)
	}
	out.Sent, out.Again, out.Twice, out.Lost, out.Grows = r.sent, r.again, r.twice, r.sent-r.distinct, grows(out.Hours)
	return out, nil
}

// soakBegin is the start of virtual time. It is far from the real time, so that any use of the real clock shows.
var soakBegin = treaty.TimeOf(time.Date(2031, 3, 1, 0, 0, 0, 0, time.UTC))

// grows reports whether the peak live heap in the last third of the hours exceeds that in the middle third by more than
// a sixth, plus 16 MiB for garbage collector noise. The first third is ignored, because it fills the caches.
func grows(hours []SoakHour) bool {
	most := func(hours []SoakHour) (n uint64) {
		for _, h := range hours {
			n = max(n, h.Live)
		}
		return n
	}
	third := len(hours) / 3
	if third < 2 { // the nodes hold two hours of evidence
		return false
	}
	before, last := most(hours[len(hours)-2*third:len(hours)-third]), most(hours[len(hours)-third:])
	return last > before+before/6+16<<20
}

// watch records the peak memory use in h every 50 ms, until the returned function is called.
func (h *SoakHour) watch() (stop func()) {
	done := make(chan struct{})
	var wg sync.WaitGroup
	wg.Go(func() {
		t := time.NewTicker(50 * time.Millisecond)
		defer t.Stop()
		for {
			s := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
			metrics.Read(s)
			resident, _, _ := memoryOf(os.Getpid()) // 0 without /proc
			h.Live, h.Resident = max(h.Live, s[0].Value.Uint64()), max(h.Resident, resident)
			select {
			case <-t.C:
			case <-done:
				return
			}
		}
	})
	return func() { close(done); wg.Wait() }
}
