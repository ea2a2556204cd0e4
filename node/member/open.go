package member

import (
	"context"
	"fmt"
	"log/slog"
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
	"truceline/node/member/internal/doublesign"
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

// This file holds the steps of New, in their order. If a component must call another that opens later, it gets a
// closure, because the other component does not exist yet.

// openStore opens the Pebble database.
func (n *Member) openStore() (err error) {
	n.db, err = n.cfg.openStore(n.storeFailure, n.log)
	if err != nil {
		return err
	}
	n.closers.add("store", func() error { return n.storeFailure.Close(n.db) })
	n.disk = &diskMonitor{
		db: n.db, quorum: n.cfg.Net.Q, syncSeconds: n.metrics.sync, log: n.log,
		fastPeers: func(limit time.Duration, since time.Time) int { return n.group.Quick(limit, since) },
	}
	return nil
}

// openBackup loads backup mode, and enters it if the store may be stale.
func (n *Member) openBackup() (err error) {
	n.instance = n.cfg.Instance
	if n.instance == (Instance{}) {
		n.instance = NewInstance()
	}
	n.memory = doublesign.New()
	n.backup, err = backupCheck{
		db: n.db, fs: n.cfg.FS, dir: n.cfg.Dir, fromBackup: n.cfg.FromBackup, voteAnyway: n.cfg.VoteAnyway,
		hostile: n.cfg.Tamper != nil, log: n.log,
	}.run()
	if err != nil {
		return err
	}
	if n.backup != nil {
		n.leafQueue.Disable()
		n.metrics.backup.Set(1)
		n.log.Error("BACKUP MODE: this node signs nothing until the network has passed everything it may have signed",
			slog.String("reason", n.backup.Reason))
	}
	return nil
}

// openEvidence opens the store of batches and of this nation's own records.
func (n *Member) openEvidence() (err error) {
	n.store, err = evidence.Open(evidence.Config{
		DB: n.db, Net: n.cfg.Net, Nation: n.cfg.Nation, Log: n.log,
		Case: func(incident treaty.Hash) treaty.Hash { return caseOf(n.ledger, incident) },
	})
	return err
}

// caseOf returns the first incident of the case (an incident with its amendments) to which the given incident belongs.
// If the tally no longer has the given incident, caseOf returns that incident's id unchanged.
func caseOf(l *ledger.Ledger, incident treaty.Hash) (first treaty.Hash) {
	first = incident
	tallyledger.Read(l, func(live *tally.State) {
		if v, ok := live.Incident(incident); ok {
			first = v.First
		}
	})
	return first
}

// openLedger opens the ledger, and the entries that were saved during rollbacks.
func (n *Member) openLedger() (err error) {
	n.abandoned, err = order.OpenAbandoned(n.db)
	if err != nil {
		return err
	}
	n.ledger, err = n.cfg.openLedger(n.db, n.storeFailure, n.log)
	if err != nil {
		return err
	}
	n.waiters = &finalWaiters{ledger: n.ledger, awaited: map[treaty.Hash]*awaitedRecord{}}
	return nil
}

// openAuthor creates the pool, and the components that sign and send this nation's records.
func (n *Member) openAuthor() (err error) {
	n.signer, err = treaty.NewSigner(n.cfg.Net, n.cfg.Nation, n.keys.watch(treaty.RoleTreaty, n.cfg.Keys.Treaty))
	if err != nil {
		return err
	}
	n.pool = pool.New(n.cfg.Net)
	syncPool(n.ledger, n.cfg.Net, n.pool, n.pool.Applied)
	n.progress = &progress{ledger: n.ledger, pool: n.pool, stalledSeconds: n.metrics.stalled}
	n.relay = author.NewRelay(n.cfg.Net, n.cfg.Nation, n.pool,
		func(to treaty.Nation) peer.QueueState { return n.mesh.Queue(to, peer.Records) }, // the mesh opens later
		func(to treaty.Nation, raw []byte) { n.sender.send(to, peer.Records, raw) })
	readTally := n.Tally
	if n.cfg.Tamper != nil { // a hostile node may exceed its allowance
		readTally = nil
	}
	n.author = author.New(author.Config{
		Net: n.cfg.Net, Signer: n.signer, Store: n.store, Pool: n.pool, Clock: n.cfg.Clock.Now,
		Tally: readTally, FinalTime: n.ledger.FinalLedgerTime,
		Send: n.relay.SendOwn, IsFinal: n.IsFinal, Log: n.log,
		Displaced:      func(seq uint64) error { return n.signing.displaced(seq) }, // the guard opens later
		ObserveLatency: func(d time.Duration) { n.metrics.lag.Observe(d.Seconds()) },
	})
	n.misbehaviour = misbehaviour.New(misbehaviour.Config{
		Net: n.cfg.Net, Nation: n.cfg.Nation, Ledger: n.ledger, Pool: n.pool, Submit: n.author.Submit,
		Stagger: n.cfg.Stagger, Log: n.log,
	})
	return nil
}

// openFinalizer loads this node's stored votes.
func (n *Member) openFinalizer() (err error) {
	connected := func() []treaty.Nation { return n.mesh.Connected() } // the mesh opens later
	call := func(ctx context.Context, k treaty.Nation, m peer.Method, req []byte) ([]byte, error) {
		return n.mesh.Call(ctx, k, m, req)
	}
	n.catchUp = &catchUpSource{
		net: n.cfg.Net, ledger: n.ledger, abandoned: n.abandoned, hasArchive: n.cfg.Archive != nil,
		clock: n.cfg.Clock, started: n.started, log: n.log,
		fetcher: &fetcher{net: n.cfg.Net, maxBytes: maxFetchBytes, step: fetchStep, peers: connected, call: call},
		snapshots: &snapshot.Client{
			F: n.cfg.Net.F, Peers: func() []treaty.Nation { return n.mesh.Serving(peer.MethodSnapshot) },
			Call: func(ctx context.Context, k treaty.Nation, req []byte) ([]byte, error) {
				return call(ctx, k, peer.MethodSnapshot, req)
			},
		},
	}
	n.final, err = finalize.New(finalize.Config{
		Net: n.cfg.Net, Nation: n.cfg.Nation, Signer: n.signer,
		Cosign: n.keys.watch(treaty.RoleCosign, n.cfg.Keys.Cosign), DB: n.db,
		Ledger: n.ledger, Pool: n.pool, FetchSnapshot: n.catchUp.fetchSnapshot, Send: n.sender.sendVote,
		Equivocated: n.misbehaviour.NoteVotes, Fetch: n.catchUp.fetchEntries, Aside: n.abandoned.Has,
		Settled: n.onCertified, Cosigned: n.onCosigned, Published: n.cfg.Published,
		Fatal: n.fatal.raise, Heard: n.memory.RememberStatement, BackupMode: n.backup != nil,
		Prepared: n.abandoned.NotePrepared, Contradicted: n.contradicted,
		Timeout: n.cfg.RoundTimeout, Inclusion: n.cfg.Inclusion, CatchUp: n.cfg.CatchUp, Log: n.log,

		Violation: func(from treaty.Nation, reason string) { n.mesh.Violation(from, reason) },
		Connected: func(k treaty.Nation) bool { return slices.Contains(connected(), k) },
		CaughtUp:  func(from, to, index uint64, beyond bool) { n.rollbacker.caughtUp(from, to, index, beyond) },
		Forked:    func(view uint64) { n.pacemaker.NoteFork(view) },
	})
	if err != nil {
		return err
	}
	n.backlog = &backlogMonitor{
		net: n.cfg.Net, ledger: n.ledger, pool: n.pool, started: n.started, enquire: n.final.Enquire,
	}
	return nil
}

// onCertified notifies the other components of a new certificate. The finalizer calls it.
func (n *Member) onCertified(c treaty.Checkpoint) {
	n.metrics.height.Set(float64(n.final.Machine().Height()))
	n.metrics.final.Set(float64(c.Size))
	if err := n.abandoned.Prune(n.ledger.Certified().Height); err != nil {
		n.fatal.raise(fmt.Errorf("prune abandoned entries: %w", err))
	}
	n.pipeline.Wake()
}

// onCosigned notifies the other components of a new cosigned checkpoint. The finalizer calls it.
func (n *Member) onCosigned(size uint64) {
	n.metrics.cosigned.Set(float64(size))
	n.progress.advanced(time.Now())
	n.waiters.onCosigned(size)
	n.author.NotifyFinal()
	n.cfg.Cosigned(size)
}

// openPeers opens the libp2p host and the mesh, which delivers no message until Run starts it.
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
	n.closers.add("host", n.host.Close)
	addresses := addressFile{fs: n.cfg.FS, dir: n.cfg.Dir, log: n.log}
	n.mesh, err = peer.New(peer.Config{
		Host: n.host, Net: n.cfg.Net, Nation: n.cfg.Nation, Peers: n.cfg.Peers,
		Handler: func(from treaty.Nation, c peer.Class, msg []byte) { n.dispatcher.receive(from, c, msg) },
		Clock:   n.cfg.Clock.Now, Registerer: n.cfg.Registry, Log: n.log,
		Addresses: addresses.load(), SaveAddresses: addresses.save,
	})
	if err != nil {
		return err
	}
	n.sender.mesh = n.mesh
	n.peers = &Peers{net: n.cfg.Net, mesh: n.mesh, lags: n.final.Lags}
	n.signing = &signingGuard{
		net: n.cfg.Net, nation: n.cfg.Nation, instance: n.instance, hostile: n.cfg.Tamper != nil, backup: n.backup,
		db: n.db, store: n.store, ledger: n.ledger, final: n.final, mesh: n.mesh, log: n.log,
		allowed: make(chan struct{}),
	}
	return nil
}

