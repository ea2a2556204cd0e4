package judge

import (
	"math"

	"truceline/attribution/num"
	"truceline/attribution/weapon"
	"truceline/treaty"
)

// minProofNats is the lowest score at which an event can be a breach, both with all nations and with some left out. The
// score is the natural log odds that the event is real. This minimum is close to the search's own threshold.
//
// The minimum is needed because the judge accepts a lower score (Params.LookScore) when it locates an event again. A
// liar may add detections to a chance coincidence of noise, so that the search finds an event. With that liar left out,
// the noise alone could still reach the lower score, and must not count as a breach.
const minProofNats = 6.5

// thresholds holds the accord's probability thresholds for a finding.
type thresholds struct {
	minLikelihood float64 // minimum for the product of a breach's factors (real event, weapon, place)
	minFactor     float64 // minimum for each factor on its own
	guard         float64 // half-width of the band around a threshold in which the finding is INCONCLUSIVE
}

// chargeSummary holds, for each question below, the highest probability over all clauses. These values explain why a
// shot is not a breach.
type chargeSummary struct {
	anyBreach     float64 // the shot breaks some clause, whichever party fired
	area          float64 // the place is in a clause's area
	exempt        float64 // an exception allows the shot
	claimed       float64 // an exception is claimed, or may still be notified
	unheld        float64 // the shot is forbidden, but neither party holds the place
	maybeClass    float64 // the place is forbidden, but the weapon's calibre or make is unknown
	nearThreshold bool    // set if the result for some clause is too close to a threshold to call
}

// decide sets the finding and the reasons of the outcome c. It applies the accord's thresholds to `charges`, which
// holds the probabilities for each clause.
//
// A breach needs a high likelihood, which is a product of several factors. Each factor must also pass a threshold of
// its own, because the product can pass although one factor, such as the side, is in doubt. With some nations left out
// there is less evidence, so the product then need only reach the lower threshold that applies to a single factor. A
// value very close to a threshold (within Policy.Guard) gives INCONCLUSIVE, so that rounding never changes a finding.
func (j *Judge) decide(c *outcome, cls weapon.Classes, charges []treaty.Charge) {
	p := j.accord.Policy
	t := thresholds{p.MinLikelihood.Float(), p.MinFactor.Float(), p.Guard.Float()}
	if c.someLeftOut {
		t.minLikelihood = t.minFactor
	}
	happened := num.Logistic(c.shot.Score())
	// If the shot's position is only a set of sample points, few sensors heard it. The method Score would then count
	// the shot's own sounds as background noise, and so underrate the shot. The method Proof does not.
	if c.shot.Points() {
		happened = num.Logistic(c.shot.Proof())
	}
	sum := j.chooseCharge(c, charges, happened, t)
	if c.finding == treaty.Breach {
		return
	}
	mayBeImpact := c.shot.Landed() || c.mayHaveLanded
	if happened >= t.minFactor && sum.anyBreach <= noBreachBelow-t.guard && !mayBeImpact {
		c.finding, c.likelihood = treaty.NoBreach, 1-sum.anyBreach
	}
	c.addReasons(cls.Fire(), sum, t)
}

// chooseCharge makes the outcome c a BREACH of the highest-ranking clause whose probabilities pass the thresholds, if
// there is one. Otherwise it sets c.likelihood to the highest likelihood among the top-level clauses. `happened` is the
// probability that the event is real.
func (j *Judge) chooseCharge(c *outcome, charges []treaty.Charge, happened float64, t thresholds) (sum chargeSummary) {
	provenFire := c.shot.Proof() >= minProofNats && !c.shot.Landed() && !c.mayHaveLanded
	control := [2]float64{c.control.A.Float(), c.control.B.Float()}
	bestDepth := -1
	for i := range charges {
		ch := &charges[i]
		if ch.Inapplicable != 0 {
			continue
		}
		sum.add(ch, happened)
		if (ch.Exempt + ch.Claimed).Float() > noBreachBelow {
			c.excused++
		}
		class := ch.Class.Float()
		for party := range ch.Place {
			place := ch.Place[party].Float()
			likelihood := float64(happened * class * place)
			if ch.Depth == 1 && c.finding != treaty.Breach && likelihood > c.likelihood {
				c.likelihood = likelihood
			}
			weakest := min(happened, class, control[party], place)
			margin := min(likelihood-t.minLikelihood, weakest-t.minFactor)
			if math.Abs(margin) < t.guard {
				sum.nearThreshold = true
			}
			if margin < t.guard || !provenFire {
				continue
			}
			// The most specific subclause ranks highest. Ties are decided by severity, and then by likelihood.
			if ch.Depth > bestDepth || ch.Depth == bestDepth && (ch.Clause.Severity > c.clause.Severity ||
				ch.Clause.Severity == c.clause.Severity && likelihood > c.likelihood) {
				bestDepth, c.clause, c.likelihood = ch.Depth, ch.Clause, likelihood
				c.finding, c.party = treaty.Breach, j.accord.Parties[party].Code
			}
		}
	}
	return sum
}

// add includes the probabilities for one clause in the summary. `happened` is the probability that the event is real.
func (s *chargeSummary) add(ch *treaty.Charge, happened float64) {
	class, perhaps := ch.Class.Float(), ch.Maybe.Float()
	s.area, s.exempt = max(s.area, ch.Area.Float()), max(s.exempt, num.Mul(class+perhaps, ch.Exempt.Float()))
	s.claimed = max(s.claimed, num.Mul(class+perhaps, ch.Claimed.Float()))
	s.unheld = max(s.unheld, num.Mul(class+perhaps, ch.Unheld.Float()))
	notExempt := (ch.Area - ch.Exempt).Float() // an exception that is only claimed does not rule out a breach
	s.maybeClass = max(s.maybeClass, num.Mul(perhaps, notExempt))
	s.anyBreach = max(s.anyBreach, float64(happened*(class+perhaps)*notExempt))
}

// addReasons records why the outcome c is not a breach. `fire` is the probability that the blast came from a weapon.
func (c *outcome) addReasons(fire float64, sum chargeSummary, t thresholds) {
	switch {
	case fire < noBreachBelow:
		c.reasons[treaty.ReasonNotFire] = true
	case fire < t.minFactor+t.guard, sum.maybeClass > noBreachBelow, c.mayHaveLanded:
		c.reasons[treaty.ReasonClassAmbiguous] = true
	}
	if sum.exempt > 0.5 || sum.claimed > noBreachBelow {
		c.reasons[treaty.ReasonException] = true
	}
	if sum.area < noBreachBelow {
		c.reasons[treaty.ReasonOutsideZones] = true
	}
	// At the rim of a buffer the holder is in doubt too, but the side of the line is not.
	if (max(c.control.A, c.control.B) + c.control.Neither).Float() < t.minFactor+t.guard {
		c.reasons[treaty.ReasonCloseToLine] = true
	}
	if c.finding == treaty.NoBreach {
		return
	}
	c.reasons[treaty.ReasonBelowLikelihood] = true
	if sum.unheld > noBreachBelow && !c.shot.Landed() {
		c.reasons[treaty.ReasonOwnerUnknown] = true
	}
	if sum.nearThreshold || math.Abs(sum.anyBreach-noBreachBelow) < t.guard {
		c.reasons[treaty.ReasonNearThreshold] = true
	}
}
