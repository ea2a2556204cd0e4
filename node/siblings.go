package node

import (
	"truceline/sensorio/rawlog"
	"truceline/treaty"
)

// Siblings connects a node to the same nation's nodes under other accords in the same process. An accord is adjacent
// if it is the predecessor or a successor of the node's own. Any goroutine may call any method, and none may block.
type Siblings interface {
	// Accords returns the other accords, oldest first. This node's listeners also serve the requests for those accords.
	Accords() []AccordNode
	// HasAdjacent reports whether the process has an adjacent accord, even if its node is not running. The answer must
	// not change while the node is open.
	HasAdjacent() bool
	// Share passes detections from the node's sensors on to Node.Take of the siblings.
	Share([]treaty.Detection)
	// ClosedUntil returns the time up to which the networks of all running nodes of adjacent accords (the predecessor
	// or a successor) have closed their windows (see Node.ClosedUntil). It returns 0 if no such node is running.
	ClosedUntil() treaty.Time
	// Notices returns the result of Node.TellBeside for the given adjacent accord, or nil if that accord's node is not
	// running.
	Notices(accord treaty.Hash, change treaty.Time) *Beside
	// RawLog returns the raw log of the sibling node that shares its detections with this node. That log holds the
	// sensor messages behind the detections. RawLog returns nil while that sibling is not running.
	RawLog() *rawlog.Log
	// SetUnfinished publishes the consultations and verdicts that the node's accord leaves to its successor.
	SetUnfinished(*Unfinished)
	// Unfinished returns the value that the predecessor's node last passed to SetUnfinished, or nil.
	Unfinished() *Unfinished
}

// siblings returns c.Siblings, or else an adapter for the deprecated fields. It never returns nil.
func (c *Config) siblings() Siblings {
	if c.Siblings != nil {
		return c.Siblings
	}
	return siblingFuncs{c}
}

// siblingFuncs implements Siblings with the deprecated function fields of a Config. Each of them may be nil.
type siblingFuncs struct{ cfg *Config }

func (s siblingFuncs) Accords() []AccordNode {
	if s.cfg.Accords == nil {
		return nil
	}
	return s.cfg.Accords()
}

// HasAdjacent reports whether the Config sets any function that only a node with a predecessor or successor uses.
func (s siblingFuncs) HasAdjacent() bool {
	return s.cfg.RawBeside != nil || s.cfg.TellUnfinished != nil || s.cfg.Unfinished != nil
}

func (s siblingFuncs) Share(ds []treaty.Detection) {
	if s.cfg.Share != nil {
		s.cfg.Share(ds)
	}
}

func (s siblingFuncs) ClosedUntil() treaty.Time {
	if s.cfg.ClosedBeside == nil {
		return 0
	}
	return s.cfg.ClosedBeside()
}

func (s siblingFuncs) Notices(accord treaty.Hash, change treaty.Time) *Beside {
	if s.cfg.Beside == nil {
		return nil
	}
	return s.cfg.Beside(accord, change)
}

func (s siblingFuncs) RawLog() *rawlog.Log {
	if s.cfg.RawBeside == nil {
		return nil
	}
	return s.cfg.RawBeside()
}

func (s siblingFuncs) SetUnfinished(u *Unfinished) {
	if s.cfg.TellUnfinished != nil {
		s.cfg.TellUnfinished(u)
	}
}

func (s siblingFuncs) Unfinished() *Unfinished {
	if s.cfg.Unfinished == nil {
		return nil
	}
	return s.cfg.Unfinished()
}
