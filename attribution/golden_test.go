package attribution

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"math"
	"math/rand/v2"
	"testing"

	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// golden is the expected result of goldenDigest. It is the same on every processor, and changes only with the method.
// The test prints the new value.
const golden = "9c35d2884756d621ac9c71124a853db9bade0b061f11d73f8ae187ca017cfef2"

// integerWorld simulates a stretch of line with integers and package num only, so that the evidence is the same on
// every processor.
func integerWorld(seed uint64) []Evidence {
	r := rand.New(rand.NewPCG(seed, 77))
	metres := func(span int64) float64 { return float64(r.Int64N(2*span*1000)-span*1000) / 1000 }
	fr := ground.NewFrame(treaty.Position{LatE7: 48e7, LonE7: 38e7, HAEmm: 200_000})
	nations, sensors := 3+r.IntN(5), 6+r.IntN(12)
	next := map[treaty.Nation]uint32{}
	var ev []Evidence
	var at []ground.Vec
	for range sensors {
		at = append(at, ground.Vec{metres(6000), metres(3000), metres(40)})
	}
	arrival := func(i int, ns int64, level int64) {
		k := treatytest.Names[i%nations]
		ev = append(ev, Evidence{
			Ref: treaty.Ref{Seal: treaty.HashOf([]byte(k)), Index: next[k]}, Nation: k, Independent: true,
			Detection: &treaty.Detection{
				Sensor: treaty.SensorID(fmt.Sprintf("s%d", i)), Modality: treaty.ModalityAcoustic,
				Mode:       treaty.ModeSimulated,
				Time:       treaty.TimeQuantity{Value: treatytest.Founded + 3600e9 + treaty.Time(ns), SigmaNs: 30_000_000},
				TimeSource: treaty.TimeGNSS,
				Pose:       treaty.Pose{Position: fr.Position(at[i]), SigmaMm: 3000}, Class: treaty.ClassUndetermined,
				Confidence: 800_000,
				Trust:      treaty.TrustChannel,
				Arrival: &treaty.Arrival{
					Phase: treaty.PhaseMuzzleBlast, AmplitudeMB: level,
					PeriodUs: 40_000 + r.Int64N(30_000),
				},
			},
		})
		next[k]++
	}
	for shot := range 1 + r.IntN(3) {
		x, y := metres(5000), metres(5000)
		for i, a := range at {
			d := num.Norm3(a[0]-x, a[1]-y, a[2])
			if r.IntN(8) == 0 {
				continue
			}
			ns := int64(shot)*20e9 + int64(float64(d/338*1e9)) + r.Int64N(60_000_000) - 30_000_000
			arrival(i, ns, 18_500-int64(float64(870*num.Log(max(1, d))))+r.Int64N(600))
		}
	}
	for range 10 {
		arrival(r.IntN(sensors), r.Int64N(60e9), 7000)
	}
	return ev
}

// goldenDigest hashes every event and assessment of many scenes, including the exact bits of floats.
func goldenDigest(t *testing.T) string {
	t.Helper()
	j, err := New(Config{Net: treatytest.New(10).Net})
	if err != nil {
		t.Fatal(err)
	}
	h := sha256.New()
	events, breaches := 0, 0
	for seed := range uint64(60) {
		ev := integerWorld(seed)
		for _, e := range j.Associate(ev) {
			a := j.Assess(ev, e)
			events++
			if a.Finding == treaty.Breach {
				breaches++
			}
			fmt.Fprintf(h, "%d %d %v %x %x %x %v\n", e.Time, e.TimeSigma, e.Position, e.Covariance,
				math.Float64bits(e.Score), math.Float64bits(e.Misfit), e.Members)
			h.Write(treaty.Encode(&a))
		}
	}
	if events < 60 || breaches < 5 {
		t.Fatalf("%d events, %d breaches: this compares nothing", events, breaches)
	}
	return hex.EncodeToString(h.Sum(nil))
}

// The same evidence must give the same bits on every processor.
func TestGoldenDigest(t *testing.T) {
	t.Parallel()
	if got := goldenDigest(t); got != golden {
		t.Errorf("digest %s, was %s: if the method was meant to change, put the new one here", got, golden)
	}
}
