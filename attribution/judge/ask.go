package judge

import (
	"truceline/attribution/ground"
	"truceline/treaty"
)

// Ask applies the accord's rules to hypothetical conduct at an exact position. It returns the result for each clause (a
// treaty.Charge), and an explanation in words. It replaces did.Places and did.Region by the map's values at that
// position.
func (j *Judge) Ask(at treaty.Position, did treaty.Conduct, facts *treaty.LedgerFacts) ([]treaty.Charge, []string) {
	f := ground.NewFrame(at)
	s := j.atlas.At(&f, did.Time).Here()
	did.Places, did.Region = []treaty.Spot{s.Treaty()}, circleAround(at, 0)
	charges := j.rules.Weigh(&did, facts)
	return charges, j.rules.Explain(&did, charges)
}
