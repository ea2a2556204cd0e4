// Package judge decides on whose ground an event was, which clause it breaks, and whether the evidence suffices.
//
// Every finding is computed again without the evidence of the nations that may lie, and a shot must then be found at
// the same place (leaveout.go). A party is accused only on positive evidence: fire.go has the rules for fire,
// passage.go for flights over the line, and strike.go for the blasts in which they end. Packages sound, sight and
// flight find the events.
package judge
