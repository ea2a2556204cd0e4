// Package thinning reduces a radar's reports to those that decide a finding, so that findings do not depend on how
// often the radar repeats itself. A node's intake and the simulator both run it.
//
//   - A track keeps its first and last plot, its turns, and a plot every three seconds. A track that is fast or beside
//     a line keeps one every second. Radars that scan every two seconds or slower lose nothing (filter.go).
//   - A weapon radar's numbered plots of a round become one trajectory. So do an origin and its impact (round.go).
//
// Plots belong together by their track number. Those of a flying object without a number are thinned once they have
// repeated for a second. A track also keeps each change of markings, and its last plot passes 2 s after it arrives. The
// points of a drone's, an aircraft's or a glide bomb's trajectory are thinned like a track.
//
// All other detections pass at once. The package is pure: the time of arrival is an argument. Nodes need not agree on
// its results, because each thins only its own nation's reports, before it seals them.
package thinning
