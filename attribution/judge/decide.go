package judge

import (
	"math"

	"truceline/attribution/num"
	"truceline/attribution/weapon"
	"truceline/treaty"
)

// minProofNats is the log odds that an event must reach in every run to be a breach. It is close to the search's own
// threshold. An assessment accepts a lower score when it locates the event again (Params.LookScore), but the search may
// have found the event only because a liar added to a coincidence of noise. Without that liar it is noise again.
const minProofNats = 6.5

// thresholds are the accord's probability thresholds for one run.
type thresholds struct {
	minLikelihood float64 // for the product of a breach's factors
	minFactor     float64 // for each factor
	guard         float64 // half-width of the band around a threshold in which the finding is INCONCLUSIVE
}

// chargeSummary holds the highest probabilities over all charges. They explain why a shot is not a breach.
type chargeSummary struct {
	anyBreach     float64 // the shot breaks some clause, whichever party fired
	area          float64 // the place is in a clause's area
	exempt        float64 // an exception allows the shot
	claimed       float64 // an exception is claimed, or may still be notified
	maybeClass    float64 // the place is forbidden, but the weapon's calibre or make is unknown
	nearThreshold bool    // some charge is within the guard band
}

// decide applies the accord's thresholds to the charges, and sets the finding and reasons of c.
//
// A breach needs a high likelihood, and each of its factors must be high too, because a product can pass although one
// factor, such as the side, is in doubt. A leave-out run has less evidence, so its likelihood need only reach the
// threshold of a factor. A value within the guard band of a threshold gives INCONCLUSIVE, so that rounding never
// changes a finding.
func (j *Judge) decide(c *outcome, cls weapon.Classes, charges []treaty.Charge) {
	p := j.accord.Policy
	t := thresholds{p.MinLikelihood.Float(), p.MinFactor.Float(), p.Guard.Float()}
	if c.someLeftOut {
		t.minLikelihood = t.minFactor
	}
	happened := num.Logistic(c.shot.Score())
	if c.shot.Points() { // with so few arrivals, Score would mistake the event's own for background noise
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

// chooseCharge makes c a BREACH under the highest-ranking charge that passes the thresholds, if there is one. Otherwise
// it sets c.likelihood to that of the likeliest top-level charge. happened is the probability that the event is real.
func (j *Judge) chooseCharge(c *outcome, charges []treaty.Charge, happened float64, t thresholds) (sum chargeSummary) {
	provenFire := c.shot.Proof() >= minProofNats && !c.shot.Landed() && !c.mayHaveLanded
	control := [2]float64{c.control.A.Float(), c.control.B.Float()}
	bestDepth := -1
	for i := range charges {
		ch := &charges[i]
		if ch.Silent != 0 {
			continue
		}
		sum.add(ch, happened)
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
			// Charges rank by depth in the clause tree, then by severity, then by likelihood.
			if ch.Depth > bestDepth || ch.Depth == bestDepth && (ch.Clause.Severity > c.clause.Severity ||
				ch.Clause.Severity == c.clause.Severity && likelihood > c.likelihood) {
				bestDepth, c.clause, c.likelihood = ch.Depth, ch.Clause, likelihood
				c.finding, c.party = treaty.Breach, j.accord.Parties[party].Code
			}
		}
	}
	return sum
}

// add includes one charge in the summary. happened is the probability that the event is real.
func (s *chargeSummary) add(ch *treaty.Charge, happened float64) {
	class, perhaps := ch.Class.Float(), ch.Maybe.Float()
	s.area, s.exempt = max(s.area, ch.Area.Float()), max(s.exempt, num.Mul(class+perhaps, ch.Exempt.Float()))
	s.claimed = max(s.claimed, num.Mul(class+perhaps, ch.Claimed.Float()))
	notExempt := (ch.Area - ch.Exempt).Float() // an exception that is only claimed does not rule out a breach
	s.maybeClass = max(s.maybeClass, num.Mul(perhaps, notExempt))
	s.anyBreach = max(s.anyBreach, float64(happened*(class+perhaps)*notExempt))
}

// addReasons records why c is not a breach. fire is the probability that the blast came from a weapon.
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
	held := c.control.Neither.Float() < 0.5
	if held && sum.area < noBreachBelow {
		c.reasons[treaty.ReasonOutsideZones] = true
	}
	if held && max(c.control.A.Float(), c.control.B.Float()) < t.minFactor+t.guard {
		c.reasons[treaty.ReasonCloseToLine] = true
	}
	if c.finding == treaty.NoBreach {
		return
	}
	c.reasons[treaty.ReasonBelowLikelihood] = true
	if sum.nearThreshold || math.Abs(sum.anyBreach-noBreachBelow) < t.guard {
		c.reasons[treaty.ReasonNearThreshold] = true
	}
}
