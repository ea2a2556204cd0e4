package scenario

import (
	"math"
	"math/cmplx"
)

// A blast's wavelength is about 14 m, so diffraction carries it far into the shadows of ray theory. Its level therefore
// comes from a wave equation: the narrow-angle parabolic equation, marched in range by the Crank-Nicolson method.

const (
	// blastHz is the frequency that stands for all heavy weapons and explosions.
	blastHz = 25
	// The steps resolve sound that climbs at up to about 20 degrees. Steeper sound does not return to the ground.
	heightStepM, rangeStepM = 3.0, 20.0
	gainRangeM              = 40_000
	// spongeM is the thickness of the absorbing layer above pathTopM, which keeps the top of the grid from reflecting.
	spongeM = 600
	// deepestShadowDB limits a shadow, because turbulence, which the equation lacks, scatters sound into it.
	deepestShadowDB = -30
	// grassAdmittance is the normalized admittance of grassland at blastHz, by the model of Delany and Bazley with a
	// flow resistivity of 200 kPa s/m².
	grassAdmittance = 1 / (44.2 + 54.3i)
)

// groundGains returns the level of a blast at each multiple of rangeStepM, in dB relative to still air over rigid
// ground. Source and receiver are on the ground. `speed` is the effective speed of sound at a height.
//
// One frequency has interference nulls that a blast's broad spectrum fills. So the energy is averaged over a tenth of
// the range to either side, which has nearly the effect of averaging over a band of frequencies.
func groundGains(speed func(z float64) float64, admittance complex128) []float64 {
	energy := groundEnergies(speed, admittance)
	gains := make([]float64, gainRangeM/rangeStepM)
	for i := range gains {
		around, sum := energy[i-i/10:i+i/10+1], 0.0
		for _, e := range around {
			sum += e
		}
		gains[i] = max(deepestShadowDB, 10*math.Log10(sum/float64(len(around))))
	}
	return gains
}

// groundEnergies solves ∂ψ/∂r = i/(2k)·(∂²ψ/∂z² + (k(z)² − k²)ψ), where k is the wave number at the ground. It returns
// the energy at the ground at each multiple of rangeStepM, relative to still air over rigid ground.
func groundEnergies(speed func(z float64) float64, admittance complex128) []float64 {
	waveNumber := func(z float64) float64 { return 2 * math.Pi * blastHz / speed(min(z, pathTopM)) }
	k, n := waveNumber(0), int(math.Ceil((pathTopM+spongeM)/heightStepM))
	// The source is a Gaussian beam. It is wide enough to send little sound at angles that the steps do not resolve.
	width := 4 / k
	// Half a step in range is the tridiagonal matrix H, with `diagonal` and with `side` on both sides of it. The grid
	// points lie half a step above the multiples of heightStepM, so that the ground is midway between the first point
	// and its image.
	side := complex(0, rangeStepM/(4*k*heightStepM*heightStepM))
	field, diagonal := make([]complex128, n), make([]complex128, n)
	for j := range n {
		z := (float64(j) + 0.5) * heightStepM
		kz, sponge := waveNumber(z), max(0, z-pathTopM)/spongeM
		diagonal[j] = -2*side + complex(0, rangeStepM/(4*k))*complex(kz*kz-k*k, 0.1*k*k*sponge*sponge)
		field[j] = complex(math.Exp(-z*z/(width*width)), 0)
	}
	// The ground's impedance condition, ∂ψ/∂z = −ik·admittance·ψ, gives the image's value.
	half := complex(0, k*heightStepM/2) * admittance
	diagonal[0] += side * (1 + half) / (1 - half)
	// Each step solves (1−H)·ψ' = (1+H)·ψ, which is ψ' = 2·(1−H)⁻¹·ψ − ψ. The matrix is factorized once.
	pivot, upper, solved := make([]complex128, n), make([]complex128, n), make([]complex128, n)
	var last complex128
	for j := range n {
		pivot[j] = 1 / (1 - diagonal[j] - side*last)
		upper[j] = side * pivot[j]
		last = upper[j]
	}
	energy := make([]float64, gainRangeM/rangeStepM*11/10+1)
	for i := range energy {
		// In still air over rigid ground, the beam's energy falls by this factor.
		spread := math.Hypot(1, 2*float64(i)*rangeStepM/(k*width*width))
		amplitude := cmplx.Abs(field[0])
		energy[i] = amplitude * amplitude * spread
		var x complex128
		for j := range n {
			x = field[j]*pivot[j] + upper[j]*x
			solved[j] = x
		}
		x = 0
		for j := n - 1; j >= 0; j-- {
			x = solved[j] + upper[j]*x
			field[j] = x + x - field[j]
		}
	}
	return energy
}
