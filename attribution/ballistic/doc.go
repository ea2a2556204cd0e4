// Package ballistic models a shell as a point mass with drag in layered air. From a radar's plots (measured positions)
// it estimates the point of origin and the point of impact, each with a covariance.
//
// Units are SI. Coordinates are east, north and up from the origin of the World, which for a radar track is the radar's
// position. The ground is a sphere of radius R that touches the east-north plane at the origin, so the height above the
// ground is up + (east²+north²)/2R. Azimuths run clockwise from north. K is a projectile's drag constant (see DragK).
//
// The package is pure and gives the same bits on every processor. It does not model refraction, spin drift or thrust,
// and rejects a track whose residuals exceed the noise.
package ballistic
