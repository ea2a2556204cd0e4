package crater

import (
	"math"
	"math/rand/v2"
	"testing"

	"truceline/attribution/ground"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// The reference samples points on the map, and counts those in the sector that lie north of the line at 48 degrees.
func TestSharesAgainstSampling(t *testing.T) {
	atlas, random := ground.NewAtlas(treatytest.Accord(4, nil)), rand.New(rand.NewPCG(1, 2))
	for _, azimuth := range []float64{0, 50, 85, 180, 300, 355} {
		at := treaty.Position{LatE7: 48e7 - random.Int64N(600_000), LonE7: 38e7}
		sector := NewSector(at, azimuth, 15, treaty.ClassMortar, 120)
		inSector, north := 0.0, 0.0
		for inSector < 4000 {
			p := treaty.Position{LatE7: at.LatE7 + random.Int64N(2e6) - 1e6, LonE7: at.LonE7 + random.Int64N(3e6) - 15e5}
			if _, inside := sector.Deviation(p); !inside {
				continue
			}
			inSector++
			if p.LatE7 > 48e7 {
				north++
			}
		}
		got := sector.Shares(atlas, treatytest.Founded)
		if math.Abs(got[0]-north/inSector) > 0.025 || math.Abs(got[0]+got[1]-1) > 1e-9 {
			t.Errorf("azimuth %g: shares %v, sampled %.3f", azimuth, got, north/inSector)
		}
	}
}
