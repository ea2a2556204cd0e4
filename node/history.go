package node

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"sync"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/consensus/ledger"
	"truceline/internal/sleep"
	"truceline/internal/vfsfile"
	"truceline/node/member"
	"truceline/node/status"
	"truceline/sensorio"
	"truceline/treaty"
)

// History serves the ledgers of earlier accords, and fetches from the peers what they lack, so that all members show
// the same verdicts and reports. The store of an ended accord stays where it is. A ledger for which the machine has no
// store is copied into a folder named after its accord, which can be deleted.
type History struct {
	dir    string
	cfg    Config
	active func() *Node

	mu       sync.Mutex
	replicas []AccordNode // oldest first
	progress map[treaty.Hash]copyProgress
}

// NewHistory returns a History that keeps its copies in dir, or makes none if dir is empty. cfg is the configuration of
// the active node (the one with the sensors and listeners), and its Siblings must list all accords of the machine.
// `active` returns the active node, or nil while it is not running. The ledgers are fetched through its connections.
func NewHistory(dir string, cfg Config, active func() *Node) *History {
	if cfg.FS == nil {
		cfg.FS = vfs.Default
	}
	if cfg.Clock == nil {
		cfg.Clock = sensorio.RealClock()
	}
	h := &History{dir: dir, cfg: cfg, active: active, progress: map[treaty.Hash]copyProgress{}}
	if cfg.Net != nil {
		h.nextToCopy(cfg.Net) // record a missing accord now, before the node serves a page
	}
	return h
}

// nextToCopy follows the chain of predecessors back from the given accord, until it finds one for which the machine has
// no node. It records that accord as missing, and returns the missing accord's successor. It returns nil if no accord
// is missing.
func (h *History) nextToCopy(next *treaty.Network) *treaty.Network {
	own := h.cfg.siblings().Accords()
	for h.dir != "" && !next.Accord.Follows.IsZero() {
		digest := next.Accord.Follows
		i := slices.IndexFunc(own, func(a AccordNode) bool { return a.Accord == digest && a.Net != nil })
		if i < 0 {
			h.report(digest, func(p *copyProgress) { p.epoch = next.Accord.Epoch - 1 })
			return next
		}
		next = own[i].Net
	}
	return nil
}

// Accords returns the copies.
func (h *History) Accords() []AccordNode {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.Clone(h.replicas)
}

// A replica polls the peers at intervals of pollRunning while its accord's ledger may still grow, and of pollEnded
// afterwards. The pause after a failed step is pollStart, or pollWhole if the store seems to lack nothing.
const pollStart, pollRunning, pollWhole, pollEnded = 2 * time.Second, 5 * time.Second, time.Minute, time.Hour

// Run keeps replicas of earlier ledgers until ctx ends. It considers every accord before the given one, and copies the
// ledger if this machine runs no node for that accord.
func (h *History) Run(ctx context.Context, next *treaty.Network) {
	var wg sync.WaitGroup
	defer wg.Wait()
	for next = h.nextToCopy(next); next != nil && ctx.Err() == nil; {
		digest, replaced := next.Accord.Follows, next.Accord.Founded
		cfg, err := h.configOf(ctx, digest)
		if err != nil {
			h.report(digest, func(p *copyProgress) { p.failure = err })
			sleep.For(ctx, pollStart)
			continue
		}
		next = h.nextToCopy(cfg.Net)
		wg.Go(func() {
			show := func(a *Archive) { h.set(AccordNode{Accord: digest, Net: cfg.Net, Archive: a}) }
			if err := h.Serve(ctx, cfg, replaced, show); err != nil && ctx.Err() == nil {
				h.set(AccordNode{
					Accord: digest, Net: cfg.Net,
					Why: fmt.Sprintf("%v. This store is only a copy, which fsck skips: "+
						"remove %s and restart, and its ledger is fetched again", err, cfg.Dir),
				})
			}
		})
	}
}

// configOf returns the configuration of an accord's replica. It fetches the founding document if the folder lacks it.
func (h *History) configOf(ctx context.Context, accord treaty.Hash) (cfg Config, err error) {
	disk := h.cfg.FS
	cfg = h.cfg
	cfg.Dir, cfg.EvidenceCopy = disk.PathJoin(h.dir, accord.String()), ""
	if f, err := disk.Open(disk.PathJoin(cfg.Dir, replicaFounding)); err == nil {
		cfg.Founding, _ = io.ReadAll(io.LimitReader(f, treaty.MaxFounding)) // a damaged file is fetched again
		_ = f.Close()
		if cfg.Net, err = treaty.VerifyFounding(cfg.Founding); err == nil && cfg.Net.Digest == accord {
			return cfg, nil
		}
	} else if !errors.Is(err, fs.ErrNotExist) {
		return cfg, err
	}
	n := h.active()
	if n == nil {
		return cfg, errNotRunning
	}
	if cfg.Founding, err = n.member.Peers().FetchFounding(ctx, accord); err != nil {
		return cfg, err
	}
	if cfg.Net, err = treaty.VerifyFounding(cfg.Founding); err != nil {
		return cfg, err
	}
	return cfg, h.createFolder(cfg.Dir, cfg.Founding)
}

const replicaFounding = "founding.cbor"

