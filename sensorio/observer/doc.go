// Package observer reads what patrols, observation posts and camera crews write down, in tables like those of the OSCE
// SMM's daily reports: CSV, XLSX, or GeoJSON whose properties are the columns.
//
//	observer, lat, lon, date, time, means, observation, count, description, direction, distance, weapon, text
//	patrol 7, 48.01, 37.80, 2018-09-07, 10:25-11:00, Patrol, Heard, 15, undetermined explosion, SE, 5-6 km, N/K, after the previous event
//
// The columns what, fire, source and certainty (structured.go) take the place of the description. Their values, and
// those of observation and means, are accepted in all languages of package words.
//
// Words become numbers with the uncertainty that they have. Sigmas are of a uniform, width/sqrt(12), where an interval
// is all that is known:
//
//	south-east, SE          the middle of its 22.5 degrees; several winds are one arc over all of them
//	135, 135 deg            +-5 degrees, 1 sigma: a person with a compass has 2 to 5
//	5-6 km                  as it says
//	500 m                   +-25 %, "about": +-50 %: people round, and underestimate; the solver stretches it further
//	15, about 15, 10-15     as it says, "about": +-25 %
//	at least 15             up to ten times as many
//	10:25                   the minute; 10:25:30 the second; 10:25-11:00 the interval; with the watch's own error
//	10:25-05:00             a time west of Greenwich: nobody reports more than half a day as one event
//	48°30'N                 the middle of the minute; a grid square of 100 m its middle
//
// What a report says of itself:
//
//	time     a day or an hour that comes twice must agree, also where a workbook keeps it out of sight; 24:30 is refused
//	offset   the time's own, a column's, or the configuration's, which may be a zone: read; two that differ, and the hour in which
//	         clocks are changed: refused
//	place    degrees, MGRS, UTM, and the accuracy that a phone gives: read; its height is not
//	datum    the crs of GeoJSON: refused unless it is WGS 84; degrees and grids in tables are WGS 84
//	unit     of distances: read, and refused where there is none
//	kind     by the words of the description. Fire (LAUNCH, SHOT, BURST, MUZZLE_FLASH) only if every word is known to leave it
//	         so; other classes unless their neighbours make them something else (a water tank, a crater of last week)
//	doubt    a hedge in description, weapon or remarks, both ends named, or a confidence under 0.5: EXPLOSION or
//	         UNDETERMINED. Hearsay and retractions: refused. mode can take REAL away
//	rows     that are hidden or struck out: refused, or as the configuration says
//
// It promises: columns are found by name, in any order and under several names, in every sheet of a workbook that has
// them; a description is read by whole words, and "no" and "not" deny them; an unknown or repeated column, a word that
// is not in the lists, a date whose day may be its month, an hour without its offset from UTC is an error that names
// the column and says what to write; nothing is guessed, and the rows around a bad one are read.
//
// Text is read however it was saved (package textio); letters in a code page need its name, encoding: windows-1251.
//
// It does not know places by name, except those whose position the configuration gives, and it does not judge:
// "assessed as outgoing" stays in the text, beside what was heard or seen.
package observer
