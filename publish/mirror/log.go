package mirror

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"sync"
	"time"

	"filippo.io/torchwood"
	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/mod/sumdb/tlog"

	"truceline/consensus/ledger"
	"truceline/internal/exit"
	"truceline/internal/postquantum"
	"truceline/publish/api"
	"truceline/publish/archive"
	"truceline/publish/offline"
	"truceline/publish/view"
	"truceline/treaty"
)

// A log is the copy of one accord's ledger or public log.
type log struct {
	Accord
	net    *treaty.Network // has the log's origin and policy
	store  *store
	saved  *ledger.Saved
	server *api.Server

	// Only Mirror.Sync uses these.
	memory            memory
	fork              error // lasts, since the node can return to the first ledger
	synced, protected time.Time

	status // guarded by Mirror.mu
}

// status is the outcome of a log's updates in this process.
type status struct {
	copied    bool  // an update has succeeded
	err       error // of the last update
	signed    treaty.Time
	successor *treaty.Successor
	anchored  bool // a later accord vouches for the copy
}

func (m *Mirror) openLog(a Accord) (l *log, err error) {
	name := m.cfg.nameOf(a.Net)
	l = &log{Accord: a, net: m.cfg.logOf(a.Net)}
	if l.memory, err = openMemory(&m.cfg, name); err != nil {
		return nil, err
	}
	if _, err := offline.OpenLedger(l.memory.seen, l.net.Policy()); l.memory.seen != nil && err != nil {
		return nil, exit.Usagef("%s is not a checkpoint of this ledger: %w", l.memory.file, err)
	}
	if l.store, err = openStore(&m.cfg, name); err != nil {
		return nil, err
	}
	if l.saved, err = ledger.OpenSaved(l.store, l.net, l.store.fail); err == nil {
		l.server, err = m.chain.New(api.Config{
			Net: l.net, Ledger: l.saved, DB: l.store.DB, Founding: a.Founding, CopyOf: m.cfg.Address,
			Log: slog.New(slog.DiscardHandler), Gatherer: prometheus.NewRegistry(), PerSecond: 1 << 20,
			Network:  func() view.Network { return m.describe(l) },
			Uncopied: func() view.Uncopied { return m.uncopied(l) },
		})
	}
	if err != nil {
		l.store.fail(err)
		l.store.close()
		return nil, l.store.err()
	}
	return l, nil
}

// update extends the copy to the node's checkpoint, and returns the time at which the nations signed that.
func (m *Mirror) update(ctx context.Context, l *log) (signed treaty.Time, err error) {
	protection := l.fetchProtection(ctx) // first, so that the checkpoint covers at least as many entries
	checkpoint, err := getText(ctx, l.From, archive.CheckpointPath, treaty.MaxCheckpointNote)
	if statusOf(err) == http.StatusNotFound {
		return 0, fmt.Errorf("%w: nothing is final yet, or the node withholds its ledger", err)
	} else if err != nil {
		return 0, err
	}
	checkpoint = offline.Restore(checkpoint)
	opened, err := offline.OpenLedger(checkpoint, l.net.Policy())
	if err == nil {
		err = signed.UnmarshalText([]byte(opened.Signed))
	}
	if err != nil {
		return 0, fmt.Errorf("%w: the checkpoint is malformed, or no quorum of this accord has signed it", errFalse)
	}
	t := &tiles{from: l.From, tree: opened.Tree}
	if err := l.accept(ctx, t, checkpoint); err != nil {
		return 0, err
	}
	if _, sealed, _ := l.saved.Cosigned(); !bytes.Equal(sealed, checkpoint) {
		if err := m.fetchEntries(ctx, l, t, checkpoint); err != nil {
			return 0, err
		}
	}
	if err := m.index(ctx, l); err != nil {
		return 0, err
	}
	return signed, l.protect(protection)
}

// accept checks that a checkpoint extends the one in the memory and the one of the copy, and remembers it.
func (l *log) accept(ctx context.Context, t *tiles, checkpoint []byte) error {
	_, ofCopy := l.saved.Stored()
	for i, earlier := range [][]byte{l.memory.seen, ofCopy} {
		if earlier == nil || bytes.Equal(earlier, checkpoint) {
			continue
		}
		before, err := postquantum.PeekTree(earlier) // it was verified before it was stored
		root := tlog.Hash{}
		if err == nil && before.N <= t.tree.N {
			root, err = t.rootAt(ctx, before.N)
		}
		switch {
		case err != nil:
			return err
		case root == before.Hash:
		case i == 1 && l.memory.cfg.Folder:
			l.store.fail(errors.New("it was copied from another folder")) // a replaced folder is not a fork
			return l.store.err()
		case t.tree.N < before.N:
			return fmt.Errorf("%w: the node shows a ledger of %d entries, but showed %d before: it is behind, "+
				"or hides later entries", errFalse, t.tree.N, before.N)
		default:
			l.fork = errors.Join(fmt.Errorf("%w: there are two conflicting ledgers, of %d and %d entries: "+
				"more nations lie than the network tolerates. truceline prove-fork names them", errFalse,
				before.N, t.tree.N), l.memory.rememberFork(earlier, checkpoint))
			return l.fork
		}
	}
	if bytes.Equal(l.memory.seen, checkpoint) {
		return nil
	}
	return l.memory.remember(checkpoint)
}

