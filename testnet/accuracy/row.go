package accuracy

import (
	"fmt"
	"math"
	"strings"
)

// Row is one measured figure.
type Row struct {
	Group string `json:"group"`
	What  string `json:"what"`
	// Must is the requirement on Value, in words. It is empty if the figure is only reported.
	Must  string  `json:"must,omitempty"`
	Value float64 `json:"value"`
	Unit  string  `json:"unit,omitempty"`
	// Low and High are the 95 % interval of the value.
	Low  float64 `json:"low"`
	High float64 `json:"high"`
	// N is the number of samples.
	N  int  `json:"n"`
	OK bool `json:"ok"`
	// Note holds further details for the reader.
	Note string `json:"note,omitempty"`
	// Outcomes is set in the rows that count one kind of act.
	Outcomes *Outcomes `json:"outcomes,omitempty"`
	// Count is the sample of a percentage. If its scenes were played twice, the next two fields hold its halves.
	Count        *Count `json:"count,omitempty"`
	WithoutLiars *Count `json:"without_liars,omitempty"`
	WithLiars    *Count `json:"with_liars,omitempty"`
}

// Count is a proportion: K of N samples.
type Count struct {
	K int `json:"k"`
	N int `json:"n"`
	// Acts is the number of independent acts among the samples. The rounds of one battery, the lies in one scene, and
	// the two plays of one act each count once.
	Acts int `json:"acts"`
}

// actsForPercent is the number of independent acts from which a proportion is stated as a percentage. A percentage of
// fewer suggests a precision that it does not have.
const actsForPercent = 100

// String formats the count, whatever its size.
func (c Count) String() string { return fmt.Sprintf("%d of %d", c.K, c.N) }

// String formats the value with its unit and interval. A proportion of few acts is formatted as a count.
func (r Row) String() string {
	if r.Count != nil && r.Count.Acts < actsForPercent {
		return r.Count.String()
	}
	s := fmt.Sprintf("%s%s", formatValue(r.Value), r.Unit)
	if r.Low != r.High {
		s += fmt.Sprintf(" (%s to %s)", formatValue(r.Low), formatValue(r.High))
	}
	return s
}

// formatValue formats v with about three significant digits.
func formatValue(v float64) string {
	switch a := math.Abs(v); {
	case v == math.Trunc(v) && a < 1e6:
		return fmt.Sprintf("%.0f", v)
	case a >= 100:
		return fmt.Sprintf("%.0f", v)
	case a >= 10:
		return fmt.Sprintf("%.1f", v)
	case a >= 0.1:
		return fmt.Sprintf("%.3f", v)
	case a < 1e-5:
		return fmt.Sprintf("%.1e", v)
	}
	return strings.TrimRight(fmt.Sprintf("%.5f", v), "0")
}

// atLeast returns r with the requirement Value >= v, and sets OK accordingly. The confidence interval is not tested.
func (r Row) atLeast(v float64) Row {
	r.Must, r.OK = fmt.Sprintf("at least %s%s", formatValue(v), r.Unit), r.N > 0 && r.Value >= v
	return r
}

func (r Row) atMost(v float64) Row {
	r.Must, r.OK = fmt.Sprintf("at most %s%s", formatValue(v), r.Unit), r.N > 0 && r.Value <= v
	return r
}

func (r Row) within(low, high float64) Row {
	r.Must, r.OK = fmt.Sprintf("%s to %s%s", formatValue(low), formatValue(high), r.Unit),
		r.N > 0 && r.Value >= low && r.Value <= high
	return r
}

func (r Row) reported() Row {
	r.OK = true
	return r
}

// share returns a row for the proportion k of n in percent, with its Clopper-Pearson interval.
func share(k, n int) Row {
	if n == 0 {
		return Row{Unit: " %", Count: new(Count)}
	}
	low, high := clopperPearson(k, n)
	return Row{
		Value: 100 * float64(k) / float64(n), Low: 100 * low, High: 100 * high, N: n, Unit: " %",
		Count: &Count{K: k, N: n, Acts: n},
	}
}

// ofActs returns a proportion whose samples repeat the given number of independent acts.
func (r Row) ofActs(acts int) Row {
	r.Count = &Count{K: r.Count.K, N: r.Count.N, Acts: min(acts, r.Count.N)}
	return r
}

// clopperPearson returns the exact 95 % interval of a binomial proportion (Clopper and Pearson 1934).
func clopperPearson(k, n int) (low, high float64) {
	high = 1
	// tail returns P(X >= k) for X ~ Binomial(n, p), which increases with p.
	tail := func(k int, p float64) float64 {
		sum := 0.0
		lg := func(x int) float64 { v, _ := math.Lgamma(float64(x) + 1); return v }
		for i := k; i <= n; i++ {
			sum += math.Exp(lg(n) - lg(i) - lg(n-i) + float64(i)*math.Log(p) + float64(n-i)*math.Log1p(-p))
		}
		return sum
	}
	solve := func(f func(p float64) bool) float64 {
		a, b := 0.0, 1.0
		for range 60 {
			if m := (a + b) / 2; f(m) {
				b = m
			} else {
				a = m
			}
		}
		return (a + b) / 2
	}
	if k > 0 {
		low = solve(func(p float64) bool { return tail(k, p) >= 0.025 })
	}
	if k < n {
		high = solve(func(p float64) bool { return tail(k+1, p) >= 0.975 })
	}
	return low, high
}

// mean returns a row for the mean of xs, with its 95 % interval under the normal approximation.
func mean(xs []float64) Row {
	if len(xs) == 0 {
		return Row{}
	}
	sum, ss := 0.0, 0.0
	for _, x := range xs {
		sum += x
	}
	m := sum / float64(len(xs))
	for _, x := range xs {
		ss += (x - m) * (x - m)
	}
	half := 1.96 * math.Sqrt(ss/float64(max(1, len(xs)-1))/float64(len(xs)))
	return Row{Value: m, Low: m - half, High: m + half, N: len(xs)}
}
