package sim

import (
	"cmp"
	"context"
	"log/slog"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/consensus/raftnet"
	"truceline/internal/postquantum"
	"truceline/internal/postquantum/pqtest"
	"truceline/node"
	"truceline/node/judging"
	"truceline/node/judging/search"
	"truceline/node/member"
	"truceline/sensorio"
	"truceline/testnet/scenario"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Options configures a World. The zero value is four nations, 20 ms apart, under the accord of the scenario "breach".
type Options struct {
	Nations int
	// Seed seeds the World's random choices. New logs it.
	Seed uint64
	// OneWay is the one-way delay of a packet. The default is 20 ms.
	OneWay time.Duration
	// Bandwidth maps a nation's index to its link's capacity in bits per second, in each direction. The default is 100
	// Mbit/s.
	Bandwidth map[int]int
	// addresses, if not nil, returns nation i's addresses. The default is TCP, which real nodes prefer. With a
	// Bandwidth it is QUIC, because only its simulated links drop packets when their queue is full.
	addresses func(i int) []string
	// `model` replaces the judge, unless it is nil.
	model search.Model
	// Scenario names the built-in scenario that supplies the accord and the events. The default is "breach".
	Scenario string
	// Accord, if not nil, modifies the scenario's accord.
	Accord func(*treaty.Accord)
	// Offset maps a nation's index to the error of its sensor clock.
	Offset map[int]time.Duration
	// Hostile maps each hostile nation's index to the constructor of its adversary. The adversary is created once, and
	// survives the node's restarts. The final checks apply only to the other nations.
	Hostile map[int]func(*World, int) node.Tamper
	// Clock is the sensor clock of all nodes. The default is virtual time. If Clock is set, Offset is ignored.
	Clock *sensorio.Clock
	// KeepEntries sets node.Config.KeepEntries.
	KeepEntries uint64
	// Archive gives every node an archive, to which seals move as early as the accord's horizon allows.
	Archive bool
	// MemTable is the size of Pebble's write buffer. The default, 64 KiB, is small so that flushes and compactions
	// happen.
	MemTable int64
	// Timing holds Raft's timeouts. The default replaces a leader within two seconds, so that short faults change the
	// view. Long runs use raftnet.DefaultTiming, which sends a third as many heartbeats.
	Timing raftnet.Timing
	// SteadyPower gives the nodes disks that cannot lose power, and therefore do not copy a file at every sync.
	SteadyPower bool
	// LargeNetwork sets judging.SharedWork.LargeNetwork.
	LargeNetwork bool
	// Fixture supplies the accord and all keys. If it is nil, New founds a network of Nations members.
	Fixture *treatytest.Fixture
	// Config, if not nil, modifies the configuration of nation i's node at each start.
	Config func(i int, cfg *node.Config)
}

// World is a simulated network with the means to inject faults. Only the main goroutine of its synctest bubble may call
// its methods, unless a method states otherwise.
type World struct {
	t    testing.TB
	opts Options
	rng  *rand.Rand
	wire *wire

	shared judging.SharedWork // all nodes see the same evidence, so each search runs only once

	Net      *treaty.Network
	Scenario *scenario.Scenario
	keys     map[treaty.Nation]treatytest.Keys
	seats    []*seat
	log      *journal
	votes    *voteAudit
	// playing counts the goroutines that post sensor reports.
	playing sync.WaitGroup
	// filterReports, if not nil, drops or alters the reports of nation i's sensors.
	filterReports func(i int, items []scenario.Timed) []scenario.Timed

	// `unload` stops the nodes if simulated computers run them, as they do when one accord succeeds another. It is
	// otherwise nil. Close calls it.
	unload func()

	closed    bool
	finalSize uint64 // the ledger's size, set by End
	// `convicted` holds the misbehaviour that the ledger proves of each nation. World.End sets it.
	convicted map[treaty.Nation][]treaty.MisbehaviourKind

	mu    sync.Mutex
	acked []treaty.Hash // records that a node acknowledged while it had power
}

// seat holds one nation's disk, and its node while the node runs.
type seat struct {
	i      int
	nation treaty.Nation

	mu        sync.Mutex // guards the next three fields; held only briefly
	disk      *disk
	node      *node.Node // nil while the node is down
	powerLost bool       // the power has failed, so the node's further actions have no effect

	stop context.CancelFunc
	done chan error

	tamper node.Tamper // nil for an honest nation

	newDisk bool // the disk was replaced, so the node may reopen to enter and leave backup mode

	nextConfig func(*node.Config) // if not nil, modifies the configuration of the next start only
}

// New returns a World whose nodes are all down. Call End or Close before the synctest bubble ends.
func New(t testing.TB, o Options) *World {
	if o.Fixture != nil {
		o.Nations = o.Fixture.Net.N
	}
	if o.Nations == 0 {
		o.Nations = 4
	}
	if o.OneWay == 0 {
		o.OneWay = 20 * time.Millisecond
	}
	if o.Scenario == "" {
		o.Scenario = "breach"
	}
	if o.MemTable == 0 {
		o.MemTable = 64 << 10
	}
	if o.addresses == nil {
		if o.addresses = onlyTCP; len(o.Bandwidth) > 0 {
			o.addresses = onlyQUIC
		}
	}
	w := &World{
		t: t, opts: o, rng: rand.New(rand.NewPCG(o.Seed, 1)), wire: newWire(o.Nations+1, o.OneWay),
		keys: treatytest.New(o.Nations).Keys, log: &journal{},
	}
	w.shared.LargeNetwork, w.shared.Model = o.LargeNetwork, o.model
	t.Logf("seed %d", o.Seed)
	if o.Fixture != nil {
		w.Net, w.keys = o.Fixture.Net, o.Fixture.Keys
	} else {
		w.found()
	}
	w.votes = newVoteAudit(w.Net)
	for i, k := range w.Net.Nations() {
		s := &seat{i: i, nation: k}
		newFS := vfs.NewCrashableMem
		if o.SteadyPower {
			newFS = vfs.NewMem
		}
		s.disk = w.disk(s, newFS())
		w.seats = append(w.seats, s)
	}
	for i, make := range o.Hostile {
		w.seats[i].tamper = make(w, i)
	}
	t.Cleanup(func() { // a failed test must not leave nodes running in its bubble
		if !w.closed {
			w.Close()
		}
	})
	return w
}

// found creates the scenario's accord for the nations of package treatytest.
func (w *World) found() {
	s, err := scenario.Builtin(w.opts.Scenario)
	if err != nil {
		w.t.Fatal(err)
	}
	accord, err := s.Accord(treatytest.Accord(w.opts.Nations, nil).Members, treatytest.Founded)
	if err == nil {
		if w.opts.Accord != nil {
			w.opts.Accord(accord)
		}
		w.Net, err = treaty.NewNetwork(accord)
	}
	if err != nil {
		w.t.Fatal(err)
	}
	w.Scenario = s
}

func (w *World) disk(s *seat, mem *vfs.MemFS) *disk {
	rng := rand.New(rand.NewPCG(w.rng.Uint64(), 2))
	return newDisk(mem, rng, func() {
		w.wire.cutPower(s.i)
		s.mu.Lock()
		s.powerLost = true
		s.mu.Unlock()
	})
}

// archiveDir is the root of a node's archive. The disk's root directory is used because it exists even on an empty
// disk.
const archiveDir = "/"

// timing holds the simulator's Raft timeouts. A failed leader is detected after one to two seconds.
var timing = raftnet.Timing{
	Heartbeat: time.Second, Election: time.Second, Lease: 500 * time.Millisecond,
	Commit: raftnet.DefaultTiming().Commit,
}

// powerOn restores the power of a nation's machine.
func (w *World) powerOn(s *seat) {
	s.mu.Lock()
	s.powerLost = false
	s.mu.Unlock()
	w.wire.set(func() { w.wire.unpowered[s.i] = false })
}

// config returns the configuration for the next start of a nation's node.
func (w *World) config(s *seat) (node.Config, error) {
	peers, plug := map[treaty.Nation][]string{}, w.wire.plugTCP(s.i, w.opts.Bandwidth[s.i])
	for _, s := range w.seats {
		peers[s.nation] = w.opts.addresses(s.i)
	}
	clock, err := sensorio.NewClock(time.Now(), treaty.TimeOf(time.Now()).Add(w.opts.Offset[s.i]), 1)
	if err != nil {
		return node.Config{}, err
	}
	ks := w.keys[s.nation]
	cfg := node.Config{
		Settings: member.Settings{
			Dir: "/data", FS: s.disk.fs(), Net: w.Net, Nation: s.nation,
			Keys:   node.Keys{Treaty: ks.Treaty, Cosign: ks.Cosign, Node: ks.Node},
			Listen: peers[s.nation], Peers: peers, HostOptions: plug, Timing: cmp.Or(w.opts.Timing, timing),
			KeepEntries: w.opts.KeepEntries, Shared: &w.shared, CacheBytes: 1 << 20,
			MemTableBytes: w.opts.MemTable,
			Log:           slog.New(slog.NewTextHandler(w.log, &slog.HandlerOptions{Level: slog.LevelInfo})),
		},
		Clock: cmp.Or(w.opts.Clock, clock), Tamper: s.tamper,
	}
	if !slices.Contains(postquantum.Lacking(w.Net.Accord), s.nation) {
		cfg.Keys.PostQuantum = pqtest.Key(w.Net, s.nation)
	}
	if w.opts.Archive {
		cfg.ArchiveDir, cfg.KeepSeals = archiveDir, time.Nanosecond
	}
	if w.opts.Config != nil {
		w.opts.Config(s.i, &cfg)
	}
	if s.nextConfig != nil {
		s.nextConfig(&cfg)
		s.nextConfig = nil
	}
	w.votes.watch(&cfg, s.lostPower)
	return cfg, nil
}

// Start starts the nodes of the nations with the given indexes. These nodes must be down.
func (w *World) Start(is ...int) {
	w.t.Helper()
	for _, i := range is {
		s := w.seats[i]
		if s.node != nil {
			w.t.Fatalf("%s runs already", s.nation)
		}
		w.powerOn(s)
		cfg, err := w.config(s)
		if err != nil {
			w.t.Fatal(err)
		}
		n, err := node.New(cfg)
		if err != nil {
			w.t.Fatalf("start %s: %v", s.nation, err)
		}
		ctx, stop := context.WithCancel(context.Background())
		done := make(chan error, 1)
		s.mu.Lock()
		s.node, s.stop, s.done = n, stop, done
		s.mu.Unlock()
		go func() { done <- n.Run(ctx) }()
	}
}

// StartAll starts every nation that is down.
func (w *World) StartAll() {
	w.t.Helper()
	for i, s := range w.seats {
		if s.node == nil {
			w.Start(i)
		}
	}
}

// Stop cleanly shuts down the nodes of the nations with the given indexes.
func (w *World) Stop(is ...int) {
	w.t.Helper()
	for _, i := range is {
		s := w.seats[i]
		n := s.node
		if n == nil {
			continue
		}
		s.stop()
		if err := <-s.done; err != nil && !s.lostPower() {
			w.t.Errorf("%s: %v", s.nation, err)
		}
		s.mu.Lock()
		s.node = nil
		s.mu.Unlock()
	}
}

// current returns the nation's node, even if it has lost its power, or nil if the node is down.
func (s *seat) current() *node.Node {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.node
}

func (s *seat) lostPower() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.powerLost
}

// Leader returns the index of the first nation whose node considers itself the Raft leader, or -1 if there is none.
func (w *World) Leader() int {
	for _, s := range w.seats {
		if s.node == nil {
			continue
		}
		if v := s.node.Network().Node; v.Leader == string(s.nation) {
			return s.i
		}
	}
	return -1
}

// Wait advances virtual time until `holds` returns true. If that takes longer than `limit`, it fails the test with the
// description `what`.
func (w *World) Wait(what string, limit time.Duration, holds func() bool) {
	w.t.Helper()
	for end := time.Now().Add(limit); !holds(); time.Sleep(100 * time.Millisecond) {
		if time.Now().After(end) {
			w.dump()
			w.t.Fatalf("timed out after %s, waiting for: %s", limit, what)
		}
	}
}
