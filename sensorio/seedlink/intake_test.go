package seedlink

import (
	"context"
	"errors"
	"log/slog"
	"path/filepath"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/prometheus/client_golang/prometheus"

	"truceline/sensorio"
	"truceline/sensorio/miniseed"
	"truceline/sensorio/picker"
	"truceline/sensorio/rawlog"
	"truceline/sensorio/waveform"
	"truceline/treaty"
)

// Would catch an onset that reaches the sealer twice or never. The test uses the real intake and raw log, a server that
// drops connections, and a node that restarts.
func TestIntake(t *testing.T) {
	id := miniseed.SourceID{Network: "XX", Station: "AAA", Band: "H", Source: "H", Subsource: "Z"}
	sensor := picker.Sensor{
		ID: "seismic:1", Modality: treaty.ModalitySeismic, Mode: treaty.ModeTest, Trust: treaty.TrustChannel,
		Pose:       treaty.Pose{Position: treaty.Position{LatE7: 48e7, LonE7: 38e7}, SigmaMm: 1000},
		TimeSource: treaty.TimeGNSS, ClockSigma: time.Millisecond, Phase: treaty.PhaseP, Class: treaty.ClassExplosion,
	}
	synctest.Test(t, func(t *testing.T) {
		s := newServer(true)
		begin := treaty.TimeOf(time.Now())
		events := []float64{12, 30, 47, 61, 80, 95, 130, 160}
		records := shots(t, id, begin, 200, events)
		s.rings["XX_AAA"] = nil
		path, fs := filepath.Join(t.TempDir(), "book"), vfs.NewMem()
		var mu sync.Mutex
		got := map[treaty.Time]int{}
		hand := func(_ context.Context, ds []treaty.Detection) error {
			mu.Lock()
			defer mu.Unlock()
			for _, d := range ds {
				got[d.Time.Value]++
			}
			return nil
		}
		live := func(d time.Duration) {
			l, err := rawlog.Open(rawlog.Config{
				FS: fs, Dir: "raw", SegmentBytes: 1 << 20, MaxBytes: 1 << 26,
				Log: slog.New(slog.DiscardHandler),
			})
			if err != nil {
				t.Fatal(err)
			}
			cfg := config(t, s, path)
			cfg.Stations, cfg.From = cfg.Stations[:1], begin
			src, err := waveform.New(waveform.Config{
				Records: source(t, cfg), Channels: map[miniseed.SourceID]waveform.Channel{id: {
					Sensor: sensor,
					Picker: picker.Seismic(100),
				}},
			})
			if err != nil {
				t.Fatal(err)
			}
			in, err := sensorio.NewIntake(sensorio.IntakeConfig{
				RawLog: l, Clock: sensorio.RealClock(), Hand: hand, Registerer: prometheus.NewRegistry(),
				Log: slog.New(slog.DiscardHandler),
				Sources: []sensorio.SourceConfig{{
					ID: "seedlink", Source: src, Decoder: waveform.Decoder{},
					Sensors: []treaty.SensorID{sensor.ID},
				}},
			})
			if err != nil {
				t.Fatal(err)
			}
			ctx, cancel := context.WithTimeout(t.Context(), d)
			defer cancel()
			if err := in.Run(ctx); err != nil && !errors.Is(err, context.Canceled) && !errors.Is(err, context.DeadlineExceeded) {
				t.Fatal(err)
			}
			if err := l.Close(); err != nil {
				t.Fatal(err)
			}
		}
		sent := make(chan bool)
		go func() { // the station produces records, and its connection keeps failing
			defer close(sent)
			for i, r := range records {
				rec, err := miniseed.Parse(r)
				if err != nil {
					t.Error(err)
				}
				time.Sleep(time.Until(time.Unix(0, int64(rec.Next()))))
				s.add("XX_AAA", uint64(i+1), r, "2D")
				if i%7 == 6 {
					s.hang()
				}
			}
		}()
		live(50 * time.Second)
		time.Sleep(20 * time.Second)
		live(40 * time.Second)
		live(4 * time.Minute)
		<-sent
		s.cut()
		for _, e := range events {
			near := 0
			for at := range got {
				if at > begin+treaty.Time(e*1e9)-5e7 && at < begin+treaty.Time(e*1e9)+5e7 {
					near++
				}
			}
			if near == 0 {
				t.Errorf("the onset at %v s is lost", e)
			}
		}
		// The test never marks detections as sealed, so the raw log delivers them again after a restart. A repeat must
		// be the same onset.
		if len(got) != len(events) {
			t.Errorf("%d onsets of %d: %v", len(got), len(events), got)
		}
	})
}
