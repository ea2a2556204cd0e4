package sensorio

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"truceline/sensorio/groundradar"
	"truceline/sensorio/inventory"
	"truceline/sensorio/rawlog"
	"truceline/treaty"
)

// IntakeConfig configures an Intake. Fields that document no default are required.
type IntakeConfig struct {
	// RawLog is opened and closed by the caller, who owns its folder.
	RawLog  *rawlog.Log
	Clock   *Clock
	Sources []SourceConfig
	// Hand passes accepted detections to the sealer, in the order of the raw log. The radar measurements of a
	// fast-moving object and the reports of a weapon radar may come out of order, because they can be held back for
	// some seconds. Hand blocks while the sealer is not ready. If it returns an error, the intake stops.
	Hand func(context.Context, []treaty.Detection) error
	// MaxClockError is how far a detection's timestamp may lie after its arrival time. The default is 5 s.
	MaxClockError time.Duration
	// ClockInDoubt, if set, reports whether Clock may have been behind when it showed the given time. [Intake.Redrive]
	// corrects the arrival times of the messages that were rejected then.
	ClockInDoubt func(treaty.Time) bool
	// Dedupe is how long the intake remembers a detection after its arrival, in order to drop duplicates of it. The
	// default is 10 minutes.
	Dedupe time.Duration
	// MaxPending bounds the detections that were passed to the sealer but are not yet sealed. The default is the
	// capacity of four batches.
	MaxPending int
	// MaxBacklog bounds the undecoded bytes in the raw log. Above this limit, all sources wait. A single source also
	// waits if its own undecoded bytes exceed an eighth of the limit. The default is 64 MiB.
	MaxBacklog int64
	// Conceal, if not nil, transforms each detection before it is sealed. It must be deterministic. Both
	// [IntakeConfig.Hand] and [Intake.Sealed] receive the transformed detections.
	Conceal func(treaty.Detection) treaty.Detection
	// Accord, if not nil, supplies the contact line and borders. The intake drops redundant measurements from radar
	// tracks, but drops fewer near those lines.
	Accord *treaty.Accord
	// Extrapolate, if not nil, adds the missing launch and impact points to a trajectory that was built from a weapon
	// radar's measurements. It must be deterministic.
	Extrapolate func(*treaty.Detection)
	// Inventory gives the ranges of microphones. Stats lists the fixed sensors that it lacks. It may be nil.
	Inventory *inventory.Inventory
	// Positions, if not nil, stores the positions of fixed sensors across restarts.
	Positions  PositionStore
	Registerer prometheus.Registerer
	Log        *slog.Logger
}

func (c IntakeConfig) withDefaults() IntakeConfig {
	if c.MaxClockError == 0 {
		c.MaxClockError = 5 * time.Second
	}
	if c.Dedupe == 0 {
		c.Dedupe = 10 * time.Minute
	}
	if c.MaxPending == 0 {
		c.MaxPending = 4 * treaty.MaxDetections
	}
	if c.MaxBacklog == 0 {
		c.MaxBacklog = 64 << 20
	}
	return c
}

// Validate reports all problems.
func (c IntakeConfig) Validate() error {
	var errs []error
	for _, m := range []struct {
		missing bool
		what    string
	}{
		{c.RawLog == nil, "raw log"},
		{c.Clock == nil, "clock"},
		{c.Hand == nil, "Hand"},
		{c.Registerer == nil, "registerer"},
		{c.Log == nil, "logger"},
	} {
		if m.missing {
			errs = append(errs, fmt.Errorf("intake: no %s", m.what))
		}
	}
	if c.MaxClockError < 0 || c.Dedupe < 0 || c.MaxPending < 0 || c.MaxBacklog < 0 {
		errs = append(errs, errors.New("intake: MaxClockError, Dedupe, MaxPending and MaxBacklog must not be negative"))
	}
	seen := map[string]bool{}
	for _, s := range c.Sources {
		if seen[s.ID] {
			errs = append(errs, fmt.Errorf("intake: two sources are called %q", s.ID))
		}
		seen[s.ID] = true
		if err := s.Validate(); err != nil {
			errs = append(errs, fmt.Errorf("intake: %w", err))
		}
	}
	if err := CheckClaims(c.Sources); err != nil {
		errs = append(errs, fmt.Errorf("intake: %w", err))
	}
	return errors.Join(errs...)
}

