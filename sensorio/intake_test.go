package sensorio

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
	"github.com/prometheus/client_golang/prometheus"

	"truceline/internal/fullset"
	"truceline/sensorio/ndjson"
	"truceline/sensorio/rawlog"
	"truceline/treaty"
)

func detection(i int) treaty.Detection {
	return treaty.Detection{
		Sensor: "acoustic:1", NativeID: fmt.Sprint(i), Modality: treaty.ModalityAcoustic, Mode: treaty.ModeTest,
		Time: treaty.TimeQuantity{Value: treaty.Time(1e17 + i), SigmaNs: 1000}, TimeSource: treaty.TimeGNSS,
		Pose:  treaty.Pose{Position: treaty.Position{LatE7: 48e7, LonE7: 37e7}, SigmaMm: 1000},
		Class: treaty.ClassShot, Confidence: 500_000, Trust: treaty.TrustManual,
		Arrival: &treaty.Arrival{Phase: treaty.PhaseUnknown},
	}
}

func line(t testing.TB, d treaty.Detection) []byte {
	t.Helper()
	b, err := ndjson.Encode(&d)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// feed is a source of lines that a test supplies. It records which were acknowledged.
type feed struct {
	lines [][]byte
	next  int
	mu    sync.Mutex
	acked []string
	nacks int
}

func (f *feed) Connect(context.Context) error { return nil }
func (f *feed) Close() error                  { return nil }

func (f *feed) Read(context.Context) (Raw, Ack, error) {
	if f.next == len(f.lines) {
		return Raw{}, nil, ErrEnd
	}
	b := f.lines[f.next]
	f.next++
	return Raw{MediaType: MediaNDJSON, Bytes: b}, func(_ context.Context, err error) error {
		f.mu.Lock()
		defer f.mu.Unlock()
		if err == nil {
			f.acked = append(f.acked, string(b))
		} else {
			f.nacks++
		}
		return nil
	}, nil
}

// sealing stands in for the node: it collects handed-over detections into batches, and calls Intake.Sealed.
type sealing struct {
	mu   sync.Mutex
	open []treaty.Detection
	kept [][]treaty.Detection
}

func (s *sealing) hand(_ context.Context, ds []treaty.Detection) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.open = append(s.open, ds...)
	return nil
}

// seal seals up to n detections as one batch.
func (s *sealing) seal(t testing.TB, in *Intake, n int) bool {
	s.mu.Lock()
	n = min(n, len(s.open))
	if n == 0 {
		s.mu.Unlock()
		return false
	}
	batch := slices.Clone(s.open[:n])
	s.open = slices.Delete(s.open, 0, n)
	s.kept = append(s.kept, batch)
	s.mu.Unlock()
	if err := in.Sealed(batch); err != nil {
		t.Fatal(err)
	}
	return true
}

func openLog(t testing.TB, fs vfs.FS) *rawlog.Log {
	t.Helper()
	l, err := rawlog.Open(rawlog.Config{
		FS: fs, Dir: "raw", SegmentBytes: 8192, MaxBytes: 1 << 24,
		Log: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		t.Fatal(err)
	}
	return l
}

func intake(
	t testing.TB, l *rawlog.Log, hand func(context.Context, []treaty.Detection) error, change func(*IntakeConfig), sources ...SourceConfig,
) *Intake {
	t.Helper()
	cfg := IntakeConfig{
		RawLog: l, Clock: RealClock(), Sources: sources, Hand: hand, Registerer: prometheus.NewRegistry(),
		Log: slog.New(slog.DiscardHandler),
	}
	if change != nil {
		change(&cfg)
	}
	in, err := NewIntake(cfg)
	if err != nil {
		t.Fatal(err)
	}
	return in
}

// run runs the intake until do returns.
func run(t testing.TB, in *Intake, do func()) error {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- in.Run(ctx) }()
	synctest.Wait()
	do()
	cancel()
	return <-done
}

