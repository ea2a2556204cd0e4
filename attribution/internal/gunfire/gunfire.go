package gunfire

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/num"
)

// Side says who holds the place of a blast.
type Side int8

// The sides.
const (
	Unknown Side = iota
	Home         // the party of the shot
	Across       // the other party
)

// Sound says what the sensors took a blast for.
type Sound int8

// The sounds. A blast is Unclear if the sensors disagree.
const (
	Impact  Sound = -1
	Unclear Sound = 0
	Launch  Sound = 1
)

// Blast is a launch, an impact or any other explosion. Liars must be unable to invent it, or to decide its sound.
type Blast struct {
	TimeS  float64    // after the shot
	PlaceM [3]float64 // in any Cartesian frame
	SigmaM float64    // the larger standard deviation of the place
	Side   Side
	Sound  Sound
	Mortar bool
	// AirDefence is set if a flying target explains the launch.
	AirDefence bool
	// NearDenseFire is set if the search may have missed most blasts around this one.
	NearDenseFire bool
}

// evidenceS is how long before and after the shot the blasts are known.
var evidenceS = event.LandingWait.Seconds()

// Cause is an explanation in which the party did not fire at the target.
type Cause int8

// The causes.
const (
	Unrelated    Cause = iota // no heard launch explains the target's blasts
	FiredAtHome               // the shot's rounds landed on the party's own ground
	OthersFire                // a weapon that is not the party's fired at the target
	ShotIsImpact              // the supposed shot is itself an impact
)

// Finding is the model's answer for one shot. All its fields are zero if no blast across the line fits the shot.
type Finding struct {
	// Launches counts the blasts of the shot's site, and Impacts those of the target across the line that fits best.
	Launches, Impacts int
	// FlightS is the time between the launch and the blast that fit best.
	FlightS float64
	// Otherwise is the best explanation in which the party did not fire at that target.
	Otherwise Cause
	// Fired is set if the odds suffice that the party fired at the target.
	Fired bool
	// Named is set if, besides, the shot is among the launches for which the impacts suffice.
	Named bool
	// Steady is set if, besides, the shot is one of several rounds with the same time of flight.
	Steady bool
}

// Judge decides whether the party fired blasts[shot] across the line. The blasts are all those within
// event.LandingWait of the shot, sorted by time. hasLanding gets the indexes of a target's blasts, and reports whether
// one of them is proven to be an impact that the shot can have caused. It may be costly, and is called sparingly.
func Judge(blasts []Blast, shot int, hasLanding func(target []int) bool) Finding {
	m := newModel(blasts, shot)
	fired := m.bestAcross(hasLanding)
	if fired == nil {
		return Finding{}
	}
	a := fired.aims[m.own.index]
	other := m.bestWithout(a.target)
	f := Finding{
		Launches: len(m.own.blasts), Impacts: len(a.target.blasts), FlightS: m.typicalFlightS(a),
		Otherwise: m.causeIn(other, a.target), Fired: fired.weight()-other.weight() >= num.Log(breachOdds),
	}
	if !f.Fired {
		return f
	}
	// The party fired. It remains to decide whether it did so from the shot's site.
	switch rest := m.bestWithout(nil); {
	case fired.weight() > rest.weight():
		pairs := m.pair(fired, nil)
		f.Named = m.isNamed(a, pairs)
		f.Steady = f.Named && m.isSteady(a, pairs)
	case rest.aims[m.own.index] == nil && len(rest.at[m.own.index]) == 0:
		f.Named = m.hasSpareImpacts(m.pair(rest, a))
	}
	return f
}

// bestAcross returns the best explanation in which the shot's site aims across the line at a target with a landing, or
// nil.
func (m *model) bestAcross(hasLanding func([]int) bool) *explanation {
	var across []*explanation
	for _, a := range m.own.aims {
		if a.crosses() {
			across = append(across, m.search(a, nil))
		}
	}
	slices.SortStableFunc(across, func(a, b *explanation) int { return cmp.Compare(b.weight(), a.weight()) })
	var refused []*site
	for _, e := range across {
		target := e.aims[m.own.index].target
		if slices.Contains(refused, target) {
			continue
		}
		if hasLanding(target.blasts) {
			return e
		}
		refused = append(refused, target)
	}
	return nil
}

// bestWithout returns the best explanation in which the shot's site does not aim across the line, and no site of the
// party aims at `spared`, which may be nil.
func (m *model) bestWithout(spared *site) *explanation {
	best := m.search(nil, spared)
	for _, a := range m.own.aims {
		if a.crosses() {
			continue
		}
		if e := m.search(a, spared); e.weight() > best.weight() {
			best = e
		}
	}
	return best
}

// causeIn names what an explanation assumes in place of the party's fire at the target.
func (m *model) causeIn(e *explanation, target *site) Cause {
	switch {
	case len(e.at[m.own.index]) > 0:
		return ShotIsImpact
	case len(e.at[target.index]) > 0:
		return OthersFire
	case e.aims[m.own.index] != nil:
		return FiredAtHome
	}
	return Unrelated
}

// String explains the finding in one sentence. It states no odds, because they rest on assumed rates.
func (f Finding) String() string {
	if f.Impacts == 0 {
		return "No impact across the line fits this shot."
	}
	count := func(n int, one, several string) string {
		if n == 1 {
			return "1 " + one
		}
		return fmt.Sprint(n, " ", several)
	}
	other := [...]string{
		Unrelated:    "the blasts there have another cause",
		FiredAtHome:  "the party fired at its own ground",
		OthersFire:   "the other party fired at its own ground",
		ShotIsImpact: "the shot is itself an impact",
	}[f.Otherwise]
	var conclusion string
	switch {
	case f.Named:
		conclusion = "the party fired across the line, and the best other explanation is that " + other
	case f.Fired:
		conclusion = "the party fired across the line, but its other launches account for the impacts"
	default:
		conclusion = "it remains possible that " + other
	}
	return fmt.Sprintf("Heard %s from this position, and %s across the line %d s later: %s.",
		count(f.Launches, "launch", "launches"), count(f.Impacts, "blast", "blasts"), int(math.Round(f.FlightS)), conclusion)
}
