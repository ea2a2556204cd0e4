package barrage

import "truceline/treaty"

// Reach is the longest time between a launch and its impact.
const Reach = maxFlight

// MayBeLandingOf reports whether [Read] could treat b as the series of impacts that the barrage `fire` caused. The two
// barrages may come from different calls of Read, provided that their incidents came from [Of]. A caller can use it to
// split the work: if no chain of such links connects two barrages, their incidents can go to separate calls of Read.
func (b *Barrage) MayBeLandingOf(fire *Barrage) bool {
	// These margins of distance and time exceed the margins that reader.trace computes from the variance of each
	// position.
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
