package node

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"path/filepath"
	"slices"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/prometheus/client_golang/prometheus"

	"truceline/attribution/sight"
	"truceline/node/judging"
	"truceline/node/status"
	"truceline/sensorio"
	"truceline/sensorio/form"
	"truceline/sensorio/inventory"
	"truceline/sensorio/rawlog"
	"truceline/treaty"
)

func (n *Node) openIntake() error {
	raw, err := rawlog.Open(rawlog.Config{FS: n.cfg.FS, Dir: n.cfg.FS.PathJoin(n.cfg.Dir, "raw"), Log: n.log})
	if err != nil {
		return err
	}
	n.rawLog = raw
	n.closers = append(n.closers, raw.Close)
	if err := n.cfg.FS.MkdirAll(n.cfg.FS.PathJoin(n.cfg.Dir, "sources"), 0o700); err != nil {
		return fmt.Errorf("create the folder for the sources' state: %w", err)
	}
	if n.pseudonyms, err = n.cfg.openPseudonyms(); err != nil {
		return err
	}
	sources := withPush(n.cfg.Sources, n.cfg.Inventory)
	invited, err := n.invitedSource(sources)
	if err != nil {
		return err
	}
	if invited != nil {
		sources = append(sources, *invited)
	}
	for i := range sources {
		sources[i].Line = sensorio.LineOf(n.cfg.Net.Accord)
	}
	faults := status.OpenFaultLog(n.cfg.FS, n.cfg.Dir)
	n.intake, err = sensorio.NewIntake(sensorio.IntakeConfig{
		RawLog: raw, Clock: n.cfg.Clock, Sources: sources, Hand: n.shared.fromIntake, Registerer: n.cfg.Registry, Log: n.log,
		Positions: positionFile{n.cfg.FS, n.cfg.Dir}, Conceal: n.pseudonyms.Conceal, Inventory: n.cfg.Inventory,
		Accord: n.cfg.Net.Accord, Extrapolate: sight.Extrapolate, ClockInDoubt: faults.ClockInDoubt,
	})
	if err != nil {
		return err
	}
	n.faults = sensorFaults{FaultLog: faults, stats: n.intake.Stats, now: n.cfg.Clock.Now, log: n.log}
	n.faults.save() // the next message hides a loss at the end of the raw log
	n.closers = append(n.closers, func() error { n.faults.save(); return nil })
	sealed, err := n.member.LastSealed()
	if err != nil || len(sealed) == 0 {
		return err
	}
	return n.intake.Sealed(sealed)
}

// Take accepts detections from this nation's node under another accord. Their raw messages stay in that node's raw log.
func (n *Node) Take(ctx context.Context, ds []treaty.Detection) error {
	return n.shared.fromSibling(ctx, ds)
}

// ClosedUntil returns the time up to which this node's network has closed all windows of detections.
func (n *Node) ClosedUntil() treaty.Time { return n.member.ClosedUntil() }

// ExchangeWithAdjacent returns this node's accord and the notices that apply when the accord changes at the given time.
// It returns nil until those notices are FINAL.
func (n *Node) ExchangeWithAdjacent(change treaty.Time) *judging.AdjacentAccord {
	return n.member.ExchangeWithAdjacent(change)
}

// Ended reports whether this node's accord has finished its work: its successor has taken over, the time for late
// evidence is over, and its last entries are published and have post-quantum cosignatures.
func (n *Node) Ended() bool { return n.member.Ended() && n.notes.cosigner.Finished() }

// withPush adds the built-in source for POST /v1/detections. If a configured source has the same id, only its Bindings
// are used, which say which sender may report for which sensors.
func withPush(sources []sensorio.SourceConfig, inv *inventory.Inventory) []sensorio.SourceConfig {
	push := sensorio.PushSource(sensorio.PushID)
	push.Inventory, push.Operators = inv, true
	sources = slices.Clone(sources)
	if i := slices.IndexFunc(sources, func(s sensorio.SourceConfig) bool { return s.ID == sensorio.PushID }); i >= 0 {
		push.Bindings = sources[i].Bindings
		// If a loopback address may post, then so may every sender behind a local proxy or VPN.
		push.Anybody = slices.ContainsFunc(push.Bindings, func(b sensorio.Binding) bool {
			a, err := netip.ParseAddr(b.Peer)
			return err == nil && a.IsLoopback()
		})
		sources = slices.Delete(sources, i, i+1)
	}
	return append(sources, push)
}

// Redrive decodes a stopped node's dead letters again with the given sources. Messages that now decode are written back
// to the raw log, where the next start reads them. The caller holds the folder's lock.
func Redrive(
	ctx context.Context, dir string, sources []sensorio.SourceConfig, inv *inventory.Inventory, log *slog.Logger,
) (done sensorio.Redriven, err error) {
	raw, err := rawlog.Open(rawlog.Config{FS: vfs.Default, Dir: filepath.Join(dir, "raw"), Log: log})
	if err != nil {
		return done, err
	}
	defer func() { err = errors.Join(err, raw.Close()) }()
	var line func(treaty.Time) []treaty.Position
	if len(sources) > 0 {
		line = sources[0].Line
	}
	sources = withPush(sources, inv)
	// ModeTest is arbitrary here: the mode does not affect whether a message decodes.
	if s := form.InvitedSource(treaty.ModeTest, func(string) string { return "" }); checkNoConflict(s, sources) == nil {
		sources = append(sources, s)
	}
	for i := range sources {
		sources[i].Line = line
	}
	faults := status.OpenFaultLog(vfs.Default, dir)
	in, err := sensorio.NewIntake(sensorio.IntakeConfig{
		RawLog: raw, Clock: sensorio.RealClock(), Sources: sources, Registerer: prometheus.NewRegistry(), Log: log,
		Positions: positionFile{vfs.Default, dir}, ClockInDoubt: faults.ClockInDoubt, Inventory: inv,
		Hand: func(context.Context, []treaty.Detection) error { return errors.New("this intake does not run") },
	})
	if err != nil {
		return done, err
	}
	if done, err = in.Redrive(ctx); err != nil {
		return done, err
	}
	faults.Redriven(done)
	return done, faults.Save()
}

// Letters lists the dead letters in a stopped node's data folder. The caller holds the folder's lock.
func Letters(ctx context.Context, dir string, log *slog.Logger) (list sensorio.DeadLetters, err error) {
	raw, err := rawlog.Open(rawlog.Config{FS: vfs.Default, Dir: filepath.Join(dir, "raw"), Log: log})
	if err != nil {
		return list, err
	}
	defer func() { err = errors.Join(err, raw.Close()) }()
	return sensorio.ReadLetters(ctx, raw)
}

// Ingest passes simulated detections directly to the pipeline, bypassing the sources and the raw log. It refuses
// detections that are marked REAL.
func (n *Node) Ingest(ctx context.Context, ds []treaty.Detection) error {
	ds = slices.Clone(ds)
	for i := range ds {
		if err := ds[i].Check(); err != nil {
			return err
		}
		if ds[i].Mode == treaty.ModeReal {
			return fmt.Errorf("%w: simulated input is marked REAL", treaty.ErrMalformed)
		}
		ds[i] = n.pseudonyms.Conceal(ds[i])
	}
	return n.member.Take(ctx, ds)
}
