package picker

import (
	"errors"
	"fmt"
	"math"
	"time"

	"truceline/treaty"
)

// A Sensor holds the metadata that turns a Pick into a detection: identity, position, clock and expected kind of wave.
type Sensor struct {
	ID       treaty.SensorID
	Modality treaty.Modality
	Mode     treaty.Mode
	Trust    treaty.Trust
	Pose     treaty.Pose
	// TimeSource is the kind of clock that the sensor uses. ClockSigma is the standard deviation of that clock's error,
	// and is combined with the uncertainty of each onset.
	TimeSource treaty.TimeSource
	ClockSigma time.Duration
	// Phase (the kind of wave) and Class (the kind of event) are copied into every detection. Use PhaseUnknown and
	// ClassUndetermined if they are not known.
	Phase treaty.Phase
	Class treaty.EventClass
	// Pascals is the sound pressure of a sample of value 1. It is 0 if unknown, and for ground motion.
	Pascals float64
	// HearsM is the range at which the sensor detects a howitzer, or 0 if unknown.
	HearsM int64
}

// statusEvery is the interval between the status reports of a sensor whose range is known. A sensor counts towards
// coverage only in the quarter-hours in which it has reported its status.
const statusEvery = 10 * time.Minute

// Works returns a status report that says that the sensor was working at the given time. Call it when samples arrive.
// Time is divided into numbered periods of length statusEvery, and each period gets at most one report.
//
// `last` is the number of the period of the previous report, or 0. Pass `next` as `last` in the following call. `due`
// is false if this period already has a report, or if the sensor's range (HearsM) is unknown. The report's NativeID
// depends only on the period, so a report that is repeated after a reconnection is dropped as a duplicate.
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
		errs = append(errs, fmt.Errorf("sensor %q: %v Pa for a sample of 1: must be 0 to 1e9", s.ID, s.Pascals))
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

// Detection converts a pick into a detection by this sensor. `raw` is the digest of the message that holds the samples.
//
// The detection's NativeID is derived from the onset's rounded time (Pick.Cell), so if an onset is picked twice, the
// intake drops the second detection as a duplicate. Confidence rises with the signal-to-noise ratio from 0.05 at 3 dB
// to 0.9 at 20 dB, as in package livefire, because weak triggers are mostly wind and traffic.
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
	// Omit the wave's period for audible sound. The settings of [Acoustic] filter out the low frequencies, so the
	// remaining period cannot distinguish a howitzer from a rifle.
	if s.Modality == treaty.ModalityAcoustic && s.Phase != treaty.PhaseInfrasound {
		d.Arrival.PeriodUs = 0
	}
	if level := 20 * math.Log10(math.Abs(k.Peak)*s.Pascals/referencePascals); s.Pascals > 0 && k.Peak != 0 {
		d.Arrival.AmplitudeMB = millibel(level)
	}
	return d
}

// millibel converts decibels to hundredths of a decibel, clamped to ±maxMillibel.
func millibel(db float64) int64 {
	return int64(math.Round(min(max(db*100, -maxMillibel), maxMillibel)))
}
