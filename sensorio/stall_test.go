package sensorio

import (
	"context"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"truceline/internal/sleep"
	"truceline/sensorio/rawlog"
	"truceline/treaty"
)

// steadySource is a source that delivers a line at a fixed interval.
type steadySource struct {
	feed
	every time.Duration
}

func (p *steadySource) Read(ctx context.Context) (Raw, Ack, error) {
	if p.next > 0 {
		if !sleep.For(ctx, p.every) {
			return Raw{}, nil, ctx.Err()
		}
	}
	return p.feed.Read(ctx)
}

func smallLog(t *testing.T, fs vfs.FS) *rawlog.Log {
	t.Helper()
	l, err := rawlog.Open(rawlog.Config{
		FS: fs, Dir: "raw", SegmentBytes: 8192, MaxBytes: 64 << 10,
		Log: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		t.Fatal(err)
	}
	return l
}

// none is a decoder that yields no detections, like a radar whose reports are all skipped.
type none struct{ NDJSON }

func (n none) Decode(r Raw) ([]treaty.Detection, error) {
	if len(r.Bytes) > 4000 {
		return nil, nil
	}
	return n.NDJSON.Decode(r)
}

// Would catch a duplicate filter that keeps the raw log from being trimmed, which would stall all sources forever. That
// could happen if no detection follows for hours, or if a flood fills the log within the filter's window.
func TestMemoryGivesWay(t *testing.T) {
	for _, every := range []time.Duration{time.Minute, time.Microsecond} {
		synctest.Test(t, func(t *testing.T) {
			s, f := &sealing{}, &steadySource{every: every}
			f.lines = append(f.lines, line(t, detection(1)))
			const n = 1000
			for range n {
				f.lines = append(f.lines, make([]byte, 4096))
			}
			l := smallLog(t, vfs.NewMem())
			in := intake(t, l, s.hand, nil, SourceConfig{ID: "a", Source: f, Decoder: none{}, QueueMessages: 4})
			if err := run(t, in, func() {
				s.seal(t, in, 1)
				time.Sleep((n + 10) * every)
			}); err != nil {
				t.Fatal(err)
			}
			if len(f.acked) != n+1 {
				t.Errorf("one each %s: %d of %d messages were kept: %+v", every, len(f.acked), n+1, in.Stats())
			}
			if c := l.Checkpoint(); every == time.Minute && l.End()-c.Recent > 8192 {
				t.Errorf("the next start reads %d bytes again", l.End()-c.Recent)
			}
		})
	}
}

// crowded is a disk that nothing but the raw log fills.
type crowded struct {
	vfs.FS
	size uint64
}

func (c crowded) GetDiskUsage(dir string) (u vfs.DiskUsage, err error) {
	names, err := c.List(dir)
	for _, name := range names {
		if info, err := c.Stat(c.PathJoin(dir, name)); err == nil {
			u.UsedBytes += uint64(info.Size())
		}
	}
	u.AvailBytes = c.size - min(u.UsedBytes, c.size)
	return u, err
}

// Like TestMemoryGivesWay, but the disk is full rather than the log. Would catch a node that stops receiving forever
// because its fully sealed raw log fills the disk.
func TestMemoryGivesWayToTheDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, f := &sealing{}, &steadySource{every: time.Microsecond}
		f.lines = append(f.lines, line(t, detection(1)))
		const n = 400
		for range n {
			f.lines = append(f.lines, make([]byte, 64<<10))
		}
		l, err := rawlog.Open(rawlog.Config{
			FS: crowded{vfs.NewMem(), 16 << 20}, Dir: "raw", SegmentBytes: 1 << 20,
			MinFree: 8 << 20, Log: slog.New(slog.DiscardHandler),
		})
		if err != nil {
			t.Fatal(err)
		}
		in := intake(t, l, s.hand, nil, SourceConfig{ID: "a", Source: f, Decoder: none{}, QueueMessages: 4})
		if err := run(t, in, func() {
			s.seal(t, in, 1)
			time.Sleep(time.Minute)
		}); err != nil {
			t.Fatal(err)
		}
		if len(f.acked) != n+1 {
			t.Errorf("%d of %d messages were kept: %+v", len(f.acked), n+1, in.Stats())
		}
	})
}

