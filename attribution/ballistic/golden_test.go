package ballistic

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"math"
	"testing"

	"truceline/attribution/num"
)

// golden is the digest of the exact bits of one trajectory and one fit. It is the same on every processor, and changes
// only with the method.
const golden = "0087a93fe5288a6920ae84804ef892fe9e491764b8b9cfd123371c7a1e7b781a"

// TestGolden catches results that depend on the processor or the compiler. Its input is made without package math's
// processor-dependent functions.
func TestGolden(t *testing.T) {
	w := &World{Latitude: 0.8, Air: &Air{}, Curve: G7()}
	s := State{T: 10, P: [3]float64{500, 11_000, -9}, V: [3]float64{-50, -480, 330}}
	b := Shell{K: 2.1e-4, WindEast: 2, WindNorth: -1}
	tr := Track{LogK: -8.45, LogKSigma: 0.15, WindSigma: 3, NorthSigma: 0.001, SurveySigma: 5, GroundSigma: 10}
	h := sha256.New()
	for i := range 50 {
		e, err := w.At(s, b, 13+float64(i)/10)
		if err != nil {
			t.Fatal(err)
		}
		j := float64(i*7%11) - 5
		var p Plot
		p.T, p.SigmaRange, p.SigmaAz, p.SigmaEl = e.T, 10, 0.0015, 0.0015
		l := math.Sqrt(float64(e.P[0]*e.P[0]) + float64(e.P[1]*e.P[1]))
		p.Range = math.Sqrt(float64(l*l)+float64(e.P[2]*e.P[2])) + j
		p.Azimuth, p.Elevation = num.Atan2(e.P[0], e.P[1])+float64(j*1e-4), num.Atan2(e.P[2], l)-float64(j*1e-4)
		tr.Plots = append(tr.Plots, p)
		fmt.Fprintf(h, "%x %x\n", e.P, e.V)
	}
	f, err := w.Locate(&tr)
	if err != nil {
		t.Fatal(err)
	}
	fmt.Fprintf(h, "%x %x %x %x %x\n", f.Origin, f.Impact, f.LogK, f.North, f.Misfit)
	if got := hex.EncodeToString(h.Sum(nil)); got != golden {
		t.Errorf("the digest is %s, want %s", got, golden)
	}
}
