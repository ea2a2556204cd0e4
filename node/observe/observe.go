// Package observe names what a node's listener for observers returns, for tests that use package trucetest. Package
// publish/api serves that listener.
package observe

import "truceline/publish/view"

// VerdictView is the name under which package trucetest returns a verdict to users' tests.
type VerdictView = view.Verdict
