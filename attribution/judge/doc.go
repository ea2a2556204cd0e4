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
// docs/developers/judge.md states the main rules. The thresholds and the exceptions follow.
//
// # Leaving nations out
//
// Without any e nations, a shot must still be found within 1 to 5 km. A sighting needs two honest nations, each with
// evidence that suffices by itself. Where the accord names no watchers, e grows from 1 to f with the number of nations
// that claim a sensor within 15 km. Near a stretch's ends, a finding on a blast must also hold without all neighbouring
// watchers, or without as many as may lie: the sum of their areas' e, each capped by the number of nations that the
// area adds.
//
// # Flights
//
// A missile names nobody if it came from the sea or a third state, or may be an interceptor: its track ended at another
// flying object, or overloaded nodes dropped plots near it. The verdict waits up to 130 s for a blast on the ground,
// which rules out an interceptor.
//
// A track that ends without a blast is no strike, since the drone may have landed at home. Nor is outgoing fire, or the
// gun that downs a drone would pass for its strike. Doubts about the link between a strike and its passage need an
// honest nation too, so liars can help to stage a strike where few radars see it.
//
// # Fire
//
// A radar's track shows outgoing fire only if it was seen rising or lands beyond the line. An observer's report does
// only if it fits no other blast, and no gun beyond the line. Package gunfire weighs all heavy blasts within 110 s and
// 50 km, and needs odds of five to one. Verdicts state no odds, because these rest on assumed rates; `truceline why`
// prints them.
//
// A clause that forbids every shot excuses one within 500 m and 30 minutes of an intruder. If a shot is judged so late
// that the earlier sightings are gone, by default after 90 minutes, such a clause needs a tracked round.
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
// on an event at most twice. If spoofed clocks make one shot appear twice within 210 s, only the earlier time counts.
//
// # Sounds
//
//   - A sound is suspect if several nations report it from the same few sites. It is also suspect if fewer than two
//     microphones, apart from one nation's, call it a blast, and it is a rumble, or few heard it, or most of the
//     nearest heard nothing. It gets a verdict only if it proves to be a breach, after 130 s.
//   - Fire is dense if eight neighbouring microphones, without those of any e nations, each hear eight blasts in 20 s.
//     The node's load plays no part in that, so honest nodes agree.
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
//
// # The second search
//
// Each period of 30 s is searched again 130 s after its end, where detections that no finding explains could prove a
// breach. That test only counts detections, so a liar can cause a search but not prevent one. Each search ends after a
// number of steps, so that all nodes stop at the same point, and a flood in one stretch delays no other. In these cases
// a liar can still cost more than its absence:
//
//   - In a real absence a node also judges partial fits, whereas the second search runs once.
//   - To save time, the search reuses the blasts that have a finding. A liar's part in those can cost a neighbouring
//     round.
//   - Vehicles that cross soon after one another share a breach, and a further nation's evidence can change which has
//     it.
//   - Once four fifths of a barrage's reports of fire have findings, only the e watchers that contributed least are
//     omitted.
//   - A nation with over 500 arrivals at a site, and more than all others there, counts as flooding. If it is honest, a
//     liar can hide fire that exhausts the probe.
//   - During a flood in another stretch, a landing that only that stretch's watchers heard can be lost.
//   - If there are more than 64 sets of watchers, only the smaller sets are omitted.
//   - A search can omit the one honest nation that classified a blast rightly.
//
// # Known weaknesses
//
// These are the exact forms of docs/public/limits.md:
//
//   - A harmless blast within two minutes and 25 km of a party's untracked round can take its impact, and so its
//     verdict. One within 50 m of a weapon can pass for a further round, and so can the mixed sounds of neighbouring
//     guns.
//   - A shell within 1 km and 10 s of a true strike can give that strike its place and time.
//   - Two rounds that leave one distant place within 5 s count as one. So do two blasts within a quarter of a second,
//     and two tanks within 150 m and 2 hours.
//   - If all microphones stand in line with the gun, a liar can shift it by up to 5 km. If radars report only the
//     firing position, the time can be 15 s late.
//   - Two guns that fire across the line in one rhythm are mostly not named, because each also fits the impacts on its
//     own ground. Weighing such ranges less, or doubting a gun's slow flight over a short distance, accuses as many
//     more ranges as it names duels.
//   - If half of a weapon's impacts are not heard, only as many untracked rounds are named as impacts were heard. A
//     single round stays undecided within 5 km and two minutes of dense fire, or if a shot of the other party fits its
//     impact and has no other.
//   - Late evidence corrects a finding that rested mostly on a liar's detections only if most witnesses keep most of
//     theirs in the event. Otherwise the verdict stands, alone or beside a second one.
//   - Beyond 8 km behind the line, a round needs the weapon radars of e+1 nations, and of at least two. In dense fire a
//     blast needs nine microphones without any e nations. Two nations that report thunder can prevent a finding.
package judge
