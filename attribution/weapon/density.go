package weapon

import (
	"math"

	"truceline/treaty"
)

// density is the distribution of one class's acoustic features without propagation effects. Both features are Gaussian:
// the level at 1 km (dB re 20 µPa; the level at 1 m minus 60), and log10 of the dominant period in seconds.
//
// The numbers rest on these ranges of level at 1 m and period: small arms 150-160 dB, 2-5 ms; mortar launch 165-175 dB,
// 15-40 ms; artillery muzzle 180-190 dB, 30-100 ms; rocket launch longer and less sharp; quarry blast 0.2-1 s with a
// gradual onset; thunder 50-500 ms at any level.
//
// The ranges are for full propellant charges, and the densities cover all charges. Duration and amplitude scale with
// the cube root of the charge (Hopkinson's law). A gun's smallest charge is an eighth of the full one, which halves the
// period and lowers the level by 6 dB. A mortar's smallest charge is a fourteenth of the full one, which divides the
// period by 2.4 and lowers the level by 8 dB.
type density struct {
	class               treaty.EventClass
	prior               float64
	level, levelSigma   float64
	period, periodSigma float64
}

var densities = [...]density{
	{treaty.ClassArtillery, 0.20, 122, 6, -1.41, 0.11},
	{treaty.ClassMortar, 0.20, 105, 6, -1.85, 0.10},
	{treaty.ClassRocketArtillery, 0.08, 117, 6, -1.05, 0.15},
	{treaty.ClassSmallArms, 0.26, 88, 13, -2.50, 0.25},
	{treaty.ClassQuarryBlast, 0.06, 106, 13, -0.35, 0.20},
	{treaty.ClassThunder, 0.10, 110, 14, -0.78, 0.27},
	{treaty.ClassOther, 0.10, 92, 25, -1.50, 0.90},
}

// The table `densities` is ordered so that its first heavyClasses entries are heavy weapons, and its first fireClasses
// entries are weapons.
const heavyClasses, fireClasses = 3, 4

// confusion is the confusion matrix of the sensors' own classifiers. It maps a reported class to its likelihood under
// each true class, in this order: artillery, mortar, rocket, small arms, quarry, thunder, other.
var confusion = map[treaty.EventClass][len(densities)]float64{
	treaty.ClassLaunch:          {0.38, 0.38, 0.38, 0.05, 0.01, 0.01, 0.03},
	treaty.ClassExplosion:       {0.30, 0.25, 0.25, 0.03, 0.40, 0.20, 0.15},
	treaty.ClassImpact:          {0.30, 0.25, 0.25, 0.03, 0.30, 0.15, 0.10},
	treaty.ClassProjectile:      {0.20, 0.20, 0.50, 0.05, 0.01, 0.01, 0.05},
	treaty.ClassShot:            {0.03, 0.06, 0.02, 0.85, 0.01, 0.02, 0.10},
	treaty.ClassBurst:           {0.02, 0.02, 0.05, 0.80, 0.01, 0.02, 0.08},
	treaty.ClassMuzzleFlash:     {0.30, 0.20, 0.20, 0.30, 0.01, 0.02, 0.05},
	treaty.ClassArtillery:       {0.80, 0.12, 0.12, 0.01, 0.08, 0.06, 0.05},
	treaty.ClassMortar:          {0.10, 0.80, 0.08, 0.05, 0.02, 0.02, 0.05},
	treaty.ClassRocketArtillery: {0.08, 0.05, 0.80, 0.01, 0.03, 0.05, 0.05},
	treaty.ClassSmallArms:       {0.01, 0.04, 0.01, 0.85, 0.01, 0.02, 0.08},
	treaty.ClassQuarryBlast:     {0.04, 0.02, 0.03, 0.01, 0.85, 0.08, 0.08},
	treaty.ClassThunder:         {0.03, 0.02, 0.06, 0.01, 0.10, 0.85, 0.08},
	treaty.ClassOther:           {0.05, 0.05, 0.05, 0.05, 0.10, 0.10, 0.60},
	treaty.ClassVehicle:         {0.02, 0.02, 0.02, 0.02, 0.02, 0.02, 0.80},
	treaty.ClassUAV:             {0.02, 0.02, 0.02, 0.02, 0.02, 0.02, 0.80},
}

// minMortarElevationRad is the lowest elevation of nearly all mortars: 45 degrees, minus a track's uncertainty.
const minMortarElevationRad = 40 * math.Pi / 180

// flightLikelihoods returns each class's likelihood for a ballistic track, given its launch speed in m/s and elevation
// in radians. Only heavy weapons fire projectiles that a radar can track. A mortar bomb leaves at 70 to 330 m/s, and a
// shell or a burnt-out rocket at 200 m/s or more. A few mortars can fire at a low elevation, so a flat track is only
// weak evidence against a mortar. Flat tracks from three nations give odds of 27 to 1, which the sound's level and
// period can still outweigh.
func flightLikelihoods(speed, elevation float64) [len(densities)]float64 {
	switch {
	case speed > 400:
		return [len(densities)]float64{0.9, 0.01, 0.9, 0.01, 0.001, 0.001, 0.01}
	case speed < 180:
		return [len(densities)]float64{0.05, 0.9, 0.05, 0.01, 0.001, 0.001, 0.02}
	case elevation < minMortarElevationRad:
		return [len(densities)]float64{0.9, 0.3, 0.9, 0.01, 0.001, 0.001, 0.01}
	}
	return [len(densities)]float64{0.5, 0.7, 0.3, 0.01, 0.001, 0.001, 0.01}
}
