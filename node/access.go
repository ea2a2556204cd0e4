package node

import (
	"time"

	"truceline/node/access"
	"truceline/node/operator"
)

// A machine's officers and its audit log. Each type is documented at its definition.
type (
	Access       = access.Store
	AuditEntry   = access.Entry
	AuditExtract = access.Extract
	AuditQuery   = access.Query
	NewOfficer   = operator.NewOfficer
	Officer      = access.Officer
	OfficerAdded = operator.OfficerAdded
)

const (
	// AccessFolder is the subfolder of a node's folder with the officers and the audit log.
	AccessFolder = access.Folder
	// OperatorName is the name in the audit log of a person who acts with the operator's token, or directly on the
	// folder of a stopped node.
	OperatorName = access.Operator
)

// ErrNoOperatorToken means that a node cannot have officers because it has no operator's token.
var ErrNoOperatorToken = operator.ErrNoToken

// OpenAccess opens the list of officers and the audit log in a node's folder. A caller that writes to them must hold
// the folder's lock.
func OpenAccess(dir string) (*Access, error) { return access.Open(dir) }

func (n *Node) flushAudit(stopping bool) error {
	if n.cfg.Access == nil {
		return nil
	}
	return n.cfg.Access.Audit.Flush(time.Now(), stopping)
}
