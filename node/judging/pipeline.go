package judging

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"truceline/attribution"
	"truceline/consensus/ledger"
	"truceline/consensus/tally"
	"truceline/node/evidence"
	"truceline/node/judging/internal/cases"
	"truceline/sensorio/seal"
	"truceline/treaty"
)

// Pipeline is the way of the data from detections to attestations. It connects five parts, none of which knows the
// pipeline:
//
//	own      seals and reveals what this nation's sensors have heard
//	batches  collects what all nations reveal
//	finder   finds events in that, and assesses them
//	cases    drives the state machine that proposes, answers and amends incidents
//	coverage says where fire would have been found
//
// One goroutine (run) owns them all, and another computes for it (judgejobs.go). The three queues where two paces meet
// are
//
//	sensor → decode      sensorio.Intake, bounded per source: the sensor waits
//	peers → search       arrivals below: the peer's stream waits
//	records → leader     node/pool: the author waits
//
// Every hand-over is one treaty value with a content-hash id, so whatever is repeated after a crash is harmless.
type Pipeline struct {
	cfg     *Config
	own     *ownWindows
	batches *batchCollector
	finder  *eventFinder
	cases   *caseDriver
	before  *predecessor
	cover   *coverage

	prunedAt     treaty.Time   // final ledger time when prune last had anything to do
	prunedBefore treaty.Window // what lies before it is gone from the disk

	arrivals   chan arrivedBatch
	detections chan []treaty.Detection
	wakeups    chan struct{}
}

// Config is what the pipeline needs from the node.
type Config struct {
	Net    *treaty.Network
	Nation treaty.Nation
	Clock  func() treaty.Time
	// Until is how long in real time it takes until the sensor clock shows t.
	Until func(t treaty.Time) time.Duration
	Judge *attribution.Judge
	// Shared is what nodes in one process compute together; nil: this one computes alone.
	Shared *SharedWork
	Store  *evidence.Store
	Ledger *ledger.Ledger
	// Tally reads the live tally.
	Tally func(read func(*tally.State))
	// Leaves are new leaves of the ledger, in order.
	Leaves <-chan []ledger.Leaf
	Submit func(context.Context, treaty.Body) (*treaty.Record, error)
	// Sealed tells the intake that detections are sealed, so that it does not bring them again.
	Sealed func([]treaty.Detection) error
	// Reveal sends a batch to every nation; Fetch asks one nation after the other for a batch by digest.
	Reveal func([]byte)
	Fetch  func(ctx context.Context, author treaty.Nation, digest treaty.Hash) ([]byte, error)
	// ClosedBeside is that of the member's Config.
	ClosedBeside func() treaty.Time
	// Beside is that of the member's Config.
	Beside func(accord treaty.Hash, change treaty.Time) *Beside
	// HandedOver is that of the member's Config.
	HandedOver *HandedOver
	// Ask asks one nation for what it has under a digest. A batch it has to hold against that itself.
	Ask func(ctx context.Context, from treaty.Nation, digest treaty.Hash) ([]byte, error)
	// Review queues assessments for the duty officer instead of attesting at once.
	Review bool
	// Stagger is the real time between the ranks of proposers of one incident.
	Stagger time.Duration
	// BackupNodeWaits reports whether a nation in backup mode waits for certificates: then every window is sealed, or
	// there may be no certificate for a minute.
	BackupNodeWaits func() bool
	// Behind reports whether the ledger lacks entries that were final when this node started; nil means never.
	Behind func() bool
	// Waited returns the value for treaty.Seal.Waited. It may be nil.
	Waited func() treaty.Time
	// LastSeal is the record id of this nation's latest seal, ordered or still on its way; zero for none.
	LastSeal   treaty.Hash
	Registerer prometheus.Registerer
	Log        *slog.Logger

	metrics *metrics // made by New
}

// horizon is the first window of which the tally remembers anything.
func (c *Config) horizon(final treaty.Time) treaty.Window {
	policy := c.Net.Accord.Policy
	return treaty.WindowOf(max(0, final.Add(-policy.Horizon())), policy.Window())
}

