// Package worldtest generates seeded scenes for tests of attribution: a line, several nations' sensors, shots,
// movements and noise.
package worldtest
