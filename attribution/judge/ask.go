package judge

import (
	"truceline/attribution/ground"
	"truceline/treaty"
)

// Ask says what the accord's rules make of something done at a place that is known, the drawn line's uncertainty aside:
// the charges, and the way to them in words. Its places are read off the map here.
func (j *Judge) Ask(at treaty.Position, did treaty.Conduct, docket *treaty.Docket) ([]treaty.Charge, []string) {
	f := ground.NewFrame(at)
	s := j.atlas.At(&f, did.Time).Here()
	did.Places, did.Region = []treaty.Spot{s.Treaty()}, circleAround(at, 0)
	charges := j.rules.Weigh(&did, docket)
	return charges, j.rules.Explain(&did, charges)
}
