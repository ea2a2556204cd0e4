package pseudonym

import (
	"bytes"
	"math"
	"math/rand/v2"
	"testing"

	"truceline/treaty"
)

func report(at treaty.Position) treaty.Detection {
	return treaty.Detection{
		Sensor: "human:olena-koval", NativeID: "olena-17", Modality: treaty.ModalityHuman, Mode: treaty.ModeReal,
		Time: treaty.TimeQuantity{Value: 1e18, SigmaNs: 1e10}, TimeSource: treaty.TimeGNSS, Class: treaty.ClassMortar,
		Pose: treaty.Pose{Position: at, SigmaMm: 5000}, Trust: treaty.TrustChannel, Raw: treaty.Hash{1},
		Human: &treaty.HumanReport{
			Means: "PATROL", Observation: "HEARD", Azimuth: &treaty.Angle{Urad: 1e6, SigmaUrad: 400_000},
			DistanceMinMm: 2e6, DistanceMaxMm: 3e6, Weapon: "olena says mortar", Text: "From olena's balcony.",
		},
	}
}

func TestConceal(t *testing.T) {
	book := New(bytes.Repeat([]byte{1}, KeySize))
	original := report(treaty.Position{LatE7: 480_123_456, LonE7: 378_765_432})
	hidden := book.Conceal(original)
	if err := hidden.Check(); err != nil || bytes.Contains(treaty.Encode(&hidden), []byte("olena")) ||
		hidden.Pose.Position == original.Pose.Position {
		t.Errorf("%v: %+v %+v", err, hidden, hidden.Human)
	}
	if got := book.Restore(&hidden); got.ID() != original.ID() || got.Human.Text == "" {
		t.Errorf("the home node restores %+v", got)
	}
	other := New(bytes.Repeat([]byte{2}, KeySize))
	if other.Of(original.Sensor) == hidden.Sensor || other.Restore(&hidden) != &hidden {
		t.Error("another nation can resolve the pseudonym")
	}
	machine := treaty.Detection{Sensor: "acoustic:1", Modality: treaty.ModalityAcoustic, Pose: original.Pose}
	if got := book.Conceal(machine); got.ID() != machine.ID() {
		t.Errorf("a microphone's detection became %+v", got)
	}
}

// Would catch an observer's position that moves farther than its stated uncertainty allows, and a coarse cell that
// narrows down a fine one.
func TestCoarsened(t *testing.T) {
	rng := rand.New(rand.NewPCG(3, 4))
	for range 5000 {
		at := treaty.Position{LatE7: rng.Int64N(14e8) - 7e8, LonE7: rng.Int64N(34e8) - 17e8}
		tolerance := 50_000 + 1e6*rng.Float64()
		got := coarsened(treaty.Pose{Position: at}, tolerance)
		north := float64(got.Position.LatE7-at.LatE7) * 11.12
		east := float64(got.Position.LonE7-at.LonE7) * 11.12 * math.Cos(float64(at.LatE7)*1e-7*math.Pi/180)
		if math.Hypot(east, north) > 2.6*float64(got.SigmaMm) || float64(got.SigmaMm) > 0.3*tolerance {
			t.Fatalf("%v with a tolerance of %.0f mm became %+v", at, tolerance, got)
		}
		fine := coarsened(treaty.Pose{Position: at}, smallestCellMm).Position
		if again := coarsened(treaty.Pose{Position: fine}, tolerance); again != got && fine.LatE7/1e7 == at.LatE7/1e7 {
			t.Fatalf("%v: the cells are not nested: %+v, %+v", at, got, again)
		}
	}
}
