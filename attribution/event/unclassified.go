package event

import "truceline/treaty"

// Unclassified reports whether a detection is a sound that its microphone has not classified, as a plain recorder does
// with every sound. It tells when the sound came, and nothing of what made it.
func Unclassified(d *treaty.Detection) bool {
	return d.Modality == treaty.ModalityAcoustic && d.Class == treaty.ClassUndetermined && d.Arrival != nil &&
		d.Arrival.Phase == treaty.PhaseUnknown
}

// filteredPeriodUs bounds the period that a picker measures behind a high-pass filter of 150 Hz, whatever the blast.
const filteredPeriodUs = 8000

// Signature returns an arrival's period and level, as far as they describe its source. Both are zero for an unclassified
// sound, unless its period is too long for a filter to have made it.
func Signature(d *treaty.Detection) *treaty.Arrival {
	if Unclassified(d) && d.Arrival.PeriodUs < filteredPeriodUs {
		return new(treaty.Arrival)
	}
	return d.Arrival
}
