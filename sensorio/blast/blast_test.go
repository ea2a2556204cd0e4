package blast

import (
	"bytes"
	"errors"
	"math"
	"math/rand/v2"
	"os"
	"strings"
	"testing"
	"time"

	"truceline/internal/recordings"
	"truceline/sensorio/miniseed"
	"truceline/sensorio/picker"
	"truceline/sensorio/waveform"
	"truceline/treaty"
)

var (
	fired = treaty.TimeOf(time.Date(2026, 6, 24, 10, 0, 0, 0, time.UTC))
	rock  = RockOf(treaty.DefaultPolicy())
)

// Would catch a delay that is taken from the wrong onset: a chance trigger, the S wave instead of P, or one of two
// candidates.
func TestDelays(t *testing.T) {
	const far = 65_000 // P after 10 s, S after 17.33 s
	for _, c := range []struct {
		name   string
		onsets []float64
		p, s   float64 // expected delays; 0 if none is found
		want   string
	}{
		{"both", []float64{-40, 10.2, 17.7, 60}, 0.2, 0.367, ""},
		{"early", []float64{9.7, 16.9}, -0.3, -0.433, ""},
		{"P alone", []float64{10.2, 30}, 0.2, 0, "S wave, which was expected at 10:00:17.33"},
		{"two S waves", []float64{10.2, 17, 18.5}, 0.2, 0, "two onsets can be its S wave"},
		{"two P waves", []float64{9, 11, 17.5}, 0, 0, "two onsets can be its P wave"},
		{"S alone", []float64{17.7}, 0, 0, "the nearest came 7.7 s from then"},
		{"another time", []float64{3, 10.2}, 0, 0, "the blast's time or a place is wrong"},
		{"nothing", nil, 0, 0, "no onset fits its P wave, which was expected at 10:00:10.00, give or take 1.6 s"},
	} {
		var onsets []Onset
		for _, at := range c.onsets {
			onsets = append(onsets, Onset{fired.Add(time.Duration(at * 1e9)), 20 * time.Millisecond})
		}
		got, err := rock.Delays(Blast{fired, 5 * time.Millisecond, far}, onsets)
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, not %q", c.name, err, c.want)
		}
		for _, w := range []struct {
			d    waveform.Delay
			want float64
		}{{got.P, c.p}, {got.S, c.s}} {
			if math.Abs(w.d.By.Seconds()-w.want) > 0.001 || (w.d.Sigma > 0) != (w.want != 0) || w.want != 0 &&
				w.d.Sigma < 20*time.Millisecond {
				t.Errorf("%s: %+v, want %v", c.name, w.d, w.want)
			}
		}
	}
}

// Would catch a mean whose sigma is too small for the scatter between blasts.
func TestMean(t *testing.T) {
	ms := func(by, sigma time.Duration) waveform.Delay {
		return waveform.Delay{By: by * time.Millisecond, Sigma: sigma * time.Millisecond}
	}
	for _, c := range []struct {
		of      []waveform.Delay
		mean    waveform.Delay
		scatter time.Duration
	}{
		{nil, waveform.Delay{}, 0},
		{[]waveform.Delay{ms(200, 30)}, ms(200, 30), 0},
		{[]waveform.Delay{ms(200, 30), ms(200, 30), ms(200, 30), ms(200, 30)}, ms(200, 15), 0},
		{[]waveform.Delay{ms(100, 1), ms(200, 1), ms(200, 1), ms(300, 1)}, ms(200, 41), 81},
	} {
		mean, scatter := Mean(c.of)
		if mean.By != c.mean.By || (mean.Sigma-c.mean.Sigma).Abs() > time.Millisecond ||
			(scatter-c.scatter*time.Millisecond).Abs() > time.Millisecond {
			t.Errorf("%v: %+v, scatter %s; want %+v, %d ms", c.of, mean, scatter, c.mean, c.scatter)
		}
	}
}