// Would catch sources that keep waiting for room in the raw log after the last seal has freed it, because they retried
// before the checkpoint was stored.
func TestRoomAfterTheLastSeal(t *testing.T) {
	fs := errorfs.Wrap(vfs.NewMem(), errorfs.InjectorFunc(func(op errorfs.Op) error {
		if op.Kind == errorfs.OpFileWrite && strings.Contains(op.Path, "checkpoint") {
			time.Sleep(5 * time.Millisecond) // simulate a slow disk
		}
		return nil
	}))
	s, f := &sealing{}, &feed{}
	const n = 600
	for i := range n {
		f.lines = append(f.lines, line(t, detection(i)))
	}
	in := intake(t, smallLog(t, fs), s.hand, func(c *IntakeConfig) {
		c.Dedupe = 1
	}, SourceConfig{ID: "a", Source: f, Decoder: NDJSON{}, QueueMessages: 8})
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- in.Run(ctx) }()
	kept := func() uint64 { return in.Stats().Sources[0].Kept }
	for end := time.Now().Add(10 * time.Second); kept() < n && time.Now().Before(end); time.Sleep(20 * time.Millisecond) {
		s.seal(t, in, n)
	}
	if kept() < n {
		t.Errorf("%d of %d messages were kept: %+v", kept(), n, in.Stats())
	}
	cancel()
	if err := <-done; err != nil {
		t.Error(err)
	}
}

// Would catch a shot that waits for the end of another source's flood before it is handed over.
func TestShotInAFlood(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, f := &sealing{}, &feed{}
		f.lines = append(f.lines, line(t, detection(1)))
		for range 5_000 {
			f.lines = append(f.lines, []byte("{rubbish"))
		}
		start := time.Now()
		var after time.Duration
		in := intake(t, openLog(t, vfs.NewMem()), func(ctx context.Context, ds []treaty.Detection) error {
			after = time.Since(start)
			return s.hand(ctx, ds)
		}, nil, SourceConfig{ID: "a", Source: f, Decoder: slow{}})
		if err := run(t, in, func() { time.Sleep(time.Hour) }); err != nil {
			t.Fatal(err)
		}
		if after > time.Second || len(s.open) != 1 {
			t.Errorf("%d detections were handed over after %s", len(s.open), after)
		}
	})
}

// slow takes a millisecond for each message.
type slow struct{ NDJSON }

func (s slow) Decode(r Raw) ([]treaty.Detection, error) {
	time.Sleep(time.Millisecond)
	return s.NDJSON.Decode(r)
}

// broken is a decoder with a bug.
type broken struct{ NDJSON }

func (b broken) Decode(r Raw) ([]treaty.Detection, error) {
	_ = r.Bytes[1]
	return b.NDJSON.Decode(r)
}

// Would catch a decoder's panic that crashes the node, and does so at each start because the message is in the raw log.
func TestDecoderBreaks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, l := &sealing{}, openLog(t, vfs.NewMem())
		f := &feed{lines: [][]byte{{'x'}, line(t, detection(1))}}
		if err := run(t, intake(t, l, s.hand, nil, SourceConfig{ID: "a", Source: f, Decoder: broken{}}), func() {}); err != nil {
			t.Fatal(err)
		}
		var reasons []string
		if err := l.Letters(func(m rawlog.Letter) error { reasons = append(reasons, m.Reason); return nil }); err != nil {
			t.Fatal(err)
		}
		if len(s.open) != 1 || len(reasons) != 1 || !strings.Contains(reasons[0], "index out of range") {
			t.Errorf("%d detections, dead letters %q", len(s.open), reasons)
		}
	})
}
