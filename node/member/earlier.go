package member

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"math/rand/v2"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"truceline/consensus/ledger"
	"truceline/node/member/internal/history"
	"truceline/node/member/internal/snapshot"
	"truceline/node/peer"
	"truceline/treaty"
)

// A new member copies the ledgers of earlier accords from its peers. It need not trust the peers: each accord names the
// digest of its predecessor, and the predecessor's certificates prove its ledger.

// Replica is a copy of an earlier accord's ledger. One goroutine at a time may call CatchUp.
type Replica struct {
	DB     *pebble.DB // the caller closes it
	Ledger *ledger.Ledger
	net    *treaty.Network
	fetch  fetcher

	peers     *Peers // the peers that were last passed to CatchUp
	snapshots snapshot.Client
	skipped   backfiller
	offered   bool      // see Offered
	current   time.Time // when the replica last reached the end of the peers' ledger
}

// OpenReplica opens or creates a replica. It uses only cfg.FS, cfg.Dir, cfg.Net and cfg.Archive.
func OpenReplica(cfg Config) (*Replica, error) {
	cfg.Log = slog.New(slog.DiscardHandler) // Ledger.Graft would log a warning at every step
	db, l, err := openLedgerOnly(cfg, true)
	if err != nil {
		return nil, err
	}
	r := &Replica{DB: db, Ledger: l, net: cfg.Net}
	r.fetch = fetcher{net: cfg.Net, maxBytes: maxFetchBytes, call: r.call}
	r.skipped.all = fetcher{
		net: cfg.Net, maxBytes: maxFetchBytes, step: fetchStep, call: r.call,
		peers: func() []treaty.Nation { return r.peers.mesh.Serving(peer.MethodEarlier) },
	}
	peers := func() []treaty.Nation { return r.peers.servingHistory() }
	ask := func(ctx context.Context, k treaty.Nation, req []byte) ([]byte, error) {
		return r.peers.askHistory(ctx, k, r.net.Digest, req)
	}
	r.skipped.retained = history.Client{Ledger: l, Peers: peers, Call: ask}
	r.snapshots = snapshot.Client{Peers: peers}
	r.snapshots.Call = func(ctx context.Context, k treaty.Nation, req []byte) ([]byte, error) {
		return ask(ctx, k, history.SnapshotRequest(req))
	}
	return r, nil
}

// call sends the fetcher's requests to a peer, as requests about the replica's accord.
func (r *Replica) call(ctx context.Context, k treaty.Nation, m peer.Method, args []byte) ([]byte, error) {
	if m == peer.MethodCertificate {
		return r.peers.askEarlier(ctx, k, r.net.Digest, earlierCertificate, args)
	}
	return r.peers.askEarlier(ctx, k, r.net.Digest, earlierEntries, args)
}

// Current reports whether CatchUp has reached the end of the peers' ledger. Earlier entries may still be missing.
func (r *Replica) Current() bool { return !r.current.IsZero() }

// Offered reports whether any peer had the ledger when the peers were last asked.
func (r *Replica) Offered() bool { return r.offered }

// followEvery is how often a replica asks for new entries while it is fetching the older ones that a snapshot has
// skipped.
const followEvery = 30 * time.Second

// CatchUp fetches the next part of the ledger from the peers, and reports whether the replica now has all of it. A
// replica with an archive starts from a snapshot if it can, and fetches the skipped entries afterwards.
func (r *Replica) CatchUp(ctx context.Context, peers *Peers) (done bool, err error) {
	// The peers are members of the current accord. So the number of hostile peers is bounded by the current accord's f,
	// not by that of the replica's accord.
	r.peers, r.snapshots.F, r.skipped.retained.F = peers, peers.net.F, peers.net.F
	if r.Ledger.Missing().Len() > 0 && time.Since(r.current) < followEvery {
		return false, r.skipped.step(ctx)
	}
	if done, err = r.follow(ctx); done {
		r.current = time.Now()
		r.snapshots.Release()
	}
	return done && r.Ledger.Missing().Len() == 0, err
}

// follow fetches the next entries towards the end of the ledger. A hostile peer could hide the last entries, so follow
// reports `done` only when f+1 peers have no more entries, or no peer has a later certificate.
func (r *Replica) follow(ctx context.Context) (done bool, err error) {
	mesh, net := r.peers.mesh, r.peers.net
	if connected := len(mesh.Connected()) + 1; connected < net.Q {
		return false, fmt.Errorf("only %d of %d nations are connected", connected, net.N)
	}
	peers, reached, behind := mesh.Serving(peer.MethodEarlier), 0, 0
	failure := errors.New("no connected nation has its ledger")
	r.offered = false
	for _, i := range rand.Perm(len(peers)) {
		done, err := r.followPeer(ctx, peers[i])
		r.offered = r.offered || err == nil || errors.Is(err, errBehind)
		switch {
		case errors.Is(err, peer.ErrNotFound):
		case err != nil:
			failure = err
			if errors.Is(err, errBehind) {
				behind++
			}
		case !done:
			return false, nil
		default:
			reached++
		}
		if reached > net.F {
			break
		}
	}
	if reached > net.F || reached > 0 && behind == 0 {
		return true, nil
	}
	return false, failure
}