// openOrder opens the Raft log, and joins the Raft group in the stored view.
func (n *Member) openOrder() error {
	certified := order.Snapshot{Net: n.cfg.Net, Ledger: n.ledger}
	var err error
	n.logs, err = raftlog.Open(raftlog.Config{
		DB: n.db, Floor: func() uint64 { return certifiedIndex(n.ledger) },
		OnTruncate: func(uint64) error { // raftnet never truncates applied entries
			n.abandoned.SetLogged(nil)
			return nil
		},
		OnFatal: n.fatal.raise,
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
		OnDiverged: func(uint64) { n.rollbacks.request("a certificate contradicts this node's Raft log") },
	})
	if err != nil {
		return err
	}
	// Wipe a Raft log that cannot continue from the last certificate, as after a repair that has removed the ledger.
	if _, err := n.logs.Align(certified.Position()); err != nil {
		return err
	}
	n.applier = order.NewApplier(n.running, order.Config{
		Net: n.cfg.Net, Pool: n.pool, Ledger: n.ledger, Queue: n.leafQueue, Finalizer: n.final,
		OnLeaves: n.waiters.onApplied,
		OnRecord: func(r *treaty.Record) {
			n.memory.RememberRecord(r)
			n.misbehaviour.CheckOrdered(r)
		},
		Log: n.log,
	})
	if err := restorePreparedEntries(n.final, n.logs, n.applier, n.ledger, n.abandoned); err != nil {
		return err
	}
	if err := n.openPacemaker(); err != nil {
		return err
	}
	orderTamper, _ := n.cfg.Tamper.(raftnet.Tamper)
	n.group, err = raftnet.Open(raftnet.Config{
		Self: string(n.cfg.Nation), Members: members, Host: n.host, Logs: n.logs, Stable: n.logs, Snapshots: snapshots,
		Applier: n.applier, Log: n.log, Timing: n.cfg.Timing, OnFatal: n.fatal.raise,
		Net: n.cfg.Net, Certified: certified.Position, Accept: certified.Accept, Tamper: orderTamper,
		View: n.pacemaker.View(), OtherView: n.pacemaker.NoteLagging,
	})
	if err != nil {
		return err
	}
	n.group.WatchLeader(func(id string, _ bool) { n.final.Led(treaty.Nation(id)) })
	n.closers.add("order", func() error { return n.group.Close() })
	return nil
}