// New makes a pipeline that goes on with what was refused before the last start.
func New(cfg Config, sealer *seal.Sealer) (*Pipeline, error) {
	cfg.metrics = newMetrics(cfg.Registerer)
	p := newPipeline(cfg, sealer)
	return p, errors.Join(p.before.load(), p.own.resumeRefused())
}

// pruneEvery is how many windows lie between two prunings of the disk.
const pruneEvery = 32

func newPipeline(cfg Config, sealer *seal.Sealer) *Pipeline {
	p := &Pipeline{
		cfg: &cfg, own: newOwnWindows(&cfg, sealer), batches: newBatchCollector(&cfg), wakeups: make(chan struct{}, 1),
		arrivals:   make(chan arrivedBatch, 64),
		detections: make(chan []treaty.Detection, 256),
	}
	p.finder, p.before = newEventFinder(&cfg, p.batches), &predecessor{cfg: &cfg}
	p.cover = newCoverage(&cfg, p.finder.overloads)
	p.batches.arrived = p.finder.add
	p.cases = newCaseDriver(&caseView{
		cfg: &cfg, batches: p.batches, finder: p.finder, before: p.before, withdrawals: &withdrawals{cfg: &cfg},
	}, p.own.mustSeal)
	p.finder.caseTimes = p.cases.machine.ConfirmedTimes
	cfg.Store.BoundBy(func(incident treaty.Hash) (binds bool) {
		p.cfg.Tally(func(s *tally.State) { binds = s.Binds(incident) })
		return binds
	})
	return p
}

