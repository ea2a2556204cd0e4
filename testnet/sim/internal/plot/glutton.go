package plot

import (
	"maps"
	"slices"
	"time"

	"truceline/treaty"
)

// Glutton is a hostile nation that uses up its quotas and its allowance, and then falls silent. It replaces the
// nation's behaviour in Plot.Hostile.
type Glutton struct {
	Nation treaty.Nation
	// From is the beginning of the flood.
	// The nation is silent from Until on, even if faults have delayed its flood.
	From, Until treaty.Time
}

const (
	// allowanceRules are the first rules with an allowance.
	allowanceRules = 6
	// floodFor includes the time that the other nations need for their answers.
	floodFor = 3 * time.Minute
)

// drawGlutton may turn a hostile nation into a Glutton, and adds a round during its flood and one after it. It must be
// the last draw, so that it changes no plot without a Glutton.
func (d *drawer) drawGlutton() {
	if !d.Modelled || len(d.Hostile) == 0 || len(d.Accords) > 1 || d.inForce.Rules < allowanceRules ||
		d.theme.hostile || !d.variants.chance(0.5) {
		return
	}
	from := d.QuietUntil.Add(d.variants.between(0, episodeFor))
	d.Glutton = &Glutton{pick(d.variants, slices.Sorted(maps.Keys(d.Hostile))...), from, from.Add(floodFor)}
	d.drawRound(from.Add(d.variants.between(0, floodFor)))
	d.drawRound(max(d.healed, d.Glutton.Until).Add(time.Minute))
	d.End = max(d.End, d.busyUntil.Add(d.Limit()))
}
