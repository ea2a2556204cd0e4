package asterix

import (
	"math"
	"testing"

	"truceline/internal/wgs84"
)

// Would catch swapped axes, a wrong unit, a flat Earth, and a calibration that is ignored.
func TestCartesianTrack(t *testing.T) {
	for north, want := range map[float64][2]float64{0: {-90_000, 120_000}, 90: {120_000, 90_000}} {
		ds, err := decode(t, 62, track+"100/X=-180000 100/Y=240000 080/MON=0", func(s *Sensor) {
			s.NorthDeg, s.PlaceSigmaM = north, 30
		})
		if err != nil || len(ds) != 1 {
			t.Fatal(ds, err)
		}
		// At 150 km, the stereographic plane is 21 m wider than the local frame.
		e, n, _ := wgs84.Offset(ds[0].Pose.Position, ds[0].Location.Position)
		if off := math.Hypot(e-want[0], n-want[1]); math.Abs(off-21) > 1 || math.Hypot(e, n) > 150_000 {
			t.Errorf("north %g: %.0f m east and %.0f m north", north, e, n)
		}
	}
	if _, err := decode(t, 62, track+"100/X=4000000 080/MON=0", func(s *Sensor) { s.PlaceSigmaM = 30 }); err == nil {
		t.Error("a track 2,000 km away was accepted")
	}
}

// The target is 3 NM west and 4 NM south. Would catch a range along the ground that is taken for the slant range.
func TestCartesianPlot(t *testing.T) {
	for items, want := range map[string][2]int64{
		"": {9260, 50}, "170/TCC=0 110/3DH=400": {9260, 50}, "170/TCC=1 110/3DH=400": {9748, 50},
		"110/3DH=400": {9748, 491},
	} {
		ds, err := decode(t, 48, plot+"020/TYP=1 042/X=-384 042/Y=-512 "+items, func(s *Sensor) {
			s.NorthDeg, s.RangeBiasM, s.Pose.Position.HAEmm = 0, 0, 0
		})
		if err != nil || len(ds) != 1 {
			t.Fatal(ds, err)
		}
		r := ds[0].RangeBearing
		if r.Azimuth.Urad != 3785094 || [2]int64{r.RangeMm / 1000, r.SigmaRangeMm / 1000} != want {
			t.Errorf("%s: %+v", items, r)
		}
	}
}
