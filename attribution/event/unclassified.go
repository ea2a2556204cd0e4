package event

import "truceline/treaty"

// Unclassified reports whether a detection is an acoustic arrival without a class, as from a plain recorder. It gives a
// time of arrival, but no information on the source.
func Unclassified(d *treaty.Detection) bool {
	return d.Modality == treaty.ModalityAcoustic && d.Class == treaty.ClassUndetermined && d.Arrival != nil &&
		d.Arrival.Phase == treaty.PhaseUnknown
}

// filteredPeriodUs is the longest period that a picker measures behind a 150 Hz high-pass filter, for any blast.
const filteredPeriodUs = 8000

// Signature returns an arrival whose period and level describe the source. Both are zero for an unclassified sound,
// unless its period is too long to be an artefact of a high-pass filter.
func Signature(d *treaty.Detection) *treaty.Arrival {
	if Unclassified(d) && d.Arrival.PeriodUs < filteredPeriodUs {
		return new(treaty.Arrival)
	}
	return d.Arrival
}
