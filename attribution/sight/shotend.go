package sight

import "truceline/treaty"

// End is which end of a shot something speaks of.
type End int

const (
	Either  End = iota // nobody can tell
	Muzzle             // where it was fired
	Landing            // where the shell came down
)

// EndSaid is which end of a shot a detection says it comes from. Most microphones only hear a bang.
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
