package barrage

import "truceline/treaty"

// kindOf returns the class under which an incident is grouped, and whether it is fire at all. An explosion or an
// undetermined event may be any kind of fire, unless its verdict is NO_BREACH.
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

// commonKind returns the more specific of two classes, and whether they are compatible.
func commonKind(a, b treaty.EventClass) (treaty.EventClass, bool) {
	switch {
	case a == b || a == treaty.ClassUndetermined || a.Covers(b):
		return b, true
	case b == treaty.ClassUndetermined || b.Covers(a):
		return a, true
	}
	return 0, false
}