// Would catch onsets in real recordings that a node finds and this package misses. The data are 20 minutes of SAC and
// 65 of miniSEED.
func TestRealRecordings(t *testing.T) {
	seed, err := os.ReadFile(recordings.Path(t, "wire_samples/example_infrasound.mseed"))
	if err != nil {
		t.Fatal(err)
	}
	for i := 0; i < len(seed); i += 4096 { // the file's dates are in 1970, which is invalid for a detection
		seed[i+20], seed[i+21] = 2020>>8, 2020&0xff
	}
	sac, err := os.ReadFile(recordings.Path(t, "infrasound_hrr5/YJ.BRP1..EDF.SAC"))
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		file []byte
		id   miniseed.SourceID
		rate float64
	}{
		{seed, miniseed.SourceID{Network: "RO", Band: "B", Source: "D", Subsource: "F"}, 20},
		{sac, miniseed.SourceID{Network: "YJ", Station: "BRP1", Band: "E", Source: "D", Subsource: "F"}, 100},
	} {
		heard := map[miniseed.SourceID]waveform.Channel{c.id: channel(picker.Infrasound(c.rate))}
		r := New(waveform.Config{Channels: heard})
		for range 2 { // adding a file twice must not duplicate its onsets
			if err := r.Add(t.Context(), bytes.NewReader(c.file)); err != nil {
				t.Fatal(c.id, err)
			}
		}
		st := r.Stations[c.id]
		t.Logf("%s: %d onsets, %+v", c.id, len(st.Onsets), st.spans)
		if len(st.Onsets) == 0 || len(st.Onsets) > 200 || !st.Recorded() {
			t.Errorf("%s: %d onsets", c.id, len(st.Onsets))
		}
		for i := 1; i < len(st.Onsets); i++ {
			if st.Onsets[i].Time.Sub(st.Onsets[i-1].Time) < minOnsetSpacing {
				t.Errorf("%s: an onset is there twice, at %s", c.id, st.Onsets[i].Time)
			}
		}
	}
}

func channel(p picker.Config) waveform.Channel {
	return waveform.Channel{Picker: p, Sensor: picker.Sensor{
		ID: "seismic:1", Modality: treaty.ModalitySeismic, Mode: treaty.ModeTest, Trust: treaty.TrustManual,
		Pose:       treaty.Pose{SigmaMm: 1000},
		TimeSource: treaty.TimeGNSS, ClockSigma: time.Millisecond, Phase: treaty.PhaseP,
		Class: treaty.ClassUndetermined,
	}}
}

// Would catch a delay that is measured at a station's former position, or from an incomplete recording.
func TestStationDelays(t *testing.T) {
	id := miniseed.SourceID{Network: "XX", Station: "AAA", Band: "H", Source: "H", Subsource: "Z"}
	rng := rand.New(rand.NewPCG(1, 1))
	h := miniseed.Header{
		Source: id, Start: fired.Add(-20 * time.Second), Rate: 100, Encoding: miniseed.Float64,
		TimingQuality: miniseed.NoQuality,
	}
	var file []byte
	for second := range 60 {
		x := make([]float64, 100)
		for i := range x {
			x[i] = rng.NormFloat64()
			for _, wave := range []float64{30.2, 37.7} {
				if d := float64(second) + float64(i)/100 - wave; d >= 0 {
					x[i] += 40 * math.Exp(-2*d) * math.Sin(2*math.Pi*10*d)
				}
			}
		}
		var err error
		if file, _, err = miniseed.Append3(file, h, miniseed.Samples{Doubles: x}, 800); err != nil {
			t.Fatal(err)
		}
		h.Start = h.Start.Add(time.Second)
	}
	here := channel(picker.Seismic(100))
	here.Delays = waveform.Delays{P: waveform.Delay{By: time.Second, Sigma: 1e6}} // must be ignored
	moved, then := here, here
	moved.From, then.Until = fired.Add(10*time.Second), fired.Add(10*time.Second)
	then.Sensor.Pose.Position.LatE7 = 1e7
	for _, c := range []struct {
		name string
		cfg  waveform.Config
		far  float64
		file []byte
		want string
	}{
		{"whole", waveform.Config{Channels: map[miniseed.SourceID]waveform.Channel{id: here}}, 65_000, file, ""},
		{
			"half",
			waveform.Config{Channels: map[miniseed.SourceID]waveform.Channel{id: here}},
			65_000,
			file[:len(file)*5/9], "no gapless recording from 10:00:03.40 to 10:00:20.66",
		},
		{
			"too far",
			waveform.Config{Channels: map[miniseed.SourceID]waveform.Channel{id: here}},
			650_000, file,
			"650 km off",
		},
		{
			"moved",
			waveform.Config{
				Channels: map[miniseed.SourceID]waveform.Channel{id: moved},
				Moved:    map[miniseed.SourceID][]waveform.Channel{id: {then}},
			},
			65_000, file, "at the station's present position",
		},
	} {
		r := New(c.cfg)
		if err := r.Add(t.Context(), bytes.NewReader(c.file)); err != nil {
			t.Fatal(c.name, err)
		}
		got, err := r.Stations[id].Delays(rock, Blast{fired, 5 * time.Millisecond, c.far})
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, not %q", c.name, err, c.want)
		}
		if err == nil && (math.Abs(got.P.By.Seconds()-0.2) > 0.03 || math.Abs(got.S.By.Seconds()-0.367) > 0.03) {
			t.Errorf("%s: %+v", c.name, got)
		}
	}
	r := New(waveform.Config{Channels: map[miniseed.SourceID]waveform.Channel{id: here}})
	if err := r.Add(t.Context(), strings.NewReader("observer,lat,lon\n")); !errors.Is(err, ErrFormat) {
		t.Error(err)
	}
}
