package bench

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"runtime/metrics"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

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
	// Progress, if not nil, is called periodically with the number of detections sealed so far.
	Progress func(sealed int64)
	Log      *slog.Logger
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
	Detections int `json:"detections"` // sealed, written to disk and read back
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

// RunSoak passes a busy line's detections through every nation's raw log, intake and sealer, with real disk syncs. It
// reads the sealed batches back and accounts for every detection. It passes the totals of every virtual hour to the
// callback.
//
// Every nation restarts once, at a moment when it has detections that are acknowledged but not sealed. The restart is
// in the first third of the run, so that the memory it needs does not count as growth.
func RunSoak(ctx context.Context, cfg SoakConfig, each func(SoakHour)) (out Soak, err error) {
	if err := cfg.Validate(); err != nil {
		return out, err
	}
	dir, err := os.MkdirTemp(cfg.Dir, "soak-")
	if err != nil {
		return out, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	made, err := foundNetwork(dir, cfg.Nations)
	if err != nil {
		return out, err
	}
	net := made.Net
	var sealed atomic.Int64
	var lines []*soakNode
	defer func() {
		for _, l := range lines {
			err = errors.Join(err, l.close())
		}
	}()
	for i := range net.Accord.Members {
		l, err := newSoakNode(cfg, net, i, filepath.Join(dir, string(net.Accord.Members[i].Nation)))
		if err != nil {
			return out, err
		}
		l.sealed = &sealed
		lines = append(lines, l)
	}
	for h := range cfg.Hours {
		hour := SoakHour{Hour: h + 1}
		begin := time.Now()
		stop := hour.watch(func() {
			if cfg.Progress != nil {
				cfg.Progress(sealed.Load())
			}
		})
		errs := make([]error, len(lines))
		var wg sync.WaitGroup
		for i, l := range lines {
			wg.Go(func() { errs[i] = l.hour(ctx, h, h == max(0, cfg.Hours/3-1)) })
		}
		wg.Wait()
		stop()
		hour.Took = time.Since(begin)
		if err := errors.Join(errs...); err != nil {
			return out, fmt.Errorf("virtual hour %d: %w", h+1, err)
		}
		for _, l := range lines {
			hour.Detections, hour.Seals = hour.Detections+l.kept, hour.Seals+l.seals
			hour.Disk, hour.Batches = hour.Disk+l.raw.Usage().RawBytes, hour.Batches+l.bytes
		}
		out.Hours = append(out.Hours, hour)
		each(hour)
	}
	for _, l := range lines {
		out.Sent, out.Again, out.Twice = out.Sent+l.sent, out.Again+l.again, out.Twice+l.twice
		out.Lost += l.sent - l.seen.count()
	}
	out.Grows = grows(out.Hours)
	return out, nil
}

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
	if third == 0 {
		return false
	}
	before, last := most(hours[len(hours)-2*third:len(hours)-third]), most(hours[len(hours)-third:])
	return last > before+before/6+16<<20
}

// watch records the peak memory use in h, and calls `tick`. It does both every 50 ms, until the returned function is
// called.
func (h *SoakHour) watch(tick func()) (stop func()) {
	done := make(chan struct{})
	var wg sync.WaitGroup
	wg.Go(func() {
		t := time.NewTicker(50 * time.Millisecond)
		defer t.Stop()
		for {
			s := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
			metrics.Read(s)
			h.Live, h.Resident = max(h.Live, s[0].Value.Uint64()), max(h.Resident, resident())
			tick()
			select {
			case <-t.C:
			case <-done:
				return
			}
		}
	})
	return func() { close(done); wg.Wait() }
}

// resident returns this process's resident memory in bytes, or 0 if /proc does not provide it.
func resident() uint64 {
	b, err := os.ReadFile("/proc/self/status")
	if err != nil {
		return 0
	}
	for l := range strings.Lines(string(b)) {
		var kb uint64
		if n, _ := fmt.Sscanf(l, "VmRSS: %d kB", &kb); n == 1 {
			return kb << 10
		}
	}
	return 0
}

// bitSet is a set of small non-negative integers.
type bitSet []uint64

// add inserts n, and reports whether it was absent before.
func (b *bitSet) add(n int) bool {
	if need := n/64 + 1; need > len(*b) {
		*b = slices.Grow(*b, need-len(*b))[:need]
	}
	was := (*b)[n/64]>>(n%64)&1 == 1
	(*b)[n/64] |= 1 << (n % 64)
	return !was
}

func (b bitSet) count() (n int) {
	for _, w := range b {
		for ; w != 0; w &= w - 1 {
			n++
		}
	}
	return n
}
