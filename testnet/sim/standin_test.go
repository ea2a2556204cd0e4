package sim

import (
	"context"
	"errors"
	"log/slog"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/hashicorp/raft"
	"github.com/libp2p/go-libp2p/core/host"
	libp2ppeer "github.com/libp2p/go-libp2p/core/peer"
	"github.com/prometheus/client_golang/prometheus"

	"truceline/consensus/finality"
	"truceline/consensus/raftnet"
	"truceline/internal/sleep"
	"truceline/node/finalize"
	"truceline/node/peer"
	"truceline/sensorio/seal"
	"truceline/treaty"
)

// standIn gives the node of seat 0 the traffic of an honest nation, at a fraction of a node's cost. It uses the real
// protocols over QUIC, follows that node in Raft, and seals and reveals its own sensors' detections. It verifies and
// judges nothing: it votes for the node's proposals, and copies the node's attestations. It has no tally either, so it
// reads in the node's ledger which windows are closed.
type standIn struct {
	w      *World
	nation treaty.Nation
	leader treaty.Nation
	signer *treaty.Signer
	mesh   *peer.Mesh
	tasks  sync.WaitGroup
	ctx    context.Context

	mu  sync.Mutex // keeps records in the order of their numbers
	seq uint64

	batches  sync.Mutex    // guards the next two fields
	hidden   []sealedBatch // oldest first
	revealed []sealedBatch // the last servedBatches, oldest first
}

// sealedBatch is an encoded batch with its seal.
type sealedBatch struct {
	seal *treaty.Record
	raw  []byte
}

// servedBatches is the number of revealed batches that a stand-in can still serve. A node keeps them on disk, but here
// they would count as the measured node's memory.
const servedBatches = 64

// The first bytes of those finality frames that package finalize does not export.
const wireSigned, wireCosignature = 1, 3

// startStandIn starts the stand-in of a seat. It stops when ctx ends; wait returns after that.
func (w *World) startStandIn(ctx context.Context, i int, items []encoded) (wait func()) {
	k, log := w.seats[i].nation, slog.New(slog.DiscardHandler)
	s := &standIn{w: w, nation: k, leader: w.seats[0].nation, ctx: ctx}
	s.signer = must(treaty.NewSigner(w.Net, k, w.keys[k].Treaty))
	host := must(peer.NewHost(peer.HostConfig{
		Net: w.Net, Nation: k, Key: w.keys[k].Node, Listen: []string{address(i)}, Options: w.wire.plug(), Log: log,
	}))
	leader, _ := w.Net.Member(s.leader)
	s.mesh = must(peer.New(peer.Config{
		Host: singlePeerHost{host, must(peer.PeerID(leader.Node))},
		Net:  w.Net, Nation: k, Peers: map[treaty.Nation][]string{s.leader: {address(0)}},
		Handler: s.receive, Registerer: prometheus.NewRegistry(), Log: log,
	}))
	s.mesh.Handle(peer.MethodMemory, func(context.Context, treaty.Nation, []byte) ([]byte, error) {
		return treaty.Encode(struct{}{}), nil // an empty memory of the node's signatures
	})
	s.mesh.Handle(peer.MethodBatch, s.serveBatch)
	var members []raftnet.Member
	for _, m := range w.Net.Members() {
		members = append(members, raftnet.Member{ID: string(m.Nation), Peer: must(peer.PeerID(m.Node))})
	}
	group := must(raftnet.Open(raftnet.Config{
		Self: string(k), Members: members, Net: w.Net, View: raftnet.View{Number: 1, Leader: string(s.leader)},
		Host: host, Logs: shortLog{raft.NewInmemStore()}, Stable: raft.NewInmemStore(),
		Snapshots: raft.NewInmemSnapshotStore(), Applier: discard{}, Log: log, Timing: raftnet.DefaultTiming(),
		OtherView: func(string) {}, Certified: func() (uint64, uint64) { return 0, 0 },
		Accept:  func(uint64, uint64, []byte) error { return errors.New("a stand-in takes no snapshot") },
		OnFatal: func(err error) { panic(err) },
	}))
	if err := s.mesh.Start(); err != nil {
		panic(err)
	}
	s.tasks.Go(func() { s.seal(items) })
	return func() {
		s.mesh.Close()
		s.tasks.Wait()
		_ = errors.Join(group.Close(), host.Close())
	}
}

// encoded is a serialized report with the time at which to post it. As bytes it adds little to the process's memory,
// and nothing to the garbage collector's work.
type encoded struct {
	At    treaty.Time
	Bytes []byte
}

// singlePeerHost dials only one peer. The stand-ins learn each other's addresses, and their 561 idle connections
// would add memory, timers and garbage collection to the node's figures.
type singlePeerHost struct {
	host.Host
	only libp2ppeer.ID
}