// openPacemaker loads the stored view, which names the Raft leader.
func (n *Member) openPacemaker() (err error) {
	n.pacemaker, err = pacemaker.New(pacemaker.Config{
		Net: n.cfg.Net, Nation: n.cfg.Nation, Signer: n.signer, Stable: n.logs, Pool: n.pool, Ledger: n.ledger,
		Raft: func() *raftnet.Group { return n.group }, Lags: n.final.Lags, Connected: n.mesh.Connected,
		Backlog: n.backlog.age, Send: n.sender.sendVote, Violation: n.mesh.Violation,
		DiskSlowsLeader: n.disk.slowsLeader, BackupMode: n.backup != nil,
		Entered: func() { n.rollbacks.request("a view begins") },
		Record:  n.cfg.Complain, Finality: n.cfg.Progress, Silence: 2 * n.cfg.Timing.Heartbeat, Tenure: n.cfg.Tenure,
		ForwardAfter: author.ForwardAfter, Entries: n.cfg.TenureEntries, Log: n.log,
		Complaints: n.metrics.complaints, Deposed: n.metrics.deposed, TenureSeconds: n.metrics.tenure,
	})
	return err
}

// openPipeline creates the pipeline that seals this nation's detections and judges events.
func (n *Member) openPipeline() error {
	judge, err := attribution.New(attribution.Config{Net: n.cfg.Net})
	if err != nil {
		return err
	}
	lastID, lastWindow, err := lastSeal(n.ledger, n.store, n.cfg.Nation)
	if err != nil {
		return err
	}
	sealer, err := seal.New(seal.Config{
		Accord: n.cfg.Net.Digest, Nation: n.cfg.Nation, Policy: n.cfg.Net.Accord.Policy, Last: lastWindow,
	})
	if err != nil {
		return err
	}
	submit := func(ctx context.Context, body treaty.Body) (*treaty.Record, error) {
		if n.cfg.Tamper != nil {
			body = n.cfg.Tamper.Author(body)
		}
		return n.Submit(ctx, body)
	}
	n.pipeline, err = judging.New(judging.Config{
		Net: n.cfg.Net, Nation: n.cfg.Nation, Clock: n.cfg.Clock.Now, Until: n.cfg.Clock.Until, Judge: judge,
		Shared: n.cfg.Shared,
		Store:  n.store, Ledger: n.ledger, Tally: n.Tally, Leaves: n.leafQueue.Leaves(), Submit: submit,
		Reveal: func(raw []byte) { n.sender.send("", peer.Evidence, raw) },
		Fetch:  n.peers.fetchBatch, BackupNodeWaits: n.memory.BackupNodeWaits, Sealed: n.cfg.Sealed,
		LastSeal: lastID, Review: n.cfg.Review, Revoked: n.cfg.Revoked,
		ClosedBeside: n.cfg.ClosedBeside, Adjacent: n.cfg.Adjacent,
		HandedOver: n.cfg.HandedOver, Ask: n.peers.fetchByDigest, Stagger: n.cfg.Stagger, Registerer: n.cfg.Registry,
		Log: n.log, Behind: n.signing.behindSinceStart, Waited: n.backlog.waited,
	}, sealer)
	return err
}

