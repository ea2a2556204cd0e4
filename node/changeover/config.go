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

// Folder is the machine's storage, which holds the data of all its accords. [Run] never calls two of its methods at
// once.
type Folder interface {
	// Load reads and locks the folder. The caller calls Contents.Release before it loads again.
	Load() (*Contents, error)
	// Changed reports whether, since the last Load, an accord was added or removed, or the governments have handed an
	// accord over to its successor.
	Changed() bool
	// Activate durably records a change of the active accord. Both arguments are digests of accords that an earlier
	// Load returned. No node is running during the call.
	Activate(from, to treaty.Hash) error
}

// Contents is the result of Folder.Load.
type Contents struct {
	// Accords lists the accords under which the nation has a node, oldest first.
	Accords []Accord
	// Active is the index of the active accord in Accords.
	Active int
	// ActiveConfig is the active node's configuration, with the machine's sensors and listeners.
	ActiveConfig node.Config
	// WithoutNode lists the accords that get no node and appear only in the status, because they are unreadable or the
	// nation is not a member.
	WithoutNode []node.AccordNode
	// HistoryDir is the folder for copies of earlier ledgers (node.History). If it is empty, none are made.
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
	// Handover is the link file with which the governments replaced the predecessor by this accord, or nil.
	Handover *treaty.Link
	// Observe and Operator are addresses on which the accord's node listens even while it is a standby (not the active
	// node). They are usually empty.
	Observe, Operator string
}

// Part is one accord's part of a folder. KeysAt may be called from any goroutine at any time; the other methods are
// called one after another.
type Part interface {
	// NodeConfig locks this part of the folder, and returns the configuration of its node. It is called before each
	// attempt to start a standby (a node other than the active one), so that a repair takes effect without a restart.
	NodeConfig() (cfg node.Config, release func(), err error)
	// ArchiveConfig is like NodeConfig, for node.History.Serve. It must work after the keys were destroyed.
	ArchiveConfig() (cfg node.Config, release func(), err error)
	// Serve runs n, and returns when n has stopped. Serve must call n.Run even if one of its other steps fails.
	// `active` is the node whose listeners also answer the requests for n, or nil if n is itself the active node.
	Serve(ctx context.Context, n, active *node.Node) error
	// MarkEnded durably records that the accord has ended.
	MarkEnded() error
	// KeysAt returns where the keys of an ended accord are still stored, or "".
	KeysAt() string
}
