package incursion

import (
	"cmp"
	"math"
	"slices"
	"time"

	"truceline/attribution/ground"
	"truceline/attribution/num"
)

// In a dense formation several plots fit each track. A track that trusts the nearest one acquires a false velocity, and
// then hops from vehicle to vehicle: a column crosses uncounted, or a standing queue seems to move. So the tracker uses
// joint probabilistic data association, in which a track follows the weighted mean of its candidate plots.

const (
	// A plot can continue a track if its squared distance from the prediction is below gateChi2 variances.
	gateChi2 = 12
	// numberedChi2 replaces gateChi2 for plots with the same track number. The sensor's own tracker has seen more.
	numberedChi2 = 4 * gateChi2
	// evenOddsM2 is the variance of a prediction at which a plot on it is as likely to be a new object.
	evenOddsM2 = 4.5e5
	// A track's chi² falls by idleCredit for each second without a plot. Otherwise its neighbours take all plots until
	// it is lost, and its vehicle gets a new track beyond a gate.
	idleCredit = 0.3
	// Among evenly spaced vehicles, a new track fits a neighbour's next plot as well as its own. It would then slide
	// along the formation, and half of the vehicles would cross uncounted. So a new track's step along the line has
	// this additional weight. Neither direction of crossing is preferred, nor movement to rest. A weight for confirmed
	// tracks would lose oblique columns.
	sidewaysWeight = 3
	// Between two slow scans a column advances by more than its spacing. A track could then stay behind and take the
	// next vehicle's plot, while a new track begins at the head, beyond a gate. But vehicles come into view where the
	// earlier ones did. So a new object is e times less likely for each entryM from such a place, up to farFromEntryM.
	entryM, farFromEntryM = 35, 280
	// beliefRounds is the number of iterations of belief propagation.
	beliefRounds = 15
)

// pair is a track and one of its candidate plots, both by index.
type pair struct {
	track, plot int
	residual    ground.Vec // from the prediction to the plot
	// `odds` ignores the other pairs, and `probability` allows for them.
	odds, probability float64
}

// innovation holds the weighted sums of a track's residuals and of their squares.
type innovation struct {
	weight, squares float64
	residuals       ground.Vec
}

// moments returns the mean residual, and the variance of the residuals along one horizontal axis.
func (in *innovation) moments() (mean ground.Vec, varianceM2 float64) {
	mean = advance(mean, in.residuals, 1/in.weight)
	return mean, num.Mul(0.5, in.squares/in.weight-mean.Dot(mean))
}

// associate returns all possible pairs, the likeliest first, and the innovation of each track.
func associate(tracks []*track, plots []Plot, period time.Duration) (pairs []pair, innovations []innovation) {
	againstEntry := make([]float64, len(plots))
	for j := range plots {
		againstEntry[j] = oddsAgainstEntry(tracks, &plots[j], period)
	}
	for i, t := range tracks {
		for j := range plots {
			if odds, residual := t.odds(&plots[j]); odds > 0 {
				pairs = append(pairs, pair{track: i, plot: j, residual: residual, odds: num.Mul(odds, againstEntry[j])})
			}
		}
	}
	setProbabilities(pairs, len(tracks), len(plots))
	innovations = make([]innovation, len(tracks))
	for _, p := range pairs {
		in := &innovations[p.track]
		in.weight += p.probability
		in.residuals = advance(in.residuals, p.residual, p.probability)
		in.squares += num.Mul(p.probability, p.residual.Dot(p.residual))
	}
	slices.SortStableFunc(pairs, func(a, b pair) int { return cmp.Compare(b.probability, a.probability) })
	return pairs, innovations
}

// oddsAgainstEntry returns how much less likely a plot is a new object than one at the place where a track began.
func oddsAgainstEntry(tracks []*track, p *Plot, period time.Duration) float64 {
	nearest := num.Sq(farFromEntryM)
	for _, t := range tracks {
		nearest = min(nearest, squaredDistance(t.first.at, p.at))
	}
	// A fast and precise radar needs no such help, and would count too many with it.
	doubt := min(1, (math.Sqrt(p.varianceM2)+num.Mul(usualMps, period.Seconds()))/farFromEntryM)
	return num.Exp(num.Mul(doubt, math.Sqrt(nearest)) / entryM)
}

// odds returns how much likelier a plot continues the track than starts a new one, or 0 if it cannot continue it.
func (t *track) odds(p *Plot) (odds float64, residual ground.Vec) {
	if p.time <= t.last.time {
		return 0, residual
	}
	at, pp, _, _ := t.predict(p.time)
	residual, total := p.at.Sub(at), pp+p.varianceM2+minVarianceM2
	chi2 := residual.Dot(residual) / total
	switch {
	case p.track != "" && p.track == t.last.track && chi2 <= numberedChi2:
		return num.Mul(evenOddsM2, num.Exp(num.Mul(-0.5, chi2-numberedChi2))), residual
	case chi2 > gateChi2:
		return 0, residual
	}
	if step := p.at.Sub(t.at); t.plots < confirmPlots && t.across != (ground.Vec{}) {
		const maxPenalty = 48 // keeps the probabilities from underflowing
		chi2 += min(num.Mul(sidewaysWeight, step.Dot(step)-num.Sq(step.Dot(t.across)))/total, maxPenalty)
	}
	chi2 -= num.Mul(idleCredit, p.time.Sub(t.last.time).Seconds())
	return num.Mul(evenOddsM2/total, num.Exp(num.Mul(-0.5, chi2))), residual
}

// setProbabilities approximates the probability of each pair, given that no track or plot is used twice. It uses belief
// propagation (Williams and Lau, "Approximate evaluation of marginal association probabilities with belief
// propagation", 2014), since the exact sum has exponentially many terms.
func setProbabilities(pairs []pair, tracks, plots int) {
	// A pair's claim is its odds, discounted by the track's other offers. Its offer is its odds, discounted by the
	// other claims to the plot.
	claims, offers := make([]float64, len(pairs)), make([]float64, len(pairs))
	claimed, offered := make([]float64, plots), make([]float64, tracks)
	for range beliefRounds {
		clear(offered)
		for i, p := range pairs {
			offers[i] = p.odds / (claimed[p.plot] - claims[i] + 1)
			offered[p.track] += offers[i]
		}
		clear(claimed)
		for i, p := range pairs {
			claims[i] = p.odds / (offered[p.track] - offers[i] + 1)
			claimed[p.plot] += claims[i]
		}
	}
	for i, p := range pairs {
		pairs[i].probability = claims[i] / (claimed[p.plot] + 1)
	}
}
