package attribution

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"truceline/attribution/ballistic"
	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// goldenSights is like golden, for scenes with sensors other than microphones.
const goldenSights = "dde9722386b9c4ccd113ccda1bce3b50f1322c6019a30d21244e2e05454030e1"

// integerSights returns the evidence of a shot from three radars, a camera and a crater. It uses integers and package
// num only, so it is the same on every processor.
func integerSights(seed uint64) []Evidence {
	r := rand.New(rand.NewPCG(seed, 78))
	metres := func(span int64) float64 { return float64(r.Int64N(2*span*1000)-span*1000) / 1000 }
	fr := ground.NewFrame(treaty.Position{LatE7: 48e7, LonE7: 38e7, HAEmm: 200_000})
	start := treatytest.Founded + 3600e9 + 30e9
	gun := ground.Vec{metres(3000), 500 + metres(400), 0}
	sky := ballistic.World{Latitude: 0.8, Height: 200, Air: &ballistic.Air{}, Curve: ballistic.G7()}
	s := ballistic.State{P: gun, V: [3]float64{metres(40), -260 + metres(30), 260 + metres(30)}}
	var ev []Evidence
	put := func(i int, m treaty.Modality, at ground.Vec, ns int64, set func(d *treaty.Detection)) {
		k := treatytest.Names[i]
		d := &treaty.Detection{
			Sensor: treaty.SensorID(fmt.Sprintf("%v%d", m, i)), Modality: m, Mode: treaty.ModeSimulated,
			Time: treaty.TimeQuantity{Value: start + treaty.Time(ns), SigmaNs: 50_000_000}, TimeSource: treaty.TimeGNSS,
			Pose: treaty.Pose{Position: fr.Position(at), SigmaMm: 3000}, Class: treaty.ClassMuzzleFlash,
			Confidence: 800_000,
			Trust:      treaty.TrustChannel,
		}
		set(d)
		ev = append(ev, Evidence{
			Ref:    treaty.Ref{Seal: treaty.HashOf([]byte(k)), Index: uint32(1000 + len(ev))},
			Nation: k, Independent: true, Detection: d,
		})
	}
	aim := func(from ground.Vec, sigma int64) treaty.Angle {
		return treaty.Angle{
			Urad:      int64(num.Atan2(gun[0]-from[0], gun[1]-from[1])*1e6) + r.Int64N(2*sigma) - sigma,
			SigmaUrad: sigma,
		}
	}
	for i := range 3 {
		at := ground.Vec{metres(3000), -9000 + metres(1000), 0}
		put(i, treaty.ModalityWeaponRadar, at, 3e9, func(d *treaty.Detection) {
			d.Trajectory = &treaty.Trajectory{}
			for k := range 20 {
				p, err := sky.At(s, ballistic.Shell{K: 2.5e-4}, 3+float64(k)/4)
				if err != nil {
					panic(err)
				}
				d.Trajectory.Points = append(d.Trajectory.Points, treaty.TrackPoint{
					Time: start.Add(3*time.Second + time.Duration(k)*time.Second/4), SigmaMm: 12_000,
					Position: fr.Position(ground.Vec{p.P[0] + metres(20), p.P[1] + metres(20), p.P[2] + metres(20)}),
				})
			}
		})
	}
	post, hole := ground.Vec{metres(5000), -2000, 0}, ground.Vec{gun[0] + metres(900), gun[1] - 9000, 0}
	put(3, treaty.ModalityCamera, post, 0, func(d *treaty.Detection) {
		d.Bearing = &treaty.Bearing{Azimuth: aim(post, 10_000)}
	})
	put(4, treaty.ModalityHuman, hole, 40e9, func(d *treaty.Detection) {
		d.Class = treaty.ClassImpact
		d.Human = &treaty.HumanReport{Means: "PATROL", Observation: "FOUND", Azimuth: new(aim(hole, 80_000))}
	})
	return ev
}

// TestGoldenDigestOfSights catches measurement models or flights that differ between processors.
func TestGoldenDigestOfSights(t *testing.T) {
	t.Parallel()
	j, err := New(Config{Net: treatytest.New(10).Net})
	if err != nil {
		t.Fatal(err)
	}
	h := sha256.New()
	alone, events := 0, 0
	for seed := range uint64(12) {
		ev := integerSights(seed)
		if seed%2 == 0 {
			ev = append(ev, integerWorld(seed)...)
		}
		for _, e := range j.Associate(ev) {
			a := j.Assess(ev, e)
			events++
			if seed%2 == 1 && len(e.Tracks) == 3 {
				alone++
			}
			fmt.Fprintf(h, "%d %d %v %x %x %x %v %v %+v\n", e.Time, e.TimeSigma, e.Position, e.Covariance,
				math.Float64bits(e.Score),
				math.Float64bits(e.Misfit), e.Members, e.Tracks, e.Landing)
			h.Write(treaty.Encode(&a))
		}
	}
	if alone < 5 || events < 12 {
		t.Errorf("%d events, %d of tracks alone: this compares nothing", events, alone)
	}
	if got := hex.EncodeToString(h.Sum(nil)); got != goldenSights {
		t.Errorf("digest %s, was %s: if the method was meant to change, put the new one here", got, goldenSights)
	}
}
