package accuracy

import (
	"math"
	"slices"
	"testing"
	"time"

	"truceline/attribution"
	"truceline/internal/fullset"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// inventedPlot returns a radar's plot by the scene's first liar.
func (p *pairedScene) inventedPlot(
	class treaty.EventClass, at treaty.Position, when treaty.Time, sigmaM int64,
) attribution.Evidence {
	e := p.liars[0].Own[0]
	like, variance := e.Detection, 1e6*sigmaM*sigmaM
	e.Detection = &treaty.Detection{
		Sensor: "invented", Modality: treaty.ModalityRadar, Mode: like.Mode, TimeSource: like.TimeSource, Trust: like.Trust,
		Time: treaty.TimeQuantity{Value: when, SigmaNs: 1e6}, Pose: treaty.Pose{Position: at, SigmaMm: 1000},
		Class: class, Confidence: 950_000,
		Location: &treaty.Location{Position: at, Covariance: treaty.Covariance{EE: variance, NN: variance}},
	}
	e.Detection.SetTrack("1")
	return e
}

func mustPair(t *testing.T, s *airScene) *pairedScene {
	t.Helper()
	p, err := newPairedScene(s.WatchedBy(4), 4)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// A's drone strikes B, just after A's autocannon has fired at a drone that no radar sees. The liar invents a track that
// leads from another drone to the blast. Would catch a judge that then takes the strike for the autocannon's landing.
func TestInventedTrackMakesNoLanding(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	s := newAirScene(3, lieKm, 3*time.Minute)
	s.listen()
	s.Sensors.FastRadars = false
	s.add(scenario.FlyerSmallDrone, "A", time.Second, 30, dive([]scenario.FlightPoint{
		{AlongKm: 5, OffM: 1200, HeightM: 150}, {AlongKm: 5, OffM: -1200, HeightM: 150},
	})...).Strikes = true
	s.add(scenario.FlyerSmallDrone, "B", 0, 15, scenario.FlightPoint{AlongKm: 8.4, OffM: 900, HeightM: 200},
		scenario.FlightPoint{AlongKm: 10.6, OffM: 900, HeightM: 200}).Harmless = true
	s.Events = []scenario.EventSpec{{
		ID: "defence", Kind: scenario.KindMortar, Side: "A", At: 55 * time.Second, AlongKm: 1.6, OffM: 2500, AirDefence: true,
	}}
	p := mustPair(t, s)
	blast := p.truth[slices.IndexFunc(p.truth, func(e scenario.Event) bool { return e.Kind == scenario.KindStrike })]
	var told []attribution.Evidence
	for _, e := range p.honest {
		d := e.Detection
		before := blast.Time.Sub(d.Time.Value).Seconds()
		if d.RangeBearing == nil || d.Class != treaty.ClassUAV || before < 8 || before > 11 || told != nil {
			continue
		}
		r := d.RangeBearing
		east, north := math.Sincos(float64(r.Azimuth.Urad) / 1e6)
		plot := attribution.Shifted(d.Pose.Position, east*float64(r.RangeMm)/1000, north*float64(r.RangeMm)/1000, 0)
		east, north, _ = attribution.Offset(blast.Position, plot)
		for i := 0.0; i < 3 && east*east+north*north > 9e6; i++ {
			at := attribution.Shifted(blast.Position, east*(1+i/before), north*(1+i/before), 0)
			at.HAEmm = 0
			told = append(told, p.inventedPlot(treaty.ClassMissile, at, d.Time.Value.Add(-time.Duration(i)*time.Second), 100))
		}
	}
	if e := p.effectOf(told); len(told) == 0 || !slices.Equal(p.absent.named, []string{blast.ID}) || e.breaksPromise() || e.excused {
		t.Errorf("the others prove %v, and %d invented plots have the effect %+v", p.absent.named, len(told), e)
	}
}

// Would catch a liar who widens the error of one tank's breach, so that a second tank passes for the same.
func TestVaguePlotsCoverNoSecondTank(t *testing.T) {
	t.Parallel()
	s := newAirScene(1, lieKm, 38*time.Minute)
	s.Sensors.AirRadars, s.Sensors.DroneReceivers = 0, 0
	s.watchGround()
	s.Noise.Clutter = 0
	s.tank("B", 10*time.Second, 5)
	s.tank("B", 35*time.Minute, 6)
	p := mustPair(t, s)
	p.ev = p.honest
	first := p.verdicts()[0]
	var told []attribution.Evidence
	for i := range 4 {
		when := first.Time.Add(time.Duration(i)*time.Second - time.Millisecond)
		told = append(told, p.inventedPlot(treaty.ClassTank, first.Position, when, 550))
	}
	if e := p.effectOf(told); len(p.absent.named) != 2 || e.breaksPromise() || e.excused {
		t.Errorf("the others prove %v, and the lie has the effect %+v", p.absent.named, e)
	}
}
