// Package gunfire decides from a list of blasts whether a party fired a shot across the line. It is pure, and its
// arithmetic gives the same bits on every processor.
//
// Blasts form sites: the positions of weapons, and targets (site.go). An aim is one site's fire at another, with one
// time of flight (aim.go). An explanation gives each weapon site at most one aim, and has a weight (explanation.go).
// The odds compare the best explanation with the best one in which the shot's party did not fire at the same target.
// The party's other launches are no excuse. They only share the impacts, and so limit the number of breaches
// (naming.go).
//
// # Steps
//
//  1. Sites. The blasts around one outweigh its own sound: a weapon fires again from its position, and shells scatter.
//     Launches less than 1.2 km apart form a site, and so do impacts.
//  2. Explanations. Each site of launches fires at one target, or at none. The supposed shot may itself be another
//     weapon's impact.
//  3. Weight. Each target is weighed against a site that no heard launch explains. It favours fire if it is near the
//     weapon, if it has about as many blasts as there were launches, and if they repeat the pattern of the launches one
//     time of flight later. A less usual assumption lowers the weight: fire at the own ground, air defence that lands,
//     or a target that sounds like a weapon. A harmless shot costs nothing, so only blasts across the line can accuse.
//  4. Odds. One excuse that explains the blasts equally well prevents a breach. A single blast on the party's own
//     ground is no excuse, because one charge would then hide any round.
//  5. Names. The party's launches share the impacts, each impact once, the best fit first. A shot is named if it gets
//     one, or if more than half of its weapon's rounds do. A site without which the blasts are explained as well gets
//     only the impacts that remain, and needs three.
//
// All assumed rates and tolerances are in params.go.
package gunfire