// Would catch an acknowledged detection that is lost, and one that is sealed twice, when the power fails at any write
// to the raw log, its dead letters or its checkpoint.
func TestCrashNothingLostNothingTwice(t *testing.T) {
	fullset.InCI(t)
	type crash struct {
		fs    *vfs.MemFS
		acked []string
		kept  [][]treaty.Detection
	}
	var crashes []crash
	const n = 120
	synctest.Test(t, func(t *testing.T) {
		mem := vfs.NewCrashableMem()
		f, s := &feed{}, &sealing{}
		for i := range n {
			f.lines = append(f.lines, line(t, detection(i)))
			if i%10 == 0 {
				f.lines = append(f.lines, fmt.Appendf(nil, "{rubbish %d", i))
			}
		}
		rng := rand.New(rand.NewPCG(1, 1))
		var mu sync.Mutex
		fs := errorfs.Wrap(mem, errorfs.InjectorFunc(func(op errorfs.Op) error {
			if op.Kind.ReadOrWrite() == errorfs.OpIsRead {
				return nil
			}
			mu.Lock()
			defer mu.Unlock()
			f.mu.Lock()
			acked := slices.Clone(f.acked)
			f.mu.Unlock()
			s.mu.Lock()
			kept := slices.Clone(s.kept)
			s.mu.Unlock()
			for _, percent := range []int{0, 60} {
				crashes = append(crashes, crash{mem.CrashClone(vfs.CrashCloneCfg{
					UnsyncedDataPercent: percent,
					RNG:                 rng,
				}), acked, kept})
			}
			return nil
		}))
		in := intake(t, openLog(t, fs), s.hand, nil,
			SourceConfig{ID: "a", Source: f, Decoder: NDJSON{}, QueueMessages: 8})
		if err := run(t, in, func() {
			for s.seal(t, in, 7) {
				synctest.Wait()
			}
		}); err != nil {
			t.Fatal(err)
		}
	})
	if len(crashes) < 60 {
		t.Fatalf("only %d crashes", len(crashes))
	}
	for i, c := range crashes {
		synctest.Test(t, func(t *testing.T) {
			s := &sealing{kept: c.kept}
			l := openLog(t, c.fs)
			in := intake(t, l, s.hand, nil, SourceConfig{ID: "a", Source: &feed{}, Decoder: NDJSON{}})
			if k := len(c.kept); k > 0 {
				if err := in.Sealed(c.kept[k-1]); err != nil {
					t.Fatal(err)
				}
			}
			if err := run(t, in, func() {
				for s.seal(t, in, 1000) {
					synctest.Wait()
				}
			}); err != nil {
				t.Fatal(err)
			}
			count := map[string]int{}
			for _, b := range s.kept {
				for _, d := range b {
					count[d.NativeID]++
				}
			}
			letters := map[string]int{}
			if err := l.Letters(func(m rawlog.Letter) error { letters[string(m.Raw.Bytes)]++; return nil }); err != nil {
				t.Fatal(err)
			}
			for id, k := range count {
				if k != 1 {
					t.Errorf("crash %d: detection %s was sealed %d times", i, id, k)
				}
			}
			for _, a := range c.acked {
				d, err := ndjson.Decode([]byte(a))
				if err != nil {
					if letters[a] != 1 {
						t.Errorf("crash %d: %q is %d dead letters", i, a, letters[a])
					}
				} else if count[d.NativeID] != 1 {
					t.Errorf("crash %d: detection %s was acknowledged and is lost", i, d.NativeID)
				}
			}
		})
	}
}

// Would catch input that stops a source, a rule of the policy that is not applied, and a dead letter without its
// reason.
func TestMalformedInputAndPolicy(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		now := treaty.TimeOf(time.Now())
		future, real, stranger := detection(1), detection(2), detection(3)
		future.Time.Value = now.Add(time.Minute)
		real.Mode = treaty.ModeReal
		stranger.Sensor = "acoustic:99"
		boast := detection(5)
		boast.Trust = treaty.TrustSensorSigned
		f, s := &feed{lines: [][]byte{
			[]byte("{"),
			{0xff, 0},
			[]byte(`{"sensor":"x"}`), bytes.Repeat([]byte("x"), ndjson.MaxLine+1), make([]byte, rawlog.MaxRaw+1),
			line(t, future), line(t, real), line(t, stranger), line(t, detection(4)), line(t, detection(4)),
			line(t, boast),
		}}, &sealing{}
		l := openLog(t, vfs.NewMem())
		in := intake(t, l, s.hand, nil, SourceConfig{
			ID: "a", Source: f, Decoder: NDJSON{}, Replay: true, Sensors: []treaty.SensorID{"acoustic:1"},
			Trust: treaty.TrustNetwork,
		})
		if err := run(t, in, func() {}); err != nil {
			t.Fatal(err)
		}
		if len(s.open) != 2 || s.open[0].NativeID != "4" || s.open[1].Trust != treaty.TrustNetwork {
			t.Fatalf("handed over: %+v", s.open)
		}
		var reasons []string
		if err := l.Letters(func(m rawlog.Letter) error { reasons = append(reasons, m.Reason); return nil }); err != nil {
			t.Fatal(err)
		}
		for i, want := range []string{"field name", "UTF-8", "is missing", "at most", "future", "replay", "identity"} {
			if i >= len(reasons) || !strings.Contains(reasons[i], want) {
				t.Errorf("dead letter %d: want %q in %q", i, want, reasons)
			}
		}
		st := in.Stats()
		if st.Accepted != 2 || st.Duplicates != 1 || st.DeadLetters != 7 || !st.Sources[0].Ended || f.nacks != 1 {
			t.Errorf("stats %+v, %d nacks", st, f.nacks)
		}
	})
}

