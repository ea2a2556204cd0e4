// Package mirror keeps a verified copy of an untrusted node's ledgers, and answers from it with the node's own server.
//
// It copies every entry under a checkpoint that a quorum has cosigned, which is the only way to know that nothing is
// withheld. It refuses a ledger that shrinks or forks, and follows the links between accords. No answer depends on
// anything else that the node says, so a lying node can only make the copy out of date, which the mirror reports.
//
// The copy is a cache. It survives a crash at any point, and is deleted and fetched again if it is corrupt.
package mirror

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"

	"truceline/internal/exit"
	"truceline/internal/sleep"
	"truceline/publish/api"
	"truceline/publish/archive"
	"truceline/treaty"
)

// Config holds the arguments of Open.
type Config struct {
	// Node has the files of the accord in force, and those of each accord below accords/DIGEST/. Address is its name.
	Node    archive.Source
	Address string
	// Folder is set if Node is a saved ledger, which stands for one accord at one time.
	Folder bool
	// Members is set if Node serves the members' ledgers, as opposed to the logs that the accords publish.
	Members bool
	// Named is the accord that the user trusts.
	Named Accord
	// Pinned is the accord to show. If it is zero, that is the last one that has taken over.
	Pinned treaty.Hash
	// CheckpointFile remembers the largest checkpoint, with the copy beside it. The default is a file in the working
	// folder, with the copy in the user's cache. Forgetful means that there is no such file.
	CheckpointFile string
	Forgetful      bool
	// Notes receives advice.
	Notes io.Writer
	// Progress begins to show the progress of long work on `total` entries. It may be nil.
	Progress func(label string, total int64) (report func(done int64), end func())
}

func (c *Config) logOf(net *treaty.Network) *treaty.Network {
	if c.Members {
		return net.Ledger()
	}
	return net
}

// nameOf returns the name of the files of an accord's log.
func (c *Config) nameOf(net *treaty.Network) treaty.Hash {
	if log := c.logOf(net); log != net {
		return treaty.HashOf(log.Policy())
	}
	return net.Digest
}

// A Mirror holds the copies of the named accord's log, and of its predecessors' and successors'. One goroutine may call
// Sync or Run, while others read.
type Mirror struct {
	cfg   Config
	chain api.Chain

	// Each request holds `open` for reading, and Close takes it for good.
	open sync.RWMutex

	mu   sync.Mutex
	logs []*log // oldest first, without gaps
	// These say why the accord before the first log, or after the last one, cannot be opened.
	errEarlier, errLater error
	settled              bool // Sync has ended at least once
	read, total          int64
	changed              chan struct{} // closed when Sync ends with another accord to show
}

// Open opens the copy of the named accord's log. It fetches nothing.
func Open(cfg Config) (*Mirror, error) {
	m := &Mirror{cfg: cfg, changed: make(chan struct{})}
	first, err := m.openLog(cfg.Named)
	if errors.Is(err, ErrCorrupt) {
		first, err = m.openLog(cfg.Named)
	}
	if err != nil {
		return nil, err
	}
	m.logs = []*log{first}
	return m, nil
}

// Copy is like Open followed by Sync. It replaces the copies that turn out to be corrupt.
func Copy(ctx context.Context, cfg Config) (*Mirror, error) {
	for tries := 1; ; tries++ {
		m, err := Open(cfg)
		if err != nil {
			return nil, err
		}
		if err = m.Sync(ctx); err == nil {
			return m, nil
		}
		if m.Close(); !errors.Is(err, ErrCorrupt) || tries > len(m.logs) {
			return nil, err
		}
	}
}

// Close releases the copies, after the calls of ServeHTTP have returned. Sync must not be running.
func (m *Mirror) Close() {
	m.open.Lock()
	for _, l := range m.all() {
		l.store.close()
	}
}

// Corrupt returns an ErrCorrupt if a read of the copy has failed. Any answer may then be incomplete.
func (m *Mirror) Corrupt() error {
	for _, l := range m.all() {
		if err := l.store.err(); err != nil {
			return err
		}
	}
	return nil
}

func (m *Mirror) all() []*log {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.Clone(m.logs)
}

func (m *Mirror) locked(change func()) {
	m.mu.Lock()
	defer m.mu.Unlock()
	change()
}

// The pauses between the updates of a log. A replaced accord's log rarely gets another verdict.
const syncInterval, replacedInterval = time.Second, 15 * time.Second

