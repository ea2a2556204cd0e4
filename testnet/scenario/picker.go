package scenario

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"truceline/treaty"
)

func seconds(s float64) time.Duration { return time.Duration(math.Round(s * 1e9)) }

// base returns a detection by sensor x that has no measurement yet, timestamped by x's clock. Its time uncertainty
// combines sigma, in seconds, with the clock's uncertainty.
func (p *player) base(x *sensor, at time.Duration, sigma float64) treaty.Detection {
	off, unsure, src := x.clock(at)
	d := treaty.Detection{
		Sensor: x.id, Modality: x.modality, Mode: treaty.ModeSimulated,
		Time: treaty.TimeQuantity{
			Value:   p.time(at + seconds(off)),
			SigmaNs: int64(seconds(math.Hypot(sigma, unsure))),
		},
		TimeSource: src, Pose: x.pose, Confidence: treaty.Certain, Trust: treaty.TrustChannel,
	}
	if x.observer {
		d.Modality, d.Trust = treaty.ModalityHuman, treaty.TrustManual
	}
	return d
}

// onsetSigmaS returns the standard deviation of a sound's measured onset time, in seconds, at the given SNR in dB.
func onsetSigmaS(snr float64) float64 {
	switch {
	case snr > 25:
		return 0.010
	case snr > 16:
		return 0.030
	}
	return 0.060
}

func round(v float64) int64 { return int64(math.Round(v)) }

// misclassifyRate is the probability that a single detection has an unrelated class.
const misclassifyRate = 0.05

var wrongClasses = []treaty.EventClass{
	treaty.ClassUndetermined, treaty.ClassExplosion, treaty.ClassLaunch, treaty.ClassImpact, treaty.ClassShot,
	treaty.ClassVehicle,
}

// phaseOf returns the phase that a microphone reports for a sound that it classifies as c.
func phaseOf(c treaty.EventClass) treaty.Phase {
	switch c {
	case treaty.ClassLaunch, treaty.ClassBurst, treaty.ClassShot:
		return treaty.PhaseMuzzleBlast
	case treaty.ClassImpact:
		return treaty.PhaseImpactBlast
	}
	return treaty.PhaseUnknown
}

// classOf draws one of the classes that a sensor may give a sound.
func (p *player) classOf(rng *rand.Rand, reported []treaty.EventClass) treaty.EventClass {
	if reported[0] != treaty.ClassLaunch {
		return reported[rng.IntN(len(reported))]
	}
	u := rng.Float64()
	if u >= p.s.Noise.Undecided {
		return treaty.ClassLaunch
	}
	return reported[1+int(u/p.s.Noise.Undecided*float64(len(reported)-1))]
}

// pick generates microphone x's detection of the sound wave h. The detection's class is drawn from `reported`. The
// error of its onset time is multiplied by `vague`.
func (p *player) pick(rng *rand.Rand, x *sensor, h waveArrival, vague float64, reported []treaty.EventClass) {
	sigma := onsetSigmaS(h.snr) * vague
	at := h.at + seconds(rng.NormFloat64()*sigma)
	if rng.Float64() < p.s.Noise.Late {
		at += seconds(rng.ExpFloat64() * 0.3)
	}
	d := p.base(x, at, sigma)
	d.Class = p.classOf(rng, reported)
	if rng.Float64() < misclassifyRate {
		d.Class = wrongClasses[rng.IntN(len(wrongClasses))]
	}
	d.Confidence = treaty.PPM(1e6 * min(0.98, max(0.3, 0.5+h.snr/60+0.05*rng.NormFloat64())))
	level := h.level + rng.NormFloat64()
	d.Arrival = &treaty.Arrival{
		Phase: phaseOf(d.Class), SNRmB: round(100 * h.snr), AmplitudeMB: round(100 * level),
		PeriodUs: max(1, round(1e6*h.period*math.Exp(0.08*rng.NormFloat64()))),
	}
	if h.marked && d.Class == treaty.ClassProjectile {
		d.Arrival.Phase = treaty.PhaseShockWave
	}
	// A microphone without a classifier reports only time and signal-to-noise ratio, as package sensorio/picker does.
	if x.recorder {
		d.Class, d.Arrival = treaty.ClassUndetermined, &treaty.Arrival{Phase: treaty.PhaseUnknown, SNRmB: d.Arrival.SNRmB}
	}
	if x.array && !math.IsNaN(h.from) {
		d.Arrival.BackAzimuth = bearing(h.from+rng.NormFloat64()*1.5*deg, 1.7*deg)
	}
	p.out = append(p.out, report{x, at, at + seconds(0.25+0.15*rng.ExpFloat64()), d})
}

func bearing(rad, sigma float64) *treaty.Angle {
	rad = math.Mod(math.Mod(rad, 2*math.Pi)+2*math.Pi, 2*math.Pi)
	return &treaty.Angle{Urad: round(rad * 1e6), SigmaUrad: round(sigma * 1e6)}
}

// deadTime is how long a microphone ignores further waves after a detection.
const deadTime = time.Second

// picks generates microphone x's detections of one event's sound waves, earliest first, with occasional echoes. The
// result is false if there are no waves.
func (p *player) picks(rng *rand.Rand, x *sensor, src source, waves []waveArrival) bool {
	slices.SortStableFunc(waves, func(a, b waveArrival) int { return cmp.Compare(a.at, b.at) })
	free := time.Duration(math.MinInt64)
	for _, h := range waves {
		if h.at < free {
			continue
		}
		free = h.at + deadTime
		p.pick(rng, x, h, src.onset, src.reported)
		p.heard = append(p.heard, heardBlast{h, p.out[len(p.out)-1].d.Arrival})
		if rng.Float64() < p.s.Noise.Echo {
			h.at += seconds(0.2 + rng.ExpFloat64()*0.7)
			h.level -= 6
			h.snr -= 6
			h.from = 2 * math.Pi * rng.Float64()
			p.pick(rng, x, h, 2, []treaty.EventClass{treaty.ClassUndetermined})
		}
	}
	return len(waves) > 0
}
