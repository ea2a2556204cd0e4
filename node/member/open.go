package member

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/cockroachdb/errors/oserror"
	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"
	"github.com/hashicorp/raft"

	"truceline/attribution"
	"truceline/consensus/ledger"
	"truceline/consensus/raftlog"
	"truceline/consensus/raftnet"
	"truceline/consensus/tally"
	"truceline/node/evidence"
	"truceline/node/finalize"
	"truceline/node/judging"
	"truceline/node/peer"
	"truceline/node/pool"
	"truceline/sensorio/seal"
	"truceline/treaty"
)

// StoreFormat is the Pebble format of all releases. Pebble never lowers a store's format, so a newer one here would
// keep operators from going back to an earlier release.
const StoreFormat = pebble.FormatValueSeparation

func (n *Member) openStore() error {
	opts := &pebble.Options{
		FS: n.cfg.FS, MemTableSize: uint64(n.cfg.MemTableBytes), L0CompactionThreshold: 4,
		MemTableStopWritesThreshold: 4, Logger: pebbleLog{n}, EventListener: n.pebbleEvents(),
		FormatMajorVersion: StoreFormat,
	}
	// Pebble takes its write buffers, the full one and the next, out of the cache
	cache := pebble.NewCache(n.cfg.CacheBytes + 2*n.cfg.MemTableBytes)
	defer cache.Unref()
	opts.Cache = cache
	for i := range opts.Levels { // before it calls a breach, a node looks for each of its detections, and finds none
		opts.Levels[i].FilterPolicy = bloom.FilterPolicy(10)
	}
	opts.EnsureDefaults()
	there, err := founded(n.cfg.FS, n.cfg.Dir)
	if err != nil {
		return fmt.Errorf("%w: run truceline node fsck --dir D --repair", err)
	}
	opts.ErrorIfNotExists = there
	store := n.cfg.FS.PathJoin(n.cfg.Dir, storeName)
	if !there {
		if err := n.cfg.FS.Remove(n.cfg.FS.PathJoin(store, firstMarker)); err != nil && !oserror.IsNotExist(err) {
			return err
		}
	}
	db, err := pebble.Open(store, opts)
	if full(err) {
		return &storeError{err.Error()}
	}
	if err != nil {
		return fmt.Errorf("%w (is another process using this folder? If not: "+
			"truceline node fsck --dir D lists the damage, and --repair repairs it)", err)
	}
	n.db = db
	n.onClose("store", db.Close)
	return nil
}

func (n *Member) openEvidence() (err error) {
	n.store, err = evidence.Open(evidence.Config{
		DB: n.db, Net: n.cfg.Net, Nation: n.cfg.Nation, Log: n.log,
		Case: n.caseOf,
	})
	return err
}

// caseOf is the first incident of the case that an incident belongs to, as far as the tally remembers.
func (n *Member) caseOf(incident treaty.Hash) (first treaty.Hash) {
	first = incident
	n.ledger.With(func(live ledger.Machine, _ uint64) {
		if v, ok := live.(tallyMachine).Incident(incident); ok {
			first = v.First
		}
	})
	return first
}

func (n *Member) openLedger() (err error) {
	if n.abandoned, err = openAbandonedEntries(n.db); err != nil {
		return err
	}
	cfg := ledgerConfig(n.db, n.cfg.Net, n.log)
	cfg.MaxTentative = n.cfg.MaxTentative
	n.ledger, err = ledger.Open(cfg)
	return err
}

func ledgerConfig(db *pebble.DB, net *treaty.Network, log *slog.Logger) ledger.Config {
	return ledger.Config{
		DB: db, Net: net, Log: log,
		New: func() ledger.Machine { return tallyMachine{tally.New(net)} },
		Load: func(b []byte) (ledger.Machine, error) {
			s, err := tally.Decode(net, b)
			if err != nil {
				return nil, err
			}
			return tallyMachine{s}, nil
		},
	}
}

