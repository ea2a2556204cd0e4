package picker

import (
	"math"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/treaty"
)

const epoch = treaty.Time(1_750_000_000_000_000_000)

// scene is a synthetic onset of known time: a decaying oscillation in noise.
type scene struct {
	name   string
	cfg    Config
	cycles float64 // decay time, in cycles
	rise   float64 // periods from onset to full height
	red    float64 // weight of the previous noise sample in the next (red noise)
}

var scenes = []scene{
	{"shot", Acoustic(12000), 1.5, 0, 0},
	{"shot that echoes", Acoustic(12000), 6, 0, 0},
	{"shot in red noise", Acoustic(12000), 3, 0, 0.9},
	{"P, sharp", Seismic(100), 8, 0, 0},
	{"P, sharp, red noise", Seismic(100), 8, 0, 0.9},
	{"P, emergent", Seismic(100), 12, 3, 0},
	{"P, emergent, red noise", Seismic(100), 12, 3, 0.9},
	{"infrasound", Infrasound(20), 6, 0, 0},
	{"infrasound, emergent, red noise", Infrasound(20), 6, 2, 0.9},
}

// make returns the samples, and the onset's index among them.
func (s scene) make(rng *rand.Rand, snr float64) ([]float64, float64) {
	pre := 2 * s.cfg.samples(s.cfg.Long)
	x := make([]float64, pre+6*s.cfg.samples(s.cfg.After))
	onset := float64(pre) + rng.Float64()
	f := s.cfg.Low * math.Pow(s.cfg.High/s.cfg.Low, 0.2+0.6*rng.Float64()) / s.cfg.Rate
	noise := 0.0
	for i := range x {
		noise = s.red*noise + math.Sqrt(1-s.red*s.red)*rng.NormFloat64()
		x[i] = 1000 + 0.7*noise
		if d := float64(i) - onset; d >= 0 {
			e := math.Exp(-d * f / s.cycles)
			if s.rise > 0 {
				e *= min(1, d*f/s.rise)
			}
			x[i] += math.Pow(10, snr/20) * e * math.Sin(2*math.Pi*f*d)
		}
	}
	return x, onset
}

// picks pushes x in blocks of n samples.
func picks(t testing.TB, cfg Config, x []float64, n int) (out []Pick) {
	t.Helper()
	p, err := New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	for i := 0; i < len(x); i += n {
		at := epoch + treaty.Time(math.Round(float64(i)/cfg.Rate*1e9))
		if j := p.Push(at, x[i:min(i+n, len(x))], func(k Pick) { out = append(out, k) }); j != (Joint{}) {
			t.Fatalf("%+v where nothing is missing", j)
		}
	}
	return out
}

// Would catch a sigma that is too small or too large. In every kind of scene at least 68 % of the onsets must lie
// within one sigma, and overall at most 85 %. The seed is fixed.
func TestSigma(t *testing.T) {
	fullset.InCI(t)
	if testing.Short() {
		t.Skip("arithmetic by the thousand: slow under the race detector, which has nothing to find in it")
	}
	const runs = 300
	all, within, within2 := 0, 0, 0
	for _, s := range scenes {
		found, in, in2, extra, late := 0, 0, 0, 0, 0.0
		for _, snr := range []float64{10, 15, 20, 30, 40} {
			rng := rand.New(rand.NewPCG(20261123, uint64(snr)))
			for range runs {
				x, onset := s.make(rng, snr)
				for i, k := range picks(t, s.cfg, x, len(x)) {
					miss := float64(k.Time-epoch)/1e9 - onset/s.cfg.Rate
					if i > 0 || math.Abs(miss) > s.cfg.Before.Seconds() {
						extra++
						continue
					}
					found++
					late += miss / k.Sigma.Seconds()
					if math.Abs(miss) <= k.Sigma.Seconds() {
						in++
					}
					if math.Abs(miss) <= 2*k.Sigma.Seconds() {
						in2++
					}
				}
			}
		}
		t.Logf("%-32s %4d found, %3d other picks, %.1f %% within 1 sigma, %.1f %% within 2, mean %+.2f sigma", s.name,
			found, extra,
			100*float64(in)/float64(found), 100*float64(in2)/float64(found), late/float64(found))
		if found < 5*runs/2 || float64(in) < 0.68*float64(found) || float64(in2) < 0.92*float64(found) ||
			extra > found/50 {
			t.Errorf("%s: %d found, %d within 1 sigma, %d within 2, %d other picks", s.name, found, in, in2, extra)
		}
		all, within, within2 = all+found, within+in, within2+in2
	}
	if share := float64(within) / float64(all); share < 0.68 || share > 0.85 {
		t.Errorf("%.3f of all lie within 1 sigma", share)
	}
	t.Logf("all: %d, %.1f %% within 1 sigma, %.1f %% within 2", all, 100*float64(within)/float64(all),
		100*float64(within2)/float64(all))
}

