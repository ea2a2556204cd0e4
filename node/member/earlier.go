package member

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"math/rand/v2"

	"github.com/cockroachdb/pebble/v2"

	"truceline/consensus/ledger"
	"truceline/node/peer"
	"truceline/treaty"
)

// A new member copies the ledgers of earlier accords from its peers. It trusts none of them: an accord names the digest
// of the one before, and that accord's certificates prove its ledger.
//
// A request of peer.MethodEarlier is the accord's digest, the part that is wanted, and that part's arguments.
const (
	earlierFounding byte = iota
	earlierCertificate
	earlierEntries
	earlierNote
	earlierPublicNote
)

// EarlierFunc calls read with the founding document and ledger of another accord, if this machine has them.
type EarlierFunc func(accord treaty.Hash, read func(founding []byte, l *ledger.Ledger) error) error

func (n *Member) serveEarlier(_ context.Context, _ treaty.Nation, req []byte) (reply []byte, err error) {
	const digest = len(treaty.Hash{})
	if len(req) <= digest {
		return nil, fmt.Errorf("%w: the request names no accord", treaty.ErrMalformed)
	}
	if n.cfg.Earlier == nil {
		return nil, peer.ErrNotFound
	}
	err = n.cfg.Earlier(treaty.Hash(req), func(founding []byte, l *ledger.Ledger) (err error) {
		switch args := req[digest+1:]; req[digest] {
		case earlierFounding:
			reply = founding
		case earlierCertificate:
			reply, err = certificateReply(l, args)
		case earlierEntries:
			reply, err = entriesReply(l, args)
		case earlierNote:
			_, reply, _ = l.Cosigned()
		case earlierPublicNote:
			if l.Public() != nil {
				_, reply, _ = l.Public().Cosigned()
			}
		}
		return err
	})
	if err == nil && reply == nil {
		err = peer.ErrNotFound
	}
	return reply, err
}

func (n *Member) askEarlier(
	ctx context.Context, k treaty.Nation, accord treaty.Hash, part byte, args []byte,
) ([]byte, error) {
	return n.mesh.Call(ctx, k, peer.MethodEarlier, append(append(accord[:], part), args...))
}

// askEachPeer calls try with the peers that serve earlier accords, in random order, until one succeeds.
func (n *Member) askEachPeer(try func(treaty.Nation) error) error {
	peers, err := n.mesh.Serving(peer.MethodEarlier), errors.New("no connected nation serves earlier ledgers")
	for _, i := range rand.Perm(len(peers)) {
		err = try(peers[i])
		if err == nil {
			break
		}
	}
	return err
}

// FetchFounding returns the founding document of an earlier accord, verified.
func (n *Member) FetchFounding(ctx context.Context, accord treaty.Hash) (founding []byte, err error) {
	err = n.askEachPeer(func(k treaty.Nation) error {
		founding, err = n.askEarlier(ctx, k, accord, earlierFounding, nil)
		if err != nil {
			return err
		}
		net, err := treaty.VerifyFounding(founding)
		if err == nil && net.Digest != accord {
			err = fmt.Errorf("%w: %s sent another founding document", treaty.ErrWrongAccord, k)
		}
		return err
	})
	return founding, err
}

// Replica is a copy of an earlier accord's ledger. One goroutine at a time may call CatchUp.
type Replica struct {
	DB     *pebble.DB // the caller closes it
	Ledger *ledger.Ledger
	net    *treaty.Network
	fetch  fetcher
}

// OpenReplica opens or creates a replica. It uses the fields FS, Dir, Net and Archive.
func OpenReplica(cfg Config) (*Replica, error) {
	cfg.Log = slog.New(slog.DiscardHandler) // Ledger.Graft would log a warning at every step
	db, l, err := openLedgerOnly(cfg, true)
	if err != nil {
		return nil, err
	}
	return &Replica{DB: db, Ledger: l, net: cfg.Net, fetch: fetcher{net: cfg.Net, maxBytes: maxFetchBytes}}, nil
}

// CatchUp takes one step towards the ledger of one of n's peers, and reports whether it has reached that ledger's end.
func (r *Replica) CatchUp(ctx context.Context, n *Member) (done bool, err error) {
	r.fetch.call = func(ctx context.Context, k treaty.Nation, m peer.Method, args []byte) ([]byte, error) {
		if m == peer.MethodCertificate {
			return n.askEarlier(ctx, k, r.net.Digest, earlierCertificate, args)
		}
		return n.askEarlier(ctx, k, r.net.Digest, earlierEntries, args)
	}
	err = n.askEachPeer(func(k treaty.Nation) error {
		// The checkpoints come first, so that the certificate covers them even if the network still runs.
		public, _ := n.askEarlier(ctx, k, r.net.Digest, earlierPublicNote, nil) // most accords have none
		note, err := n.askEarlier(ctx, k, r.net.Digest, earlierNote, nil)
		if err != nil {
			return err
		}
		done, err = r.graft(ctx, k)
		if err != nil || !done {
			return err
		}
		return r.setCosigned(note, public)
	})
	return done, err
}

func (r *Replica) graft(ctx context.Context, k treaty.Nation) (done bool, err error) {
	last, err := r.fetch.certificate(ctx, k, 0, math.MaxInt64)
	if err != nil || last.Checkpoint.Size <= r.Ledger.FinalSize() {
		return true, err
	}
	r.fetch.peers = func() []treaty.Nation { return []treaty.Nation{k} }
	cert, entries, err := r.fetch.fetch(ctx, r.Ledger.FinalSize(), last)
	if err != nil {
		return false, err
	}
	return cert == last, r.commit(func(b *pebble.Batch) (*ledger.Staged, error) {
		return r.Ledger.Graft(b, cert, func(yield func([]byte, error) bool) {
			for _, e := range entries {
				if !yield(e, nil) {
					return
				}
			}
		})
	})
}

// setCosigned verifies and stores the checkpoints that are newer than the replica's.
func (r *Replica) setCosigned(note, public []byte) error {
	size, err := verifyNote(r.net.Ledger(), note)
	if err == nil && size > r.Ledger.CosignedSize() {
		err = r.commit(func(b *pebble.Batch) (*ledger.Staged, error) { return r.Ledger.SetCosigned(b, size, note) })
	}
	if err != nil || public == nil || r.Ledger.Public() == nil {
		return err
	}
	size, err = verifyNote(r.net, public)
	if err != nil || size <= r.Ledger.Public().CosignedSize() {
		return err
	}
	return r.Ledger.Public().SetCosigned(public)
}

func verifyNote(net *treaty.Network, note []byte) (size uint64, err error) {
	// Comparing a checkpoint with itself checks its signatures.
	c, err := treaty.CheckFork(note, note, net.Policy(), nil)
	if err != nil {
		return 0, err
	}
	return c.Sizes[0], nil
}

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
