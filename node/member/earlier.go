package member

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"math/rand/v2"
	"time"

	"truceline/consensus/ledger"
	"truceline/internal/kv"
	"truceline/node/member/internal/database"
	"truceline/node/member/internal/history"
	"truceline/node/member/internal/snapshot"
	"truceline/node/peer"
	"truceline/treaty"
)

// A member fetches from its peers what it lacks of the ledgers of earlier accords. It need not trust the peers: each
// accord names the digest of its predecessor, and the predecessor's certificates prove its ledger.

// Replica is the ledger of an earlier accord, without that accord's network. Its store is new, or is the one with
// which the nation took part. One goroutine at a time may call CatchUp.
type Replica struct {
	DB     kv.DB
	Ledger *ledger.Ledger
	// Original is true if the nation's node kept this store to the end, and it was not restored or repaired since.
	Original bool
	net      *treaty.Network
	fetch    fetcher
	failure  *database.Failure

	peers     *Peers // the peers that were last passed to CatchUp
	snapshots snapshot.Client
	skipped   backfiller
	offered   bool      // see Offered
	current   time.Time // when the replica last reached the end of the peers' ledger
}

// OpenReplica opens or creates a replica. It needs no keys. `failed` is called once if the store fails.
func OpenReplica(cfg Config, failed func(error)) (*Replica, error) {
	r := &Replica{net: cfg.Net, failure: database.NewFailure(func(err *database.Error) { failed(err) })}
	if err := r.Guard(func() error { return r.open(&cfg) }); err != nil {
		return nil, err
	}
	r.fetch = fetcher{net: cfg.Net, maxBytes: maxFetchBytes, call: r.call}
	r.skipped.all = fetcher{
		net: cfg.Net, maxBytes: maxFetchBytes, step: fetchStep, call: r.call,
		peers: func() []treaty.Nation { return r.peers.mesh.Serving(peer.MethodEarlier) },
	}
	peers := func() []treaty.Nation { return r.peers.servingHistory() }
	ask := func(ctx context.Context, k treaty.Nation, req []byte) ([]byte, error) {
		return r.peers.askHistory(ctx, k, r.net.Digest, req)
	}
	r.skipped.retained = history.Client{Ledger: r.Ledger, Peers: peers, Call: ask}
	r.snapshots = snapshot.Client{Peers: peers}
	r.snapshots.Call = func(ctx context.Context, k treaty.Nation, req []byte) ([]byte, error) {
		return ask(ctx, k, history.SnapshotRequest(req))
	}
	return r, nil
}

func (r *Replica) open(cfg *Config) (err error) {
	if r.DB, err = cfg.openStore(r.failure, cfg.Log); err != nil {
		return err
	}
	r.Ledger, err = cfg.openLedger(r.DB, r.failure, slog.New(slog.DiscardHandler)) // AppendCertified would warn at every step
	if err == nil {
		err = r.checkOriginal(cfg)
	}
	if err != nil {
		return errors.Join(fmt.Errorf("%w: run truceline node fsck --dir D --repair", err), r.Close())
	}
	return nil
}

// checkOriginal sets r.Original. It marks any other store as being in backup mode, because the entries that CatchUp
// adds may hold records of this nation that the store lacks.
func (r *Replica) checkOriginal(cfg *Config) error {
	reason, errCheck := backupCheck{db: r.DB, fs: cfg.FS, dir: cfg.Dir, fromBackup: cfg.FromBackup}.staleReason()
	mark, errMark := kv.Get(r.DB, database.KeyBackup)
	if err := errors.Join(errCheck, errMark); err != nil || mark != nil {
		return err
	}
	if r.Original = reason == "" && r.Ledger.FinalSize() > 0; r.Original {
		return nil
	}
	_, err := database.MarkBackup(r.DB, cmp.Or(reason, "the ledger is fetched from other nations"))
	return err
}

// Guard is like Member.Guard.
func (r *Replica) Guard(do func() error) error { return r.failure.Guard(do) }

// StoreErr returns the store's fatal error, or nil.
func (r *Replica) StoreErr() error { return r.failure.Err() }

// Close closes the store.
func (r *Replica) Close() error { return r.failure.Close(r.DB) }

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
	failure := ErrNotOffered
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

// ErrNotOffered means that the peers were asked, and all lack the ledger.
var ErrNotOffered = errors.New("no connected nation has its ledger")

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
		if err := r.appendCertified(ctx, k, last); err != nil {
			return false, fmt.Errorf("%w: %v", errBehind, err)
		}
	}
	if last.Checkpoint.Size > r.Ledger.FinalSize() {
		return false, nil
	}
	return true, r.setCosigned(note, public)
}

// appendCertified fetches from peer k some of the entries up to the given certificate, and stores them.
func (r *Replica) appendCertified(ctx context.Context, k treaty.Nation, last *treaty.Certificate) error {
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
	return r.commit(func(b kv.Batch) (*ledger.Staged, error) {
		return r.Ledger.AppendCertified(b, start, cert, func(yield func([]byte, error) bool) {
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
		err = r.commit(func(b kv.Batch) (*ledger.Staged, error) { return r.Ledger.SetCosigned(b, size, note) })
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
func (r *Replica) commit(fill func(kv.Batch) (*ledger.Staged, error)) error {
	b := r.DB.NewBatch()
	defer func() { _ = b.Close() }()
	staged, err := fill(b)
	if err != nil {
		return err
	}
	if err := b.Commit(kv.Sync); err != nil {
		staged.Drop()
		return err
	}
	staged.Done()
	return nil
}