// Would catch an unbounded queue: sources must pause while nothing is sealed, and resume afterwards.
func TestBackPressure(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, s := &feed{}, &sealing{}
		const n = 5000
		for i := range n {
			f.lines = append(f.lines, line(t, detection(i)))
		}
		in := intake(t, openLog(t, vfs.NewMem()), s.hand, func(c *IntakeConfig) {
			c.MaxPending, c.MaxBacklog = 64, 16<<10
		},
			SourceConfig{ID: "a", Source: f, Decoder: NDJSON{}, QueueMessages: 20})
		if err := run(t, in, func() {
			if f.next > 1000 || len(s.open) > 64 {
				t.Errorf("%d messages were read and %d handed over although nothing was sealed", f.next, len(s.open))
			}
			for s.seal(t, in, 64) {
				synctest.Wait()
			}
		}); err != nil {
			t.Fatal(err)
		}
		total := 0
		for _, b := range s.kept {
			total += len(b)
		}
		if total != n {
			t.Errorf("%d of %d arrived in the end", total, n)
		}
	})
}

// Would catch a node that acknowledges messages on a full disk, or ignores the failure.
func TestFullDiskStops(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		mem := vfs.NewMem()
		fs := errorfs.Wrap(mem, errorfs.InjectorFunc(func(op errorfs.Op) error {
			if op.Kind == errorfs.OpFileWrite && strings.HasSuffix(op.Path, ".seg") {
				return syscall.ENOSPC
			}
			return nil
		}))
		f, s := &feed{lines: [][]byte{line(t, detection(1))}}, &sealing{}
		in := intake(t, openLog(t, fs), s.hand, nil, SourceConfig{ID: "a", Source: f, Decoder: NDJSON{}})
		if err := in.Run(t.Context()); !errors.Is(err, rawlog.ErrDiskFull) {
			t.Fatalf("error %v", err)
		}
		if len(f.acked) > 0 || f.nacks != 1 || len(s.open) > 0 {
			t.Errorf("%d acknowledged, %d refused, %d handed over", len(f.acked), f.nacks, len(s.open))
		}
	})
}

// small is a file system whose free space the test sets.
type small struct {
	vfs.FS
	free atomic.Uint64
}

func (s *small) GetDiskUsage(string) (vfs.DiskUsage, error) {
	return vfs.DiskUsage{AvailBytes: s.free.Load()}, nil
}

