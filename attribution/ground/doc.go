// Package ground locates points in a local plane ([Frame]) and relative to an accord's lines and zones ([Atlas],
// [Map]). [Map.Spread] and [Map.Around] sample the map around an uncertain position; each sample is a [Spot].
//
// The geometry is exact: vertices lie on whole millimetres, and every point is on one side of a line. Package treaty
// defines the prohibitions of zones and clauses.
package ground