func (n *Member) openAuthor() error {
	signer, err := treaty.NewSigner(n.cfg.Net, n.cfg.Nation, n.keys.watch(treaty.RoleTreaty, n.cfg.Keys.Treaty))
	if err != nil {
		return err
	}
	n.pool = pool.New(n.cfg.Net)
	n.syncPool(n.pool.Applied)
	n.relay = newRelay(n.cfg.Net, n.cfg.Nation, n.pool,
		func(to treaty.Nation) peer.QueueState { return n.mesh.Queue(to, peer.Records) }, // the mesh opens later
		func(to treaty.Nation, raw []byte) { n.send(to, peer.Records, raw) })
	n.author = newAuthor(n.cfg.Net, signer, n.store, n.pool, n.cfg.Clock.Now, n.relay.sendOwn,
		func(id treaty.Hash) bool {
			i, _, ok := n.ledger.Find(id)
			return ok && i < n.ledger.CosignedSize()
		}, n.log)
	n.author.took = func(d time.Duration) { n.metrics.lag.Observe(d.Seconds()) }
	n.misbehaviour = newMisbehaviourReporter(misbehaviourConfig{
		Net: n.cfg.Net, Nation: n.cfg.Nation, Ledger: n.ledger, Pool: n.pool, Submit: n.author.Submit,
		Stagger: n.cfg.Stagger, Log: n.log,
	})
	return nil
}

// syncPool tells the pool how far every nation's records are in the ledger.
func (n *Member) syncPool(set func(treaty.Nation, uint64)) {
	n.ledger.With(func(live ledger.Machine, _ uint64) {
		for _, k := range n.cfg.Net.Nations() {
			set(k, live.(tallyMachine).LastSeq(k))
		}
	})
}

func (n *Member) openFinalizer() (err error) {
	n.fetch = &fetcher{
		net: n.cfg.Net, room: maxFetchBytes, peers: func() []treaty.Nation { return n.mesh.Connected() },
		// the mesh opens later
		call: func(ctx context.Context, k treaty.Nation, m peer.Method, req []byte) ([]byte, error) {
			return n.mesh.Call(ctx, k, m, req)
		},
	}
	n.final, err = finalize.New(finalize.Config{
		Net: n.cfg.Net, Nation: n.cfg.Nation, Signer: n.author.signer,
		Cosign: n.keys.watch(treaty.RoleCosign, n.cfg.Keys.Cosign), DB: n.db,
		Ledger: n.ledger, Pool: n.pool,
		Send:        func(to treaty.Nation, msg []byte) { n.send(to, peer.Votes, msg) },
		Equivocated: n.misbehaviour.noteVotes, Fetch: n.fetchLedger, Aside: n.abandoned.has, Violation: n.violation, CaughtUp: n.caughtUp, Contradicted: n.contradicted, Forked: func(view uint64) {
			n.pacemaker.forked.Store(view)
		}, Settled: n.settled, Cosigned: n.cosigned, Published: n.cfg.Published,
		Fatal: n.fail, Heard: n.memory.rememberStatement, Broken: n.backup != nil,
		Prepared: n.abandoned.prepare, Connected: func(k treaty.Nation) bool {
			return slices.Contains(n.mesh.Connected(), k)
		},
		Timeout: n.cfg.RoundTimeout, Inclusion: n.cfg.Inclusion, CatchUp: n.cfg.CatchUp, Log: n.log,
	})
	return err
}

func (n *Member) openOrder() error {
	var err error
	n.logs, err = raftlog.Open(raftlog.Config{
		DB: n.db, Floor: n.floor, OnTruncate: func(uint64) error { // never of what was applied (raftnet)
			n.abandoned.follows(nil)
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
		Certified: certified{n}, Configuration: func() raft.Configuration { return servers }, Log: n.logs,
		OnDiverged: func(uint64) { n.requestRollback("a certificate contradicts this node's Raft log") },
	})
	if err != nil {
		return err
	}
	if _, err := n.logs.Align(certified{n}.entry()); err != nil { // also where a repair has removed the ledger
		return err
	}
	n.order = &order{
		net: n.cfg.Net, pool: n.pool, ledger: n.ledger, leafQueue: n.leafQueue, final: n.final, onApplied: n.onApplied,
		seen: func(r *treaty.Record) {
			n.memory.rememberRecord(r)
			n.misbehaviour.ordered(r)
		}, log: n.log, running: n.running,
	}
	n.order.allowRestore()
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
		Net: n.cfg.Net, Certified: certified{n}.entry, Accept: certified{n}.Accept, Tamper: orderTamper,
		View: n.pacemaker.view(), OtherView: n.pacemaker.helpLater,
	})
	if err != nil {
		return err
	}
	n.group.WatchLeader(func(id string, _ bool) { n.final.Led(treaty.Nation(id)) })
	n.onClose("order", func() error { return n.group.Close() })
	return nil
}

