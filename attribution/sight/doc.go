// Package sight processes visual and radar evidence.
//
// Finder tracks crossings, flights and parked weapons for each sensor separately, and makes an event of a sighting by
// several nations. Under rules 2 the patrols' reports of a heavy weapon are an event too (reported.go).
//
// Radars, cameras, direction finders, craters and people also give sight lines (Line), which package sound fits
// together with the arrivals. Flight extrapolates a radar's plots to the gun and the impact, within a budget for each
// nation. IntruderWitnesses tracks those who came over the line near a shot.
//
// A liar's detections never alter another sensor's track. Package judge decides on responsibility.
package sight
