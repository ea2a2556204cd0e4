package node

import (
	"truceline/node/filing"
	"truceline/node/judging"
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
	// Notices returns the result of Node.ExchangeWithAdjacent for the given adjacent accord, or nil if that accord's
	// node is not running.
	Notices(accord treaty.Hash, change treaty.Time) *judging.AdjacentAccord
	// RawLog returns the raw log of the sibling node that shares its detections with this node. That log holds the
	// sensor messages behind the detections. RawLog returns nil while that sibling is not running.
	RawLog() *rawlog.Log
	// SetUnfinished publishes the consultations and breaches that the node's accord leaves to its successor.
	SetUnfinished(*filing.Unfinished)
	// Unfinished returns the value that the predecessor's node last passed to SetUnfinished, or nil.
	Unfinished() *filing.Unfinished
	// IncompleteCopies returns the accords whose ledgers the process is still copying (see History), oldest first.
	IncompleteCopies() []IncompleteCopy
}

// siblings returns c.Siblings. It never returns nil.
func (c *Config) siblings() Siblings {
	if c.Siblings != nil {
		return c.Siblings
	}
	return NoSiblings{}
}

// NoSiblings is the Siblings of a process that runs a single accord. Simulations embed it.
type NoSiblings struct{}

func (NoSiblings) Accords() []AccordNode                                    { return nil }
func (NoSiblings) HasAdjacent() bool                                        { return false }
func (NoSiblings) Share([]treaty.Detection)                                 {}
func (NoSiblings) ClosedUntil() treaty.Time                                 { return 0 }
func (NoSiblings) Notices(treaty.Hash, treaty.Time) *judging.AdjacentAccord { return nil }
func (NoSiblings) RawLog() *rawlog.Log                                      { return nil }
func (NoSiblings) SetUnfinished(*filing.Unfinished)                         {}
func (NoSiblings) Unfinished() *filing.Unfinished                           { return nil }
func (NoSiblings) IncompleteCopies() []IncompleteCopy                       { return nil }
