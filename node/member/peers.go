package member

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"slices"
	"time"

	"truceline/internal/vfsfile"
	"truceline/node/finalize"
	"truceline/node/member/internal/snapshot"
	"truceline/node/peer"
	"truceline/node/pool"
	"truceline/treaty"
)

// This file connects the member to the mesh: it dispatches incoming messages, and fetches and serves batches.

func (n *Member) openPeers() error {
	var err error
	n.host, err = peer.NewHost(peer.HostConfig{
		Net: n.cfg.Net, Nation: n.cfg.Nation, Key: n.cfg.Keys.Node, Signer: n.cfg.Keys.NodeSigner, Listen: n.cfg.Listen,
		Options: n.cfg.HostOptions, Peers: n.cfg.Peers,
		Registerer: n.cfg.Registry, Log: n.log,
	})
	if err != nil {
		return err
	}
	n.onClose("host", n.host.Close)
	n.mesh, err = peer.New(peer.Config{
		Host: n.host, Net: n.cfg.Net, Nation: n.cfg.Nation, Peers: n.cfg.Peers, Handler: n.receive,
		Clock: n.cfg.Clock.Now, Registerer: n.cfg.Registry, Log: n.log,
		Addresses: n.savedAddresses(), SaveAddresses: n.saveAddresses,
	})
	if err != nil {
		return err
	}
	n.mesh.Handle(peer.MethodBatch, n.serveBatch)
	n.mesh.Handle(peer.MethodEntries, n.serveEntries)
	n.mesh.Handle(peer.MethodCertificate, n.serveCertificate)
	n.mesh.Handle(peer.MethodSnapshot, func(_ context.Context, _ treaty.Nation, req []byte) ([]byte, error) {
		return snapshot.Serve(n.ledger, req)
	})
	n.mesh.Handle(peer.MethodMemory, n.serveMemory)
	n.mesh.Handle(peer.MethodEarlier, n.serveEarlier)
	n.mesh.Handle(peer.MethodHistory, n.serveHistory)
	return nil
}

// addressesName is the file in the data folder with the peers' signed addresses.
const addressesName = "addresses"

func (n *Member) savedAddresses() []byte {
	f, err := n.cfg.FS.Open(n.cfg.FS.PathJoin(n.cfg.Dir, addressesName))
	if err != nil {
		return nil
	}
	defer func() { _ = f.Close() }()
	b, _ := io.ReadAll(io.LimitReader(f, peer.MaxReply)) // the mesh reports what cannot be decoded
	return b
}

func (n *Member) saveAddresses(b []byte) {
	if err := vfsfile.Replace(n.cfg.FS, n.cfg.Dir, n.cfg.FS.PathJoin(n.cfg.Dir, addressesName), b); err != nil {
		n.log.Warn("the addresses of peers cannot be saved; after a restart they are learned again",
			slog.Any("error", err))
	}
}

// receive dispatches a message from the mesh. Blocking here applies backpressure to the sender.
func (n *Member) receive(from treaty.Nation, c peer.Class, msg []byte) {
	if n.cfg.Tamper != nil && !n.cfg.Tamper.In(from, c, msg) {
		return
	}
	switch c {
	case peer.Votes:
		if len(msg) > 0 && (msg[0] == finalize.WireViewChange || msg[0] == finalize.WireViewProof) {
			n.pacemaker.Receive(from, msg)
			return
		}
		n.final.Receive(n.running, from, msg)
	case peer.Evidence:
		n.pipeline.Receive(n.running, from, msg)
	case peer.Records:
		n.receiveRecord(from, msg)
	}
}

// arrival is a record that waits to be verified.
type arrival struct {
	from treaty.Nation
	raw  []byte
}

// receiveRecord queues a record for verification, and blocks while the queue is full.
func (n *Member) receiveRecord(from treaty.Nation, raw []byte) {
	select {
	case n.arrivals <- arrival{from, raw}:
	case <-n.running.Done():
	}
}

// maxVerify bounds the records verified in one batch. Larger batches do not lower the cost per signature.
const maxVerify = 256

// verify checks the signatures of incoming records in batches, and adds the valid records to the pool. Any nation may
// forward any record, since only the author's signature matters.
func (n *Member) verify(ctx context.Context) error {
	for {
		var rs []*treaty.Record
		var from []treaty.Nation
		select {
		case <-ctx.Done():
			return nil
		case a := <-n.arrivals:
			rs, from = n.parseNew(a, rs, from)
		}
		for more := true; more && len(rs) < maxVerify; {
			select {
			case a := <-n.arrivals:
				rs, from = n.parseNew(a, rs, from)
			default:
				more = false
			}
		}
		signed := make([]*treaty.Signed, len(rs))
		for i, r := range rs {
			signed[i] = r.Signed
		}
		now := time.Now()
		for i, err := range n.cfg.Net.VerifyAll(signed) {
			if err != nil {
				n.badRecord(from[i], err)
				continue
			}
			n.memory.RememberRecord(rs[i])
			// A record that the pool refuses is no violation by the sender: older releases forward such records.
			fresh, err := n.pool.Add(rs[i], now)
			if err != nil && !errors.Is(err, pool.ErrFull) {
				n.log.Debug("a record is not kept", slog.Any("error", err))
			}
			if !fresh {
				n.misbehaviour.CheckRepeat(rs[i])
			}
		}
	}
}

