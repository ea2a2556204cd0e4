package gunfire

import (
	"math"
	"slices"

	"truceline/attribution/num"
)

// aim is the assumption that one site fired at another.
type aim struct {
	from, target *site
	// The times of flight have the mean flightS and the deviation spreadS. isNarrowest marks the first of spreadsS.
	flightS, spreadS float64
	isNarrowest      bool
	// `rounds` counts the launches whose impacts are due within the evidence. `rates` holds the impacts for each second
	// that they predict at the time of each of the target's blasts.
	rounds float64
	rates  []float64
	// logPrior weighs the time of flight and the less usual assumptions, and logDensity the target's distance.
	logPrior, logDensity float64
	// `alone` is the target's weight if no other site aims at it.
	alone float64
}

// crosses reports whether the aim is fire of the shot's party across the line.
func (a *aim) crosses() bool { return a.from.Side == Home && a.target.Side == Across }

// mayAim reports whether an explanation may have one site fire at another.
func (m *model) mayAim(from, target *site) bool {
	switch {
	case !from.fires || from == target || target.fires && target != m.own:
		return false
	case from.Side == Home && target.Side == Across:
		return slices.ContainsFunc(from.blasts, func(i int) bool { return m.canBeNamed[i] })
	}
	// Otherwise the party could hide any round by setting off one charge at home.
	return from.Side != Home || target.Side != Home || len(target.blasts) > 1
}

// flightWindow returns the shortest and longest time of flight over a distance. inRange is false if it is too long.
func flightWindow(isMortar bool, distanceM float64) (fromS, untilS float64, inRange bool) {
	if isMortar {
		return distanceM / mortarSpeedMps, mortarFlightS, distanceM <= mortarRangeM
	}
	return distanceM / ShellSpeedMps, min(evidenceS, highArcS+distanceM/highArcMps), distanceM <= shellRangeM
}

// Reaches reports whether a mortar's bomb, or else a shell, can fly the distance in the given time.
func Reaches(isMortar bool, distanceM, flightS float64) bool {
	fromS, untilS, inRange := flightWindow(isMortar, distanceM)
	return inRange && flightS > fromS && flightS <= untilS
}

// logDoubt weighs the less usual assumptions of an aim.
func (m *model) logDoubt(from, target *site) (sum float64) {
	if from.Side == target.Side && from.Side != Unknown {
		sum += num.Mul(max(1, float64(len(target.blasts))/rangeRounds), num.Log(fireAtHome))
	}
	if m.most(from, func(b *Blast) bool { return b.AirDefence }) {
		sum += num.Log(doubt)
	}
	if !target.fires {
		return sum
	}
	// Terrain can make the sensors mishear every impact at a place, and the victim of that fire needs protection. But
	// two batteries of one party with the same rate of fire must not pass for a weapon and its training range.
	launches := 0
	for _, i := range target.blasts {
		if from.Side == Home && m.canBeNamed[i] {
			launches++
		}
	}
	return sum + num.Mul(float64(max(1, launches)), num.Log(doubt))
}

// fitAims returns the aim with the best time of flight for each spread.
func (m *model) fitAims(from, target *site) (aims []*aim) {
	shortestS, longestS, inRange := flightWindow(from.Mortar, distanceM(from.Blast, target.Blast))
	if !inRange {
		return nil
	}
	logDoubt := m.logDoubt(from, target)
	logDensity := num.Log(targetDensity / num.Sq(max(evenRangeM, distanceM(from.Blast, target.Blast))))
	for i, spreadS := range spreadsS {
		try := aim{
			from: from, target: target, spreadS: num.Norm3(spreadS, sigmaM(from.Blast, target.Blast)/soundMps, 0),
			isNarrowest: i == 0, rates: make([]float64, len(target.blasts)), logDensity: logDensity,
		}
		var best *aim
		bestFit := num.Log(leastFit)
		for try.flightS = shortestS; try.flightS <= longestS; try.flightS += try.spreadS {
			m.predict(&try)
			if fit := try.logFit(); fit > bestFit {
				best, bestFit = new(try), fit
				best.rates = slices.Clone(try.rates)
			}
		}
		if best == nil {
			continue
		}
		// The time of flight was fitted, so the aim pays for the share of the window that fits as well.
		fitsS := num.Mul(best.spreadS, math.Sqrt(2*math.Pi/min(best.rounds, float64(len(target.blasts)))))
		best.logPrior = logDoubt + num.Log(min(1, fitsS/(longestS-shortestS)))
		best.alone = targetWeight([]*aim{best})
		aims = append(aims, best)
	}
	return aims
}

// typicalFlightS returns the time from a launch to a blast that is closest to the aim's, which was fitted in steps.
func (m *model) typicalFlightS(a *aim) float64 {
	best := math.Inf(1)
	for _, k := range a.from.blasts {
		for _, l := range a.target.blasts {
			if t := m.blasts[l].TimeS - m.blasts[k].TimeS; t > 0 && math.Abs(t-a.flightS) < math.Abs(best-a.flightS) {
				best = t
			}
		}
	}
	return best
}

// isDue reports whether the impact of a launch falls within the evidence.
func (a *aim) isDue(launch *Blast) bool { return launch.TimeS+a.flightS < evidenceS }

// predict sets a.rounds and a.rates for the aim's time of flight.
func (m *model) predict(a *aim) {
	launches := a.from.blasts
	a.rounds = 0
	for _, k := range launches {
		if a.isDue(&m.blasts[k]) {
			a.rounds++
		}
	}
	reachS := num.Mul(normalReach, a.spreadS)
	for l, i := range a.target.blasts {
		firedS, rate := m.blasts[i].TimeS-a.flightS, 0.0
		for len(launches) > 0 && m.blasts[launches[0]].TimeS < firedS-reachS {
			launches = launches[1:]
		}
		for _, k := range launches {
			if m.blasts[k].TimeS > firedS+reachS {
				break
			}
			rate += normal(firedS-m.blasts[k].TimeS, a.spreadS)
		}
		if firedS < -evidenceS && a.from.TimeS < runningS-evidenceS { // this round left before the evidence begins
			rate = float64(len(a.from.blasts)) / a.from.spanS
			a.rounds++
		}
		a.rates[l] = rate
	}
}

// logFit measures how well the aim alone predicts the times of the target's blasts.
func (a *aim) logFit() float64 {
	if a.rounds == 0 {
		return 0
	}
	return logProduct(a.rates, 1, a.target.spanS/a.rounds)
}

// logProduct returns the logarithm of the product of base + scale·rate over the rates.
func logProduct(rates []float64, base, scale float64) float64 {
	const huge = 1e100
	sum, product := 0.0, 1.0
	for _, rate := range rates {
		if product = num.Mul(product, base+num.Mul(scale, rate)); product > huge || product < 1/huge {
			sum, product = sum+num.Log(product), 1
		}
	}
	return sum + num.Log(product)
}