// An Intake runs the sources, stores their messages, and hands the decoded detections to the sealer.
type Intake struct {
	cfg      IntakeConfig
	metrics  *metrics
	inputs   []*input
	anchors  anchors
	unlisted unlistedSensors

	mu       sync.Mutex // guards the fields below
	track    *tracker
	dedupe   *dedupe
	radars   groundradar.Survey
	consumed rawlog.Position
	caughtUp rawlog.Position // end of the raw log at startup; messages before it may have been decoded already
	// initialRecent is the position from which the raw log had to be reread at startup to rebuild the duplicate filter.
	initialRecent rawlog.Position
	// releasedTo is the position before which the raw log may delete messages, even if a restart would need them to
	// rebuild the duplicate filter.
	releasedTo rawlog.Position
	progress   chan struct{} // closed and replaced whenever a detection is sealed or a message is processed
	saved      rawlog.Position
	saving     sync.Mutex // serializes writes of the raw log's checkpoint file
	redrive    sync.Mutex // serializes Redrive, which would otherwise append a dead letter twice

	duplicates, deadLetters, accepted, thinned uint64
}

// input is one source at run time.
type input struct {
	cfg   SourceConfig
	queue *queue

	// undecodedBytes counts this source's bytes that were appended to the raw log since startup and are not yet
	// decoded. Intake.mu guards it.
	undecodedBytes int64
	quota          unusedQuota // used only by the goroutine that decodes the raw log

	mu        sync.Mutex
	connected bool
	ended     bool
	lastErr   string
	losses    []time.Time // times of the latest disconnections
	kept      uint64
	latest    treaty.Time // arrival time of the latest stored message
	lost      uint64
	passed    uint64
	passedFor string        // the decoder's reason for the latest skipped message
	lateAt    treaty.Time   // arrival time of the latest late detection
	lateBy    time.Duration // delay of the latest late detection
	unused    UnusedNames
	outage    outage
}

// NewIntake returns an Intake for cfg. It starts nothing; call Run.
func NewIntake(cfg IntakeConfig) (*Intake, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	cfg = cfg.withDefaults()
	m, err := newMetrics(cfg.Registerer)
	if err != nil {
		return nil, fmt.Errorf("intake: metrics: %w", err)
	}
	in := &Intake{
		cfg: cfg, metrics: m, track: newTracker(4 * cfg.MaxPending), dedupe: newDedupe(cfg.Dedupe),
		progress: make(chan struct{}),
	}
	if err := in.loadAnchors(); err != nil {
		return nil, fmt.Errorf("intake: %w", err)
	}
	cfg.Sources = slices.Clone(cfg.Sources)
	bindClaims(cfg.Sources)
	for _, s := range cfg.Sources {
		s = s.withDefaults()
		if m, ok := s.Source.(Measured); ok {
			if err := m.Measure(cfg.Registerer, s.ID); err != nil {
				return nil, fmt.Errorf("intake: metrics of source %q: %w", s.ID, err)
			}
		}
		in.inputs = append(in.inputs, &input{cfg: s, queue: newQueue(s.QueueMessages, s.QueueBytes)})
	}
	c := cfg.RawLog.Checkpoint()
	in.track.recovering = c.Sealed < cfg.RawLog.End()
	in.track.sealed(c.Done)
	in.saved, in.initialRecent, in.consumed = c.Sealed, c.Recent, min(c.Sealed, c.Recent)
	in.caughtUp, in.track.end = cfg.RawLog.End(), c.Sealed
	return in, nil
}