// The last free space on the disk is reserved for the node's store. Would catch a raw log that uses that space, a
// message that is acknowledged or lost meanwhile, an outage without a gap, and a message that still waits after space
// is freed.
func TestLowDiskWaits(t *testing.T) {
	for _, free := range []uint64{0, 32 << 20} {
		synctest.Test(t, func(t *testing.T) {
			disk := &small{FS: vfs.NewMem()}
			disk.free.Store(free)
			f, s := &feed{lines: [][]byte{line(t, detection(1))}}, &sealing{}
			in := intake(t, openLog(t, disk), s.hand, nil,
				SourceConfig{ID: "a", Source: f, Decoder: NDJSON{}, Stations: []Station{station("radar:1")}})
			ctx, stop := context.WithCancel(t.Context())
			ended := make(chan error, 1)
			go func() { ended <- in.Run(ctx) }()
			deaf := func() (sum time.Duration) {
				for _, d := range s.open {
					if d.Gap != nil {
						sum += d.Gap.End.Sub(d.Gap.Begin)
					}
				}
				return sum
			}
			time.Sleep(time.Hour)
			synctest.Wait()
			select {
			case err := <-ended:
				t.Fatalf("the intake, and with it the node, has ended: %v", err)
			default:
			}
			if len(f.acked) > 0 || f.nacks > 0 || !in.Stats().Low {
				t.Errorf("%d acknowledged, %d refused, status %+v", len(f.acked), f.nacks, in.Stats())
			}
			if free > 0 && deaf() < 58*time.Minute || len(s.open) > 70 {
				t.Errorf("%d gaps of %s in all, must be an hour", len(s.open), deaf())
			}
			disk.free.Store(1 << 30)
			time.Sleep(10 * time.Second)
			synctest.Wait()
			if len(f.acked) != 1 || in.Stats().Low || deaf() < time.Hour {
				t.Errorf("with room again: %d acknowledged, gaps of %s, status %+v", len(f.acked), deaf(), in.Stats())
			}
			stop()
			if err := <-ended; err != nil {
				t.Error(err)
			}
		})
	}
}

// Would catch a sender that is left without an answer when the disk fails while its message waits for room.
func TestLowDiskFails(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		disk := &small{FS: errorfs.Wrap(vfs.NewMem(), errorfs.InjectorFunc(func(op errorfs.Op) error {
			if op.Kind == errorfs.OpFileWrite && strings.HasSuffix(op.Path, ".seg") {
				return syscall.ENOSPC
			}
			return nil
		}))}
		disk.free.Store(32 << 20)
		f, s := &feed{lines: [][]byte{line(t, detection(1))}}, &sealing{}
		in := intake(t, openLog(t, disk), s.hand, nil,
			SourceConfig{ID: "a", Source: f, Decoder: NDJSON{}, Stations: []Station{station("radar:1")}})
		if err := in.Run(t.Context()); !errors.Is(err, rawlog.ErrDiskFull) || f.nacks != 1 {
			t.Errorf("%d refused, error %v", f.nacks, err)
		}
	})
}

// flaky fails to connect twice and loses its connection after every message.
type flaky struct {
	feed
	tries int
	read  bool
}

func (f *flaky) Connect(context.Context) error {
	if f.tries++; f.tries < 3 {
		return errors.New("refused")
	}
	return nil
}

func (f *flaky) Read(ctx context.Context) (Raw, Ack, error) {
	if f.read = !f.read; !f.read {
		return Raw{}, nil, ErrNotConnected
	}
	return f.feed.Read(ctx)
}

// Would catch a source that is abandoned after a temporary disconnection.
func TestReconnect(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, s := &flaky{}, &sealing{}
		for i := range 5 {
			f.lines = append(f.lines, line(t, detection(i)))
		}
		in := intake(t, openLog(t, vfs.NewMem()), s.hand, nil, SourceConfig{ID: "a", Source: f, Decoder: NDJSON{}})
		if err := run(t, in, func() {
			time.Sleep(5 * time.Minute)
			synctest.Wait()
		}); err != nil {
			t.Fatal(err)
		}
		if len(s.open) != 5 {
			t.Errorf("%d of 5 handed over", len(s.open))
		}
	})
}

func BenchmarkIngest(b *testing.B) {
	l, err := rawlog.Open(rawlog.Config{FS: vfs.Default, Dir: b.TempDir(), Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		b.Fatal(err)
	}
	f := &feed{}
	for i := range b.N {
		f.lines = append(f.lines, line(b, detection(i)))
	}
	ctx, cancel := context.WithCancel(b.Context())
	var in *Intake
	n := 0
	in = intake(b, l, func(_ context.Context, ds []treaty.Detection) error {
		if n += len(ds); n >= b.N {
			cancel()
		}
		return nil
	}, func(c *IntakeConfig) { c.MaxPending = b.N + 1 }, SourceConfig{ID: "a", Source: f, Decoder: NDJSON{}})
	b.ReportAllocs()
	b.ResetTimer()
	if err := in.Run(ctx); err != nil {
		b.Fatal(err)
	}
	b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "detections/s")
}
