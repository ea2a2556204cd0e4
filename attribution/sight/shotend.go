package sight

import "truceline/treaty"

// End identifies the end of a trajectory that a detection refers to.
type End int

const (
	Either  End = iota // unknown: the launch or the impact
	Muzzle             // the point of origin
	Landing            // the point of impact
)

// EndSaid returns whether a detection claims to be of a launch or of an impact. Most microphones cannot tell the two
// apart, and for them the result is Either.
func EndSaid(d *treaty.Detection) End {
	if d.Arrival != nil {
		switch d.Arrival.Phase {
		case treaty.PhaseMuzzleBlast:
			return Muzzle
		case treaty.PhaseImpactBlast:
			return Landing
		}
	}
	switch d.Class {
	case treaty.ClassLaunch, treaty.ClassShot, treaty.ClassBurst, treaty.ClassMuzzleFlash, treaty.ClassSmallArms,
		treaty.ClassArtillery, treaty.ClassMortar, treaty.ClassRocketArtillery:
		return Muzzle
	case treaty.ClassImpact:
		return Landing
	}
	return Either
}
