package changeover

import (
	"context"
	"log/slog"
	"time"

	"truceline/node"
	"truceline/treaty"
)

// Config holds the arguments of Run. Folder, Clock and Log are required.
type Config struct {
	Folder Folder
	Clock  Clock
	Log    *slog.Logger
	// FromBackup and VoteAnyway are passed to the first start of each node; see node.Config.
	FromBackup, VoteAnyway bool
}

// Clock is the machine's clock. Unlike the sensor clock it never runs faster in an exercise.
type Clock interface {
	Now() time.Time
	After(time.Duration) <-chan time.Time
}

// SystemClock is the Clock of package time. Inside a testing/synctest bubble its time is virtual.
type SystemClock struct{}

// Now returns the current time.
func (SystemClock) Now() time.Time { return time.Now() }

// After returns a channel that receives once d has passed.
func (SystemClock) After(d time.Duration) <-chan time.Time { return time.After(d) }

// Folder is the machine's storage. Run never calls two of its methods at once.
type Folder interface {
	// Load reads and locks the folder. The caller calls Contents.Release before it loads again.
	Load() (*Contents, error)
	// Changed reports whether an accord was added, removed or handed over since the last Load.
	Changed() bool
	// Activate records that accord to replaces accord from as the active one. Both were returned by an earlier Load,
	// and no node is running. The record is durable when Activate returns.
	Activate(from, to treaty.Hash) error
}

// Contents is the result of Folder.Load.
type Contents struct {
	// Accords are those for which the nation has a node, oldest first.
	Accords []Accord
	// Active is the index of the active accord in Accords.
	Active int
	// ActiveConfig is the active node's configuration, with the machine's sensors and listeners.
	ActiveConfig node.Config
	// WithoutNode are accords that appear only in the status: they are unreadable, or the nation is not a member.
	WithoutNode []node.AccordNode
	// HistoryDir is the folder for replicas of earlier ledgers (node.History). If it is empty, none are fetched.
	HistoryDir string
	// Release unlocks the folder.
	Release func()
}

// Accord is one accord in a folder.
type Accord struct {
	Net  *treaty.Network
	Part Part
	// Ended is true if Part.MarkEnded was called in an earlier run.
	Ended bool
	// Handover is the link by which the governments handed the predecessor over to this accord, or nil.
	Handover *treaty.Link
	// Observe and Operator are addresses on which the node listens even as a standby. Usually they are empty.
	Observe, Operator string
}

// Part is one accord's part of a folder. KeysAt may be called from any goroutine at any time; the other methods are
// called one after another.
type Part interface {
	// NodeConfig locks the part and returns its node's configuration. It is called before each attempt to start a
	// standby, so that a repair takes effect without a restart.
	NodeConfig() (cfg node.Config, release func(), err error)
	// ArchiveConfig is like NodeConfig, for node.OpenArchive. It must work after the keys were destroyed.
	ArchiveConfig() (cfg node.Config, release func(), err error)
	// Serve calls n.Run, even if it fails otherwise, and returns when n has stopped. For a standby, active is the node
	// whose listeners answer for n; for the active node it is nil.
	Serve(ctx context.Context, n, active *node.Node) error
	// MarkEnded durably records that the accord has ended.
	MarkEnded() error
	// KeysAt returns where the keys of an ended accord are still stored, or "".
	KeysAt() string
}
