package scenario

import (
	"math"

	"truceline/treaty"
)

// Kind is a kind of true event, such as a mortar shot or thunder.
type Kind string

// The kinds of sound. KindImpact is a round that lands, and KindStrike a drone or missile that explodes. These two are
// derived from shots and flights, and cannot be written in a scenario file.
const (
	KindArtillery Kind = "artillery"
	KindMortar    Kind = "mortar"
	KindRocket    Kind = "rocket"
	KindSmallArms Kind = "small-arms"
	KindQuarry    Kind = "quarry"
	KindThunder   Kind = "thunder"
	KindImpact    Kind = "impact"
	KindStrike    Kind = "strike"
	// KindDemolition is an explosive charge on the ground, of 20 kg unless EventSpec.Charge scales it. A mine is a
	// small demolition.
	KindDemolition Kind = "demolition"
	KindFirework   Kind = "firework"
)

// source is the acoustic signature of a kind of event. The levels give peaks of about 118 dB for a large gun and 103 dB
// for a mortar at 1 km. The periods match the spectral peak near the source: about 24 Hz for a large gun, 50 Hz for a
// mortar and 450 Hz for a rifle. A quarry fires its holes in sequence, so its period is long.
type source struct {
	class    treaty.EventClass
	level    float64 // peak level in dB re 20 µPa at 1 m
	levelSD  float64 // standard deviation of the level between rounds, in dB
	period   float64 // dominant period in seconds
	periodSD float64 // relative standard deviation of the period
	onset    float64 // factor on the error of the measured onset time; 1 for a sharp blast
	// `reported` lists the classes that microphones give this source. For a heavy weapon the first is LAUNCH, and the
	// others come from microphones that do not recognize the launch.
	reported []treaty.EventClass
}

var kinds = map[Kind]source{
	KindArtillery: {
		treaty.ClassArtillery, 181, 1.5, 0.042, 0.12, 1,
		[]treaty.EventClass{treaty.ClassLaunch, treaty.ClassExplosion, treaty.ClassUndetermined},
	},
	KindMortar: {
		treaty.ClassMortar, 166, 1.5, 0.019, 0.12, 1,
		[]treaty.EventClass{treaty.ClassLaunch, treaty.ClassExplosion, treaty.ClassUndetermined},
	},
	KindRocket: {
		treaty.ClassRocketArtillery, 178, 2, 0.085, 0.2, 2,
		[]treaty.EventClass{treaty.ClassLaunch, treaty.ClassProjectile, treaty.ClassUndetermined},
	},
	KindSmallArms: {
		treaty.ClassSmallArms, 158, 1.5, 0.0022, 0.15, 0.6,
		[]treaty.EventClass{treaty.ClassBurst, treaty.ClassShot, treaty.ClassShot},
	},
	KindQuarry: {
		treaty.ClassQuarryBlast, 175, 2, 0.28, 0.2, 2,
		[]treaty.EventClass{treaty.ClassExplosion, treaty.ClassUndetermined},
	},
	KindThunder: {
		treaty.ClassThunder, 178, 4, 0.14, 0.4, 4,
		[]treaty.EventClass{treaty.ClassUndetermined, treaty.ClassUndetermined, treaty.ClassOther},
	},
	KindImpact: {
		treaty.ClassImpact, 178, 2, 0.025, 0.15, 1,
		[]treaty.EventClass{treaty.ClassExplosion, treaty.ClassImpact},
	},
	KindStrike: {
		treaty.ClassDroneStrike, 174, 2, 0.022, 0.15, 1,
		[]treaty.EventClass{treaty.ClassExplosion, treaty.ClassImpact, treaty.ClassUndetermined},
	},
	KindDemolition: {
		treaty.ClassExplosion, 181, 2, 0.042, 0.15, 1,
		[]treaty.EventClass{treaty.ClassExplosion, treaty.ClassImpact, treaty.ClassUndetermined},
	},
	KindFirework: {
		treaty.ClassExplosion, 166, 3, 0.01, 0.4, 1,
		[]treaty.EventClass{treaty.ClassShot, treaty.ClassExplosion, treaty.ClassUndetermined},
	},
}

// charged returns s adjusted for an explosive charge that is `part` times the usual one. If `part` is 0, s is
// unchanged. A blast's duration and pressure scale with the cube root of the charge.
func (s source) charged(part float64) source {
	if part > 0 {
		by := math.Cbrt(part)
		s.period *= by
		s.level += 20 * math.Log10(by)
	}
	return s
}

// spreading returns the spherical spreading loss from 1 m to r metres: 6 dB for each doubling of the distance.
func spreading(r float64) float64 { return 20 * math.Log10(max(r, 1)) }

// absorption returns the atmospheric absorption over r metres, in dB. It approximates ISO 9613-1 at 5 to 15 °C and 70 %
// humidity: about 0.1 dB/km at 50 Hz and 5 dB/km at 1 kHz.
func absorption(r, period float64) float64 {
	return r / 1000 * 0.1 * math.Pow(1/(50*period), 1.3)
}

// scatter returns the loss to ground and turbulence over r metres, in dB. Its 2.5 dB/km is at the upper end for low
// frequencies over open country, so that guns are not heard along the whole line.
func scatter(r float64) float64 { return 2.5 * r / 1000 }

// shadow returns the refraction loss over r metres towards az, in dB. It is negative if sound is refracted downwards.
func (m Met) shadow(r, az float64) float64 {
	b := m.refraction(az)
	if b < 0 {
		return min(15, -1.3*b*math.Sqrt(r/1000))
	}
	return -min(4, 0.6*b*math.Sqrt(r/1000))
}

// periodStretch returns the factor by which a blast's period grows over r metres. A strong wave's front outruns its
// tail, and the air absorbs high frequencies first.
func periodStretch(r float64) float64 { return 1 + 0.05*r/1000 }

// noiseFloor returns the ambient noise level at a microphone in dB, for the given wind speed.
func noiseFloor(windMS float64) float64 { return 61.5 + 2*windMS }

// The detection probability is a logistic function of the SNR, with midpoint heardSNR and scale heardSlope, in dB.
const (
	heardSNR   = 12
	heardSlope = 2.2
)

func detectionProbability(snr float64) float64 { return 1 / (1 + math.Exp(-(snr-heardSNR)/heardSlope)) }

// received returns a source's level in dB after r metres of propagation towards az.
func (m Met) received(level, period, r, az float64) float64 {
	return level - spreading(r) - absorption(r, period) - scatter(r) - m.shadow(r, az)
}

// hearingRangeM returns the distance at which a microphone detects half of src's events, ignoring refraction.
func (m Met) hearingRangeM(src source) float64 {
	lo, hi := 10.0, 100_000.0
	for range 40 {
		r := (lo + hi) / 2
		l := src.level - spreading(r) - absorption(r, src.period) - scatter(r)
		if l-noiseFloor(m.WindMS) > heardSNR {
			lo = r
		} else {
			hi = r
		}
	}
	return lo
}
