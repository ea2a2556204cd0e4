package accuracy

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"

	"truceline/attribution"
)

// efficiency measures the RMS position error relative to the Cramer-Rao bound, with the noise that the solver assumes.
func efficiency(ctx context.Context, r *run) ([]Row, error) {
	j, err := judgeFor(6)
	if err != nil {
		return nil, err
	}
	var ratio, nees []float64
	total, lost := r.scaled(4000), 0
	sum, best := 0.0, 0.0
	for seed := range total {
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		r.progress(seed, total)
		s := newScene(r.seed(seed)+1e6, 6, 14, 14_000, 4_000)
		src := place{(s.r.Float64() - 0.5) * 10_000, (2*s.r.Float64() - 1) * 6_000}
		by := s.shoot(src, 100, func(int) bool { return s.r.Float64() < 0.85 })
		e := bestScored(j.Associate(s.ev))
		if e == nil {
			lost++
			continue
		}
		got := placeOf(e.Position)
		de, dn := got.e-src.e, got.n-src.n
		c, speed := s.speed()
		b := bound{c: c, speedSigma: speed, windSigma: s.p.WindSigma, clockSigma: clockSigma, sigma: s.sigma}
		var at []place
		for _, i := range by {
			at = append(at, s.at[i])
		}
		ee, _, nn := b.of(src, at, func(i int) int { return by[i] % 6 }, 6)
		sum += de*de + dn*dn
		best += ee + nn
		ratio = append(ratio, (de*de+dn*dn)/(ee+nn))
		nees = append(nees, mahalanobis(e, de, dn))
	}
	v := math.Sqrt(sum / best)
	// A few scenes with a poor sensor geometry dominate the squared errors. So derive the confidence interval from each
	// scene's own ratio of squared error to bound, not from the sums.
	in := mean(ratio)
	return []Row{
		Row{
			What: "RMS error divided by the Cramer-Rao bound, 14 sensors of 6 nations", Value: v,
			Low: v * math.Sqrt(in.Low/in.Value), High: v * math.Sqrt(in.High/in.Value), N: len(ratio),
			Note: "noise as the solver assumes it",
		}.atMost(1.10),
		with(mean(nees), "mean NEES with that noise (2 is calibrated)").reported(),
		with(share(lost, total), "shots that were not found").reported(),
	}, nil
}

func with(r Row, what string) Row { r.What = what; return r }

// bestScored returns the event with the highest score, or nil if es is empty. In a scene with one shot, that event is
// the solver's estimate, however large its error.
func bestScored(es []attribution.Event) *attribution.Event {
	if len(es) == 0 {
		return nil
	}
	e := slices.MaxFunc(es, func(a, b attribution.Event) int { return cmp.Compare(a.Score, b.Score) })
	return &e
}

// mahalanobis returns the squared Mahalanobis distance of the error (de, dn) under e's covariance. If the covariance is
// calibrated, the result is chi-squared distributed with two degrees of freedom.
func mahalanobis(e *attribution.Event, de, dn float64) float64 {
	ee, en, nn := float64(e.Covariance.EE)/1e6, float64(e.Covariance.EN)/1e6, float64(e.Covariance.NN)/1e6
	return (nn*de*de - 2*en*de*dn + ee*dn*dn) / (ee*nn - en*en)
}

// chi2at95 is the 95 % quantile of chi squared with two degrees of freedom.
const chi2at95 = 5.991464547

// regions counts the events whose 95 % confidence ellipse contains the true position. It includes every event that
// stems from one shot's arrivals, even if the event is located kilometres off.
type regions struct {
	nees []float64
	in   int
	// `far` counts the events located more than pairMetre from the true position. farIn counts the far events whose
	// ellipse still contains the true position.
	far, farIn int
	madeUp     int // events that mix several shots' arrivals, and so have no true position
}

func (g *regions) add(n *night, es []attribution.Event) {
	for i, origin := range n.origins(es) {
		if origin == nil {
			g.madeUp++
			continue
		}
		de, dn := apartEN(es[i].Position, origin.Position)
		q := mahalanobis(&es[i], de, dn)
		g.nees = append(g.nees, q)
		held := q < chi2at95
		if held {
			g.in++
		}
		if math.Hypot(de, dn) > pairMetre {
			g.far++
			if held {
				g.farIn++
			}
		}
	}
}

// honesty measures whether the position uncertainty that the solver states matches its real errors, under the more
// realistic physics of package scenario.
func honesty(ctx context.Context, r *run) ([]Row, error) {
	var g regions
	hours, length := r.hours(40)
	for hour := range hours {
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		r.progress(hour, hours)
		n, err := lineNight(r.seed(500+hour), 400, length, nil)
		if err != nil {
			return nil, err
		}
		g.add(n, n.judge.Associate(n.ev))
	}
	total := len(g.nees)
	held := with(share(g.in, total), "95 % regions that contain the true position")
	held.Note = fmt.Sprintf("%d more events mix the arrivals of several shots, and have no true position", g.madeUp)
	out := with(share(g.far-g.farIn, total), "events placed over 1 km off, and outside their region")
	out.Note = fmt.Sprintf("%d were placed over 1 km off, %d of them within their region", g.far, g.farIn)
	return []Row{
		with(mean(g.nees), "mean normalized squared error, NEES (2 is calibrated)").within(1.9, 2.15),
		held.within(94, 96),
		out.atMost(0.5),
		Row{
			What: "median NEES (1.39 is calibrated)", Value: median(g.nees), N: total,
		}.reported(),
	}, nil
}

func median(v []float64) float64 {
	if len(v) == 0 {
		return 0
	}
	v = slices.Clone(v)
	slices.Sort(v)
	return v[len(v)/2]
}
