package member

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"truceline/consensus/ledger"
	"truceline/internal/sleep"
	"truceline/node/member/internal/history"
	"truceline/node/peer"
	"truceline/treaty"
)

// A backfiller fetches the entries that a snapshot has skipped. It has two methods: the retained entries, newest first,
// and all entries, oldest first. The second needs the seals, but no confirmation, and version 1.1.0 serves it.
type backfiller struct {
	retained history.Client
	all      fetcher
	// A method that has failed yields to the other one until its time here.
	retainedAfter, allAfter time.Time
}

// A gap is fetched with its seals if it has up to shortGap entries, about 20 MB. For a store with earlier entries the
// limit is shortOutage, because a gap without seals makes it archive those early.
const shortGap, shortOutage = 1 << 16, 1 << 20

// step stores some missing entries.
func (b *backfiller) step(ctx context.Context) error {
	type method struct {
		name  string
		after *time.Time
		step  func(context.Context) error
	}
	l := b.retained.Ledger
	methods := []method{
		{"without seals", &b.retainedAfter, b.retained.Step},
		{"with seals", &b.allAfter, func(ctx context.Context) error { return backfillStep(ctx, l, &b.all) }},
	}
	if m := l.Missing(); m.Len() <= shortGap || m.From > 0 && m.Len() <= shortOutage {
		slices.Reverse(methods)
	}
	if time.Now().Before(*methods[0].after) {
		slices.Reverse(methods)
	}
	var failures [2]error
	for i, m := range methods {
		began := time.Now()
		err := m.step(ctx)
		if err == nil {
			return nil
		}
		*m.after, failures[i] = time.Now().Add(4*time.Since(began)), fmt.Errorf("%s: %w", m.name, err)
	}
	return fmt.Errorf("%w; %w", failures[0], failures[1])
}

// backfillStep stores the oldest missing entries. It prefers this node's archive, which may have outlived its store.
func backfillStep(ctx context.Context, l *ledger.Ledger, f *fetcher) error {
	missing := l.Missing()
	// The ledger verifies the last step against the snapshot, so this target needs no signatures.
	end := &treaty.Certificate{Checkpoint: treaty.Checkpoint{Size: missing.To}}
	return f.tryPeers(ctx, func(ctx context.Context, k treaty.Nation) error {
		cert, err := f.stepTowards(ctx, k, missing.From, end)
		if err != nil {
			return err
		}
		if local := l.Archive().Entries(missing.From, cert.Checkpoint.Size); len(local) > 0 {
			rest, err := f.entries(ctx, k, missing.From+uint64(len(local)), cert.Checkpoint.Size)
			if err == nil && l.Backfill(append(local, rest...), cert) == nil {
				return nil
			}
		}
		cert, entries, err := f.fetchFrom(ctx, k, missing.From, cert)
		if err != nil {
			return err
		}
		return l.Backfill(entries, cert)
	})
}

// A request of peer.MethodHistory is the digest of this or an earlier accord, and a request of package history.
func (n *Member) serveHistory(ctx context.Context, _ treaty.Nation, req []byte) (reply []byte, err error) {
	const digest = len(treaty.Hash{})
	switch {
	case len(req) < digest:
		return nil, fmt.Errorf("%w: the request names no accord", treaty.ErrMalformed)
	case treaty.Hash(req) == n.cfg.Net.Digest:
		return history.Serve(ctx, n.ledger, req[digest:])
	case n.cfg.Earlier != nil:
		err = n.cfg.Earlier(treaty.Hash(req), func(_ []byte, l *ledger.Ledger) (err error) {
			reply, err = history.Serve(ctx, l, req[digest:])
			return err
		})
	}
	if err == nil && reply == nil {
		err = peer.ErrNotFound
	}
	return reply, err
}

func (n *Member) askHistory(ctx context.Context, k treaty.Nation, accord treaty.Hash, req []byte) ([]byte, error) {
	return n.mesh.Call(ctx, k, peer.MethodHistory, append(accord[:], req...))
}

func (n *Member) historyPeers() []treaty.Nation { return n.mesh.Serving(peer.MethodHistory) }

const (
	backfillInterval = 2 * time.Second
	// backfillReserve is the disk space that old entries leave free, for example while the archiver is behind.
	backfillReserve = 2 << 30
)

// backfill fetches the ledger's missing entries until ctx ends.
func (n *Member) backfill(ctx context.Context) error {
	b := &backfiller{
		retained: history.Client{
			Ledger: n.ledger, F: n.cfg.Net.F, Peers: n.historyPeers,
			Call: func(ctx context.Context, k treaty.Nation, req []byte) ([]byte, error) {
				return n.askHistory(ctx, k, n.cfg.Net.Digest, req)
			},
		},
		all: fetcher{net: n.cfg.Net, maxBytes: maxFetchBytes, step: fetchStep, peers: n.mesh.Connected, call: n.mesh.Call},
	}
	for sleep.For(ctx, backfillInterval) {
		var err error
		for err == nil && ctx.Err() == nil && n.ledger.Missing().Len() > 0 && !n.final.Lags() {
			n.wakeIndexes()
			if u, unknown := n.cfg.FS.GetDiskUsage(n.cfg.Dir); unknown == nil && u.AvailBytes < backfillReserve {
				err = errors.New("the disk is almost full")
			} else {
				err = b.step(ctx)
			}
			n.backfillErr.Store(new(err))
			n.wakeIndexes()
		}
	}
	return nil
}

// wakeIndexes lets the indexes see which entries are missing. The next checkpoint may be far off.
func (n *Member) wakeIndexes() {
	n.cfg.Cosigned(n.ledger.CosignedSize())
	if public := n.ledger.Public(); public != nil {
		n.cfg.Published(public.CosignedSize())
	}
}
