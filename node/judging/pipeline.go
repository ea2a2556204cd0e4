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

// Pipeline turns detections into attestations. It connects six parts, none of which refers to the Pipeline:
//
//	own      seals and reveals this nation's detections
//	batches  collects the batches that all nations reveal
//	finder   finds events in those batches, and assesses them
//	cases    drives the state machine that proposes, answers and amends incidents
//	cover    computes where fire would have been detected
//	blind    finds the sectors that have lost their sensors
//
// The goroutine of Run owns the first four, and workers compute for it (judgejobs.go). Three bounded queues apply
// backpressure:
//
//	sensor → decode      sensorio.Intake, bounded per source: the sensor waits
//	peers → search       Pipeline.arrivals: the peer's stream waits
//	records → leader     node/pool: the author waits
//
// Every value passed between stages is identified by the hash of its content, so repeats after a crash are harmless.
type Pipeline struct {
	cfg         *Config
	own         *ownWindows
	batches     *batchCollector
	finder      *eventFinder
	cases       *caseDriver
	predecessor *predecessor
	cover       *coverage
	blind       *blindWatch
	lapses      *lapses
	stall       stallWatch

	prunedAt     treaty.Time   // the final ledger time at the last call of prune
	prunedBefore treaty.Window // batches of earlier windows have been deleted from disk

	arrivals   chan arrivedBatch
	detections chan []treaty.Detection
	wakeups    chan struct{}
}

// Config holds a Pipeline's dependencies.
type Config struct {
	Net    *treaty.Network
	Nation treaty.Nation
	Clock  func() treaty.Time
	// Until returns the real time until the sensor clock shows t.
	Until func(t treaty.Time) time.Duration
	Judge *attribution.Judge
	// Shared lets the nodes in one process share their computations. It may be nil.
	Shared *SharedWork
	Store  *evidence.Store
	Ledger *ledger.Ledger
	// Tally calls `read` with the tally of all ordered records, final or not.
	Tally func(read func(*tally.State))
	// Leaves delivers the ledger's new leaves, in order.
	Leaves <-chan []ledger.Leaf
	Submit func(context.Context, treaty.Body) (*treaty.Record, error)
	// Sealed reports sealed detections to the intake, so that it does not deliver them again.
	Sealed func([]treaty.Detection) error
	// Reveal sends a batch to all nations. Fetch requests a batch by its digest from one nation after another.
	Reveal func([]byte)
	Fetch  func(ctx context.Context, author treaty.Nation, digest treaty.Hash) ([]byte, error)
	// ClosedBeside returns the time up to which the network of the predecessor or successor has closed its windows. It
	// is nil if this nation has no node in such a network.
	ClosedBeside func() treaty.Time
	// Adjacent calls [Pipeline.ExchangeWithAdjacent] on this nation's node under the given accord, which is the
	// predecessor or a successor. It may be nil.
	Adjacent func(accord treaty.Hash, change treaty.Time) *AdjacentAccord
	// HandedOver is nil unless the governments have replaced this accord because its network has stopped.
	HandedOver *HandedOver
	// Ask requests from one nation the data with the given digest. The caller must verify the reply.
	Ask func(ctx context.Context, from treaty.Nation, digest treaty.Hash) ([]byte, error)
	// Review queues assessments for the duty officer instead of attesting at once.
	Review bool
	// Revoked reports whether the officer who decided at the given time has been revoked since. It may be nil.
	Revoked func(officer string, decided treaty.Time) bool
	// Stagger is the real time between the turns of two nations to propose the same incident.
	Stagger time.Duration
	// BackupNodeWaits reports whether a nation in backup mode is waiting for a certificate. Every window is then
	// sealed, because a quiet network may otherwise produce no certificate for a minute.
	BackupNodeWaits func() bool
	// Behind reports whether the ledger lacks entries that were final when this node started. If the function is nil,
	// the ledger never counts as behind.
	Behind func() bool
	// Waited returns the ledger time until which this node has waited for other nations' seals (treaty.Seal.Waited). It
	// may be nil.
	Waited func() treaty.Time
	// LastSeal is the record id of this nation's latest seal, whether ordered or not. It is zero if there is none.
	LastSeal   treaty.Hash
	Registerer prometheus.Registerer
	Log        *slog.Logger

	metrics *metrics // set by New
}

