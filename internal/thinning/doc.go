// Package thinning reduces a radar's reports to those that decide a finding, so that findings do not depend on how
// often the radar repeats itself. A node's intake and the simulator both run it.
//
//   - A track keeps its first and last plot, its turns, and a plot every three seconds. A track that is fast or beside
//     a line keeps one every second. Radars that scan every two seconds or slower lose nothing (filter.go).
//   - A weapon radar's numbered plots of a round become one trajectory. So do an origin and its impact (round.go).
//
// All other detections pass at once. The package is pure: the time of arrival is an argument. Nodes need not agree on
// its results, because each thins only its own nation's reports, before it seals them.
package thinning
