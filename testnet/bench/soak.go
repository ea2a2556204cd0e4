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

// SoakConfig is a busy line and how long it is watched. Time is virtual: the sensors' clock goes as fast as the work is
// done.
type SoakConfig struct {
	Hours      int
	Nations    int
	Sensors    int // of all nations together
	Detections int // of all nations over all hours
	Dir        string
	// Progress is called now and then with the detections that are sealed; it may be nil.
	Progress func(sealed int64)
	Log      *slog.Logger
}

// Limits of a soak: a week of four times the line that it is meant for.
const (
	maxSoakHours      = 7 * 24
	maxSoakSensors    = 40_000
	maxSoakDetections = 84_000_000
)

// Validate reports all problems.
func (c SoakConfig) Validate() error {
	var errs []error
	for _, x := range []struct {
		name         string
		v, low, high int
	}{
		{"hours", c.Hours, 1, maxSoakHours},
		{"nations", c.Nations, treaty.MinNations, treaty.MaxNations},
		{"sensors", c.Sensors, c.Nations, maxSoakSensors},
		// At least a status of each sensor and hour, and a shot.
		{"detections", c.Detections, (c.Sensors + c.Nations) * c.Hours, maxSoakDetections},
	} {
		if x.v < x.low || x.v > x.high {
			errs = append(errs, fmt.Errorf("%s: %d is not %d to %d", x.name, x.v, x.low, x.high))
		}
	}
	return errors.Join(errs...)
}

// SoakHour is what one virtual hour took, all nations together.
type SoakHour struct {
	Hour       int `json:"hour"`
	Detections int `json:"detections"` // sealed, on the disk, and read back from there
	Seals      int `json:"seals"`
	// Live is the most that the garbage collector left, Resident the most memory that the process had.
	Live     uint64 `json:"live_bytes"`
	Resident uint64 `json:"resident_bytes"`
	// Disk is what the raw logs hold at the hour's end, Batches what the hour's batches took.
	Disk    int64         `json:"disk_bytes"`
	Batches int64         `json:"batch_bytes"`
	Took    time.Duration `json:"took_ns"`
}

// Soak is the outcome.
type Soak struct {
	Hours []SoakHour `json:"hours"`
	Sent  int        `json:"sent"`  // detections, each counted once
	Again int        `json:"again"` // of them sent a second time, as sensors do that missed an acknowledgement
	Lost  int        `json:"lost"`  // not in any batch
	Twice int        `json:"twice"` // in two, or twice in one
	Grows bool       `json:"grows"` // memory does
}

// Good reports whether nothing was lost, nothing came twice, and memory stayed flat.
func (s *Soak) Good() bool { return s.Lost == 0 && s.Twice == 0 && !s.Grows }

// RunSoak takes a day of a busy line through every nation's raw log, intake and sealer, with all their syncs, and calls
// each with every hour that is done. What was sealed is read back from the disk and counted one by one. Once
// every nation stops with detections that are acknowledged and not sealed, and starts again: in the first third of the
// time, as a start takes memory of its own (grows).
func RunSoak(ctx context.Context, cfg SoakConfig, each func(SoakHour)) (out Soak, err error) {
	if err := cfg.Validate(); err != nil {
		return out, err
	}
	dir, err := os.MkdirTemp(cfg.Dir, "soak-")
	if err != nil {
		return out, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	made, err := found(dir, cfg.Nations)
	if err != nil {
		return out, err
	}
	net := made.Net
	var sealed atomic.Int64
	var lines []*soakLine
	defer func() {
		for _, l := range lines {
			err = errors.Join(err, l.close())
		}
	}()
	for i := range net.Accord.Members {
		l, err := newSoakLine(cfg, net, i, filepath.Join(dir, string(net.Accord.Members[i].Nation)))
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

// grows compares the last third of the hours with the one before it, as all hours are alike: a sixth more, and 16 MiB
// for the collector's whims. The first third fills caches.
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

// watch notes the most memory until stop returns, and calls tick every now and then.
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

// resident is this process's memory, 0 where the system does not say it in Linux's way.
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

// bits is a set of small numbers.
type bits []uint64

// add reports whether n is new.
func (b *bits) add(n int) bool {
	if need := n/64 + 1; need > len(*b) {
		*b = slices.Grow(*b, need-len(*b))[:need]
	}
	was := (*b)[n/64]>>(n%64)&1 == 1
	(*b)[n/64] |= 1 << (n % 64)
	return !was
}

func (b bits) count() (n int) {
	for _, w := range b {
		for ; w != 0; w &= w - 1 {
			n++
		}
	}
	return n
}
