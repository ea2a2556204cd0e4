// Package observe is a node's listener for observers. Package publish/api answers their requests.
package observe

import "truceline/publish/view"

// VerdictView is the name under which package trucetest returns a verdict to users' tests.
type VerdictView = view.Verdict
