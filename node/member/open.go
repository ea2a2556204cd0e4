package member

import (
	"context"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"truceline/attribution"
	"truceline/consensus/ledger"
	"truceline/consensus/raftlog"
	"truceline/consensus/raftnet"
	"truceline/consensus/tally"
	"truceline/node/evidence"
	"truceline/node/finalize"
	"truceline/node/judging"
	"truceline/node/member/internal/author"
	"truceline/node/member/internal/database"
	"truceline/node/member/internal/misbehaviour"
	"truceline/node/member/internal/order"
	"truceline/node/member/internal/pacemaker"
	"truceline/node/member/internal/snapshot"
	"truceline/node/member/internal/tallyledger"
	"truceline/node/peer"
	"truceline/node/pool"
	"truceline/sensorio/seal"
	"truceline/treaty"
)

func (n *Member) openStore() (err error) {
	n.db, err = database.Open(database.Config{
		FS: n.cfg.FS, Dir: n.cfg.Dir, CacheBytes: n.cfg.CacheBytes, MemTableBytes: n.cfg.MemTableBytes,
		FlushPatience: n.cfg.FlushPatience, Failure: n.storeFailure, Log: n.log,
	})
	if err == nil {
		n.onClose("store", n.db.Close)
	}
	return err
}

func (n *Member) openEvidence() (err error) {
	n.store, err = evidence.Open(evidence.Config{
		DB: n.db, Net: n.cfg.Net, Nation: n.cfg.Nation, Log: n.log,
		Case: n.caseOf,
	})
	return err
}

// caseOf returns the first incident of an incident's case, or the incident itself if the tally no longer has it.
func (n *Member) caseOf(incident treaty.Hash) (first treaty.Hash) {
	first = incident
	n.Tally(func(live *tally.State) {
		if v, ok := live.Incident(incident); ok {
			first = v.First
		}
	})
	return first
}

func (n *Member) openLedger() (err error) {
	n.abandoned, err = order.OpenAbandoned(n.db)
	if err != nil {
		return err
	}
	cfg := tallyledger.Config(n.db, n.cfg.Net, n.log)
	cfg.MaxTentative, cfg.Archive = n.cfg.MaxTentative, n.cfg.Archive
	n.ledger, err = ledger.Open(cfg)
	return err
}

func (n *Member) openAuthor() (err error) {
	n.signer, err = treaty.NewSigner(n.cfg.Net, n.cfg.Nation, n.keys.watch(treaty.RoleTreaty, n.cfg.Keys.Treaty))
	if err != nil {
		return err
	}
	n.pool = pool.New(n.cfg.Net)
	n.syncPool(n.pool.Applied)
	n.relay = author.NewRelay(n.cfg.Net, n.cfg.Nation, n.pool,
		func(to treaty.Nation) peer.QueueState { return n.mesh.Queue(to, peer.Records) }, // the mesh opens later
		func(to treaty.Nation, raw []byte) { n.send(to, peer.Records, raw) })
	n.author = author.New(author.Config{
		Net: n.cfg.Net, Signer: n.signer, Store: n.store, Pool: n.pool, Clock: n.cfg.Clock.Now,
		Send: n.relay.SendOwn, IsFinal: n.IsFinal, Log: n.log,
		ObserveLatency: func(d time.Duration) { n.metrics.lag.Observe(d.Seconds()) },
	})
	n.misbehaviour = misbehaviour.New(misbehaviour.Config{
		Net: n.cfg.Net, Nation: n.cfg.Nation, Ledger: n.ledger, Pool: n.pool, Submit: n.author.Submit,
		Stagger: n.cfg.Stagger, Log: n.log,
	})
	return nil
}

// syncPool calls set with the sequence number of each nation's last record in the ledger.
func (n *Member) syncPool(set func(treaty.Nation, uint64)) {
	n.Tally(func(live *tally.State) {
		for _, k := range n.cfg.Net.Nations() {
			set(k, live.LastSeq(k))
		}
	})
}