// expiredBefore returns the time of the horizon at the given final ledger time. Only the tentative tally is at hand. It
// holds the horizon no later than the final one, and releases it when the evidence has had its time.
func (c *Config) expiredBefore(final treaty.Time) (horizon treaty.Time) {
	c.Tally(func(s *tally.State) { horizon = s.Horizon(final) })
	return horizon
}

// horizon returns the oldest window that the tally remembers at the given final ledger time.
func (c *Config) horizon(final treaty.Time) treaty.Window {
	return treaty.WindowOf(max(0, c.expiredBefore(final)), c.Net.Accord.Policy.Window())
}

// New returns a Pipeline. It loads the stored notices of the preceding accord, and queues for resealing any detections
// whose seal was refused before the last shutdown.
func New(cfg Config, sealer *seal.Sealer) (*Pipeline, error) {
	cfg.metrics = newMetrics(cfg.Registerer)
	p := newPipeline(cfg, sealer)
	return p, errors.Join(p.predecessor.load(), p.own.resumeRefused(), p.cover.loadDense(), p.blind.load(),
		p.finder.incursions.load(), p.lapses.load())
}

// pruneEvery is the number of windows by which the horizon advances between two prunings of the disk.
const pruneEvery = 32

func newPipeline(cfg Config, sealer *seal.Sealer) *Pipeline {
	p := &Pipeline{
		cfg: &cfg, own: newOwnWindows(&cfg, sealer), batches: newBatchCollector(&cfg), wakeups: make(chan struct{}, 1),
		arrivals:   make(chan arrivedBatch, 64),
		detections: make(chan []treaty.Detection, 256),
	}
	p.finder, p.predecessor = newEventFinder(&cfg, p.batches), &predecessor{cfg: &cfg}
	p.cover = newCoverage(&cfg, p.finder.overloads)
	p.blind, p.lapses = newBlindWatch(&cfg), &lapses{cfg: &cfg}
	p.batches.arrived = p.finder.add
	p.finder.incursions.carried = p.predecessor.carried
	p.cases = newCaseDriver(&caseView{
		cfg: &cfg, batches: p.batches, finder: p.finder, predecessor: p.predecessor,
		withdrawals: &withdrawals{cfg: &cfg},
	}, p.own.mustSeal)
	p.finder.caseTimes = p.cases.machine.ConfirmedTimes
	cfg.Store.BoundBy(func(incident treaty.Hash) (binds bool) {
		p.cfg.Tally(func(s *tally.State) { binds = s.Binds(incident) })
		return binds
	})
	return p
}

// Take queues detections from this nation's sensors. They are already in the raw log, which replays them after a crash.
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

// Receive queues a batch that a peer has revealed. It blocks while the queue is full.
func (p *Pipeline) Receive(ctx context.Context, from treaty.Nation, raw []byte) {
	select {
	case p.arrivals <- arrivedBatch{from: from, raw: raw}:
	case <-ctx.Done():
	}
}

// Listening returns the state of all nations' microphones in the last quarter-hour that was evaluated.
func (p *Pipeline) Listening() Listening { return p.cover.listening() }

// Run replays `past`, the result of Past, and then processes inputs until ctx ends or a fatal error occurs. After
// taking the waiting inputs, it runs each stage in turn.
func (p *Pipeline) Run(ctx context.Context, past []ledger.Leaf) error {
	if err := p.replay(ctx, past); err != nil {
		return err
	}
	ctx, stop := context.WithCancel(ctx)
	var jobs sync.WaitGroup
	jobs.Go(func() { p.finder.runJobs(ctx) })
	jobs.Go(func() { p.predecessor.run(ctx) })
	jobs.Go(func() { p.cover.run(ctx) })
	jobs.Go(func() { p.blind.run(ctx) })
	defer jobs.Wait()
	defer stop()
	timer := time.NewTimer(0)
	defer timer.Stop()
	var worked time.Time // when p.cases.work last ran
	judged := false      // whether the last outstanding assessment or a search has ended since then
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
			judged = p.cases.finishJob(r)
		case <-p.wakeups:
		case <-timer.C:
		}
		// Read all waiting inputs before working on them. Peers can send batches without end, so reading batches may
		// delay the work by at most judgeEvery. The ledger's new entries are read in full first, unless a window must
		// be sealed.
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
		// Limit the rate of work on incidents: in heavy fighting there are thousands, and this loop runs hundreds of
		// times a second.
		rest := judgeEvery - time.Since(worked)
		if judged || rest <= 0 {
			if err := p.cases.work(ctx); err != nil {
				return err
			}
			p.noteUnfinished()
			judged, worked, rest = false, time.Now(), forever
		}
		p.finder.startSearch()
		p.Waiting() // sets the search's next goal
		timer.Reset(min(p.untilNextWork(), rest))
	}
}

