// Package judge decides on whose ground an event was, which clause it breaks, and whether the evidence suffices.
// Packages sound, sight and flight find the events.
//
// A party is accused only on positive evidence: fire.go has the rules for fire, passage.go for flights over the line,
// strike.go for the blasts in which they end, and sighting.go for crossings and parked weapons. contested.go
// protects a party that has been invaded. Package gunfire decides whether an untracked round crossed the line, and
// crossfire.go prepares its input. round.go applies the terms that depend on where a round landed.
//
// The code and its comments use these terms:
//
//	e              the number of nations that may lie at the event's place (treaty.Watch.Resilience)
//	honest nation  "n honest nations saw X" means that n remain after subtracting the possible liars
//	base run       the computation of a finding from the evidence of all nations
//	leave-out run  the same computation without some nations; it must find the same shot (leaveout.go)
//	sealed         committed to before its nation could have copied another nation's evidence
//	round          a projectile
//
// docs/developers/judge.md states the main rules. The further thresholds follow.
//
// # Targets
//
// A track that lasts under 20 s and is slower than 110 m/s is a target only if two honest nations have it. For a track
// that is as slow as a bird, and that no sensor identifies, the limit is 120 s. A drone that hovers at a wind turbine
// or a road is a target if an honest nation hears or sees it.
//
// A third of a howitzer's rounds with a full charge sound like a possible rocket. For a heard landing, such a shot
// keeps a gun's reach of 3 km if it is less than 50 % likely to be a rocket, and if its weapon has fired at least two
// other rounds that sounded like a howitzer's and are the majority. Under a clause that forbids every shot, a weapon
// from whose place radars saw a missile rise is not treated as a howitzer.
//
// # One breach for each shot
//
// A BREACH is dropped if other breaches cite half of its detections, or one cites most of an honest nation's. It is
// also dropped if it lies within 1.5 s and 200 m of another, plus three standard deviations, unless an honest nation's
// sensors detected each separately. For passages the limits are 10 s and 500 m. Each honest nation asks for a new vote
// on an event at most twice.
//
// # Sounds
//
//   - A sound is suspect if several nations report it from the same few sites. It is also suspect if fewer than two
//     microphones, apart from one nation's, call it a blast, and it is a rumble, or few heard it, or most of the
//     nearest heard nothing. It gets a verdict only if it proves to be a breach, after 130 s.
//   - Dense fire is searched on small tiles with the nearest microphones, loud sources first, and silent microphones
//     count against a candidate. If the microphones stand nearly in one row, a few beside it do not settle the side. A
//     blast within about 200 m and a minute of another needs less evidence to be found, but not to be judged.
//   - A blast in dense fire, or one that shares sounds with a stronger event, is POOR_FIT if it fits poorly, or if its
//     place has a standard deviation above 1 km.
//   - Only weather that is reported within 15 km counts. Two honest reports outvote a false one. With more than ten
//     nations nearby, weather that too few report is ignored.
//
// # Owners
//
// Two honest nations must identify a vehicle's owner. Its track contradicts its markings if it begins on the other
// party's ground and leads towards the marked party's rear. For a drone, either is enough.
package judge