func (n *Member) openFinalizer() (err error) {
	n.fetch = &fetcher{
		net: n.cfg.Net, maxBytes: maxFetchBytes, step: fetchStep,
		peers: func() []treaty.Nation { return n.mesh.Connected() },
		// These are closures because the mesh opens later.
		call: func(ctx context.Context, k treaty.Nation, m peer.Method, req []byte) ([]byte, error) {
			return n.mesh.Call(ctx, k, m, req)
		},
	}
	n.snapshots = &snapshot.Client{
		F: n.cfg.Net.F, Peers: func() []treaty.Nation { return n.mesh.Serving(peer.MethodSnapshot) },
		Call: func(ctx context.Context, k treaty.Nation, req []byte) ([]byte, error) {
			return n.mesh.Call(ctx, k, peer.MethodSnapshot, req)
		},
	}
	n.final, err = finalize.New(finalize.Config{
		Net: n.cfg.Net, Nation: n.cfg.Nation, Signer: n.signer,
		Cosign: n.keys.watch(treaty.RoleCosign, n.cfg.Keys.Cosign), DB: n.db,
		Ledger: n.ledger, Pool: n.pool, FetchSnapshot: n.fetchSnapshot,
		Send:        func(to treaty.Nation, msg []byte) { n.send(to, peer.Votes, msg) },
		Equivocated: n.misbehaviour.NoteVotes, Fetch: n.fetchLedger, Aside: n.abandoned.Has,
		Violation: n.violation, CaughtUp: n.caughtUp, Contradicted: n.contradicted,
		Forked:  func(view uint64) { n.pacemaker.NoteFork(view) }, // the pacemaker opens later
		Settled: n.onCertified, Cosigned: n.onCosigned, Published: n.cfg.Published,
		Fatal: n.fail, Heard: n.memory.RememberStatement, BackupMode: n.backup != nil,
		Prepared: n.abandoned.NotePrepared, Connected: func(k treaty.Nation) bool {
			return slices.Contains(n.mesh.Connected(), k)
		},
		Timeout: n.cfg.RoundTimeout, Inclusion: n.cfg.Inclusion, CatchUp: n.cfg.CatchUp, Log: n.log,
	})
	return err
}

func (n *Member) openOrder() error {
	certified := order.Snapshot{Net: n.cfg.Net, Ledger: n.ledger}
	var err error
	n.logs, err = raftlog.Open(raftlog.Config{
		DB: n.db, Floor: n.floor, OnTruncate: func(uint64) error { // raftnet never truncates applied entries
			n.abandoned.SetLogged(nil)
			return nil
		},
		OnFatal: n.fail,
	})
	if err != nil {
		return err
	}
	members := make([]raftnet.Member, 0, n.cfg.Net.N)
	servers := raft.Configuration{}
	for _, g := range n.cfg.Net.Members() {
		id, err := peer.PeerID(g.Node)
		if err != nil {
			return err
		}
		members = append(members, raftnet.Member{ID: string(g.Nation), Peer: id})
		servers.Servers = append(servers.Servers, raft.Server{
			Suffrage: raft.Voter, ID: raft.ServerID(g.Nation), Address: raft.ServerAddress(g.Nation),
		})
	}
	snapshots, err := raftlog.NewSnapshots(raftlog.SnapshotsConfig{
		Certified: certified, Configuration: func() raft.Configuration { return servers }, Log: n.logs,
		OnDiverged: func(uint64) { n.requestRollback("a certificate contradicts this node's Raft log") },
	})
	if err != nil {
		return err
	}
	if _, err := n.logs.Align(certified.Position()); err != nil { // a repair may have removed the ledger
		return err
	}
	n.order = order.NewApplier(n.running, order.Config{
		Net: n.cfg.Net, Pool: n.pool, Ledger: n.ledger, Queue: n.leafQueue, Finalizer: n.final, OnLeaves: n.onApplied,
		OnRecord: func(r *treaty.Record) {
			n.memory.RememberRecord(r)
			n.misbehaviour.CheckOrdered(r)
		},
		Log: n.log,
	})
	if err := n.restorePreparedEntries(); err != nil {
		return err
	}
	if err := n.openPacemaker(); err != nil {
		return err
	}
	orderTamper, _ := n.cfg.Tamper.(raftnet.Tamper)
	n.group, err = raftnet.Open(raftnet.Config{
		Self: string(n.cfg.Nation), Members: members, Host: n.host, Logs: n.logs, Stable: n.logs, Snapshots: snapshots,
		Applier: n.order, Log: n.log, Timing: n.cfg.Timing, OnFatal: n.fail,
		Net: n.cfg.Net, Certified: certified.Position, Accept: certified.Accept, Tamper: orderTamper,
		View: n.pacemaker.View(), OtherView: n.pacemaker.NoteLagging,
	})
	if err != nil {
		return err
	}
	n.group.WatchLeader(func(id string, _ bool) { n.final.Led(treaty.Nation(id)) })
	n.onClose("order", func() error { return n.group.Close() })
	return nil
}

