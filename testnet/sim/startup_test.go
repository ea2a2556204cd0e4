package sim

import (
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"runtime"
	"testing"
	"testing/synctest"
	"time"

	"truceline/consensus/ledger"
	"truceline/consensus/raftlog"
	"truceline/internal/fullset"
	"truceline/internal/kv"
	"truceline/node"
	"truceline/node/evidence"
	"truceline/testnet/adversary"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

var (
	startupVerdicts = flag.Int("verdicts", 20, "TestStartup: verdicts in the shorter ledger")
	startupRecent   = flag.Bool("recent", false, "TestStartup: also measure ten times the verdicts within the horizon")
)

// history writes a ledger of breaches, with the batches that they cite, into a stopped node's store.
type history struct {
	t      testing.TB
	fix    *treatytest.Fixture
	db     kv.DB
	ledger *ledger.Ledger
	store  *evidence.Store
	seq    map[treaty.Nation]uint64
	prev   map[treaty.Nation]treaty.Hash
	height uint64
}

func (h *history) check(err error) {
	h.t.Helper()
	if err != nil {
		h.t.Fatal(err)
	}
}

func (h *history) order(k treaty.Nation, body treaty.Body) treaty.Hash {
	h.seq[k]++
	r, err := h.fix.Signers[k].SignRecord(h.seq[k], treaty.TimeOf(time.Now()), body)
	h.check(err)
	h.ledger.Apply(h.ledger.LastIndex()+1, 1, []*treaty.Record{r})
	return r.ID
}

// breach adds a shot that all nations seal and attest.
func (h *history) breach() {
	net, now := h.fix.Net, treaty.TimeOf(time.Now())
	window := treaty.WindowOf(now, net.Accord.Policy.Window()) - 1
	at := treaty.Position{LatE7: 48e7, LonE7: 37e7 + int64(window%100)*1e5}
	var refs []treaty.Ref
	for _, k := range net.Nations() {
		b := &treaty.Batch{Accord: net.Digest, Nation: k, Window: window, Salt: net.Digest}
		b.Detections = []treaty.Detection{{
			Sensor: "acoustic:1", Modality: treaty.ModalityAcoustic, Mode: treaty.ModeTest, Trust: treaty.TrustManual,
			Time: treaty.TimeQuantity{Value: now.Add(-time.Second), SigmaNs: 1000}, TimeSource: treaty.TimeGNSS,
			Pose: treaty.Pose{Position: at, SigmaMm: 1000}, Class: treaty.ClassShot, Confidence: 500_000,
			Arrival: &treaty.Arrival{Phase: treaty.PhaseUnknown},
		}}
		_, err := h.store.PutRevealed(treaty.Encode(b))
		h.check(err)
		h.prev[k] = h.order(k, &treaty.Seal{Window: window, Prev: h.prev[k], Count: 1, Digest: b.Digest()})
		refs = append(refs, treaty.Ref{Seal: h.prev[k]})
	}
	h.convict(net.Nations()[window%4], net.Nations(), at, treaty.NewCites(refs))
}

// convict adds an incident, and the voters' BREACH attestations to it.
func (h *history) convict(proposer treaty.Nation, voters []treaty.Nation, at treaty.Position, cites treaty.Cites) {
	now := treaty.TimeOf(time.Now())
	incident := h.order(proposer, &treaty.Incident{Time: now, Position: at, Class: treaty.ClassArtillery, Cites: cites})
	for _, k := range voters {
		h.order(k, &treaty.Attestation{Incident: incident, Assessment: treaty.Assessment{
			Finding: treaty.Breach, Party: "A", Clause: "1.2", Class: treaty.ClassArtillery, Time: now, Position: at,
			Covariance: treaty.Covariance{EE: 1e8, NN: 1e8}, Likelihood: 990_000, Confidence: treaty.ConfidenceModerate,
			Control: treaty.PartyOdds{A: treaty.Certain}, Contributors: voters, Resilience: 1, Cites: cites,
			Modalities: []treaty.Modality{treaty.ModalityAcoustic}, Method: "test",
		}})
	}
}

// finalize certifies and cosigns all ordered entries.
func (h *history) finalize() {
	h.height++
	net, c := h.fix.Net, h.ledger.Frontier()
	cert := &treaty.Certificate{Height: h.height, Step: treaty.StepCommit, Checkpoint: c}
	vote := treaty.Vote{Height: h.height, Step: treaty.StepCommit, Checkpoint: c, Prepared: treaty.HashOf(nil)}
	var cosignatures []*treaty.Cosignature
	for _, k := range net.Nations() {
		raw, err := h.fix.Signers[k].SignVote(vote)
		h.check(err)
		signed, err := treaty.ParseSigned(raw, treaty.MaxVote)
		h.check(err)
		cosignature, err := net.Cosign(k, h.fix.Keys[k].Cosign, c, uint64(time.Now().Unix()))
		h.check(err)
		cert.Sigs, cosignatures = append(cert.Sigs, treaty.VoteSigOf(signed, vote)), append(cosignatures, cosignature)
	}
	note, err := net.CheckpointNote(cosignatures)
	h.check(err)
	for _, stage := range []func(kv.Batch) (*ledger.Staged, error){
		func(b kv.Batch) (*ledger.Staged, error) { return h.ledger.Stage(b, cert) },
		func(b kv.Batch) (*ledger.Staged, error) { return h.ledger.SetCosigned(b, c.Size, note) },
	} {
		b := h.db.NewBatch()
		staged, err := stage(b)
		h.check(err)
		h.check(errors.Join(b.Commit(kv.Sync), b.Close()))
		staged.Done()
	}
}

// startupCost is a node's work in the first 10 s after its start.
type startupCost struct {
	allocations uint64
	processor   time.Duration
}

func (c startupCost) String() string {
	return fmt.Sprintf("%d allocations, %s of processor time", c.allocations, c.processor.Round(time.Millisecond))
}

func memoryStats() (m runtime.MemStats) {
	runtime.GC()
	runtime.GC() // the second collection empties the pools
	runtime.ReadMemStats(&m)
	return m
}

// restartCost measures the restart of a node whose ledger has old verdicts from over a day ago, and recent ones.
func restartCost(t *testing.T, old, recent int) (cost startupCost) {
	synctest.Test(t, func(t *testing.T) {
		// A node with a Tamper runs its pipeline without waiting for peers, so that it can be measured alone.
		fix := treatytest.New(4)
		w := New(t, Options{Fixture: fix, MemTable: 1 << 20, Hostile: map[int]func(*World, int) node.Tamper{
			0: func(*World, int) node.Tamper { return adversary.All{} },
		}})
		defer w.Close()
		h := &history{t: t, fix: fix, seq: map[treaty.Nation]uint64{}, prev: map[treaty.Nation]treaty.Hash{}}
		var err error
		h.db, err = kv.Open(w.seats[0].disk.mem, "/data/store")
		h.check(err)
		cfg := w.ledgerConfig(h.db)
		cfg.MarkEvery = 1 // else the cost would depend on where between two snapshots of the tally the ledger ends
		h.ledger, err = ledger.Open(cfg)
		h.check(err)
		h.store, err = evidence.Open(evidence.Config{
			DB: h.db, Net: w.Net, Nation: w.seats[0].nation, Log: slog.New(slog.DiscardHandler),
		})
		h.check(err)
		for _, verdicts := range []int{old, recent} {
			time.Sleep(25 * time.Hour)
			// The remarks advance ledger time. A large tally is stored less often than MarkEvery says, so there must be
			// enough of them for the ledger to store the pruned one.
			for range 5 + old/10 {
				for _, k := range fix.Net.Nations() {
					h.order(k, &treaty.Remark{Text: "A day has passed."})
				}
			}
			h.finalize()
			// A running node would have pruned the day before.
			_, err = h.store.Prune(treaty.WindowOf(treaty.TimeOf(time.Now()), fix.Net.Accord.Policy.Window()))
			h.check(err)
			for range verdicts {
				time.Sleep(4 * time.Second)
				h.breach()
			}
			if verdicts > 0 {
				h.finalize()
			}
		}
		logs, err := raftlog.Open(raftlog.Config{
			DB: h.db, Floor: func() uint64 { return 0 }, OnTruncate: func(uint64) error { return nil }, OnFatal: h.check,
		})
		h.check(err)
		h.check(errors.Join(logs.SetUint64([]byte("CurrentTerm"), 1), h.db.Close()))
		w.Start(0) // builds the observers' index
		time.Sleep(5 * time.Second)
		w.Stop(0)
		db, _, err := w.store(w.seats[0])
		h.check(err)
		// Compact now, or Pebble might compact the new history during the measurement.
		h.check(errors.Join(db.Compact(t.Context(), []byte{0}, []byte{0xff}, false), db.Close()))

		before, begin := memoryStats(), processorTime()
		w.Start(0)
		time.Sleep(10 * time.Second)
		cost.processor = processorTime() - begin
		running := memoryStats()
		if got := len(w.Verdicts(0)); got != min(old+recent, 500) { // one page
			t.Errorf("the node lists %d of %d verdicts", got, old+recent)
		}
		w.Stop(0)
		cost.allocations = running.Mallocs - before.Mallocs
	})
	return cost
}

// Would catch a start that reads every entry or verdict in the ledger. It counts
// allocations, which do not depend on the machine's load. With -v it prints the figures of BENCHMARKS.md.
func TestStartup(t *testing.T) {
	fullset.InCI(t)
	n := *startupVerdicts
	short, long := restartCost(t, 0, n), restartCost(t, 9*n, n)
	t.Logf("%d recent verdicts: %s", n, short)
	t.Logf("%d recent and %d old verdicts: %s", n, 9*n, long)
	if *startupRecent {
		t.Logf("%d recent verdicts: %s", 10*n, restartCost(t, 0, 10*n))
	}
	// Parsing one verdict takes about 70 allocations.
	if long.allocations > short.allocations+uint64(20*9*n) {
		t.Error("the work of a start grows with the ledger")
	}
}