// untilNextWork returns the real time for which Run may sleep if no input arrives.
func (p *Pipeline) untilNextWork() time.Duration {
	d := p.own.untilDue()
	if p.cases.waits() || p.batches.waits() {
		d = min(d, judgeEvery)
	}
	if !p.finder.searching {
		d = min(d, p.finder.untilSearch())
	}
	return min(max(d, time.Millisecond), time.Second)
}

// ordered dispatches one leaf of the ledger to the part that handles it.
func (p *Pipeline) ordered(l ledger.Leaf) {
	r := l.Record
	if r == nil {
		p.cases.takeDerived(l)
		return
	}
	switch {
	case r.Attestation != nil && r.Nation == p.cfg.Nation:
		p.cases.notify(cases.AnswerRestored{Attestation: r.Attestation})
	case r.Seal != nil:
		p.takeSeal(r)
	case r.Incident != nil:
		p.cases.takeIncident(r, l.Index)
	}
}

// takeSeal processes an ordered seal. If the tally accepted it and it has detections, its batch is then expected.
func (p *Pipeline) takeSeal(r *treaty.Record) {
	var view tally.SealView
	var taken bool
	var ownLatest treaty.Hash
	ask := func() {
		p.cfg.Tally(func(s *tally.State) {
			view, taken = s.Seal(r.ID)
			// For seals without detections, the tally remembers only the latest of each nation. An older such seal can
			// be ignored: this node answers the newer seal by sealing the same window, and that also closes the earlier
			// window.
			if r.Seal.Count == 0 {
				authorLatest, _, _ := s.LastSeal(r.Nation)
				taken = authorLatest == r.ID
			}
			ownLatest, _, _ = s.LastSeal(p.cfg.Nation)
		})
	}
	if ask(); !taken {
		if _, _, here := p.cfg.Ledger.Find(r.ID); !here {
			return // the seal was rolled back, and will be delivered again
		}
		ask() // the seal may have been ordered again since the first query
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

// isRelevant reports whether Pipeline.ordered handles records of this kind.
func isRelevant(r *treaty.Record) bool {
	return r.Seal != nil || r.Incident != nil || r.Attestation != nil
}

// completeWindows advances over the closed windows whose evidence is complete, and prunes expired state.
func (p *Pipeline) completeWindows(ctx context.Context) {
	final, closed := p.cfg.Ledger.FinalLedgerTime(), p.cfg.Ledger.FinalClosed()
	if closed == 0 {
		return
	}
	// During a change of accord, all nations delay revealing the windows that are still open in the other accord's
	// network, so the batches of those windows must not time out. Otherwise each nation would judge by its own batches
	// alone, and propose its own fragment of the same shot.
	last := closed - 1
	for last > 0 && p.own.openInAdjacent(last) {
		last--
	}
	if p.batches.advance(ctx, last, p.cfg.horizon(final)) {
		p.finder.noteCompleted()
		p.blind.completed(p.batches.completeThrough())
	}
	p.prune(final)
}

// prune drops the seals, incidents, batches and reviews that are older than the horizon.
func (p *Pipeline) prune(final treaty.Time) {
	if final == p.prunedAt {
		return
	}
	p.prunedAt = final
	policy, horizon := p.cfg.Net.Accord.Policy, p.cfg.expiredBefore(final)
	p.lapses.note(final, horizon)
	p.finder.forget(final)
	p.finder.incursions.inherit(final)
	old := p.cfg.horizon(final)
	// Before the first ledger time was established, the tally accepted seals of any window. The tally has since
	// forgotten the seals that lie in the far future, so forget them here too.
	ahead := treaty.WindowOf(max(final, p.cfg.Ledger.TentativeLedgerTime()).Add(policy.SealAhead()), policy.Window())
	p.batches.forget(old, ahead)
	p.cases.notify(cases.HorizonMoved{Horizon: horizon})
	if old < p.prunedBefore+pruneEvery {
		return
	}
	p.prunedBefore = old
	p.batches.prune(old)
	p.cases.expireReviews()
}
