package picker

import (
	"os"
	"slices"
	"testing"
	"time"

	"truceline/internal/recordings"
	"truceline/sensorio/sac"
	"truceline/treaty"
)

// Would catch missed or spurious picks in real infrasound (an array element in Utah, 9 April 2012, 20 minutes at 100
// Hz). The recording has no published arrivals, so the reference is the band's energy in steps of 10 s.
func TestSAC(t *testing.T) {
	b, err := os.ReadFile(recordings.Path(t, "infrasound_hrr5/YJ.BRP1..EDF.SAC"))
	if err != nil {
		t.Fatal(err)
	}
	trace, err := sac.Decode(b)
	if err != nil {
		t.Fatal(err)
	}
	start, rate, x := trace.Start, trace.Rate, make([]float64, len(trace.Samples))
	for i, v := range trace.Samples {
		x[i] = float64(v)
	}
	p, err := New(Infrasound(rate))
	if err != nil {
		t.Fatal(err)
	}
	var got []Pick
	p.Push(start, x, func(k Pick) {
		got = append(got, k)
		t.Logf("%s: sigma %s, %.1f dB, ratio %.1f, period %s", time.Duration(k.Time-start), k.Sigma, k.SNR, k.Ratio,
			k.Period)
	})
	high, low := highPass(0.5, rate), lowPass(5, rate)
	high.settle(x[0])
	step := int(10 * rate)
	energy := make([]float64, len(x)/step)
	for i, v := range x {
		y := low.step(high.step(v))
		energy[i/step] += y * y
	}
	events := 0
	for i := 4; i < len(energy); i++ {
		if before := max(energy[i-1], energy[i-2], energy[i-3], energy[i-4]); energy[i] < 20*before {
			continue
		}
		events++
		from, to := start+treaty.Time(i-1)*10e9, start+treaty.Time(i+1)*10e9
		if !slices.ContainsFunc(got, func(k Pick) bool { return k.Time >= from && k.Time < to && k.SNR > 10 }) {
			t.Errorf("the energy rises 20 times from %d s on: no pick", 10*i)
		}
	}
	t.Logf("%d rises, %d picks", events, len(got))
	if events < 1 || len(got) > 10 {
		t.Errorf("%d rises, %d picks", events, len(got))
	}
}