// Run receives and decodes messages until ctx is done, and then saves the raw log's checkpoint. It returns early with
// an error if the raw log or IntakeConfig.Hand fails. If detections were acknowledged but not sealed, the next Run on
// the same raw log passes them to the sealer again.
func (in *Intake) Run(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var wg sync.WaitGroup
	var once sync.Once
	var failed error
	start := func(f func(context.Context) error) {
		wg.Go(func() {
			if err := f(ctx); err != nil && ctx.Err() == nil {
				once.Do(func() { failed = err })
				cancel()
			}
		})
	}
	start(in.consume)
	for _, p := range in.inputs {
		if p.cfg.Live != nil {
			in.initOutage(p)
			start(func(ctx context.Context) error { return in.reportOutages(ctx, p) })
		}
		if p.cfg.Source != nil {
			start(func(ctx context.Context) error { in.read(ctx, p); return nil })
		}
		start(func(ctx context.Context) error { return in.store(ctx, p) })
	}
	<-ctx.Done()
	wg.Wait()
	for _, p := range in.inputs {
		for _, it := range p.queue.drain() {
			acknowledge(context.WithoutCancel(ctx), it, errStopping)
		}
	}
	if failed != nil {
		return fmt.Errorf("intake: %w", failed)
	}
	return in.saveCheckpoint(false)
}

var errStopping = errors.New("the node is stopping: send it again")

func acknowledge(ctx context.Context, it queued, err error) {
	if it.ack != nil {
		// The error can be ignored: a sender resends any message whose acknowledgement it did not see.
		_ = it.ack(ctx, err)
	}
}

// Sealed tells the intake that the detections ds have been sealed, and that their batch and seal are stored. Before it
// returns, it records this durably in the raw log's checkpoint file, so that the detections are not sealed again after
// a restart.
//
// A crash can occur between storing a batch and this call. At startup, the caller must therefore call Sealed with the
// node's latest batch before it calls Run.
func (in *Intake) Sealed(ds []treaty.Detection) error {
	ids := make([]treaty.Hash, len(ds))
	for i := range ds {
		ids[i] = idOf(&ds[i])
	}
	in.mu.Lock()
	in.track.sealed(ids)
	in.metrics.pending.Set(float64(in.track.pending()))
	in.signal()
	in.mu.Unlock()
	return in.saveCheckpoint(true)
}

func (in *Intake) signal() {
	close(in.progress)
	in.progress = make(chan struct{})
}

// saveCheckpoint saves the raw log's checkpoint, which tells a restart which messages are already sealed. If `always`
// is false, it saves only if the position up to which all messages are sealed has changed.
func (in *Intake) saveCheckpoint(always bool) error {
	in.saving.Lock()
	defer in.saving.Unlock()
	in.mu.Lock()
	c := in.track.checkpoint(in.dedupe)
	c.Recent = min(max(c.Recent, in.releasedTo), c.Sealed)
	if in.consumed < in.caughtUp { // the duplicate filter is still being rebuilt
		c.Recent = min(c.Recent, in.initialRecent)
	}
	news := always || c.Sealed != in.saved
	in.mu.Unlock()
	if !news {
		return nil
	}
	if err := in.cfg.RawLog.SetCheckpoint(c); err != nil {
		return fmt.Errorf("store the checkpoint of the raw log: %w", err)
	}
	in.mu.Lock()
	in.saved = c.Sealed
	in.mu.Unlock()
	u := in.cfg.RawLog.Usage()
	in.metrics.rawBytes.Set(float64(u.RawBytes))
	in.metrics.deadBytes.Set(float64(u.DeadBytes))
	return nil
}

// releaseSealed frees space in the raw log. It lets the log delete the sealed messages that are retained only to
// rebuild the duplicate filter after a restart. The running process has the filter in memory, so retaining those
// messages is not worth stalling the sources.
func (in *Intake) releaseSealed() error {
	c := in.cfg.RawLog.Checkpoint()
	in.mu.Lock()
	sealed := in.track.checkpoint(in.dedupe).Sealed
	// Stop if the duplicate filter is still being rebuilt from the old messages, or if there is nothing to release.
	if in.consumed < in.caughtUp || c.Recent >= sealed {
		in.mu.Unlock()
		return nil
	}
	in.releasedTo = sealed
	in.mu.Unlock()
	return in.saveCheckpoint(true)
}
