// Package blast calibrates a seismic station. From blasts of known place and time, it measures the station's delays:
// how much later the waves arrive than the accord's wave speeds predict.
//
// It finds the waves' onsets with the same algorithm as a node (package picker), so a delay includes any lag of that
// algorithm. It rejects an onset that could belong to another wave. A delay and its sigma are valid only for explosions
// near the blast.
package blast
