package accuracy

import "math"

// part is a proportion within one simulated run: k of n shots.
type part struct{ k, n int }

func (p part) plus(q part) part { return part{p.k + q.k, p.n + q.n} }

// shareOverNights returns k as a percentage of n, summed over several simulated runs ("nights"). Its 95 % interval
// treats the runs as the independent samples, because the shots of one run share weather, sensors and liars.
//
// The variance between runs gives an effective sample size. That size is then reduced, because the variance is itself
// only an estimate. The interval is the Clopper-Pearson interval for the reduced size (Korn and Graubard 1998). If the
// variance is zero, each run counts as one sample.
func shareOverNights(nights []part) Row {
	var all part
	played := 0
	for _, p := range nights {
		all = all.plus(p)
		if p.n > 0 {
			played++
		}
	}
	if played == 0 {
		return share(0, 0)
	}
	mean, squares := float64(all.k)/float64(all.n), 0.0
	for _, p := range nights {
		off := (float64(p.k) - mean*float64(p.n)) / float64(all.n)
		squares += off * off
	}
	effective := float64(played)
	if played > 1 && squares > 1e-18 {
		variance, t := squares*float64(played)/float64(played-1), student(played-1)/1.96
		effective = max(effective, min(float64(all.n), mean*(1-mean)/variance/(t*t)))
	}
	n := math.Round(effective)
	low, _ := clopperPearson(int(math.Floor(mean*n)), int(n))
	_, high := clopperPearson(int(math.Ceil(mean*n)), int(n))
	return Row{
		Value: 100 * mean, Low: 100 * low, High: 100 * high, N: all.n, Unit: " %",
		Count: &Count{K: all.k, N: all.n, Acts: all.n},
	}
}

// student returns the 97.5 % quantile of Student's t distribution, from a series that is good to 3 % from three degrees
// of freedom on.
func student(degrees int) float64 {
	switch degrees {
	case 1:
		return 12.706
	case 2:
		return 4.303
	}
	d := float64(degrees)
	return 1.96 + 2.372/d + 2.823/(d*d)
}
