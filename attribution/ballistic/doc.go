// Package ballistic models a shell as a point mass with drag in layered air. From a radar's plots it estimates the
// point of origin and the point of impact, each with a covariance.
//
// Units are SI. The frame is east, north and up at the origin of the World; for a radar track that is the radar. The
// ground is a sphere that touches the plane there, so a height above it is up + (east²+north²)/2R. Azimuths run
// clockwise from north. K is a projectile's drag constant (see DragK).
//
// The package is pure and gives the same bits on every processor. It does not model refraction, spin drift or thrust,
// and rejects a track whose residuals exceed the noise.
package ballistic
