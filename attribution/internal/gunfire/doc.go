// Package gunfire decides from a list of blasts whether a party fired a shot across the line. It is pure, and its
// arithmetic gives the same bits on every processor.
//
// Blasts form sites: the positions of weapons, and targets (site.go). An aim is one site's fire at another, with one
// time of flight (aim.go). An explanation gives each weapon site at most one aim, and has a weight (explanation.go).
// The odds compare the best explanation with the best one in which the shot's party did not fire at the same target.
// The party's other launches are no excuse. They only share the impacts, and so limit the number of breaches
// (naming.go).
//
// All assumed rates and tolerances are in params.go. docs/developers/judge.md describes the model for its users.
package gunfire
