package node

import (
	"time"
)

func (n *Node) flushAudit(stopping bool) error {
	if n.cfg.Access == nil {
		return nil
	}
	return n.cfg.Access.Audit.Flush(time.Now(), stopping)
}