// connect creates the remaining components. They hold no resources of their own, and only use the components that are
// already open.
func (n *Member) connect() {
	cfg := &n.cfg
	server := &peerServer{
		net: cfg.Net, ledger: n.ledger, store: n.store, earlier: cfg.Earlier, tamper: cfg.Tamper,
		predecessor: n.pipeline.Predecessor,
	}
	server.register(n.mesh)
	w := &witness{
		memory: n.memory, ledger: n.ledger, inBackupMode: n.backup != nil, signingAllowed: n.signing.allowed,
		voted: n.final.Voted, wakePipeline: n.pipeline.Wake,
	}
	n.mesh.Handle(peer.MethodMemory, w.serve)
	n.verifier = &recordVerifier{
		net: cfg.Net, pool: n.pool, memory: n.memory, misbehaviour: n.misbehaviour, violation: n.mesh.Violation,
		log: n.log, arrivals: make(chan arrival, maxArrivals),
	}
	n.dispatcher = &dispatcher{
		running: n.running, tamper: cfg.Tamper, pacemaker: n.pacemaker, final: n.final, pipeline: n.pipeline,
		verifier: n.verifier,
	}
	n.proposer = &proposer{
		net: cfg.Net, clock: cfg.Clock, complain: cfg.Complain, tamper: cfg.Tamper, group: n.group, pool: n.pool,
		ledger: n.ledger, connected: n.mesh.Connected, backlogAge: n.backlog.age, log: n.log,
	}
	n.rollbacker = &rollbacker{
		net: cfg.Net, ledger: n.ledger, abandoned: n.abandoned, pool: n.pool, store: n.store, logs: n.logs,
		group: n.group, applier: n.applier, final: n.final, waiters: n.waiters,
		settleTimeout: cfg.Timing.Heartbeat / 3, resign: n.pacemaker.Resign, fail: n.fatal.raise, log: n.log,
		requests: n.rollbacks, contradicted: n.contradicted,
		replay: func(from, to uint64) error {
			leaves, err := n.pipeline.Entries(from, to)
			n.leafQueue.PushBacklog(leaves)
			return err
		},
	}
	n.backfill = &backfillWorker{
		ledger: n.ledger, peers: n.peers, fs: cfg.FS, dir: cfg.Dir, cosigned: cfg.Cosigned, published: cfg.Published,
	}
	n.maintainer = &maintainer{
		started: n.started, keepEntries: cfg.KeepEntries, group: n.group, logs: n.logs, ledger: n.ledger,
		progress: n.progress, rollbacks: n.rollbacks, fail: n.fatal.raise, isLeader: n.metrics.leader,
	}
	n.reporter = &statusReporter{
		net: cfg.Net, nation: cfg.Nation, ledger: n.ledger, pool: n.pool, final: n.final, group: n.group, logs: n.logs,
		started:   n.started,
		pacemaker: n.pacemaker, pipeline: n.pipeline, mesh: n.mesh, memory: n.memory, signing: n.signing,
		progress: n.progress, keys: n.keys, disk: &n.disk.latency, backfill: n.backfill, runsTwice: n.metrics.twice,
	}
}
