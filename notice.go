// Package truceline embeds the NOTICE file, which a package in a subfolder cannot reach.
package truceline

import _ "embed"

// Notice credits the data and scripts that the program contains. Their licences require it wherever they are served.
//
//go:embed NOTICE
var Notice string
