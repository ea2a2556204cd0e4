// Package arch has only tests. They enforce the layers of imports, the purity of pure packages, and conventions for
// files and documentation. Each failure prints the reason for its rule.
package arch
