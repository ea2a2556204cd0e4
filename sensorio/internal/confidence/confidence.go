// Package confidence translates a sender's uncertainty into a detection's confidence and class, in the same way for
// every format.
//
// A detection's confidence says how sure the sender is that the event happened and has the stated class. If the sender
// gives a class a probability below one half, the class is replaced by UNDETERMINED, which accuses nobody.
package confidence

import (
	"math"
	"slices"

	"truceline/treaty"
)

const (
	// Even is the probability one half. A detection's class that is less likely than this is replaced by UNDETERMINED.
	Even treaty.PPM = treaty.Certain / 2
	// Doubtful is the highest confidence of a report whose sender expresses doubt in words, without giving a number.
	Doubtful treaty.PPM = 400_000
	// Unstated is the default confidence of a detection, for when neither the report nor the configuration gives one.
	Unstated treaty.PPM = 800_000
)

// UnstatedOf returns the default confidence for a kind of sensor. The default is [Unstated], except for a weapon radar.
// Such a radar reports a shell only once the track fits a ballistic flight, and so gets a higher confidence. With the
// ordinary default, one nation's radar could not establish that a heavy weapon fired, and a finding on a distant gun
// would need evidence from one more nation.
func UnstatedOf(m treaty.Modality) treaty.PPM {
	if m == treaty.ModalityWeaponRadar {
		return 900_000
	}
	return Unstated
}

// Candidate is one possible class of a detection, with the probability from 0 to 1 that its sender gives that class.
type Candidate struct {
	Class treaty.EventClass
	P     float64
}

// Sum merges the candidates of the same class by adding their probabilities. The candidates must be mutually exclusive.
func Sum(candidates []Candidate) (sums []Candidate) {
	for _, c := range candidates {
		if i := slices.IndexFunc(sums, func(s Candidate) bool { return s.Class == c.Class }); i >= 0 {
			sums[i].P += c.P
		} else {
			sums = append(sums, c)
		}
	}
	return sums
}

// maxTotal is the largest sum of the probabilities that a sender gives its classes at which those classes still count
// as mutually exclusive. It exceeds 1 to allow for rounding.
const maxTotal = 1.02

// Classify gives d the likeliest class among the candidates, and multiplies its confidence by that probability. If no
// class reaches a probability of one half, or two are equally likely, d becomes UNDETERMINED but keeps its confidence,
// since something was still detected. Without candidates d is unchanged.
func Classify(d *treaty.Detection, candidates ...Candidate) {
	if len(candidates) == 0 {
		return
	}
	total := 0.0
	for _, c := range candidates {
		total += c.P
	}
	// If the probabilities total about 1 or less, the sender's classes are mutually exclusive. Several of them may map
	// to the same Truceline class, and their probabilities can then be added.
	if total <= maxTotal {
		candidates = Sum(candidates)
	}
	best := candidates[0]
	for _, c := range candidates {
		if c.P > best.P || c.P == best.P && best.Class == treaty.ClassUndetermined {
			best = c
		}
	}
	rival := 0.0
	for _, c := range candidates {
		if c.Class != best.Class && c.Class != treaty.ClassUndetermined {
			rival = max(rival, c.P)
		}
	}
	// Some classifiers score each class independently, so the two best scores may add up to more than 1. Normalize them
	// in that case.
	p := best.P / max(1, best.P+rival)
	if p < Even.Float() || rival == best.P || best.Class == treaty.ClassUndetermined {
		d.Class = treaty.ClassUndetermined
		return
	}
	d.Class, d.Confidence = best.Class, treaty.PPM(math.Round(float64(d.Confidence)*p))
}

// Doubt marks a detection whose sender expresses doubt in words. It caps the confidence at [Doubtful], and sets the
// class to UNDETERMINED unless it is EXPLOSION (see [DropUnlikely]).
func Doubt(d *treaty.Detection) {
	d.Confidence = min(d.Confidence, Doubtful)
	DropUnlikely(d)
}

// DropUnlikely sets the class of a detection to UNDETERMINED if its confidence is below one half. It keeps the class
// EXPLOSION, which does not say who fired and so accuses nobody.
func DropUnlikely(d *treaty.Detection) {
	if d.Confidence < Even && d.Class != treaty.ClassExplosion {
		d.Class = treaty.ClassUndetermined
	}
}