func (n *Member) parseNew(a arrival, rs []*treaty.Record, from []treaty.Nation) ([]*treaty.Record, []treaty.Nation) {
	if _, have := n.pool.Get(treaty.HashOf(a.raw)); have {
		return rs, from
	}
	r, err := n.cfg.Net.ParseRecord(a.raw)
	if err != nil {
		n.badRecord(a.from, err)
		return rs, from
	}
	return append(rs, r), append(from, a.from)
}

// send sends to one nation, or to all when to is empty.
func (n *Member) send(to treaty.Nation, c peer.Class, msg []byte) {
	switch {
	case n.cfg.Tamper == nil && to == "":
		n.mesh.Broadcast(c, msg)
	case n.cfg.Tamper == nil:
		n.mesh.Send(to, c, msg)
	case to == "":
		for _, k := range n.cfg.Net.Nations() {
			if k != n.cfg.Nation {
				n.send(k, c, msg)
			}
		}
	default:
		for _, m := range n.cfg.Tamper.Out(to, c, msg) {
			n.mesh.Send(to, c, m)
		}
	}
}

// violation counts a breach of the protocol against a peer.
func (n *Member) violation(from treaty.Nation, reason string) { n.mesh.Violation(from, reason) }

func (n *Member) badRecord(from treaty.Nation, err error) {
	n.log.Warn("a record is refused", slog.String("from", string(from)), slog.Any("error", err))
	n.violation(from, "bad record")
}

// batchTimeout bounds one request for a batch of at most 2 MiB. The author is asked first and may want to withhold the
// batch, so time must remain for the other peers.
const batchTimeout = 1500 * time.Millisecond

// fetchBatch requests a batch from its author, and then from the other peers.
func (n *Member) fetchBatch(ctx context.Context, author treaty.Nation, digest treaty.Hash) ([]byte, error) {
	return batchFrom(ctx, n.mesh.Connected(), author, digest, n.mesh.Call)
}

// fetchByDigest requests a batch from one nation or, given an accord's digest, the state that this accord passes to its
// successor. Releases that predate the second use reply "not found".
func (n *Member) fetchByDigest(ctx context.Context, from treaty.Nation, digest treaty.Hash) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, batchTimeout)
	defer cancel()
	return n.mesh.Call(ctx, from, peer.MethodBatch, digest[:])
}

func batchFrom(ctx context.Context, peers []treaty.Nation, author treaty.Nation, digest treaty.Hash,
	call func(context.Context, treaty.Nation, peer.Method, []byte) ([]byte, error),
) ([]byte, error) {
	err := errors.New("no connected peers")
	for _, k := range firstThenShuffled(peers, author) {
		ask, cancel := context.WithTimeout(ctx, batchTimeout)
		var raw []byte
		raw, err = call(ask, k, peer.MethodBatch, digest[:])
		cancel()
		if err != nil {
			continue
		}
		if treaty.HashOf(raw) == digest {
			return raw, nil
		}
		err = fmt.Errorf("%s sent a batch with another digest", k)
	}
	return nil, fmt.Errorf("fetch batch %s of %s: %w", digest.Short(), author, err)
}

// firstThenShuffled returns first, followed by the other peers in random order. In a fixed order, silent hostile peers
// early in the roster could exhaust the caller's deadline every time.
func firstThenShuffled(peers []treaty.Nation, first treaty.Nation) []treaty.Nation {
	ks := slices.Clone(peers)
	rand.Shuffle(len(ks), func(i, j int) { ks[i], ks[j] = ks[j], ks[i] })
	if i := slices.Index(ks, first); i > 0 {
		ks[0], ks[i] = ks[i], ks[0]
	}
	return ks
}

func (n *Member) serveBatch(_ context.Context, from treaty.Nation, req []byte) ([]byte, error) {
	if len(req) != len(treaty.Hash{}) {
		return nil, fmt.Errorf("%w: a request for a batch must be its digest", treaty.ErrMalformed)
	}
	if n.cfg.Tamper != nil && !n.cfg.Tamper.Serve(from) {
		return nil, peer.ErrNotFound
	}
	if raw := n.pipeline.Predecessor(treaty.Hash(req)); raw != nil {
		return raw, nil
	}
	return n.store.Revealed(treaty.Hash(req)) // never serves a batch that is still sealed
}

// Mesh returns the connections to the other nations.
func (n *Member) Mesh() *peer.Mesh { return n.mesh }