// createFolder creates a replica's folder with its founding document. It syncs both folders above, because a power cut
// could otherwise lose the whole replica.
func (h *History) createFolder(dir string, founding []byte) error {
	disk := h.cfg.FS
	if err := disk.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	if err := errors.Join(vfsfile.SyncDir(disk, h.dir), vfsfile.SyncDir(disk, disk.PathDir(h.dir))); err != nil {
		return err
	}
	return vfsfile.Replace(disk, dir, disk.PathJoin(dir, replicaFounding), founding)
}

// Serve opens the store of an earlier accord, passes its Archive to `show`, and keeps it complete until ctx ends or the
// store fails. `replaced` is the time at which the accord's successor took over.
func (h *History) Serve(ctx context.Context, cfg Config, replaced treaty.Time, show func(*Archive)) (err error) {
	if cfg.FS == nil {
		cfg.FS = vfs.Default
	}
	report := func(change func(*copyProgress)) {
		h.report(cfg.Net.Digest, func(p *copyProgress) { p.epoch = cfg.Net.Accord.Epoch; change(p) })
	}
	defer func() {
		if err != nil {
			report(func(p *copyProgress) { p.archive, p.failure = nil, errors.New("its store is not usable") })
		}
	}()
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	a, err := openArchive(cfg, func(error) { stop() })
	if err != nil {
		return err
	}
	// A store can be shown before any peer has answered, if it is nearly complete. It counts as such if it is the
	// nation's original, or if its ledger time has passed the change of accord by the horizon plus the attestation
	// deadline.
	r, policy := a.replica, &cfg.Net.Accord.Policy
	stored := r.Original ||
		r.Ledger.CosignedSize() > 0 && r.Ledger.FinalLedgerTime() > replaced.Add(policy.Horizon()+policy.Deadline())
	publish := func(failure error) {
		givenUp := h.dir == "" && errors.Is(failure, member.ErrNotOffered) // the operator does without lost ledgers
		report(func(p *copyProgress) {
			if r.StoreErr() != nil {
				return // keep what the deferred function reports
			}
			p.failure, p.offered = failure, r.Offered()
			if p.archive == nil && (stored || r.Current() || givenUp) {
				p.archive, p.size, p.public = a, r.Ledger.CosignedSize(), a.public.Index.Log().CosignedSize()
			}
		})
	}
	publish(nil)
	show(a)
	return a.run(ctx, func(ctx context.Context) {
		for ctx.Err() == nil {
			pause, complete, err := h.catchUp(ctx, a, status.LateEvidenceDeadline(replaced))
			if a.whole() && pause > 0 {
				complete, pause = true, max(pause, pollWhole)
			}
			a.growing.Store(!complete)
			a.observer.Index.Wake()
			a.public.Index.Wake()
			publish(err)
			sleep.For(ctx, pause)
		}
	})
}

// catchUp advances a replica by one step. It returns the pause before the next step, and whether the replica holds the
// whole ledger of an accord that has ended.
func (h *History) catchUp(
	ctx context.Context, a *Archive, ends treaty.Time,
) (pause time.Duration, complete bool, err error) {
	n, r, epoch := h.active(), a.replica, a.cfg.Net.Accord.Epoch
	if n == nil {
		return pollStart, false, errNotRunning
	}
	if u, err := a.cfg.FS.GetDiskUsage(a.cfg.Dir); err == nil && u.AvailBytes < 2*status.LowDisk {
		return pollRunning, false, errors.New("the disk is almost full")
	}
	later := func(c IncompleteCopy) bool { return c.Epoch > epoch }
	if n.member.Ledger().Missing().Len() > 0 || slices.ContainsFunc(h.IncompleteCopies(), later) {
		return pollStart, false, errors.New("later history is fetched first")
	}
	ended := h.cfg.Clock.Now() > ends
	switch done, err := r.CatchUp(ctx, n.member.Peers()); {
	case err != nil:
		return pollStart, false, err
	case !done:
		return 0, false, nil
	case ended:
		return pollEnded, true, nil
	}
	return pollRunning, false, nil
}

var errNotRunning = errors.New("the node is not running")

func (h *History) set(a AccordNode) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.replicas = append(slices.DeleteFunc(h.replicas, func(o AccordNode) bool { return o.Accord == a.Accord }), a)
	slices.SortFunc(h.replicas, func(a, b AccordNode) int { return int(a.Net.Accord.Epoch) - int(b.Net.Accord.Epoch) })
}

// earlierLedger calls `read` with the founding document and the ledger of an earlier accord, if this machine has them.
// It implements member.EarlierFunc.
func (c *Config) earlierLedger(accord treaty.Hash, read func([]byte, *ledger.Ledger) error) (err error) {
	for _, a := range c.siblings().Accords() {
		switch {
		case a.Accord != accord || a.Net == nil || a.Net.Accord.Epoch >= c.Net.Accord.Epoch:
		case a.Node != nil:
			a.Node.proxiedRequests.whileOpen(func() { err = read(a.Node.cfg.Founding, a.Node.member.Ledger()) })
		case a.Archive != nil:
			a.Archive.whileOpen(func() { err = read(a.Archive.cfg.Founding, a.Archive.ledger) })
		}
	}
	return err
}
