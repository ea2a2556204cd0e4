// Package style holds the stylesheet of all live pages. The class of a page's body selects its layout: site, officer or
// document. Exported case pages must never change, so they have their own stylesheet.
package style

import _ "embed"

// Sheet is the stylesheet.
//
//go:embed page.css
var Sheet string
