package event

import "truceline/treaty"

// Unclassified reports whether a detection is an acoustic arrival without a class, as from a plain recorder. It gives a
// time of arrival, but no information on the source.
func Unclassified(d *treaty.Detection) bool {
	return d.Modality == treaty.ModalityAcoustic && d.Class == treaty.ClassUndetermined && d.Arrival != nil &&
		d.Arrival.Phase == treaty.PhaseUnknown
}

// filteredPeriodUs is the longest dominant period, in microseconds, that a sensor can measure for any blast if its
// audio passes through a 150 Hz high-pass filter.
const filteredPeriodUs = 8000

// Signature returns d.Arrival, for a caller that uses the sound's period and level to identify its source. For an
// unclassified sound with a short period it returns a zero Arrival instead, because that period may be an artefact of a
// high-pass filter.
func Signature(d *treaty.Detection) *treaty.Arrival {
	if Unclassified(d) && d.Arrival.PeriodUs < filteredPeriodUs {
		return new(treaty.Arrival)
	}
	return d.Arrival
}
