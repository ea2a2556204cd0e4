package node

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/consensus/ledger"
	"truceline/internal/sleep"
	"truceline/internal/vfsfile"
	"truceline/node/internal/status"
	"truceline/node/member"
	"truceline/sensorio"
	"truceline/treaty"
)

// History keeps replicas of the earlier accords' ledgers that a machine lacks, as a new member does. With them all
// members show the same verdicts and reports. Each replica is a folder named after its accord, and can be deleted.
type History struct {
	dir    string
	cfg    Config
	active func() *Node

	mu       sync.Mutex
	replicas []AccordNode // oldest first
}

// NewHistory returns a history in a folder. cfg is the active node's, with Siblings that list all accords of the
// machine. active returns that node, through whose connections ledgers are fetched, or nil while it is not running.
func NewHistory(dir string, cfg Config, active func() *Node) *History {
	if cfg.FS == nil {
		cfg.FS = vfs.Default
	}
	if cfg.Clock == nil {
		cfg.Clock = sensorio.RealClock()
	}
	return &History{dir: dir, cfg: cfg, active: active}
}

// Accords returns the replicas. A nil History has none.
func (h *History) Accords() []AccordNode {
	if h == nil {
		return nil
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.Clone(h.replicas)
}

// A replica asks for news every pollRunning while its accord may still grow, and every pollEnded afterwards.
const pollRunning, pollEnded = 5 * time.Second, time.Hour

// Run keeps a replica of each accord before the given one that the machine has no node for, until ctx ends.
func (h *History) Run(ctx context.Context, next *treaty.Network) {
	var wg sync.WaitGroup
	defer wg.Wait()
	for !next.Accord.Follows.IsZero() && ctx.Err() == nil {
		digest, ends := next.Accord.Follows, UntilLate(next.Accord.Founded)
		own := h.cfg.siblings().Accords()
		if i := slices.IndexFunc(own, func(a AccordNode) bool { return a.Accord == digest && a.Net != nil }); i >= 0 {
			next = own[i].Net
			continue
		}
		cfg, err := h.configOf(ctx, digest)
		if err != nil {
			h.cfg.Log.Debug("an earlier accord cannot be fetched yet", slog.Any("error", err))
			sleep.For(ctx, pollRunning)
			continue
		}
		next = cfg.Net
		wg.Go(func() {
			if err := h.replicate(ctx, cfg, ends); err != nil && ctx.Err() == nil {
				h.set(AccordNode{
					Accord: digest, Net: cfg.Net,
					Why: fmt.Sprintf("%v; remove %s, and its ledger is fetched again", err, cfg.Dir),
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
	name := disk.PathJoin(cfg.Dir, "founding.cbor")
	if f, err := disk.Open(name); err == nil {
		cfg.Founding, _ = io.ReadAll(io.LimitReader(f, treaty.MaxFounding)) // a damaged one is fetched again
		_ = f.Close()
		if cfg.Net, err = treaty.VerifyFounding(cfg.Founding); err == nil && cfg.Net.Digest == accord {
			return cfg, nil
		}
	} else if !errors.Is(err, fs.ErrNotExist) {
		return cfg, err
	}
	n := h.active()
	if n == nil {
		return cfg, errors.New("the node is not running")
	}
	if cfg.Founding, err = n.member.FetchFounding(ctx, accord); err != nil {
		return cfg, err
	}
	if cfg.Net, err = treaty.VerifyFounding(cfg.Founding); err != nil {
		return cfg, err
	}
	return cfg, errors.Join(disk.MkdirAll(cfg.Dir, 0o700), vfsfile.Replace(disk, cfg.Dir, name, cfg.Founding))
}

// replicate serves one replica and keeps it up to date. ends is when its accord stops taking late evidence.
func (h *History) replicate(ctx context.Context, cfg Config, ends treaty.Time) error {
	r, err := member.OpenReplica(cfg.member())
	if err != nil {
		return err
	}
	a, err := newArchive(cfg, r.DB, r.Ledger)
	if err != nil {
		return err
	}
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	a.growing.Store(true)
	closing := make(chan struct{})
	a.beforeClose = func() { stop(); <-closing }
	go func() {
		defer close(closing)
		for ctx.Err() == nil {
			pause, complete := h.catchUp(ctx, r, ends)
			a.growing.Store(!complete)
			a.observer.Index.Wake()
			a.public.Index.Wake()
			h.set(AccordNode{Accord: cfg.Net.Digest, Net: cfg.Net, Archive: a, Growing: !complete})
			sleep.For(ctx, pause)
		}
	}()
	return a.Run(ctx)
}

// catchUp takes one step. It returns the pause before the next, and whether the ledger is that of an ended accord.
func (h *History) catchUp(ctx context.Context, r *member.Replica, ends treaty.Time) (pause time.Duration, complete bool) {
	n := h.active()
	if u, err := h.cfg.FS.GetDiskUsage(h.dir); n == nil || err == nil && u.AvailBytes < 2*status.LowDisk {
		return pollRunning, false
	}
	ended := h.cfg.Clock.Now() > ends
	switch done, err := r.CatchUp(ctx, n.member); {
	case err != nil:
		h.cfg.Log.Debug("an earlier ledger cannot be fetched now", slog.Any("error", err))
	case !done:
		return 0, false
	case ended:
		return pollEnded, true
	}
	return pollRunning, false
}

func (h *History) set(a AccordNode) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.replicas = append(slices.DeleteFunc(h.replicas, func(o AccordNode) bool { return o.Accord == a.Accord }), a)
	slices.SortFunc(h.replicas, func(a, b AccordNode) int { return int(a.Net.Accord.Epoch) - int(b.Net.Accord.Epoch) })
}

// earlierLedger implements member.EarlierFunc.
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
