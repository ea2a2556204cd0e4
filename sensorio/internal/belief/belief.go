// Package belief carries a source's doubt into a detection, in the same way for every format.
//
// A detection's confidence is how sure its source is of the detection together with its class. A class that the source
// holds less likely than not is replaced by UNDETERMINED, which accuses nobody.
package belief

import (
	"math"
	"slices"

	"truceline/treaty"
)

const (
	// Even is the probability below which a class is not kept.
	Even treaty.PPM = treaty.Certain / 2
	// Doubtful is the highest confidence of a report whose source doubts it without giving a number.
	Doubtful treaty.PPM = 400_000
	// Unstated is the confidence of a sensor for which neither the report nor the configuration gives one.
	Unstated treaty.PPM = 800_000
)

// UnstatedOf returns the default confidence for a modality. That is Unstated, except for a weapon radar, which reports
// a round only once its track fits a ballistic flight. With Unstated, one nation's radar could not establish a heavy
// weapon, and a distant gun would need one more nation.
func UnstatedOf(m treaty.Modality) treaty.PPM {
	if m == treaty.ModalityWeaponRadar {
		return 900_000
	}
	return Unstated
}

// Candidate is one class that a source considers, with its probability from 0 to 1.
type Candidate struct {
	Class treaty.EventClass
	P     float64
}

// Sum merges candidates that exclude each other into one for each class.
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

// maxTotal is the most that the rounded probabilities of exclusive classes add up to.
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
	if total <= maxTotal { // exclusive probabilities: merge the source's classes that map to the same class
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
	p := best.P / max(1, best.P+rival) // some classifiers score each class on its own
	if p < Even.Float() || rival == best.P || best.Class == treaty.ClassUndetermined {
		d.Class = treaty.ClassUndetermined
		return
	}
	d.Class, d.Confidence = best.Class, treaty.PPM(math.Round(float64(d.Confidence)*p))
}

// Doubt caps the confidence of a detection whose source expresses doubt in words, and removes its class.
func Doubt(d *treaty.Detection) {
	d.Confidence = min(d.Confidence, Doubtful)
	DropUnlikely(d)
}

// DropUnlikely removes the class of a detection whose confidence is below Even. EXPLOSION is neutral already.
func DropUnlikely(d *treaty.Detection) {
	if d.Confidence < Even && d.Class != treaty.ClassExplosion {
		d.Class = treaty.ClassUndetermined
	}
}
