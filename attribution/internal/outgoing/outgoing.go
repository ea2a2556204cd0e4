// Package outgoing tests whether a blast was outgoing fire or an incoming munition.
//
// A blast on a party's ground is presumed to be incoming. It is that party's fire only if the sensors' reports are a
// hundred times likelier from a weapon than from a detonation whose reports err as often as real classifiers do. The
// judge repeats the test without any e nations.
package outgoing

import (
	"cmp"
	"slices"

	"truceline/attribution/num"
	"truceline/treaty"
)

// Word is the class that one sensor gives a blast.
type Word int

// The words. The zero Word is that of a sensor that reports an explosion, or something else than fire.
const (
	Undecided Word = iota
	Impact         // a munition detonated
	Launch         // a heavy weapon fired, or a muzzle flashed
	Shot           // small arms fired one round
	Burst          // small arms fired several rounds
	Tracked        // a radar followed a round from there
)

// Report is the word of one sensor. No sensor has two in one test.
type Report struct {
	Nation   int
	Modality treaty.Modality
	Word     Word
	PeriodUs int64 // of the sound; 0: unknown
}

// weights are the likelihood ratios of each word: its probability for a weapon over that for a detonation.
type weights [Tracked + 1]float64

var (
	// A microphone calls at least half of all guns a launch, and at most a tenth of all detonations.
	heavyByEar = weights{
		Launch: 0.5 / 0.1, Undecided: 0.5 / 0.9, Shot: 0.5 / 0.9, Burst: 0.5 / 0.9, Impact: 0.2, Tracked: mostFor,
	}
	// A microphone calls nearly every rifle a shot or a burst, but also up to half of all grenades a shot.
	lightByEar = weights{
		Shot: 0.95 / 0.5, Launch: 0.95 / 0.5, Burst: 0.33 / 0.1, Undecided: 0.05 / 0.5, Impact: 0.05 / 0.5,
		Tracked: mostFor,
	}
	// Cameras, radars and people recognize nine of ten launches, and err on at most a tenth of all detonations.
	heavyOtherwise = weights{
		Launch: 0.9 / 0.1, Undecided: 0.1 / 0.9, Shot: 0.1 / 0.9, Burst: 0.1 / 0.9, Impact: 0.1 / 0.9, Tracked: mostFor,
	}
)

const (
	// requiredOdds are the odds for outgoing fire that an accusation needs.
	requiredOdds = 100
	// mostFor and mostAgainst bound the weight of one nation's sensors of one modality: they may share a faulty
	// classifier, have none, or lie.
	mostFor, mostAgainst = 50, 0.2
	// A blast with a period below shortestGrenadeUs is shortBlastOdds times likelier a rifle's than a grenade's: the
	// period grows with the cube root of the charge, and the smallest grenade has ten times a cartridge's.
	shortestGrenadeUs, shortBlastOdds = 2900, 20
)

// Result is the outcome of the test.
type Result struct {
	// Fired reports whether the blast is proven to be outgoing fire.
	Fired bool
	// Landed reports whether it is not, and at least as many nations call it an impact as call it fire.
	Landed bool
	// ByNation is each nation's share of the log odds.
	ByNation []float64

	logOdds float64
}

// Test weighs the reports of one blast by nations with indices below nations. It sorts reports.
func Test(reports []Report, nations int) Result {
	slices.SortStableFunc(reports, func(a, b Report) int {
		return cmp.Or(cmp.Compare(a.Modality, b.Modality), cmp.Compare(a.Nation, b.Nation))
	})
	result := weigh(reports, nations, &heavyByEar, &heavyOtherwise)
	light := weigh(reports, nations, &lightByEar, &lightByEar)
	if tooShortForGrenade(reports, nations) {
		light.logOdds += num.Log(shortBlastOdds)
	}
	if light.logOdds > result.logOdds {
		result = light
	}
	fire, impact := countNations(reports, nations)
	result.Fired = result.logOdds >= num.Log(requiredOdds) && fire >= 2 && fire > impact
	result.Landed = impact > 0 && impact >= fire
	return result
}

// weigh sums the log odds of sorted reports for one kind of weapon. Sensors that are undecided cancel the errors of
// other sensors of their modality, but say little against another modality: most have no classifier at all.
func weigh(reports []Report, nations int, byEar, otherwise *weights) Result {
	result := Result{ByNation: make([]float64, nations)}
	for len(reports) > 0 {
		modality, table, floor := reports[0].Modality, otherwise, 0.0
		if modality == treaty.ModalityAcoustic {
			table, floor = byEar, num.Log(mostAgainst)
		}
		sum := 0.0
		for len(reports) > 0 && reports[0].Modality == modality {
			nation, own := reports[0].Nation, 0.0
			for len(reports) > 0 && reports[0].Modality == modality && reports[0].Nation == nation {
				own += num.Log(table[reports[0].Word])
				reports = reports[1:]
			}
			own = min(max(own, num.Log(mostAgainst)), num.Log(mostFor))
			result.ByNation[nation] += own
			sum += own
		}
		result.logOdds += max(sum, floor)
	}
	return result
}

// countNations returns how many nations have more sensors that say fire than impact, and how many have fewer.
func countNations(reports []Report, nations int) (fire, impact int) {
	balance := make([]int, nations)
	for _, r := range reports {
		switch r.Word {
		case Undecided:
		case Impact:
			balance[r.Nation]--
		default:
			balance[r.Nation]++
		}
	}
	for _, b := range balance {
		switch {
		case b > 0:
			fire++
		case b < 0:
			impact++
		}
	}
	return fire, impact
}

// tooShortForGrenade reports whether the median of the nations' median periods is that of small arms.
func tooShortForGrenade(reports []Report, nations int) bool {
	periods := make([][]float64, nations)
	for _, r := range reports {
		if r.PeriodUs > 0 {
			periods[r.Nation] = append(periods[r.Nation], float64(r.PeriodUs))
		}
	}
	var medians []float64
	for _, own := range periods {
		if len(own) > 0 {
			medians = append(medians, num.Median(own))
		}
	}
	return len(medians) > 0 && num.Median(medians) < shortestGrenadeUs
}