func (n *Member) openPacemaker() (err error) {
	n.pacemaker, err = newPacemaker(pacemakerConfig{
		Net: n.cfg.Net, Nation: n.cfg.Nation, Signer: n.author.signer, Stable: n.logs, Pool: n.pool, Ledger: n.ledger,
		Order: func() *raftnet.Group { return n.group }, Lags: n.final.Lags, Connected: n.mesh.Connected,
		Send:      func(to treaty.Nation, msg []byte) { n.send(to, peer.Votes, msg) },
		Violation: n.violation, DiskSlowsLeader: n.diskSlowsLeader, Barred: n.backup != nil, Entered: func() {
			n.requestRollback("a view begins")
		},
		Record: n.cfg.Complain, Finality: n.cfg.Progress, Silence: 2 * n.cfg.Timing.Heartbeat, Tenure: n.cfg.Tenure,
		Entries: n.cfg.TenureEntries, Metrics: n.metrics, Log: n.log,
	})
	return err
}

// floor is the order's certified index: nothing at or below it is ever truncated.
func (n *Member) floor() uint64 {
	index, _ := certified{n}.entry()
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
		Store:  n.store, Ledger: n.ledger, Tally: n.Tally, Leaves: n.leafQueue.queue, Submit: n.submit,
		Reveal: func(raw []byte) {
			n.send("", peer.Evidence, raw)
		}, Fetch: n.fetchBatch, BackupNodeWaits: n.memory.backupNodeWaits, Sealed: n.cfg.Sealed,
		LastSeal: lastSeal, Review: n.cfg.Review, ClosedBeside: n.cfg.ClosedBeside, Beside: n.cfg.Beside,
		HandedOver: n.cfg.HandedOver, Ask: n.ask, Stagger: n.cfg.Stagger, Registerer: n.cfg.Registry, Log: n.log,
		Behind: n.behindSinceStart,
	}, sealer)
	return err
}

// lastSeal finds this nation's latest seal: in the ledger, or still in its outbox.
func (n *Member) lastSeal() (id treaty.Hash, w treaty.Window, err error) {
	n.ledger.With(func(live ledger.Machine, _ uint64) {
		id, w, _ = live.(tallyMachine).LastSeal(n.cfg.Nation)
	})
	for r, err := range n.store.Outbox() {
		if err != nil {
			return id, w, err
		}
		if r.Seal != nil && r.Seal.Window > w {
			id, w = r.ID, r.Seal.Window
		}
	}
	// A window is sealed once, also when the tally refused its seal: two seals of one window are misbehaviour.
	return id, max(w, n.store.Sealed()), nil
}

// certified is what Raft sees as this node's snapshot: the last certificate.
type certified struct{ n *Member }

// Latest is the certified point.
func (c certified) Latest() (index, term uint64, data []byte, ok bool) {
	cert := c.n.ledger.Certified()
	if cert == nil {
		return 0, 0, nil, false
	}
	return cert.Checkpoint.Index, cert.Checkpoint.Term, treaty.Encode(cert), true
}

// entry is the last entry of the order that is certified, and its term; 0 at the start.
func (c certified) entry() (index, term uint64) {
	if cert := c.n.ledger.Certified(); cert != nil {
		return cert.Checkpoint.Index, cert.Checkpoint.Term
	}
	return 0, 0
}

// Accept checks a snapshot that a leader sends: it must be a certificate of exactly that place in the order.
func (c certified) Accept(index, term uint64, data []byte) error {
	cert, err := treaty.DecodeCertificate(data)
	if err != nil {
		return err
	}
	if cert.Checkpoint.Index != index || cert.Checkpoint.Term != term || cert.Step != treaty.StepCommit {
		return fmt.Errorf("%w: the snapshot is for index %d, its certificate for %d", treaty.ErrMalformed, index,
			cert.Checkpoint.Index)
	}
	return c.n.cfg.Net.VerifyCertificate(cert)
}