// errBehind means that a peer has shown a later certificate, but its entries could not be fetched.
var errBehind = errors.New("certified entries cannot be fetched")

// followPeer takes one step towards peer k's last certificate, and reports whether the replica has reached it.
func (r *Replica) followPeer(ctx context.Context, k treaty.Nation) (done bool, err error) {
	// Fetch the cosigned checkpoints before the certificate, so that the certificate covers them even if the accord's
	// network is still running.
	public, _ := r.peers.askEarlier(ctx, k, r.net.Digest, earlierPublicNote, nil) // most accords have no public log
	note, err := r.peers.askEarlier(ctx, k, r.net.Digest, earlierNote, nil)
	if err != nil {
		return false, err
	}
	last, err := r.fetch.certificate(ctx, k, 0, math.MaxInt64)
	if err != nil {
		return false, err
	}
	if last.Checkpoint.Size > r.Ledger.FinalSize() {
		if err := r.graft(ctx, k, last); err != nil {
			return false, fmt.Errorf("%w: %v", errBehind, err)
		}
	}
	if last.Checkpoint.Size > r.Ledger.FinalSize() {
		return false, nil
	}
	return true, r.setCosigned(note, public)
}

// graft fetches from peer k some of the entries up to the given certificate, and stores them.
func (r *Replica) graft(ctx context.Context, k treaty.Nation, last *treaty.Certificate) error {
	var start *ledger.Snapshot
	from := r.Ledger.FinalSize()
	if !r.Current() && r.Ledger.Archive() != nil && r.Ledger.Missing().Len() == 0 {
		after := r.Ledger.FinalLedgerTime().Add(r.net.Accord.Policy.Horizon())
		start, _ = r.snapshots.Fetch(ctx, after, last.Checkpoint.Size) // without a snapshot, all entries are fetched
	}
	if start != nil {
		from = start.Ledger.Size
	}
	r.fetch.peers = func() []treaty.Nation { return []treaty.Nation{k} }
	cert, entries, err := r.fetch.fetch(ctx, from, last)
	if err != nil {
		return err
	}
	return r.commit(func(b *pebble.Batch) (*ledger.Staged, error) {
		return r.Ledger.Graft(b, start, cert, func(yield func([]byte, error) bool) {
			for _, e := range entries {
				if !yield(e, nil) {
					return
				}
			}
		})
	})
}

// setCosigned verifies the given cosigned checkpoints of the ledger and of the public log, and stores each if it is
// newer than the replica's.
func (r *Replica) setCosigned(note, public []byte) error {
	size, err := verifyNote(r.net.Ledger(), note)
	if err == nil && size > r.Ledger.CosignedSize() && size >= r.Ledger.Missing().To {
		err = r.commit(func(b *pebble.Batch) (*ledger.Staged, error) { return r.Ledger.SetCosigned(b, size, note) })
	}
	if err != nil || public == nil || r.Ledger.Public() == nil {
		return err
	}
	size, err = verifyNote(r.net, public)
	if err != nil || size <= r.Ledger.Public().CosignedSize() || size < r.Ledger.Public().Missing().To {
		return err
	}
	return r.Ledger.Public().SetCosigned(public)
}

// verifyNote verifies a cosigned checkpoint, and returns its size.
func verifyNote(net *treaty.Network, note []byte) (size uint64, err error) {
	// CheckFork verifies the signatures of both its checkpoints, so pass the same one twice.
	c, err := treaty.CheckFork(note, note, net.Policy(), nil)
	if err != nil {
		return 0, err
	}
	return c.Sizes[0], nil
}

// commit calls `fill` to stage a change of the ledger in a write batch. It syncs the batch, and only then lets the
// change take effect in memory.
func (r *Replica) commit(fill func(*pebble.Batch) (*ledger.Staged, error)) error {
	b := r.DB.NewBatch()
	defer func() { _ = b.Close() }()
	staged, err := fill(b)
	if err != nil {
		return err
	}
	if err := b.Commit(pebble.Sync); err != nil {
		staged.Drop()
		return err
	}
	staged.Done()
	return nil
}
