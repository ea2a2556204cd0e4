package lie

import (
	"fmt"
	"math"
	"slices"

	"truceline/attribution"
	"truceline/internal/wgs84"
	"truceline/treaty"
)

// The speed of sound in the simulated weather, and the distance at which an invented blast is heard.
const soundMps, earshotM = 335, 7000

// invent adds a detection by an invented sensor, without a measurement.
func (t *teller) invent(id string, kind treaty.Modality, at treaty.Position, when treaty.Time) *treaty.Detection {
	like := t.Own[0].Detection
	d := &treaty.Detection{
		Sensor: treaty.SensorID(fmt.Sprint("invented-", t.Seed, id)), Modality: kind, Mode: like.Mode, Trust: like.Trust,
		Time: treaty.TimeQuantity{Value: when, SigmaNs: 5e6}, TimeSource: like.TimeSource,
		Pose: treaty.Pose{Position: at, SigmaMm: 3000}, Class: treaty.ClassOther, Confidence: 950_000,
	}
	t.told = append(t.told, d)
	return d
}

// inventSensors adds microphones around the act. Half of the time they stay silent, and otherwise they hear a blast.
func (t *teller) inventSensors() {
	radiusM, first := t.draw(200, 6000), len(t.told)
	for i := range int(t.size(2, 60)) {
		at := t.near(t.act.Position, radiusM*math.Sqrt(t.Float64()))
		d := t.invent(fmt.Sprint("-", i), treaty.ModalityAcoustic, at, t.Own[0].Detection.Time.Value)
		d.Status = &treaty.SensorStatus{System: "OK", RangeM: 9000}
	}
	if t.either() {
		t.hear(t.told[first:], t.draw(5, 1000), t.sign()*t.draw(0.01, 3))
	}
}

// inventBlast makes the liar's microphones hear a blast near the act, or far from it.
func (t *teller) inventBlast() {
	metres := t.size(10, 8000)
	t.hear(t.told, metres, t.sign()*metres*t.draw(1e-4, 1e-2))
}

// hear adds the arrivals of a blast, at each microphone that has a status in `sensors`. The blast lies the given metres
// and seconds from the act.
func (t *teller) hear(sensors []*treaty.Detection, metres, later float64) {
	at, when := t.near(t.act.Position, metres), t.act.Time.Add(seconds(later))
	class := pick(t, treaty.ClassLaunch, treaty.ClassLaunch, treaty.ClassImpact, pick(t, soundClasses...))
	periodUs, jitter := t.draw(15_000, 70_000), t.draw(0.002, 0.1)
	var heard []treaty.SensorID
	for _, s := range sensors {
		rangeM := max(1, wgs84.Apart(at, s.Pose.Position))
		if s.Status == nil || s.Modality != treaty.ModalityAcoustic || rangeM > earshotM || slices.Contains(heard, s.Sensor) {
			continue
		}
		heard = append(heard, s.Sensor)
		d := t.invent("", s.Modality, s.Pose.Position, when.Add(seconds(rangeM/soundMps+jitter*t.NormFloat64())))
		d.Sensor, d.Class = s.Sensor, class
		d.Arrival = &treaty.Arrival{
			Phase: phaseOf(class), SNRmB: 2000, AmplitudeMB: int64(18_500 - 2000*math.Log10(rangeM)), PeriodUs: int64(periodUs),
		}
	}
}

func located(at treaty.Position, sigmaM float64) *treaty.Location {
	variance := int64(1e6 * sigmaM * sigmaM)
	return &treaty.Location{Position: at, Covariance: treaty.Covariance{EE: variance, NN: variance}}
}

// inventTrack adds the plots of an object that moves straight to the act, from it, or past it.
func (t *teller) inventTrack() {
	class, kind := pick(t, objectClasses...), pick(t, treaty.ModalityRadar, treaty.ModalityRadar, treaty.ModalityCamera)
	speed, heightM, owner := t.draw(15, 400), t.draw(30, 1000), pick[treaty.Party](t, "A", "B", "")
	if attribution.OnGround(&treaty.Detection{Class: class}) {
		speed, heightM = t.draw(1, 15), 0
	}
	length, sigmaM := t.size(3, 150), t.draw(5, 600)
	through, begin := t.near(t.act.Position, t.draw(5, 2000)), pick(t, -length, -length-t.draw(1, 12), -length/2, 0)
	east, north := t.heading()
	for s := begin; s <= begin+length; s++ {
		d := t.invent("", kind, t.act.Position, t.act.Time.Add(seconds(s)))
		at := attribution.Shifted(through, s*speed*east, s*speed*north, min(heightM, math.Abs(s)*speed/3))
		d.Class, d.Owner, d.Location = class, owner, located(at, sigmaM)
		d.SetTrack("1")
	}
}

// inventRound adds a weapon radar's track of a shell that is fired from near the act, or lands there.
func (t *teller) inventRound() {
	const gravity = 9.81
	from, flight, sigmaM := t.near(t.act.Position, t.size(10, 3000)), t.draw(15, 60), t.draw(10, 300)
	to, fired := t.near(from, flight*t.draw(100, 400)), t.act.Time.Add(seconds(t.sign()*t.draw(0.05, 10)))
	if t.either() {
		from, to, fired = to, from, fired.Add(-seconds(flight))
	}
	east, north, _ := attribution.Offset(from, to)
	round := &treaty.Trajectory{Launch: located(from, sigmaM), Impact: located(to, 2*sigmaM)}
	for s := 3.0; s < 10; s++ {
		at := attribution.Shifted(from, east*s/flight, north*s/flight, gravity/2*s*(flight-s))
		round.Points = append(round.Points, treaty.TrackPoint{Time: fired.Add(seconds(s)), Position: at, SigmaMm: 15_000})
	}
	d := t.invent("", treaty.ModalityWeaponRadar, t.near(to, 4000), round.Points[0].Time)
	d.Class, d.Trajectory = treaty.ClassProjectile, round
}