// Would catch picks that depend on how a stream is cut into blocks, or on what came before a gap.
func TestBlocks(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 1))
	s := scenes[3]
	var x []float64
	for range 4 {
		y, _ := s.make(rng, 25)
		x = append(x, y...)
	}
	whole := picks(t, s.cfg, x, len(x))
	if len(whole) < 3 {
		t.Fatalf("%d picks", len(whole))
	}
	for _, n := range []int{1, 7, 100, 512} {
		if got := picks(t, s.cfg, x, n); !reflect.DeepEqual(got, whole) {
			t.Errorf("in blocks of %d: %v, not %v", n, got, whole)
		}
	}
}

// Would catch a gap, a repeated block or a broken sample that passes for signal, or goes unreported.
func TestJoints(t *testing.T) {
	s := scenes[3]
	rng := rand.New(rand.NewPCG(2, 2))
	x, _ := s.make(rng, 30)
	p, err := New(s.cfg)
	if err != nil {
		t.Fatal(err)
	}
	n := 0
	count := func(Pick) { n++ }
	if j := p.Push(epoch, x[:200], count); j != (Joint{}) {
		t.Errorf("the first block: %+v", j)
	}
	if j := p.Push(epoch, x[:200], count); j != (Joint{Repeated: 200}) {
		t.Errorf("the same block again: %+v", j)
	}
	if j := p.Push(epoch+1e9, x[100:300], count); j != (Joint{Repeated: 100}) {
		t.Errorf("half of it again: %+v", j)
	}
	// 4 ms of jitter in a header are less than half a sample.
	if j := p.Push(epoch+3e9+4e6, x[300:400], count); j != (Joint{}) {
		t.Errorf("jitter: %+v", j)
	}
	loud := make([]float64, 400)
	for i := range loud {
		loud[i] = 1e6 * math.Sin(float64(i))
	}
	if j := p.Push(epoch+10e9, loud, count); j.Gap != 6*time.Second-4*time.Millisecond || n != 0 {
		t.Errorf("a gap: %+v, %d picks", j, n)
	}
	loud[5], loud[6] = math.NaN(), math.Inf(1)
	if j := p.Push(epoch+14e9, loud, count); j.Bad != 2 || n != 0 {
		t.Errorf("two samples that are not numbers: %+v, %d picks", j, n)
	}
	if j := p.Push(epoch+18e9, nil, count); j != (Joint{}) {
		t.Errorf("no samples: %+v", j)
	}
}