// Take hands detections of this nation's own sensors over. They are in the raw log; after a crash they come again.
func (p *Pipeline) Take(ctx context.Context, ds []treaty.Detection) error {
	select {
	case p.detections <- ds:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Wake tells the pipeline that final ledger time may have moved. It never blocks.
func (p *Pipeline) Wake() {
	select {
	case p.wakeups <- struct{}{}:
	default:
	}
}

// Receive takes a batch that a peer revealed.
func (p *Pipeline) Receive(ctx context.Context, from treaty.Nation, raw []byte) {
	select {
	case p.arrivals <- arrivedBatch{from: from, raw: raw}:
	case <-ctx.Done():
	}
}

// Progress is how far the search for events has come; zero: it has not begun.
func (p *Pipeline) Progress() SearchProgress {
	if at := p.finder.progress.Load(); at != nil {
		return *at
	}
	return SearchProgress{}
}

// Listening is who listened along the line lately.
func (p *Pipeline) Listening() Listening { return p.cover.listening() }

// Run is the pipeline: input, then every stage in turn.
func (p *Pipeline) Run(ctx context.Context) error {
	ctx, stop := context.WithCancel(ctx)
	var jobs sync.WaitGroup
	jobs.Go(func() { p.finder.runJobs(ctx) })
	jobs.Go(func() { p.before.run(ctx) })
	jobs.Go(func() { p.cover.run(ctx) })
	defer jobs.Wait()
	defer stop()
	timer := time.NewTimer(0)
	defer timer.Stop()
	var worked time.Time // when the cases were worked on last
	judged := false      // whether a search or an assessment has ended since
	for {
		select {
		case <-ctx.Done():
			return nil
		case ds := <-p.detections:
			p.own.add(ds)
		case leaves := <-p.cfg.Leaves:
			for _, l := range leaves {
				p.ordered(l)
			}
		case b := <-p.arrivals:
			if err := p.batches.take(b); err != nil {
				return err
			}
		case b := <-p.batches.fetched:
			if err := p.batches.take(b); err != nil {
				return err
			}
		case r := <-p.finder.results:
			p.cases.finishJob(r)
			judged = true
		case <-p.wakeups:
		case <-timer.C:
		}
		// Take in what has come before working on it. What peers send may never end, and holds the work up for
		// judgeEvery at most; of the order all must be in: after a start it brings what this nation has said already.
		if (len(p.cfg.Leaves) > 0 || len(p.arrivals) > 0 && time.Since(worked) < judgeEvery) && !p.own.due() {
			continue
		}
		if err := p.own.seal(ctx); err != nil {
			return err
		}
		if err := p.own.reveal(); err != nil {
			return err
		}
		p.own.keepSealing(p.cases.machine.Waits().LedgerTime || p.successorWaits() || p.deadlineOverdue())
		p.completeWindows(ctx)
		p.finder.skipEmptyWindows()
		// In a war's worst hours there are thousands of cases, and turns come by the hundred a second.
		rest := judgeEvery - time.Since(worked)
		if judged || rest <= 0 {
			if err := p.cases.work(ctx); err != nil {
				return err
			}
			judged, worked, rest = false, time.Now(), never
		}
		p.finder.startSearch()
		timer.Reset(min(p.sleep(), rest))
	}
}

// sleep is the real time until something may be due without any input.
func (p *Pipeline) sleep() time.Duration {
	d := p.own.untilDue()
	if p.cases.waits() || p.batches.waits() {
		d = min(d, judgeEvery)
	}
	if p.finder.job == nil {
		d = min(d, p.finder.untilSearch())
	}
	return min(max(d, time.Millisecond), time.Second)
}

// ordered takes one leaf of the ledger in.
func (p *Pipeline) ordered(l ledger.Leaf) {
	r := l.Record
	if r == nil {
		p.cases.takeDerived(l)
		return
	}
	switch {
	case r.Attestation != nil && r.Nation == p.cfg.Nation:
		p.cases.tell(cases.AnswerRestored{Attestation: r.Attestation})
	case r.Seal != nil:
		p.takeSeal(r)
	case r.Incident != nil:
		p.cases.takeIncident(r, l.Index)
	}
}

// takeSeal takes an ordered seal in, unless the tally refused it.
func (p *Pipeline) takeSeal(r *treaty.Record) {
	var view tally.SealView
	var taken bool
	var ownLatest treaty.Hash
	ask := func() {
		p.cfg.Tally(func(s *tally.State) {
			view, taken = s.Seal(r.ID)
			// The tally stores only seals with detections, and the ID of each nation's latest seal. An empty seal
			// that has a successor needs no action: following the successor also closes the earlier window.
			if r.Seal.Count == 0 {
				authorLatest, _, _ := s.LastSeal(r.Nation)
				taken = authorLatest == r.ID
			}
			ownLatest, _, _ = s.LastSeal(p.cfg.Nation)
		})
	}
	if ask(); !taken {
		if _, _, here := p.cfg.Ledger.Find(r.ID); !here {
			return // the order was taken again since, and brings it again
		}
		ask() // it may have done so just now
	}
	p.own.ordered(r, taken, ownLatest)
	if !taken || r.Seal.Count == 0 || p.batches.knows(r.ID) {
		return
	}
	if r.Nation == p.cfg.Nation {
		p.own.restore(r)
	}
	p.batches.expect(r, view.Late)
}

// concerns reports whether ordered has any use for a record.
func concerns(r *treaty.Record) bool {
	return r.Seal != nil || r.Incident != nil || r.Attestation != nil
}

// completeWindows goes on to the windows of which all evidence is here, and forgets what is too old.
func (p *Pipeline) completeWindows(ctx context.Context) {
	final, closed := p.cfg.Ledger.FinalLedgerTime(), p.cfg.Ledger.FinalClosed()
	if closed == 0 {
		return
	}
	// The other nations also hold back the windows that are open in an adjacent network. If each went on without the
	// others' batches, each would propose its own fragment of the same shot.
	last := closed - 1
	for p.own.openBeside(last) {
		last--
	}
	if p.batches.advance(ctx, last, p.cfg.horizon(final)) {
		p.finder.noteCompleted()
	}
	p.prune(final)
}

// prune drops what lies behind the horizon.
func (p *Pipeline) prune(final treaty.Time) {
	if final == p.prunedAt {
		return
	}
	p.prunedAt = final
	policy := p.cfg.Net.Accord.Policy
	p.finder.forget(final)
	old := p.cfg.horizon(final)
	// Before ledger time began any window could be sealed; the tally has forgotten those of the future since.
	ahead := treaty.WindowOf(max(final, p.cfg.Ledger.TentativeLedgerTime()).Add(policy.SealAhead()), policy.Window())
	p.batches.forget(old, ahead)
	p.cases.tell(cases.HorizonMoved{Horizon: final.Add(-policy.Horizon())})
	if old < p.prunedBefore+pruneEvery {
		return
	}
	p.prunedBefore = old
	p.batches.prune(old)
	p.cases.expireReviews()
}
