package seedlink

import (
	"context"
	"errors"
	"math"
	"math/rand/v2"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"truceline/sensorio"
	"truceline/sensorio/miniseed"
	"truceline/sensorio/picker"
	"truceline/sensorio/waveform"
	"truceline/treaty"
)

// Would catch an onset that is lost or duplicated on the way from SeedLink through package waveform, despite broken
// connections and restarts of the node.
func TestOnsets(t *testing.T) {
	id := miniseed.SourceID{Network: "XX", Station: "AAA", Band: "H", Source: "H", Subsource: "Z"}
	sensor := picker.Sensor{
		ID: "seismic:1", Modality: treaty.ModalitySeismic, Mode: treaty.ModeTest, Trust: treaty.TrustChannel,
		Pose:       treaty.Pose{Position: treaty.Position{LatE7: 48e7, LonE7: 38e7}, SigmaMm: 1000},
		TimeSource: treaty.TimeGNSS, ClockSigma: time.Millisecond, Phase: treaty.PhaseP, Class: treaty.ClassExplosion,
	}
	synctest.Test(t, func(t *testing.T) {
		s := newServer(true)
		begin := treaty.TimeOf(time.Date(2026, 11, 23, 12, 0, 0, 0, time.UTC))
		events := []float64{12, 30, 47, 61, 80, 95}
		records := shots(t, id, begin, 110, events)
		s.rings["XX_AAA"] = nil
		path := filepath.Join(t.TempDir(), "book")
		open := func() *waveform.Source {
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
			return src
		}
		src := open()
		got := map[string]treaty.Time{}
		for i, r := range records {
			s.add("XX_AAA", uint64(i+1), r, "2D")
			switch i % 9 {
			case 4: // the connection breaks
				s.cut()
			case 8: // the node restarts
				if err := src.Close(); err != nil {
					t.Fatal(err)
				}
				s.cut()
				src = open()
			}
			for {
				ctx, cancel := context.WithTimeout(t.Context(), time.Second)
				raw, ack, err := src.Read(ctx)
				cancel()
				if errors.Is(err, sensorio.ErrNotConnected) {
					if err := src.Connect(t.Context()); err != nil {
						t.Fatal(err)
					}
					continue
				}
				if err != nil {
					break // no more data for now; pending records are dropped with the connection
				}
				ds, err := waveform.Decoder{}.Decode(raw)
				if err != nil {
					t.Fatal(err)
				}
				got[ds[0].NativeID] = ds[0].Time.Value
				if err := ack(t.Context(), nil); err != nil {
					t.Fatal(err)
				}
			}
		}
		if len(got) != len(events) {
			t.Errorf("%d onsets of %d: %v", len(got), len(events), got)
		}
		for _, e := range events {
			at := begin + treaty.Time(e*1e9)
			near := 0
			for _, v := range got {
				if v > at-5e7 && v < at+5e7 {
					near++
				}
			}
			if near != 1 {
				t.Errorf("%d onsets at %v s", near, e)
			}
		}
		if err := src.Close(); err != nil {
			t.Error(err)
		}
		s.cut()
	})
}

// shots returns records of 512 bytes that hold noise, with events at the given seconds.
func shots(t testing.TB, id miniseed.SourceID, begin treaty.Time, seconds int, events []float64) (out [][]byte) {
	t.Helper()
	rng := rand.New(rand.NewPCG(1, 1))
	x := make([]int32, 100*seconds)
	for i := range x {
		v := 100 * rng.NormFloat64()
		for _, e := range events {
			if d := float64(i)/100 - e; d >= 0 {
				v += 4000 * math.Exp(-d*2) * math.Sin(2*math.Pi*10*d)
			}
		}
		x[i] = int32(v)
	}
	h := miniseed.Header{
		Source: id, Quality: 'D', Start: begin, Rate: 100, Encoding: miniseed.Steim2,
		TimingQuality: miniseed.NoQuality,
	}
	for len(x) > 0 {
		b, n, err := miniseed.Format2{}.Append2(nil, h, miniseed.Samples{Ints: x})
		if err != nil {
			t.Fatal(err)
		}
		out, x, h.Start = append(out, b), x[n:], h.Start+treaty.Time(n)*1e7
	}
	return out
}
