package battle

import (
	"math"

	"truceline/treaty"
)

// blast is the sound of a shot or a detonation.
type blast struct {
	at     point
	time   float64
	level  float64 // dB at 1 m
	period float64 // seconds
	fired  bool    // the source is a muzzle or a launcher, not a detonation
}

// smallBlast is a threshold on the period of a sound wave, in seconds. Classifiers take a blast with a shorter period
// for small arms.
const smallBlast = 0.012

func (f *field) muzzle(at point, time, level, period float64) blast {
	return blast{at, time, level + 2*f.NormFloat64(), period * math.Exp(0.14*f.NormFloat64()), true}
}

func (f *field) howitzer(at point, time float64) blast { return f.muzzle(at, time, 181, 0.042) }
func (f *field) mortar(at point, time float64) blast   { return f.muzzle(at, time, 166, 0.019) }
func (f *field) launcher(at point, time float64) blast { return f.muzzle(at, time, 178, 0.085) }
func (f *field) rifle(at point, time float64) blast    { return f.muzzle(at, time, 158, 0.0022) }

// detonation returns the blast of kg kilograms of explosive. Duration and pressure grow with the charge's cube root.
func (f *field) detonation(at point, time, kg float64) blast {
	scale := math.Cbrt(kg)
	return blast{at, time, 171 + 20*math.Log10(scale), 0.013 * scale * math.Exp(0.14*f.NormFloat64()), false}
}

// classify returns the class that a microphone or a person gives a blast. `recognized` is the share of true launches
// that are classified as launches.
func (f *field) classify(b blast, recognized float64) treaty.EventClass {
	small := b.period < smallBlast
	switch {
	case b.fired && small:
		return []treaty.EventClass{treaty.ClassShot, treaty.ClassShot, treaty.ClassBurst}[f.IntN(3)]
	case b.fired && f.chance(recognized):
		return treaty.ClassLaunch
	case b.fired:
	case small && f.chance(f.falseShot):
		return treaty.ClassShot
	case !small && f.chance(f.falseLaunch):
		return treaty.ClassLaunch
	case f.chance(f.namesImpacts):
		return treaty.ClassImpact
	}
	return []treaty.EventClass{treaty.ClassExplosion, treaty.ClassUndetermined}[f.IntN(2)]
}

// weather returns the status of a microphone, with its measurement of the air.
func (f *field) weather() *treaty.SensorStatus {
	return &treaty.SensorStatus{
		System: "OK", RangeM: 9000, HaveTemp: true, TempMC: int64(1000 * (f.celsius + 0.5*f.NormFloat64())),
		WindMmS: int64(1000 * f.wind.length()), WindFrom: new(angle(f.wind.azimuth()+math.Pi, 0.3)),
	}
}

// listen generates each microphone's status and weather report. It also generates some false arrivals, at times in the
// given range.
func (f *field) listen(from, until float64) {
	for _, s := range f.microphones {
		f.report(s, from, 0.001, treaty.ClassOther).Status = f.weather()
		if f.chance(0.2) {
			f.report(s, f.between(from, until), 0.03, treaty.ClassUndetermined).Arrival = &treaty.Arrival{
				Phase: treaty.PhaseUnknown, AmplitudeMB: 7800, PeriodUs: int64(f.logBetween(2e3, 1e5)),
			}
		}
	}
}

// hear generates the microphones' reports of b. Sound travels with the wind aloft, which exceeds the measured wind.
func (f *field) hear(b blast) {
	still := math.Sqrt(1.4 * 287.05 * (f.celsius + 273.15))
	for _, s := range f.microphones {
		way := s.at.minus(b.at)
		r := max(1, way.length())
		period := b.period * (1 + 0.05*r/1000)
		level := b.level - 20*math.Log10(r) - r/1000*(2.5+0.1*math.Pow(50*period, -1.3)) + 3*f.NormFloat64()
		snr := level - 61.5 - 2*f.wind.length()
		if !f.chance(0.97 / (1 + math.Exp((12-snr)/2.2))) {
			continue
		}
		speed := still + 1.4*(f.wind.e*way.e+f.wind.n*way.n)/r
		d := f.report(s, b.time+r/speed*(1+0.002*f.NormFloat64()), 0.01, f.classify(b, f.namesLaunch))
		d.Arrival = &treaty.Arrival{
			Phase: treaty.PhaseUnknown, SNRmB: int64(100 * snr), AmplitudeMB: int64(100 * level),
			PeriodUs: int64(1e6 * period * math.Exp(0.08*f.NormFloat64())),
		}
		switch {
		case !f.namesPhase:
		case d.Class == treaty.ClassImpact:
			d.Arrival.Phase = treaty.PhaseImpactBlast
		case d.Class == treaty.ClassLaunch || d.Class == treaty.ClassShot || d.Class == treaty.ClassBurst:
			d.Arrival.Phase = treaty.PhaseMuzzleBlast
		}
	}
}

// film generates the cameras' reports of a blast's flash, each with a position or a bearing.
func (f *field) film(cameras []*sensor, b blast) {
	for _, s := range cameras {
		way := b.at.minus(s.at)
		if way.length() > 6000 {
			continue
		}
		class := f.classify(b, 0.9)
		switch class {
		case treaty.ClassLaunch:
			class = treaty.ClassMuzzleFlash
		case treaty.ClassShot, treaty.ClassBurst: // a camera cannot recognize small arms
			class = treaty.ClassExplosion
		}
		d := f.report(s, b.time, 0.04, class)
		if f.chance(0.7) {
			d.Location = f.locate(b.at, 30)
		} else {
			d.Bearing = &treaty.Bearing{Azimuth: angle(way.azimuth()+0.01*f.NormFloat64(), 0.01)}
		}
	}
}

// log generates the observers' reports of b, with a compass point, an estimated distance and a wristwatch time.
func (f *field) log(posts []*sensor, b blast) {
	const compassPoint = 2 * math.Pi / 16
	for _, s := range posts {
		way := b.at.minus(s.at)
		if b.level-20*math.Log10(way.length()) < 88 {
			continue
		}
		azimuth := math.Round((way.azimuth()+0.08*f.NormFloat64())/compassPoint) * compassPoint
		km := math.Floor(way.length() / 1000 * math.Exp(-0.1+0.25*f.NormFloat64()))
		d := f.report(s, b.time+way.length()/335, 15, f.classify(b, 0.9))
		d.TimeSource, d.Trust = treaty.TimeManual, treaty.TrustManual
		d.Human = &treaty.HumanReport{
			Means: "STATIC", Observation: "HEARD", CountMin: 1, CountMax: 1,
			Azimuth:       new(angle(azimuth, compassPoint/math.Sqrt(12))),
			DistanceMinMm: int64(km * 1e6), DistanceMaxMm: int64((km + 1) * 1e6),
		}
	}
}

// explode generates the reports of b by all microphones, and by a random subset of the cameras and observation posts.
func (f *field) explode(b blast) {
	f.hear(b)
	f.film(f.some(f.cameras), b)
	f.log(f.some(f.posts), b)
}