// batchEntries is the number of entries that are proven and stored together.
const batchEntries = 8 * torchwood.TileWidth

// fetchEntries copies the entries that the copy lacks. It stores only what it has proven, so that a later run can
// resume with any node.
func (m *Mirror) fetchEntries(ctx context.Context, l *log, t *tiles, checkpoint []byte) error {
	stored, _ := l.saved.Stored()
	next := int64(stored)
	report, end := m.progress("ledger", next, t.tree.N)
	defer end()
	for next < t.tree.N {
		var batch [][]byte
		for len(batch) < batchEntries && next < t.tree.N {
			entries, err := t.entries(ctx, next)
			if err != nil {
				return err
			}
			batch, next = append(batch, entries...), next+int64(len(entries))
		}
		root, err := t.rootAt(ctx, next)
		if err = cmp.Or(err, l.store.checkSpace()); err != nil {
			return err
		}
		if err := l.saved.Append(batch, root, checkpoint); errors.Is(err, ledger.ErrMismatch) {
			return fmt.Errorf("%w: the %d entries before entry %d are not those that the nations signed", errFalse,
				len(batch), next)
		} else if err != nil {
			l.store.fail(err)
			return l.store.err()
		}
		report(next)
	}
	return l.saved.Seal(checkpoint)
}

// index brings the index up to date.
func (m *Mirror) index(ctx context.Context, l *log) error {
	x, done := l.server.Index, make(chan struct{})
	before := x.Indexed()
	report, end := m.progress("index", int64(before), int64(l.saved.CosignedSize()))
	defer end()
	var reporting sync.WaitGroup
	reporting.Go(func() {
		for {
			select {
			case <-x.Grown():
				report(int64(x.Indexed()))
			case <-done:
				return
			}
		}
	})
	err := x.CatchUp(ctx)
	close(done)
	reporting.Wait()
	if err != nil {
		return errors.Join(fmt.Errorf("this program cannot read the ledger: %w", err), l.Net.Accord.CheckRules())
	}
	if report(int64(x.Indexed())); x.Indexed()-before >= torchwood.TileWidth {
		err = l.store.Flush() // or the next run would replay all this from the write-ahead log
	}
	return cmp.Or(ctx.Err(), err)
}

// protectInterval is the pause between requests for the post-quantum checkpoint, which is large and changes hourly.
const protectInterval = time.Minute

// fetchProtection returns the node's post-quantum checkpoint, or nil. Verdicts are valid without one, and say so.
func (l *log) fetchProtection(ctx context.Context) []byte {
	if l.server.Views.Notes.Keys == nil || time.Since(l.protected) < protectInterval {
		return nil
	}
	l.protected = time.Now()
	note, _ := getText(ctx, l.From, archive.PostQuantumPath, 2*postquantum.MaxNote) // allow for CRLF
	return note
}

func (l *log) protect(note []byte) error {
	notes, note := l.server.Views.Notes, offline.Restore(note)
	tree, err := postquantum.PeekTree(note)
	if err != nil || uint64(tree.N) <= notes.Latest().Size || uint64(tree.N) > l.saved.CosignedSize() {
		return nil
	}
	if err := notes.Add(note); err != nil {
		return fmt.Errorf("%w: the post-quantum checkpoint is not that of this ledger", errFalse)
	}
	return nil
}

// namedSuccessor returns the entry of the copy that names the next accord, or nil.
func (l *log) namedSuccessor() (*treaty.Successor, error) {
	e, err := view.FindSuccessor(l.server.Index)
	if errors.As(err, new(view.NotFoundError)) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	return l.Net.ParseSuccessor(e.Bytes)
}

// checkAnchor compares the copy with what a later accord has signed about it. That exposes a node that cuts off the end
// of an old log, and a thief of its keys.
func (l *log) checkAnchor(later *log) (anchored bool, _ error) {
	i, ok, err := later.server.Index.AnchorOf(l.Net.Digest)
	if err != nil || !ok || l.net != l.Net { // an anchor is of the log that the accord publishes
		return false, err
	}
	entry, err := later.saved.Entry(i)
	if err != nil {
		return false, err
	}
	a, _, _, err := treaty.PeekAnchored(entry)
	if err != nil {
		return false, err
	}
	if root, err := l.saved.RootAt(a.Anchor.Size); err != nil || root != a.Anchor.Root {
		return false, fmt.Errorf("%w: the ledger lacks the %d entries that accord %s vouches for", errFalse,
			a.Anchor.Size, later.Net.Digest.Short())
	}
	return true, nil
}
