// Package outgoing tests whether a blast was outgoing fire or an incoming munition.
//
// A blast on a party's territory is presumed to be incoming. It counts as that party's fire only if the sensors'
// classifications are at least 100 times likelier for a weapon firing than for a munition detonating. The likelihoods
// assume the error rates of real classifiers. The judge repeats the test with any e nations left out.
package outgoing

import (
	"cmp"
	"slices"

	"truceline/attribution/num"
	"truceline/treaty"
)

// Word is one sensor's classification of a blast.
type Word int

// The classifications, from least to most incriminating. Undecided means an unspecified explosion, or no weapon.
const (
	Undecided Word = iota
	Impact         // a munition detonated
	Launch         // a heavy weapon fired, or a muzzle flashed
	Shot           // small arms fired one round
	Burst          // small arms fired several rounds
	Tracked        // a radar tracked a round from the blast's position
)

// Report is one sensor's classification of a blast. A test takes at most one report per sensor.
type Report struct {
	Nation   int
	Modality treaty.Modality
	Word     Word
	PeriodUs int64 // dominant period of the sound; 0 if unknown
}

// weights holds each Word's likelihood ratio: its probability for a weapon over its probability for a detonation.
type weights [Tracked + 1]float64

var (
	// Microphones report a launch for at least half of all gun shots, and for at most a tenth of all detonations.
	heavyAcoustic = weights{
		Launch: 0.5 / 0.1, Undecided: 0.5 / 0.9, Shot: 0.5 / 0.9, Burst: 0.5 / 0.9, Impact: 0.2, Tracked: maxRatio,
	}
	// Microphones classify nearly every rifle as a shot or a burst, but also up to half of all grenades as a shot.
	lightAcoustic = weights{
		Shot: 0.95 / 0.5, Launch: 0.95 / 0.5, Burst: 0.33 / 0.1, Undecided: 0.05 / 0.5, Impact: 0.05 / 0.5,
		Tracked: maxRatio,
	}
	// Cameras, radars and people recognize nine of ten launches, and mistake at most a tenth of all detonations for a
	// launch.
	heavyNonAcoustic = weights{
		Launch: 0.9 / 0.1, Undecided: 0.1 / 0.9, Shot: 0.1 / 0.9, Burst: 0.1 / 0.9, Impact: 0.1 / 0.9,
		Tracked: maxRatio,
	}
)

const (
	// requiredOdds is the likelihood ratio for outgoing fire that an accusation needs.
	requiredOdds = 100
	// maxRatio and minRatio clamp the combined likelihood ratio of one nation's sensors of one type. Those sensors are
	// not independent: they may share a faulty classifier or lack a classifier, or their nation may lie.
	maxRatio, minRatio = 50, 0.2
	// A sound with a period below shortestGrenadeUs microseconds is shortBlastOdds times likelier to come from a rifle
	// than from a grenade. A blast's period grows with the cube root of the explosive charge, and the smallest grenade
	// has ten times the charge of a cartridge.
	shortestGrenadeUs, shortBlastOdds = 2900, 20
)

// Result is the outcome of the test.
type Result struct {
	// Fired reports whether the blast is proven to be outgoing fire.
	Fired bool
	// Landed reports whether at least one nation classifies the blast as an impact, and no greater number of nations
	// classifies it as fire.
	Landed bool
	// ByNation is each nation's contribution to the log odds of outgoing fire.
	ByNation []float64

	logOdds float64
}

// Test decides whether a blast was outgoing fire. It weighs the reports under two hypotheses, heavy weapon and small
// arms, and uses the likelier one. `nations` is the number of nations, and each report's Nation must be an index below
// that number. Test sorts the reports in place.
func Test(reports []Report, nations int) Result {
	slices.SortStableFunc(reports, func(a, b Report) int {
		return cmp.Or(cmp.Compare(a.Modality, b.Modality), cmp.Compare(a.Nation, b.Nation))
	})
	result := weigh(reports, nations, &heavyAcoustic, &heavyNonAcoustic)
	light := weigh(reports, nations, &lightAcoustic, &lightAcoustic)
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

// weigh sums the log-likelihood ratios of the sorted reports, for one kind of weapon. The sum for each type of sensor
// has a lower limit, because most sensors that report Undecided merely lack a classifier. With that limit, Undecided
// reports can cancel false reports of fire from the same type of sensor, but count little against reports from other
// types.
func weigh(reports []Report, nations int, acoustic, nonAcoustic *weights) Result {
	result := Result{ByNation: make([]float64, nations)}
	for len(reports) > 0 {
		modality, table, floor := reports[0].Modality, nonAcoustic, 0.0
		if modality == treaty.ModalityAcoustic {
			table, floor = acoustic, num.Log(minRatio)
		}
		sum := 0.0
		for len(reports) > 0 && reports[0].Modality == modality {
			nation, own := reports[0].Nation, 0.0
			for len(reports) > 0 && reports[0].Modality == modality && reports[0].Nation == nation {
				own += num.Log(table[reports[0].Word])
				reports = reports[1:]
			}
			own = min(max(own, num.Log(minRatio)), num.Log(maxRatio))
			result.ByNation[nation] += own
			sum += own
		}
		result.logOdds += max(sum, floor)
	}
	return result
}

// countNations returns the number of nations with more reports of fire than of impact, and the number with more reports
// of impact than of fire.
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

// tooShortForGrenade reports whether the sound's period is below shortestGrenadeUs, which indicates small arms. It uses
// the median of the nations' median periods.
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
