package accuracy

import (
	"context"
	"fmt"
	"math"
	"time"

	"truceline/attribution"
	"truceline/testnet/scenario"
	"truceline/testnet/trial"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// night is one run of a scenario: its true events, the sensors' evidence, and a judge for its accord.
type night struct {
	truth []scenario.Event
	ev    []attribution.Evidence
	picks int
	judge *attribution.Judge
	net   *treaty.Network
}

const lineNations = 7

// lineNight generates random fire along a line of 100 km, with 60 microphones of seven nations. Of the sound arrivals
// that the microphones report, 30 % are false. If `change` is not nil, it edits the scenario first.
func lineNight(seed uint64, perHour float64, length time.Duration, change func(*scenario.Scenario)) (*night, error) {
	s, err := scenario.Rate(seed, perHour, length, 60, 100)
	if err != nil {
		return nil, err
	}
	if change != nil {
		change(s)
	}
	s.Noise.FalsePerHour = 0
	n, err := nightOf(s, lineNations)
	if err != nil {
		return nil, err
	}
	s.Noise.FalsePerHour = 0.3 / 0.7 * float64(n.picks) / 60 / length.Hours()
	return nightOf(s, lineNations)
}

// nightOf plays a scenario for the given number of nations.
func nightOf(s *scenario.Scenario, nations int) (*night, error) {
	a, err := s.Accord(treatytest.Accord(nations, nil).Members, treaty.TimeOf(s.Start.Add(-24*time.Hour)))
	if err != nil {
		return nil, err
	}
	n := &night{}
	if n.net, err = treaty.NewNetwork(a); err != nil {
		return nil, err
	}
	if n.judge, err = attribution.New(attribution.Config{Net: n.net}); err != nil {
		return nil, err
	}
	play, err := s.PlayThinned(n.net.Nations())
	if err != nil {
		return nil, err
	}
	n.truth, n.ev = play.Truth, trial.Evidence(n.net, play)
	for _, e := range n.ev {
		if e.Detection.Arrival != nil {
			n.picks++
		}
	}
	return n, nil
}

// verdicts returns one honest node's findings on the evidence of this simulated run.
func (n *night) verdicts() []scenario.Judged {
	verdicts, _ := trial.Verdicts(n.net, n.judge, n.ev, new(treaty.LedgerFacts))
	return verdicts
}

// score compares the verdicts of this simulated run with its true events.
func (n *night) score() *scenario.Table {
	return scenario.Score(n.truth, n.verdicts())
}

// minHeard is the number of sensors that must have heard an event for it to count as found or missed.
const minHeard = 5

// association measures the F1 score of finding events. It does so once with the noise that the solver assumes, and once
// with the more realistic physics of package scenario. An event located more than 1 km off counts as one miss and one
// false event.
func association(ctx context.Context, r *run) (rows []Row, err error) {
	rates := []struct{ perHour, must float64 }{{100, 0.99}, {400, 0.99}, {1000, 0.98}}
	hours, length := r.hours(5)
	for i, rate := range rates {
		r.progress(i, len(rates)+1)
		var c associationCount
		for hour := range hours {
			if ctx.Err() != nil {
				return nil, ctx.Err()
			}
			if err := c.addIdealNoise(r.seed(hour), rate.perHour, length.Seconds()); err != nil {
				return nil, err
			}
		}
		rows = append(rows, c.row(fmt.Sprintf("F1 at %g events an hour, own noise (60 stations on 100 km, "+
			"30 %% false picks)", rate.perHour)).atLeast(rate.must))
	}
	var c associationCount
	for hour := range hours {
		n, err := lineNight(r.seed(100+hour), 400, length, nil)
		if err != nil {
			return nil, err
		}
		c.add(n.judge.Associate(n.ev), n.truth, n.picks)
	}
	rows = append(rows, c.row("F1 at 400 events an hour, with all weapons, echoes and late picks").reported())
	s, err := scenario.Builtin("busiest")
	if err != nil {
		return nil, err
	}
	n, err := nightOf(s, lineNations)
	if err != nil {
		return nil, err
	}
	c = associationCount{}
	c.add(n.judge.Associate(n.ev), n.truth, n.picks)
	r.progress(len(rates)+1, len(rates)+1)
	return append(rows, c.row("F1 in ten minutes of the busiest day: 10,000 sensors on 1,000 km").reported()), nil
}

// associationCount accumulates the numbers of found, false and missed events, over runs that group detections into
// events.
type associationCount struct {
	found, spurious, missed, picks int
	errorsM                        []float64
}

func (c *associationCount) add(es []attribution.Event, truth []scenario.Event, picks int) {
	c.picks += picks
	ps, alone := pairs(es, truth)
	c.spurious += alone
	hit := map[*scenario.Event]bool{}
	for _, p := range ps {
		hit[p.true] = true
		if p.true.Heard >= minHeard {
			c.found++
			c.errorsM = append(c.errorsM, distance(p.found.Position, p.true.Position))
		}
	}
	for k := range truth {
		if e := &truth[k]; e.Heard >= minHeard && !hit[e] {
			c.missed++
		}
	}
}

func (c *associationCount) row(what string) Row {
	if c.found == 0 {
		return Row{What: what}
	}
	tp, wrong := float64(c.found), float64(c.spurious+c.missed)
	den := 2*tp + wrong
	// The score is F1 = 2·tp / (2·tp + wrong), where tp counts the events found, and `wrong` the false and the missed
	// events. Its standard deviation follows by error propagation (the delta method), with both counts taken as Poisson
	// distributed.
	sd := 2 * math.Sqrt(tp*wrong*wrong+tp*tp*wrong) / den / den
	f1 := 2 * tp / den
	return Row{
		What: what, Value: f1, Low: f1 - 1.96*sd, High: math.Min(1, f1+1.96*sd), N: c.found + c.missed,
		Note: fmt.Sprintf("%d found, %d missed, %d false, from %d picks; median error %.0f m", c.found, c.missed,
			c.spurious, c.picks, median(c.errorsM)),
	}
}

// addIdealNoise simulates a period with the noise that the solver assumes, and adds the results to c. The stations lie
// within 6 km of a 100 km line, and each hears 85 % of the shots within 15 km. Arrival times have an error of 30 ms.
// The speed of sound and the wind follow the solver's priors.
func (c *associationCount) addIdealNoise(seed uint64, perHour, seconds float64) error {
	const reach, length, depth = 15_000, 100_000, 6_000
	j, err := judgeFor(lineNations)
	if err != nil {
		return err
	}
	s := newScene(seed+3e6, lineNations, 60, length, depth)
	var truth []scenario.Event
	for at := s.r.ExpFloat64() * 3600 / perHour; at < seconds; at += s.r.ExpFloat64() * 3600 / perHour {
		src := place{(s.r.Float64() - 0.5) * length, (2*s.r.Float64() - 1) * depth}
		by := s.shoot(src, at, func(i int) bool { return apart(src, s.at[i]) < reach && s.r.Float64() < 0.85 })
		truth = append(truth, scenario.Event{
			Time: sceneStart.Add(time.Duration(at * 1e9)), Position: src.position(),
			Heard: len(by),
		})
	}
	s.clutter(len(s.ev)*3/7, seconds)
	c.add(j.Associate(s.ev), truth, len(s.ev))
	return nil
}
