// Package observer reads the reports of patrols, observation posts and camera crews from CSV, XLSX and GeoJSON.
// docs/integrators/observers.md says how words become numbers, and lists the structured
// columns (structured.go).
//
// Columns are found by name, in every sheet that has them. A description is read by whole words, and "no" and "not"
// negate them. Nothing is guessed: an unknown column or word is an error that says what to write, and does not affect
// other rows. Package textio handles the encodings.
package observer
