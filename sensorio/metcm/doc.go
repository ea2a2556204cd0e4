// Package metcm reads and writes the artillery weather message METCM (STANAG 4082 and 6015), in the form given by the
// US Army's manual TM 11-6660-218-12, section 3-9. docs/integrators/formats.md has the interpretation.
//
//	METCM3 480378 221005 021990       octant, place, day and time, height and pressure of the station
//	00260006 28150990                 zone 00: wind from 2600 mils at 6 knots, 281.5 K, 990 millibars
//	01265010 28080978                 zone 01, the first 200 m, and so on
//
// All groups of digits have a fixed width, so white space is ignored. Temperatures are virtual: raised to account for
// the lower density of damp air. They are not converted back, because damp air also carries sound faster. The package
// does not read the related formats METB and METGM.
//
// Zones above 00 are stored and not used. The month is that of reception. A message with a missing group is refused.
package metcm
