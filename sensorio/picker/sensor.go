package picker

import (
	"errors"
	"fmt"
	"math"
	"time"

	"truceline/treaty"
)

// Sensor is what a pick does not know: who heard it, where, by which clock, and what its kind of sensor usually hears.
type Sensor struct {
	ID       treaty.SensorID
	Modality treaty.Modality
	Mode     treaty.Mode
	Trust    treaty.Trust
	Pose     treaty.Pose
	// TimeSource is the clock, ClockSigma its 1 sigma, which is added to the onset's.
	TimeSource treaty.TimeSource
	ClockSigma time.Duration
	// Phase and Class are those of the wave that this sensor is there for; PhaseUnknown and ClassUndetermined say
	// nothing.
	Phase treaty.Phase
	Class treaty.EventClass
	// Pascals is the sound pressure that a sample of 1 stands for; 0 where nobody knows, and for ground motion.
	Pascals float64
	// HearsM is how far it hears a howitzer, metres; 0 where nobody knows.
	HearsM int64
}

// statusEvery is how often a sensor whose reach is known says that it works. Coverage asks for a word in every
// quarter-hour.
const statusEvery = 10 * time.Minute

// Works is a sensor's word, at a time at which its samples came, that it works. last is the turn of its last word, 0
// for none, and next that of this one; false: it is not time yet, or nobody knows how far it hears. The same turn has
// the same native id, so a repeat after a lost connection is not a second word.
func (s Sensor) Works(at, last treaty.Time) (d treaty.Detection, next treaty.Time, due bool) {
	next = at / treaty.Time(statusEvery)
	if s.HearsM == 0 || next == last {
		return d, last, false
	}
	d = s.Detection(Pick{Time: at}, treaty.Hash{})
	d.NativeID, d.Class, d.Arrival = fmt.Sprintf("works-%d", next), treaty.ClassOther, nil
	d.Status = &treaty.SensorStatus{System: "OK", RangeM: s.HearsM, ClockNs: s.ClockSigma.Nanoseconds()}
	return d, next, true
}

// Validate reports all problems.
func (s Sensor) Validate() error {
	var errs []error
	if s.ClockSigma <= 0 || s.ClockSigma > time.Hour {
		errs = append(errs, fmt.Errorf("sensor %q: the clock's sigma is %s: more than 0, at most an hour", s.ID,
			s.ClockSigma))
	}
	if !(s.Pascals >= 0 && s.Pascals <= 1e9) {
		errs = append(errs, fmt.Errorf("sensor %q: %v Pa for a sample of 1", s.ID, s.Pascals))
	}
	d := s.Detection(Pick{Time: 1, Sigma: 1}, treaty.Hash{})
	if err := d.Check(); err != nil {
		errs = append(errs, fmt.Errorf("sensor %q: %w", s.ID, err))
	}
	return errors.Join(errs...)
}

const (
	// referencePascals is 0 dB of sound pressure level.
	referencePascals = 20e-6
	maxMillibel      = 100_000
)

// Detection is the pick as this sensor's detection, raw the digest of the bytes it was found in. Its native id is the
// onset's cell, so that the same onset picked twice is one detection. Confidence rises with the signal to noise ratio
// from 0.05 at 3 dB to 0.9 at 20 dB, as for the pulses of package livefire: a trigger says that something was heard,
// and weak ones are mostly wind and traffic.
func (s Sensor) Detection(k Pick, raw treaty.Hash) treaty.Detection {
	snr := millibel(k.SNR)
	d := treaty.Detection{
		Sensor: s.ID, NativeID: fmt.Sprintf("onset-%d", k.Cell), Modality: s.Modality, Mode: s.Mode, Trust: s.Trust,
		Pose: s.Pose,
		Time: treaty.TimeQuantity{
			Value: k.Time, SigmaNs: max(1, int64(math.Ceil(math.Hypot(float64(k.Sigma), float64(s.ClockSigma))))),
		},
		TimeSource: s.TimeSource, Class: s.Class, Raw: raw,
		Confidence: treaty.PPM(min(max(50_000+(snr-300)*500, 50_000), 900_000)),
		Arrival:    &treaty.Arrival{Phase: s.Phase, SNRmB: snr, PeriodUs: k.Period.Microseconds()},
	}
	// Behind the filter of Acoustic, a howitzer has the period of a rifle.
	if s.Modality == treaty.ModalityAcoustic && s.Phase != treaty.PhaseInfrasound {
		d.Arrival.PeriodUs = 0
	}
	if level := 20 * math.Log10(math.Abs(k.Peak)*s.Pascals/referencePascals); s.Pascals > 0 && k.Peak != 0 {
		d.Arrival.AmplitudeMB = millibel(level)
	}
	return d
}

// millibel is hundredths of a decibel, kept to a range that no sound leaves.
func millibel(db float64) int64 {
	return int64(math.Round(min(max(db*100, -maxMillibel), maxMillibel)))
}
