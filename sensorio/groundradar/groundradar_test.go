package groundradar

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"truceline/treaty"
)

// plot returns an unclassified plot to the north of its radar.
func plot(second, northM, upM, errorM float64) *treaty.Detection {
	radar, variance := treaty.Position{LatE7: 48e7, LonE7: 38e7, HAEmm: 150_000}, int64(1e6*errorM*errorM)
	at := radar
	at.LatE7, at.HAEmm = at.LatE7+int64(90*northM), at.HAEmm+int64(1000*upM)
	return &treaty.Detection{
		Sensor: "mast", Modality: treaty.ModalityRadar, Class: treaty.ClassUndetermined,
		Pose:     treaty.Pose{Position: radar},
		Time:     treaty.TimeQuantity{Value: treaty.Time(1e18 + second*1e9)},
		Location: &treaty.Location{Position: at, Covariance: treaty.Covariance{EE: variance, NN: variance}},
	}
}

// Would catch a distant flock that passes for a column, and a configured class that counts as the radar's own.
func TestAboveGround(t *testing.T) {
	ownClass := func(d *treaty.Detection) { d.Class = treaty.ClassVehicle }
	for name, c := range map[string]struct {
		northM, upM float64
		change      func(*treaty.Detection)
		flies       bool
	}{
		"a hill":                     {3000, 100, func(*treaty.Detection) {}, false},
		"a distant flock":            {20_000, 400, func(*treaty.Detection) {}, true},
		"the same, configured":       {20_000, 400, AssumeVehicle, true},
		"a vehicle on a far ridge":   {20_000, 400, ownClass, false},
		"a misread flock, near here": {3000, 400, ownClass, true},
	} {
		d := plot(0, c.northM, c.upM, 10)
		if c.change(d); AboveGround(d) > 0 != c.flies {
			t.Errorf("%s is %.0f m above the ground", name, AboveGround(d))
		}
	}
}

// Would catch an unfit radar that is not named, and a good one that is.
func TestSurvey(t *testing.T) {
	for _, c := range []struct {
		scanS, errorM, upM float64
		want               []Unfit
	}{
		{0.1, 10, 0, nil},
		{15, 100, 0, nil},
		{25, 10, 0, []Unfit{{"mast", 25, 0}}},
		{4, 150, 0, []Unfit{{"mast", 0, 150}}},
		{25, 150, 3000, nil},
	} {
		var s Survey
		for second := 0.0; second < 300; second += c.scanS {
			for i := range 6 {
				s.Add(plot(second+c.scanS*float64(i)/100, 8*second+100*float64(i), c.upM, c.errorM))
			}
		}
		if got := s.Unfit(); !slices.Equal(got, c.want) {
			t.Errorf("%+v: %v", c, got)
		}
	}
}

// Would catch a period that is read from false plots, or that outlasts a faster return. Either makes the tracker count
// each vehicle several times.
func TestScanIsNotOverestimated(t *testing.T) {
	var s Scan
	rng, now := rand.New(rand.NewPCG(1, 2)), treaty.Time(1e18)
	for range 12 {
		now = now.Add(2*time.Second + time.Duration(rng.Int64N(int64(time.Minute))))
		s.Note(Spot{}, now)
	}
	if s.Period != 0 {
		t.Errorf("false plots give the period %s", s.Period)
	}
	for range keptReturns {
		now = now.Add(20 * time.Second)
		s.Note(Spot{}, now)
	}
	if s.Note(Spot{}, now.Add(4*time.Second)); s.Period != 20*time.Second || s.Sweep() != 3*time.Second {
		t.Errorf("the period is %s, and the sweep %s", s.Period, s.Sweep())
	}
}

// Would catch a period that is measured only from locations.
func TestScanOfRangesAndBearings(t *testing.T) {
	var s Scan
	for i := range int64(12) {
		r := &treaty.RangeBearing{RangeMm: 2e6 + 1e5*i, Azimuth: treaty.Angle{Urad: 1e6 + 1e4*i}}
		s.Note(SpotOf(&treaty.Detection{RangeBearing: r}), treaty.Time(1e18+12e9*i))
	}
	if s.Period != 12*time.Second {
		t.Errorf("the period is %s", s.Period)
	}
}
