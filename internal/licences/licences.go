// Package licences embeds the licences and notices of everything that the programs contain. The texts are generated
// from each program's imports, and a test fails when they are out of date.
package licences

import (
	_ "embed"
)

//go:generate go run ./generate

// Truceline holds the licence texts for the program `truceline`. They also cover `truceline-node`, which contains a
// part of that code.
//
//go:embed truceline.LICENCES
var Truceline string

// Verifier holds the licence texts for the program `truceline-verify`.
//
//go:embed truceline-verify.LICENCES
var Verifier string
