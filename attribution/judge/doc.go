// Package judge decides on whose ground an event was, which clause it breaks, and whether the evidence suffices.
// Packages sound, sight and flight find the events.
//
// A party is accused only on positive evidence: fire.go has the rules for fire, passage.go for flights over the line,
// strike.go for the blasts in which they end, and sighting.go for crossings and parked weapons. contested.go
// protects a party that has been invaded. Package gunfire decides whether an untracked round crossed the line, and
// crossfire.go prepares its input.
//
// The code and its comments use these terms:
//
//	e              the number of nations that may lie at the event's place (treaty.Watch.Resilience)
//	honest nation  "n honest nations saw X" means that n remain after subtracting the possible liars
//	base run       the computation of a finding from the evidence of all nations
//	leave-out run  the same computation without some nations; it must find the same shot (leaveout.go)
//	sealed         committed to before its nation could have copied another nation's evidence
//	round          a projectile
package judge
