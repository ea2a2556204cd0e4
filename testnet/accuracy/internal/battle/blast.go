package battle

import (
	"math"

	"truceline/treaty"
)

// blast is a gun's report or a detonation.
type blast struct {
	at     point
	time   float64
	level  float64 // dB at 1 m
	period float64 // seconds
	fired  bool    // it left a muzzle or a launcher
}

// smallBlast is the period below which classifiers take a blast for small arms.
const smallBlast = 0.012

func (f *field) muzzle(at point, time, level, period float64) blast {
	return blast{at, time, level + 2*f.NormFloat64(), period * math.Exp(0.14*f.NormFloat64()), true}
}

func (f *field) howitzer(at point, time float64) blast { return f.muzzle(at, time, 181, 0.042) }
func (f *field) mortar(at point, time float64) blast   { return f.muzzle(at, time, 166, 0.019) }
func (f *field) launcher(at point, time float64) blast { return f.muzzle(at, time, 178, 0.085) }
func (f *field) rifle(at point, time float64) blast    { return f.muzzle(at, time, 158, 0.0022) }

// detonation is the blast of some kilograms of explosive. Duration and pressure grow with the cube root of the charge.
func (f *field) detonation(at point, time, kg float64) blast {
	scale := math.Cbrt(kg)
	return blast{at, time, 171 + 20*math.Log10(scale), 0.013 * scale * math.Exp(0.14*f.NormFloat64()), false}
}

// classify returns the class that a microphone or a person gives a blast. recognized is the share of launches that
// are called launches.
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

// listen has every microphone report its state and the weather, and adds some false arrivals.
func (f *field) listen(from, until float64) {
	for _, s := range f.microphones {
		f.report(s, from, 0.001, treaty.ClassOther).Status = &treaty.SensorStatus{
			System: "OK", RangeM: 9000, HaveTemp: true, TempMC: int64(1000 * (f.celsius + 0.5*f.NormFloat64())),
			WindMmS: int64(1000 * f.wind.length()), WindFrom: new(angle(f.wind.azimuth()+math.Pi, 0.3)),
		}
		if f.chance(0.2) {
			f.report(s, f.between(from, until), 0.03, treaty.ClassUndetermined).Arrival = &treaty.Arrival{
				Phase: treaty.PhaseUnknown, AmplitudeMB: 7800, PeriodUs: int64(f.logBetween(2e3, 1e5)),
			}
		}
	}
}

// hear has the microphones report a blast. Sound travels with the wind aloft, which is stronger than the measured one.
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

// film has cameras report the flash of a blast, by its position or by its direction.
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
		case treaty.ClassShot, treaty.ClassBurst: // a camera cannot hear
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

// log has observers write down a blast: a compass point, a guessed distance, and the time by their watches.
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

// explode has microphones, and the cameras and posts that work, report a blast.
func (f *field) explode(b blast) {
	f.hear(b)
	f.film(f.some(f.cameras), b)
	f.log(f.some(f.posts), b)
}
