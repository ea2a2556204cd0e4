package barrage

import "truceline/treaty"

// Reach is the longest time between a launch and its impact.
const Reach = maxFlight

// MayBeLandingOf reports whether Read could treat b as the impacts of the given fire. The two barrages may come from
// different calls of Read, if the incidents came from [Of]. Barrages that this method links neither directly nor
// through other barrages can be passed to Read separately.
func (b *Barrage) MayBeLandingOf(fire *Barrage) bool {
	// Both margins exceed those of the method trace, which uses the actual variance of each position.
	const metres, seconds = 1000, 3
	if b.Party != "" || b.Class == treaty.ClassSmallArms || b.First < fire.First || b.First.Sub(fire.Last) > Reach {
		return false
	}
	tables := flights(fire.Class)
	if tables == nil {
		return false
	}
	from := newPlane(fire.Position)
	far := length(from.at(b.Position))
	shortest, longest, ok := timeOfFlight(tables, far-metres, far+metres)
	return ok && b.First.Sub(fire.First).Seconds() >= shortest-seconds &&
		b.Last.Sub(fire.Last).Seconds() <= longest+seconds
}
