package judging

import (
	"context"
	"errors"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/prometheus/client_golang/prometheus"

	"truceline/attribution"
	"truceline/consensus/ledger"
	"truceline/consensus/tally"
	"truceline/internal/kv"
	"truceline/node/evidence"
	"truceline/node/judging/internal/cases"
	"truceline/node/judging/search"
	"truceline/sensorio/seal"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// machine adapts the tally to ledger.Machine.
type machine struct{ *tally.State }

func (m machine) Apply(r *treaty.Record) (bool, [][]byte) {
	res := m.State.Apply(r)
	return res.Taken, res.Derived
}

func (m machine) Clone() ledger.Machine { return machine{m.State.Clone()} }

// bench is a pipeline on a real ledger and store. The test supplies its inputs: ordered records, batches and
// certificates.
type bench struct {
	t      testing.TB
	fix    *treatytest.Fixture
	db     kv.DB
	l      *ledger.Ledger
	p      *Pipeline
	seq    map[treaty.Nation]uint64
	prev   map[treaty.Nation]treaty.Hash
	index  uint64
	h      uint64
	sealed treaty.Window // the last window that all nations have sealed; see passUntil
	sent   []treaty.Body
	last   *treaty.Record // the last of those seals
}

func newBench(t testing.TB, review bool) *bench { return newBenchOf(t, review, treatytest.New(4)) }

func newBenchOf(t testing.TB, review bool, fix *treatytest.Fixture) *bench {
	r := &bench{t: t, fix: fix, seq: map[treaty.Nation]uint64{}, prev: map[treaty.Nation]treaty.Hash{}}
	log := slog.New(slog.DiscardHandler)
	db, err := kv.Open(vfs.NewMem(), "db")
	if err != nil {
		t.Fatal(err)
	}
	r.db = db
	net := r.fix.Net
	r.l, err = ledger.Open(ledger.Config{
		DB: db, Net: net, Log: log,
		New:  func() ledger.Machine { return machine{tally.New(net)} },
		Load: func(b []byte) (ledger.Machine, error) { s, err := tally.Decode(net, b); return machine{s}, err },
	})
	if err != nil {
		t.Fatal(err)
	}
	store, err := evidence.Open(evidence.Config{DB: db, Net: net, Nation: "AUT", Log: log})
	if err != nil {
		t.Fatal(err)
	}
	judge, err := attribution.New(attribution.Config{Net: net})
	if err != nil {
		t.Fatal(err)
	}
	sealer, err := seal.New(seal.Config{Accord: net.Digest, Nation: "AUT", Policy: net.Accord.Policy})
	if err != nil {
		t.Fatal(err)
	}
	// Close the first window, so that no seal is due at the founding time.
	sealer.Close(treatytest.Founded, treaty.Hash{}, treaty.Hash{})
	r.p = newPipeline(Config{
		Net: net, Nation: "AUT", Clock: func() treaty.Time { return treatytest.Founded },
		Until: func(at treaty.Time) time.Duration {
			return at.Sub(treatytest.Founded)
		}, Judge: judge, BackupNodeWaits: func() bool { return false },
		Store: store, Ledger: r.l, Review: review, metrics: newMetrics(prometheus.NewRegistry()), Log: log,
		Leaves: make(chan []ledger.Leaf, 4096), Stagger: time.Hour,
		Tally: func(read func(*tally.State)) {
			r.l.With(func(live ledger.Machine, _ uint64) { read(live.(machine).State) })
		},
		Fetch: func(context.Context, treaty.Nation, treaty.Hash) ([]byte, error) { return nil, errors.New("withheld") },
		Submit: func(_ context.Context, b treaty.Body) (*treaty.Record, error) {
			r.sent, r.last = append(r.sent, b), r.make("AUT", treatytest.Founded, b)
			return r.last, nil
		},
	}, sealer)
	r.p.finder.workers = newWorkers(1)
	return r
}

func (r *bench) make(k treaty.Nation, at treaty.Time, b treaty.Body) *treaty.Record {
	r.seq[k]++
	rec, err := r.fix.Signers[k].SignRecord(r.seq[k], at, b)
	if err != nil {
		r.t.Fatal(err)
	}
	return rec
}

func (r *bench) order(recs ...*treaty.Record) {
	r.index++
	for _, lf := range r.l.Apply(r.index, 1, recs) {
		r.p.ordered(lf)
	}
}

// setStagger starts a new machine, as after a restart.
func (r *bench) setStagger(d time.Duration) {
	r.p.cfg.Stagger = d
	r.p.cases = newCaseDriver(r.p.cases.caseView, r.p.own.mustSeal)
	r.p.finder.caseTimes = r.p.cases.machine.ConfirmedTimes
}

// work runs the case driver once.
func (r *bench) work() {
	r.t.Helper()
	if err := r.p.cases.work(r.t.Context()); err != nil {
		r.t.Fatalf("the pipeline, and with it the node, stops: %v", err)
	}
}

// judge runs the case driver and its jobs until no job is left.
func (r *bench) judge() {
	r.t.Helper()
	for range 10 {
		r.p.finder.skipEmptyWindows()
		r.work()
		r.p.finder.startSearch()
		if len(r.p.finder.jobs) == 0 {
			return
		}
		r.doJob()
	}
	r.t.Fatal("judging comes to no end")
}

// finding returns what this nation has attested to an incident, or zero.
func (r *bench) finding(in *treaty.Record) treaty.Finding {
	for _, body := range r.sent {
		if a, ok := body.(*treaty.Attestation); ok && a.Incident == in.ID {
			return a.Assessment.Finding
		}
	}
	return 0
}

// doJob runs the finder's pending job, and delivers its result.
func (r *bench) doJob() {
	f := r.p.finder
	r.p.cases.finishJob(f.runGuarded(f.loadBatches(<-f.jobs)))
}

// found replaces the known events, as a search would.
func (r *bench) found(es ...attribution.Event) {
	r.p.finder.events = es
	r.p.cases.notify(cases.EventsFound{Events: es})
}

// turn runs one iteration of Pipeline.Run, without sealing and revealing.
func (r *bench) turn() {
	r.t.Helper()
	p := r.p
	for range 20 {
		p.completeWindows(r.t.Context())
		p.finder.skipEmptyWindows()
		r.work()
		time.Sleep(judgeEvery)
		p.finder.startSearch()
		if len(p.finder.jobs) == 0 && !p.cases.waits() && !p.cases.machine.Waits().Reconsider {
			return
		}
		if len(p.finder.jobs) > 0 {
			r.doJob()
		}
	}
}

func (r *bench) sealOf(k treaty.Nation, w treaty.Window, digest treaty.Hash, count uint32) *treaty.Record {
	s := &treaty.Seal{Window: w, Digest: digest, Count: count, Prev: r.prev[k]}
	if count > 0 && r.fix.Net.Accord.Policy.SealsHaveRoots() {
		s.Root = digest
	}
	rec := r.make(k, w.End(2*time.Second), s)
	r.prev[k] = rec.ID
	return rec
}

func (r *bench) certify() {
	r.h++
	c := r.l.Frontier()
	cert := &treaty.Certificate{Height: r.h, Step: treaty.StepCommit, Checkpoint: c}
	v := treaty.Vote{Height: r.h, Step: treaty.StepCommit, Checkpoint: c, Prepared: treaty.HashOf([]byte("p"))}
	for _, k := range r.fix.Net.Nations()[:r.fix.Net.Q] {
		raw, err := r.fix.Signers[k].SignVote(v)
		if err != nil {
			r.t.Fatal(err)
		}
		s, _ := treaty.ParseSigned(raw, treaty.MaxVote)
		cert.Sigs = append(cert.Sigs, treaty.VoteSigOf(s, v))
	}
	b := r.db.NewBatch()
	st, err := r.l.Stage(b, cert)
	if err != nil {
		r.t.Fatal(err)
	}
	if err := b.Commit(kv.Sync); err != nil {
		r.t.Fatal(err)
	}
	st.Done()
}

func shotAt(sensor string, at treaty.Time) treaty.Detection {
	return treaty.Detection{
		Sensor: treaty.SensorID(sensor), Modality: treaty.ModalityAcoustic, Mode: treaty.ModeSimulated,
		Time: treaty.TimeQuantity{Value: at, SigmaNs: 1000}, TimeSource: treaty.TimeGNSS,
		Pose:  treaty.Pose{Position: treaty.Position{LatE7: 48e7, LonE7: 38e7}, SigmaMm: 1000},
		Class: treaty.ClassShot, Confidence: 500_000, Trust: treaty.TrustManual,
		Arrival: &treaty.Arrival{Phase: treaty.PhaseUnknown},
	}
}

func (r *bench) batch(k treaty.Nation, w treaty.Window) *treaty.Batch {
	return &treaty.Batch{
		Accord: r.fix.Net.Digest, Nation: k, Window: w, Salt: treaty.Hash{1},
		Detections: []treaty.Detection{shotAt("mic", w.End(2*time.Second).Add(-time.Second))},
	}
}

func refs(s byte, is ...uint32) (rs []treaty.Ref) {
	for _, i := range is {
		rs = append(rs, treaty.Ref{Seal: treaty.Hash{s}, Index: i})
	}
	return rs
}

// shot returns an event that every nation assesses as a breach. BEL has sealed its arrivals, two in each window.
func (r *bench) shot(arrivals int) attribution.Event {
	at := treatytest.Founded.Add(time.Hour)
	e := attribution.Event{
		Time: at, Position: treaty.Position{LatE7: 48e7, LonE7: 38e7}, ClassGuess: treaty.ClassShot,
		Covariance: treaty.Covariance{EE: 1, NN: 1},
	}
	for w := treaty.WindowOf(at, 2*time.Second) + treaty.Window(r.index); len(e.Members) < arrivals; w++ {
		s := r.sealOf("BEL", w, treaty.HashOf([]byte{byte(w)}), treaty.MaxDetections)
		r.order(s)
		e.Members = append(e.Members, treaty.Ref{Seal: s.ID}, treaty.Ref{Seal: s.ID, Index: 1})
	}
	r.p.finder.runJob = func(q judgeJob) judgeResult {
		return judgeResult{judgeJob: q, assessment: search.Assessment{Assessment: called(at, e.Members)}}
	}
	return e
}

// uneven is like shot, but two nations have five of the arrivals each, and a third has twenty.
func (r *bench) uneven() attribution.Event {
	e := r.shot(0)
	w := treaty.WindowOf(e.Time, 2*time.Second)
	for i, k := range r.fix.Net.Nations()[1:4] {
		s := r.sealOf(k, w, treaty.Hash{byte(i + 1)}, 20)
		r.order(s)
		for d := range []uint32{5, 5, 20}[i] {
			e.Members = append(e.Members, treaty.Ref{Seal: s.ID, Index: d})
		}
	}
	r.p.finder.runJob = func(q judgeJob) judgeResult {
		return judgeResult{judgeJob: q, assessment: search.Assessment{Assessment: called(e.Time, e.Members)}}
	}
	r.found(e)
	r.p.finder.searchedThrough = w + 100
	return e
}

// called returns a BREACH assessment that cites the given arrivals.
func called(at treaty.Time, members []treaty.Ref) treaty.Assessment {
	a := cases.NotConfirmed(&treaty.Incident{Time: at, Cites: treaty.NewCites(members)})
	a.Finding, a.Party, a.Clause, a.Class, a.Likelihood, a.Resilience, a.Reasons = treaty.Breach, "B", "1",
		treaty.ClassShot, 990_000, 1, nil
	a.Covariance = sigmaOf(20)
	return a
}

// sigmaOf returns the covariance of a position with the given standard deviation in every direction.
func sigmaOf(metres int64) treaty.Covariance {
	mm2 := metres * metres * 1_000_000
	return treaty.Covariance{EE: mm2, NN: mm2}
}

// propose has a nation propose an incident.
func (r *bench) propose(k treaty.Nation, amends treaty.Hash, cites ...treaty.Ref) *treaty.Record {
	at := treatytest.Founded.Add(time.Hour)
	in := r.make(k, at, &treaty.Incident{
		Time: at, Class: treaty.ClassOther, Amends: amends,
		Cites: treaty.NewCites(cites),
	})
	r.order(in)
	return in
}

// answer has nations attest to an incident: a BREACH that cites the given detections, or NotConfirmed for nil.
func (r *bench) answer(in *treaty.Record, breach []treaty.Ref, ks ...treaty.Nation) {
	for _, k := range ks {
		a := cases.NotConfirmed(in.Incident)
		if breach != nil {
			a = called(in.Incident.Time, breach)
		}
		r.order(r.make(k, in.Time, &treaty.Attestation{Incident: in.ID, Assessment: a}))
	}
}

// play runs a test with a bench, in virtual time.
func play(t *testing.T, test func(t *testing.T, r *bench)) { playWith(t, nil, test) }

// playWith is like play, but lets change modify the accord.
func playWith(t *testing.T, change func(*treaty.Accord), test func(t *testing.T, r *bench)) {
	synctest.Test(t, func(t *testing.T) {
		r := newBenchOf(t, false, treatytest.NewWith(4, change))
		defer func() { _ = r.db.Close() }()
		submit := r.p.cfg.Submit
		r.p.cfg.Submit = func(ctx context.Context, b treaty.Body) (*treaty.Record, error) {
			if err := b.Check(); err != nil { // validate the body, as the real author does
				return nil, err
			}
			return submit(ctx, b)
		}
		test(t, r)
	})
}