func (h singlePeerHost) Connect(ctx context.Context, to libp2ppeer.AddrInfo) error {
	if to.ID != h.only {
		<-ctx.Done()
		return ctx.Err()
	}
	return h.Host.Connect(ctx, to)
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// discard is a Raft state machine that keeps nothing.
type discard struct{}

func (discard) Apply(uint64, uint64, []byte) {}
func (discard) Restore([]byte) error         { return nil }

// shortLog is a Raft log of only the last entries, so that the stand-ins add little to the process's memory.
type shortLog struct{ *raft.InmemStore }

func (shortLog) IsMonotonic() bool { return true }

func (l shortLog) StoreLogs(entries []*raft.Log) error {
	const keep = 8
	first, _ := l.FirstIndex()
	if len(entries) > 0 && entries[0].Index > first+2*keep {
		_ = l.DeleteRange(first, entries[0].Index-keep) // a store in memory does not fail
	}
	return l.InmemStore.StoreLogs(entries)
}

// submit signs a record and sends it to the node.
func (s *standIn) submit(body treaty.Body) *treaty.Record {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.seq++
	r := must(s.signer.SignRecord(s.seq, treaty.TimeOf(time.Now()), body))
	s.mesh.Send(s.leader, peer.Records, r.Raw())
	return r
}

// seal asks for the first view, and then seals every window.
func (s *standIn) seal(items []encoded) {
	for len(s.mesh.Connected()) == 0 && sleep.For(s.ctx, 100*time.Millisecond) {
	}
	proof := treaty.ViewProof{Changes: [][]byte{must(s.signer.SignViewChange(1))}}
	s.mesh.Send(s.leader, peer.Votes, append([]byte{finalize.WireViewChange}, treaty.Encode(&proof)...))
	policy := s.w.Net.Accord.Policy
	sealer := must(seal.New(seal.Config{Accord: s.w.Net.Digest, Nation: s.nation, Policy: policy}))
	sealer.Unrevealed(true)
	var last treaty.Hash
	for {
		end := treaty.WindowOf(treaty.TimeOf(time.Now()), policy.Window()).End(policy.Window())
		if !sleep.For(s.ctx, time.Until(end.Std())+rand.N(sealSpread)) {
			return
		}
		for ; len(items) > 0 && items[0].At < end; items = items[1:] {
			var d treaty.Detection
			if err := treaty.Decode(items[0].Bytes, treaty.MaxDetection, &d); err != nil {
				panic(err)
			}
			sealer.Add(items[0].At, d)
			items[0].Bytes = nil
		}
		for sealer.Due(end) {
			closed, _ := sealer.Close(end, last, treaty.HashOf(last[:]))
			r := s.submit(&closed.Seal)
			if last = r.ID; closed.Seal.Count > 0 {
				s.batches.Lock()
				s.hidden = append(s.hidden, sealedBatch{r, treaty.Encode(&closed.Batch)})
				s.batches.Unlock()
			}
		}
	}
}

// reveal sends the batches whose seals are final and whose windows are closed, as a node does.
func (s *standIn) reveal() {
	seat := s.w.seats[0]
	seat.mu.Lock()
	n := seat.node
	seat.mu.Unlock()
	if n == nil {
		return
	}
	ledger := n.Member().Ledger()
	s.batches.Lock()
	defer s.batches.Unlock()
	for ; len(s.hidden) > 0 && s.hidden[0].seal.Seal.Window < ledger.FinalClosed(); s.hidden = s.hidden[1:] {
		b := s.hidden[0]
		if _, final, _ := ledger.Find(b.seal.ID); !final {
			return
		}
		s.revealed = append(s.revealed[max(0, len(s.revealed)+1-servedBatches):], b)
		s.mesh.Send(s.leader, peer.Evidence, b.raw)
	}
}

func (s *standIn) serveBatch(_ context.Context, _ treaty.Nation, digest []byte) ([]byte, error) {
	s.batches.Lock()
	defer s.batches.Unlock()
	for _, b := range s.revealed {
		if b.seal.Seal.Digest == treaty.Hash(digest) {
			return b.raw, nil
		}
	}
	return nil, peer.ErrNotFound
}

// Nations send their records at random moments within these spreads. That matters, because each record that arrives
// alone costs the leader a Raft entry.
const (
	sealSpread   = 100 * time.Millisecond
	attestSpread = time.Second
)

// receive answers one message of the node.
func (s *standIn) receive(_ treaty.Nation, class peer.Class, msg []byte) {
	switch {
	case class == peer.Records:
		r := must(treaty.ParseRecord(msg))
		if r.Attestation == nil || r.Nation != s.leader {
			return
		}
		s.tasks.Go(func() {
			if sleep.For(s.ctx, rand.N(attestSpread)) {
				s.submit(r.Attestation)
			}
		})
	case class == peer.Votes && msg[0] == wireSigned:
		if p := must(must(finality.Parse(msg[1:])).Finish(s.w.Net)).Proposal; p != nil {
			s.vote(treaty.Vote{Height: p.Height, Round: p.Round, Step: treaty.StepPrepare, Checkpoint: p.Checkpoint})
		}
	case class == peer.Votes && msg[0] == finalize.WireCertificate:
		c := must(treaty.DecodeCertificate(msg[1:]))
		if c.Step == treaty.StepPrepare {
			s.vote(treaty.Vote{
				Height: c.Height, Round: c.Round, Step: treaty.StepCommit, Checkpoint: c.Checkpoint, Prepared: c.Digest(),
			})
			return
		}
		mine := must(s.w.Net.Cosign(s.nation, s.w.keys[s.nation].Cosign, c.Checkpoint, uint64(time.Now().Unix())))
		s.mesh.Send(s.leader, peer.Votes, append([]byte{wireCosignature}, treaty.Encode(mine)...))
		s.reveal()
	}
}

func (s *standIn) vote(v treaty.Vote) {
	s.mesh.Send(s.leader, peer.Votes, append([]byte{wireSigned}, must(s.signer.SignVote(v))...))
}
