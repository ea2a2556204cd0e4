package accuracy

import (
	"context"
	"fmt"

	"truceline/testnet/scenario"
)

// Peace names the group of measurements on harmless blasts, birds, clutter and noise. It is slow, so it runs only if
// Config.Only names it.
const Peace = "peace"

// A month on 1,200 km equals 14,400 reference nights, which are too many to simulate. So each source of false verdicts
// is simulated by itself, and its results are scaled to the number of times it is assumed to occur in a month.

// nightsPerMonth is the number of reference nights in 30 days on 1,200 km.
const nightsPerMonth = 30 * 48 * 10

// The assumed monthly numbers of harmless blasts. Two of them can coincide, and so resemble a shot and its impact.
const demolitionsPerMonth, minesPerMonth, depotBlastsPerMonth, rangeRoundsPerMonth = 60, 600, 100, 100

// chanceOfBlastAcross is the probability that a demolition or a mine goes off on the other side of the line, within
// 25 km along it and 110 s after a given blast.
const chanceOfBlastAcross = (demolitionsPerMonth + minesPerMonth) / 2.0 * 50 / 1200 * 110 / (30 * 86_400)

// peaceSource is one source of false verdicts.
type peaceSource struct {
	name     string
	perMonth float64
	// `scenes` is the number of scenes at the default sample size. `cases` is how often the source of false verdicts
	// occurs in each scene.
	scenes, cases int
	draw          func(s *airScene, cases int)
}

var peaceSources = []peaceSource{
	{"demolitions", demolitionsPerMonth, 4, 30, (*airScene).demolitions},
	{"mines", minesPerMonth, 4, 30, (*airScene).mines},
	{"blasts of a burning depot", depotBlastsPerMonth, 4, 25, (*airScene).burningDepot},
	{"quarry blasts", 100, 2, 15, (*airScene).quarries},
	{"fireworks", 200, 2, 30, (*airScene).fireworks},
	{"lightning flashes", 2500, 4, 15, (*airScene).thunderstorm},
	{"flocks at 24 to 36 m/s", 3000, 4, 30, (*airScene).fastFlocks},
	{"flocks that land beside a mine's blast", 0.1, 4, 15, (*airScene).landingFlocks},
	{"hours of a wind turbine", 200 * 720, 2, 2, (*airScene).turbines},
	{"hours of a road", 100 * 720, 2, 1, (*airScene).roads},
	{"rounds on a training range without a notice", rangeRoundsPerMonth, 4, 10, (*airScene).trainingRange},
	{
		"blasts that a blast across the line follows",
		(demolitionsPerMonth + minesPerMonth + depotBlastsPerMonth) * chanceOfBlastAcross, 8, 12, (*airScene).blastsInPairs,
	},
	{
		"such rounds on a training range", rangeRoundsPerMonth * chanceOfBlastAcross, 2, 12,
		(*airScene).rangeRoundsInPairs,
	},
}

// noiseNights is the number of reference nights without any event that are played, at the default sample size.
const noiseNights = 30

// peace estimates the false verdicts in a month without any attack.
func peace(ctx context.Context, r *run) (rows []Row, err error) {
	breaches := Row{What: "false breaches in a month on 1,200 km"}
	play := func(i, scenes int, draw func(*airScene)) (nightCounts, error) {
		r.progress(i, len(peaceSources)+2)
		return playNights(ctx, r.silent(), r.scaled(scenes), func(seed uint64) (*scenario.Scenario, error) {
			return peaceScene(seed+uint64(i)<<20, draw)
		})
	}
	for i, source := range peaceSources {
		scenes, err := play(i, source.scenes, func(s *airScene) { source.draw(s, source.cases) })
		if err != nil {
			return nil, err
		}
		row := scenes.falseBreaches(source)
		rows, breaches.Value, breaches.N = append(rows, row), breaches.Value+row.Value, breaches.N+row.N
	}
	nights, err := play(len(peaceSources), noiseNights, func(*airScene) {})
	if err != nil {
		return nil, err
	}
	row := nights.falseBreaches(peaceSource{name: "nights of noise alone", perMonth: nightsPerMonth, cases: 1})
	breaches.Value += row.Value
	rows = append(rows, row, breaches.atMost(0.1), nights.verdictsOnNoise().atMost(1000))
	for _, c := range mortarSurroundings {
		scenes, err := play(len(peaceSources)+1, 2, func(s *airScene) { s.mortarsBeside(c.draw) })
		if err != nil {
			return nil, err
		}
		rows = append(rows, scenes.attributed("mortars "+c.name+", without weapon radars,", mortarKind).reported())
	}
	return rows, nil
}

// silent returns a run that reports no progress, for one step of a longer measurement.
func (r *run) silent() *run {
	step := *r
	step.Progress = nil
	return &step
}

// falseBreaches extrapolates the false breaches in the simulated scenes to a month. `source` is the harmless cause,
// such as thunder, that the scenes contained.
func (nights nightCounts) falseBreaches(source peaceSource) Row {
	wrong, verdicts, cases := 0, 0, len(nights)*source.cases
	for i := range nights {
		wrong, verdicts = wrong+len(nights[i].wrong), verdicts+nights[i].onNothing.n
	}
	row := Row{
		What:  fmt.Sprintf("%s %s a month: false breaches", formatValue(source.perMonth), source.name),
		Value: source.perMonth * float64(wrong) / float64(cases), N: cases,
		Note: fmt.Sprintf("%d breaches and %d other verdicts in %d cases", wrong, verdicts-wrong, cases),
	}
	return row.reported()
}

// verdictsOnNoise extrapolates the number of verdicts to a month, from simulated runs in which the sensors reported
// only noise.
func (nights nightCounts) verdictsOnNoise() Row {
	var halves [2]int
	for i := range nights {
		halves[i%2] += nights[i].onNothing.n
	}
	// For the confidence interval, treat each simulated minute as one binomial trial, which rarely yields a verdict.
	const minutes = 30
	found, trials := halves[0]+halves[1], minutes*len(nights)
	low, high := clopperPearson(min(found, trials), trials)
	return Row{
		What: "verdicts on noise alone in that month", Value: float64(found) / float64(len(nights)) * nightsPerMonth,
		Low: low * minutes * nightsPerMonth, High: high * minutes * nightsPerMonth, N: len(nights),
		Note: fmt.Sprintf("%d in nights without liars, %d with them", halves[0], halves[1]),
	}
}
