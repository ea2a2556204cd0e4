package weapon

import (
	"math"
	"slices"

	"truceline/attribution/num"
	"truceline/treaty"
)

// Classes holds one probability for each class of source: artillery, mortar, rocket artillery, small arms, quarry
// blast, thunder and other.
type Classes [len(densities)]float64

// namingThreshold is the probability that a class needs for [Classes.Name] to return it.
const namingThreshold = 0.8

// Name returns the class whose probability reaches namingThreshold. Failing that, it returns a coarser class that does:
// ClassLaunch for any heavy weapon, or ClassOther for any source that is not a weapon. Otherwise it returns
// ClassUndetermined, because a wrong class is worse than a vague one.
func (c *Classes) Name() treaty.EventClass {
	for i := range c {
		if c[i] >= namingThreshold {
			return densities[i].class
		}
	}
	switch {
	case c.Heavy() >= namingThreshold:
		return treaty.ClassLaunch
	case 1-c.Fire() >= namingThreshold:
		return treaty.ClassOther
	}
	return treaty.ClassUndetermined
}

// Heavy returns the probability that the source was a heavy weapon: artillery, a mortar or rocket artillery.
func (c *Classes) Heavy() float64 {
	sum := 0.0
	for _, p := range c[:heavyClasses] {
		sum += p
	}
	return sum
}

// Weapons returns each class with its probability, in the form that the accord's clauses are tested against. If missile
// is true, the probability of all heavy weapons goes to ClassMissile.
func (c *Classes) Weapons(missile bool) (out []treaty.Hypothesis) {
	if missile {
		out = append(out, treaty.Hypothesis{Class: treaty.ClassMissile, Odds: num.PPB(c.Heavy())})
	}
	for k := range densities {
		if missile && k < heavyClasses {
			continue
		}
		out = append(out, treaty.Hypothesis{Class: densities[k].class, Odds: num.PPB(c[k])})
	}
	return out
}

// Fire returns the probability that the source was any weapon.
func (c *Classes) Fire() float64 {
	sum := 0.0
	for _, p := range c[:fireClasses] {
		sum += p
	}
	return sum
}

// posterior returns the probability of each class. c must hold the log-likelihoods from the sensors' own
// classifications. posterior adds the log priors and the log-likelihoods of the sound's level and period, and
// normalizes the result.
func (c Classes) posterior(level, period feature) (out Classes) {
	for i := range densities {
		d := &densities[i]
		c[i] += num.Log(d.prior)
		if level.ok {
			c[i] += logGaussian(level.value, d.level, math.Sqrt(num.Sq(d.levelSigma)+num.Sq(level.sigma)))
		}
		if period.ok {
			c[i] += logGaussian(period.value, d.period, math.Sqrt(num.Sq(d.periodSigma)+num.Sq(period.sigma)))
		}
	}
	top, sum := slices.Max(c[:]), 0.0
	for i := range out {
		out[i] = num.Exp(c[i] - top)
		sum += out[i]
	}
	for i := range out {
		out[i] /= sum
	}
	return out
}

// logGaussian returns the log density of a normal distribution at x, without the constant term.
func logGaussian(x, mean, sigma float64) float64 {
	return float64(-num.Sq((x-mean)/sigma)/2) - num.Log(sigma)
}
