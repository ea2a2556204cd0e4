// Package observer reads the reports of patrols, observation posts and camera crews from CSV, XLSX and GeoJSON.
// docs/integrators/observers.md says how words such as "south-east" are converted to numbers. It also lists the
// structured columns, which take one of a fixed list of values (structured.go).
//
// Columns are found by name, in every sheet that has them. A free-text description is searched for whole words that
// name an event, and the words "no" and "not" negate such a word. Nothing is guessed: an unknown column or word is an
// error that says what to write, and does not affect other rows. Package textio handles the encodings.
//
// An interval becomes a uniform distribution. A quoted cell may contain line breaks and commas. If one of its lines
// looks like a whole row, with numbers in the same columns, the quotation mark counts as a typing error and the row is
// refused.
package observer