// Would catch a false pick at the end of a recorder's silence.
func TestFlat(t *testing.T) {
	s := scenes[0]
	x, onset := s.make(rand.New(rand.NewPCG(2, 3)), 30)
	for i := range 2500 {
		x[i] = 0
	}
	p, err := New(s.cfg)
	if err != nil {
		t.Fatal(err)
	}
	var got []Pick
	j := p.Push(epoch, x, func(k Pick) { got = append(got, k) })
	if want := (Joint{Flat: 2500 - s.cfg.samples(s.cfg.Before)}); j != want {
		t.Errorf("%+v, not %+v", j, want)
	}
	if len(got) != 1 || math.Abs(float64(got[0].Time-epoch)/1e9*s.cfg.Rate-onset) > 5 {
		t.Errorf("picks %v, the onset is at sample %v", got, onset)
	}
	sensor := Sensor{
		ID: "acoustic:1", Modality: treaty.ModalityAcoustic, Mode: treaty.ModeReplay, Trust: treaty.TrustManual,
		Pose:       treaty.Pose{Position: treaty.Position{LatE7: 48e7, LonE7: 38e7}, SigmaMm: 1000},
		TimeSource: treaty.TimeGNSS,
		ClockSigma: time.Millisecond, Phase: treaty.PhaseMuzzleBlast, Class: treaty.ClassShot, Pascals: 20,
	}
	if err := sensor.Validate(); err != nil {
		t.Fatal(err)
	}
	k := Pick{Time: epoch, Sigma: 750 * time.Microsecond, SNR: 10, Peak: -0.5, Period: 2 * time.Millisecond}
	d := sensor.Detection(k, treaty.HashOf([]byte("raw")))
	if err := d.Check(); err != nil {
		t.Fatal(err)
	}
	want := treaty.Arrival{Phase: treaty.PhaseMuzzleBlast, SNRmB: 1000, AmplitudeMB: 11398} // 10 Pa
	if d.Time.SigmaNs != 1_250_000 || d.Confidence != 400_000 || *d.Arrival != want {
		t.Errorf("%+v %+v", d, d.Arrival)
	}
	for _, k := range []Pick{
		{Time: epoch, SNR: math.Inf(1), Peak: math.MaxFloat64},
		{Time: epoch, SNR: -500, Peak: 1e-300},
	} {
		if d := sensor.Detection(k, d.Raw); d.Check() != nil {
			t.Errorf("%+v: %v", k, d.Check())
		}
	}
	sensor.ClockSigma, sensor.Pascals, sensor.Mode = 0, math.NaN(), 0
	for _, want := range []string{"clock", "Pa for", "mode"} {
		if err := sensor.Validate(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v does not speak of %q", err, want)
		}
	}
}

// Would catch a picker that misses shots after a lasting rise in noise, or after a loud event.
func TestSecondShot(t *testing.T) {
	cfg := Acoustic(12000)
	rng := rand.New(rand.NewPCG(3, 3))
	x := make([]float64, 12000*4)
	for i := range x {
		x[i] = rng.NormFloat64()
		if i > 30000 {
			x[i] *= 4 // a lorry arrives
		}
	}
	want := []int{12000, 13200, 14400, 18000, 19200, 42000} // 0.1 s apart
	for _, at := range want {
		for i := range 200 {
			height := 200.0
			if at == 19200 { // a weak one close behind a loud one
				height = 25
			}
			x[at+i] += height * math.Exp(-float64(i)/30) * math.Sin(float64(i)*0.5)
		}
	}
	var got []int
	for _, k := range picks(t, cfg, x, 1000) {
		got = append(got, int(math.Round(float64(k.Time-epoch)/1e9*12000)))
		if k.SNR < 6 || k.Ratio < cfg.On || k.Period < 200*time.Microsecond || k.Period > 2*time.Millisecond ||
			math.Abs(k.Peak) < 5 {
			t.Errorf("%+v", k)
		}
	}
	for _, at := range want {
		near := 0
		for _, g := range got {
			if g >= at-3 && g <= at+3 {
				near++
			}
		}
		if near != 1 {
			t.Errorf("%d picks at %d: %v", near, at, got)
		}
	}
	if len(got) > len(want)+1 { // the lorry's arrival may cause one extra pick
		t.Errorf("picks %v", got)
	}
}

