// Package blast measures a seismic station's delays from blasts of known place and time.
//
// It uses the node's own picker, so the delay includes the picker's. It rejects an onset that could belong to another
// wave. The delay and its sigma are valid only near the blast.
package blast
