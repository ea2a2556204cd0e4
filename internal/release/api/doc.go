// Package api holds the test that compares the exported names of the promised packages with the lists in .ci/released.
// It compares names only; .ci/released/check-surface also compares signatures.
package api
