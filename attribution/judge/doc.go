// Package judge decides on whose ground an event was, which clause it breaks, and whether the evidence suffices.
//
// Every finding is computed again without the evidence of any e contributing nations, and a shot must then be found at
// the same place. With more than ten contributors the judge leaves out the e strongest for each ground of the finding
// (sound.Shot.MostSupporting), or works in panels (panels.go). Packages sound, sight and flight find the events.
package judge
