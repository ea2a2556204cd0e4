package sources

import (
	"testing"

	"truceline/sensorio/sensorthings"
	"truceline/treaty"
)

// Would catch a class from the configuration that makes every target of a sensor a missile, a tank, a gun or a drone.
func TestConfiguredClass(t *testing.T) {
	const radar, weaponRadar = treaty.ModalityRadar, treaty.ModalityWeaponRadar
	for _, c := range []struct {
		modality    treaty.Modality
		class, want treaty.EventClass
	}{
		{radar, 0, treaty.ClassUndetermined},
		{radar, treaty.ClassMissile, treaty.ClassUndetermined},
		{radar, treaty.ClassGlideBomb, treaty.ClassUndetermined},
		{radar, treaty.ClassUAV, treaty.ClassUndetermined},
		{radar, treaty.ClassTank, treaty.ClassVehicle},
		{weaponRadar, 0, treaty.ClassUndetermined},
		{weaponRadar, treaty.ClassProjectile, treaty.ClassProjectile},
		{weaponRadar, treaty.ClassMissile, treaty.ClassProjectile},
		{weaponRadar, treaty.ClassMortar, treaty.ClassProjectile},
		{weaponRadar, treaty.ClassLaunch, treaty.ClassProjectile},
		{treaty.ModalityCamera, treaty.ClassMuzzleFlash, treaty.ClassUndetermined},
		{treaty.ModalityPassiveRF, treaty.ClassUAV, treaty.ClassUAV},
	} {
		options := asterixSensor{Source: "1/2"}
		options.Modality, options.Config.Class = c.modality, c.class
		if s, err := options.sensor(treaty.ModeTest, treaty.TrustManual); err != nil || s.Class != c.want {
			t.Errorf("%v configured as %v: got %v, want %v (%v)", c.modality, c.class, s.Class, c.want, err)
		}
	}
}

// Would catch a sound level meter that calls every loud sound a launch, and a launch detector that loses its class.
func TestConfiguredClassOfADatastream(t *testing.T) {
	for result, want := range map[sensorthings.Quantity]treaty.EventClass{
		"level_db": treaty.ClassUndetermined, "back_azimuth_deg": treaty.ClassUndetermined, "event": treaty.ClassLaunch,
	} {
		options := sensorThingsStream{Class: treaty.ClassLaunch}
		options.Modality, options.Config.Results = treaty.ModalityAcoustic, []sensorthings.Quantity{result}
		if got := options.stream().Detection.Class; got != want {
			t.Errorf("%s: got %v, want %v", result, got, want)
		}
	}
}
