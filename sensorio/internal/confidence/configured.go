package confidence

import "truceline/treaty"

// Configured returns the class that a sensor's reports get if the configuration, and not the sensor, gives them the
// class c. The sensor also reports other things than the integrator had in mind, so a class that could accuse a party
// is replaced by one that cannot. PROJECTILE cannot, because only its measured flight makes a target a round.
func Configured(c treaty.EventClass, m treaty.Modality) treaty.EventClass {
	switch c {
	case treaty.ClassOther, treaty.ClassExplosion, treaty.ClassThermal, treaty.ClassIllumination, treaty.ClassVehicle,
		treaty.ClassPerson, treaty.ClassAircraft, treaty.ClassProjectile, treaty.ClassQuarryBlast, treaty.ClassThunder:
		return c
	case treaty.ClassTank:
		return treaty.ClassVehicle
	case treaty.ClassUAV:
		if m == treaty.ModalityPassiveRF { // birds and cars have no drone's radio
			return c
		}
	}
	if m == treaty.ModalityWeaponRadar && c > treaty.ClassUndetermined {
		return treaty.ClassProjectile
	}
	return treaty.ClassUndetermined
}
