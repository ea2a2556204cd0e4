// Package release holds the version of the program. cli/release/build names the packages after it.
package release

// Version is the number of this release.
const Version = "1.5.0-dev"
