package changeover

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"time"

	"truceline/node"
	"truceline/node/member"
	"truceline/sensorio"
	"truceline/treaty"
)

const (
	// standbyRetryInterval is the time after which a standby or archive that failed is started again.
	standbyRetryInterval = time.Minute
	// endPollInterval is the time between two checks whether a standby's accord has ended.
	endPollInterval = 10 * time.Second
)

// errEnded means that a standby (a node other than the active one) was stopped because its accord has ended.
var errEnded = errors.New("the accord has ended")

// superviseStandby runs a standby (a node other than the active one) until its accord has ended. It then serves the
// accord's ledger as an archive until ctx ends.
func (g *group) superviseStandby(ctx context.Context, in *instance) {
	for ctx.Err() == nil {
		var err error
		if in.ended.Load() {
			err = g.runArchive(ctx, in)
		} else {
			err = g.runStandby(ctx, in)
		}
		if errors.Is(err, errEnded) {
			in.markEnded()
			continue
		}
		if err != nil && ctx.Err() == nil {
			problem := err.Error()
			in.problem.Store(&problem)
			in.log.Error("this accord's node is not running; the other nodes continue", slog.Any("error", err))
		}
		if member.StoreFailed(err) {
			return
		}
		sleep(ctx, g.Clock, standbyRetryInterval)
	}
}

// runStandby makes one attempt to run a standby. It returns errEnded once the accord has ended.
func (g *group) runStandby(ctx context.Context, in *instance) error {
	active := g.active.awaitNode(ctx)
	if active == nil {
		return nil
	}
	cfg, release, err := in.Part.NodeConfig()
	if err != nil {
		return err
	}
	defer release()
	serve := func(n *node.Node) error { return in.serveUntilEnded(ctx, n, active) }
	return g.supervise(in, in.standbyConfig(cfg), serve)
}

// standbyConfig returns cfg without the machine's sensors and listeners. The configured sources of sensor data keep
// their decoders, because messages may still wait in the node's own raw log.
func (in *instance) standbyConfig(cfg node.Config) node.Config {
	cfg.Sources = slices.Clone(cfg.Sources)
	for i := range cfg.Sources {
		s := &cfg.Sources[i]
		if s.Source != nil {
			s.Source, s.Live = emptySource{}, nil
		}
	}
	cfg.Silence = map[string]time.Duration{sensorio.PushID: 0}
	cfg.Sensors, cfg.Observe, cfg.Operator = "", in.Observe, in.Operator
	cfg.Certificates, cfg.Backups = nil, nil // the active node raises the machine's alarms
	if in.Net.Accord.Founded > cmp.Or(cfg.Clock, sensorio.RealClock()).Now() {
		cfg.Receivers = nil // no alerts before the accord starts: the other nations may not have joined yet
	}
	return cfg
}

// emptySource is a source that is at its end.
type emptySource struct{}

func (emptySource) Connect(context.Context) error { return sensorio.ErrEnd }
func (emptySource) Close() error                  { return nil }

func (emptySource) Read(context.Context) (sensorio.Raw, sensorio.Ack, error) {
	return sensorio.Raw{}, nil, sensorio.ErrEnd
}

// serveUntilEnded serves a standby, and stops it with errEnded once its accord has ended.
func (in *instance) serveUntilEnded(ctx context.Context, n, active *node.Node) error {
	ctx, stop := context.WithCancelCause(ctx)
	var wg sync.WaitGroup
	defer wg.Wait()
	defer stop(nil)
	wg.Go(func() {
		for !n.Ended() {
			if !sleep(ctx, in.clock, endPollInterval) {
				return
			}
		}
		stop(errEnded)
	})
	err := in.Part.Serve(ctx, n, active)
	if err == nil && errors.Is(context.Cause(ctx), errEnded) {
		return errEnded
	}
	return err
}

func (in *instance) markEnded() {
	in.ended.Store(true)
	in.log.Info("this accord has ended and its ledger is complete: its keys can be destroyed")
	if err := in.Part.MarkEnded(); err != nil {
		in.log.Error("the end of this accord could not be recorded; the next start detects it again",
			slog.Any("error", err))
	}
}

// runArchive serves the ledger of an ended accord until ctx ends.
func (g *group) runArchive(ctx context.Context, in *instance) error {
	cfg, release, err := in.Part.ArchiveConfig()
	if err != nil {
		return err
	}
	defer release()
	cfg.Siblings = g.siblingsOf(in) // a later accord may withdraw this accord's verdicts
	cfg.FromBackup = in.fromBackup
	defer in.archive.Store(nil)
	return g.history.Serve(ctx, cfg, g.replacedAt(in), func(a *node.Archive) {
		in.problem.Store(nil)
		in.archive.Store(a)
	})
}

// replacedAt returns when the accord of an instance was replaced: the start of the oldest later accord that the active
// one descends from.
func (g *group) replacedAt(ended *instance) treaty.Time {
	next := g.active
	for _, in := range slices.Backward(g.instances) {
		if in != ended && next.follows(in) && !next.follows(ended) {
			next = in
		}
	}
	return next.Net.Accord.Founded
}