func (n *Member) openPacemaker() (err error) {
	n.pacemaker, err = pacemaker.New(pacemaker.Config{
		Net: n.cfg.Net, Nation: n.cfg.Nation, Signer: n.signer, Stable: n.logs, Pool: n.pool, Ledger: n.ledger,
		Raft: func() *raftnet.Group { return n.group }, Lags: n.final.Lags, Connected: n.mesh.Connected,
		Backlog:   n.backlogAge,
		Send:      func(to treaty.Nation, msg []byte) { n.send(to, peer.Votes, msg) },
		Violation: n.violation, DiskSlowsLeader: n.diskSlowsLeader, BackupMode: n.backup != nil, Entered: func() {
			n.requestRollback("a view begins")
		},
		Record: n.cfg.Complain, Finality: n.cfg.Progress, Silence: 2 * n.cfg.Timing.Heartbeat, Tenure: n.cfg.Tenure,
		ForwardAfter: author.ForwardAfter, Entries: n.cfg.TenureEntries, Log: n.log,
		Complaints: n.metrics.complaints, Deposed: n.metrics.deposed, TenureSeconds: n.metrics.tenure,
	})
	return err
}

// floor returns the certified Raft index. No entry up to it is ever truncated.
func (n *Member) floor() uint64 {
	index, _ := order.Snapshot{Ledger: n.ledger}.Position()
	return index
}

func (n *Member) openPipeline() error {
	judge, err := attribution.New(attribution.Config{Net: n.cfg.Net})
	if err != nil {
		return err
	}
	lastSeal, lastWindow, err := n.lastSeal()
	if err != nil {
		return err
	}
	sealer, err := seal.New(seal.Config{
		Accord: n.cfg.Net.Digest, Nation: n.cfg.Nation, Policy: n.cfg.Net.Accord.Policy, Last: lastWindow,
	})
	if err != nil {
		return err
	}
	n.pipeline, err = judging.New(judging.Config{
		Net: n.cfg.Net, Nation: n.cfg.Nation, Clock: n.cfg.Clock.Now, Until: n.cfg.Clock.Until, Judge: judge,
		Shared: n.cfg.Shared,
		Store:  n.store, Ledger: n.ledger, Tally: n.Tally, Leaves: n.leafQueue.Leaves(), Submit: n.submit,
		Reveal: func(raw []byte) {
			n.send("", peer.Evidence, raw)
		}, Fetch: n.fetchBatch, BackupNodeWaits: n.memory.BackupNodeWaits, Sealed: n.cfg.Sealed,
		LastSeal: lastSeal, Review: n.cfg.Review, ClosedBeside: n.cfg.ClosedBeside, Beside: n.cfg.Beside,
		HandedOver: n.cfg.HandedOver, Ask: n.fetchByDigest, Stagger: n.cfg.Stagger, Registerer: n.cfg.Registry,
		Log: n.log, Behind: n.behindSinceStart, Waited: n.waited,
	}, sealer)
	return err
}

// lastSeal returns this nation's latest seal, from the ledger or the outbox.
func (n *Member) lastSeal() (id treaty.Hash, w treaty.Window, err error) {
	n.Tally(func(live *tally.State) {
		id, w, _ = live.LastSeal(n.cfg.Nation)
	})
	for r, err := range n.store.Outbox() {
		if err != nil {
			return id, w, err
		}
		if r.Seal != nil && r.Seal.Window > w {
			id, w = r.ID, r.Seal.Window
		}
	}
	// Never seal a window again, even if the tally refused its seal: two seals of one window are misbehaviour.
	return id, max(w, n.store.Sealed()), nil
}