// Would catch accepted settings with which a picker finds nothing, or uses unbounded memory.
func TestValidate(t *testing.T) {
	for want, change := range map[string]func(*Config){
		"rate":        func(c *Config) { c.Rate = math.NaN() },
		"band":        func(c *Config) { c.High = c.Low },
		"band of 0":   func(c *Config) { c.Low = 0 },
		"band of 6":   func(c *Config) { c.High = 46 },
		"averages":    func(c *Config) { c.Long = c.Short },
		"ratios":      func(c *Config) { c.Off = c.On },
		"before":      func(c *Config) { c.Before = time.Hour },
		"after a":     func(c *Config) { c.After = time.Millisecond },
		"a dead time": func(c *Config) { c.Dead = 0 },
	} {
		c := Seismic(100)
		change(&c)
		if _, err := New(c); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", want, err)
		}
	}
	for _, c := range []Config{
		Seismic(40), Seismic(100), Seismic(200), Infrasound(20), Infrasound(100), Acoustic(8000),
		Acoustic(48000),
	} {
		if err := c.Validate(); err != nil {
			t.Error(err)
		}
	}
}

// Would catch samples that make a picker panic, or a pick outside them or without a sigma.
func FuzzPush(f *testing.F) {
	f.Add([]byte{0, 0, 200, 3, 9}, uint16(3))
	f.Add([]byte(strings.Repeat("\x80\x80\x80\x81", 200)+strings.Repeat("\xff\x00\xff\x10", 60)), uint16(10))
	f.Fuzz(func(t *testing.T, b []byte, scale uint16) {
		cfg := Config{
			Rate: 100, Low: 5, High: 20, Short: 50 * time.Millisecond, Long: 500 * time.Millisecond, On: 3, Off: 1.5,
			Before: 200 * time.Millisecond, After: 100 * time.Millisecond, Dead: 200 * time.Millisecond,
		}
		p, err := New(cfg)
		if err != nil {
			t.Fatal(err)
		}
		x := make([]float64, len(b))
		for i, v := range b {
			x[i] = (float64(v) - 128) * math.Exp(float64(int(scale)%1400-700))
		}
		end := epoch + treaty.Time(len(x))*10_000_000
		p.Push(epoch, x, func(k Pick) {
			if k.Time < epoch || k.Time > end || k.Sigma <= 0 || k.Sigma > time.Second || math.IsNaN(k.SNR) ||
				math.IsNaN(k.Peak) {
				t.Fatalf("%+v", k)
			}
		})
	})
}

// The metric is how many channels of 100 samples a second one core picks in real time: a nation may have 2,000.
func BenchmarkPicker(b *testing.B) {
	cfg := Seismic(100)
	x, _ := scenes[3].make(rand.New(rand.NewPCG(5, 5)), 20)
	p, err := New(cfg)
	if err != nil {
		b.Fatal(err)
	}
	at, n := epoch, 0
	for b.Loop() {
		p.Push(at, x, func(Pick) { n++ })
		at += treaty.Time(len(x)) * 10_000_000
	}
	if n == 0 {
		b.Fatal("no picks")
	}
	b.ReportMetric(float64(b.N)*float64(len(x))/b.Elapsed().Seconds()/100, "channels")
	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N)/float64(len(x)), "ns/sample")
}

// Would catch an onset where a converter has filled a short gap with zeros.
func TestGapFilledWithZeros(t *testing.T) {
	for _, n := range []int{1, 40} {
		cfg := Seismic(100)
		x, onset := scenes[3].make(rand.New(rand.NewPCG(1, 2)), -100)
		clear(x[int(onset):][:n])
		p, err := New(cfg)
		if err != nil {
			t.Fatal(err)
		}
		if j := p.Push(epoch, x, func(k Pick) { t.Errorf("%d zeros gave an onset", n) }); j.Flat != n {
			t.Errorf("%d zeros: %+v", n, j)
		}
	}
}