// Run calls Sync until ctx ends. The pages show the node's faults, so only a fault of this computer ends it early.
func (m *Mirror) Run(ctx context.Context) error {
	for {
		if err := m.sync(ctx, replacedInterval); ctx.Err() == nil && exit.Code(err) == exit.Usage {
			return err
		}
		if !sleep.For(ctx, syncInterval) {
			return nil
		}
	}
}

// Sync brings the copies up to date. It fails if the node has shown anything false, or unless the shown accord's log is
// complete. Warnings has the lesser faults.
func (m *Mirror) Sync(ctx context.Context) error { return m.sync(ctx, 0) }

// sync is like Sync, but skips the replaced accords' logs that were updated within the last `pause`.
func (m *Mirror) sync(ctx context.Context, pause time.Duration) error {
	began, shown := time.Now(), m.shown()
	// Only the newest accord extends the chain, or a thief of an earlier accord's keys could name a rival successor.
	var errEarlier, errLater error
	for logs := m.all(); ; logs = m.all() {
		newest := logs[len(logs)-1]
		m.syncLog(ctx, newest)
		s := newest.successor
		if s == nil || !(logState{newest, newest.status}).hasEnded() && s.Accord != m.cfg.Pinned {
			break
		}
		if errLater = m.add(ctx, s.Accord, len(logs)); errLater != nil {
			break
		}
	}
	for earlier := m.all()[0].Net.Accord.Follows; !earlier.IsZero(); earlier = m.all()[0].Net.Accord.Follows {
		if errEarlier = m.add(ctx, earlier, 0); errEarlier != nil {
			break
		}
	}
	logs := m.all()
	for i, l := range slices.Backward(logs[:len(logs)-1]) {
		if began.Sub(l.synced) >= pause {
			m.syncLog(ctx, l)
		}
		m.checkAnchors(l, logs[i+1:])
	}
	m.locked(func() { m.errEarlier, m.errLater, m.settled = errEarlier, errLater, true })
	if m.shown() != shown {
		m.locked(func() { close(m.changed); m.changed = make(chan struct{}) })
	}
	return m.failure(ctx)
}

// add opens the log of a neighbouring accord, and inserts it at an index of m.logs.
func (m *Mirror) add(ctx context.Context, digest treaty.Hash, at int) error {
	a, err := Locate(ctx, m.cfg.Node, digest)
	if err != nil {
		return err
	}
	l, err := m.openLog(a)
	if err == nil {
		m.locked(func() { m.logs = slices.Insert(m.logs, at, l) })
	}
	return err
}

// syncLog updates a log and its status. Only Sync changes a status, so it may read one without the lock.
func (m *Mirror) syncLog(ctx context.Context, l *log) {
	next := l.status
	var signed treaty.Time
	if next.err = l.fork; next.err == nil {
		signed, next.err = m.update(ctx, l)
	}
	if next.err == nil {
		next.successor, next.err = l.namedSuccessor()
	}
	if next.err == nil {
		if !next.copied {
			m.chain.Add(l.server)
		}
		next.copied, next.signed = true, max(next.signed, signed)
	} else if next.successor == nil { // an honest node may lack the old seals of a replaced accord
		var forged error
		next.successor, forged = l.askForSuccessor(ctx)
		next.err = errors.Join(next.err, forged)
	}
	l.synced = time.Now()
	m.locked(func() { l.status = next })
}

func (m *Mirror) checkAnchors(l *log, later []*log) {
	for _, next := range later {
		if l.copied && l.err == nil {
			anchored, err := l.checkAnchor(next)
			m.locked(func() { l.anchored, l.err = l.anchored || anchored, err })
		}
	}
}

// progress returns a function that reports how many entries are done, and one that ends the report. Short work prints
// nothing.
func (m *Mirror) progress(label string, done, total int64) (report func(done int64), end func()) {
	const fewEntries = 10_000
	show, end := func(int64) {}, func() {}
	if m.cfg.Progress != nil && total-done > fewEntries {
		show, end = m.cfg.Progress(label, total)
	}
	return func(done int64) {
		m.locked(func() { m.read, m.total = done, total })
		show(done)
	}, end
}

// about says which accord an error concerns.
func about(accord treaty.Hash, err error) error {
	return fmt.Errorf("the ledger of accord %s: %w", accord.Short(), err)
}
