package barrage

import "truceline/treaty"

// kindOf is the kind of fire that an incident is taken for; false for what is not fire. Nobody knows what an explosion
// or an undetermined event was: it may be any, unless the verdict is that it broke nothing.
func kindOf(i *Incident) (treaty.EventClass, bool) {
	switch i.Class {
	case treaty.ClassArtillery, treaty.ClassMortar, treaty.ClassRocketArtillery, treaty.ClassTank, treaty.ClassMissile,
		treaty.ClassSmallArms, treaty.ClassLaunch, treaty.ClassImpact:
		return i.Class, true
	case treaty.ClassShot, treaty.ClassBurst:
		return treaty.ClassSmallArms, true
	case treaty.ClassUndetermined, treaty.ClassExplosion, treaty.ClassProjectile, treaty.ClassMuzzleFlash:
		return treaty.ClassUndetermined, i.Outcome != treaty.NoBreach
	}
	return 0, false
}

// both is the kind of two that may be one: the one that says more.
func both(a, b treaty.EventClass) (treaty.EventClass, bool) {
	switch {
	case a == b || a == treaty.ClassUndetermined || a.Covers(b):
		return b, true
	case b == treaty.ClassUndetermined || b.Covers(a):
		return a, true
	}
	return 0, false
}
