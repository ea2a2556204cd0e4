package testnet

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"time"

	"truceline/sensorio"
	"truceline/testnet/scenario"
	"truceline/testnet/scenarios"
	"truceline/treaty"
)

// EvaluateConfig selects the live-fire recordings that Evaluate plays to real nodes.
type EvaluateConfig struct {
	// Data is the folder with the recordings of one firing position, or a folder that holds one such folder (FP*) for
	// each position.
	Data    string
	Nations int
	Speed   float64
	// LineM is the shooter's distance from the line, and Party the side on which the shooter stands.
	LineM float64
	Party treaty.Party
	// Only thins out the recorded tests: if it is a value k above 1, every k-th test is played and the others are
	// skipped.
	Only int
	// Dir keeps the networks' files, in one folder for each position. If it is empty, temporary folders are used.
	Dir   string
	Watch Progress
}

// Evaluate plays each firing position to a new network in this process, and returns a report for each. The positions
// need separate networks, because they use the same sensors at different places.
func Evaluate(ctx context.Context, c EvaluateConfig) ([]*FireReport, error) {
	dirs, err := filepath.Glob(filepath.Join(c.Data, "FP*"))
	if err != nil {
		return nil, err
	}
	if len(dirs) == 0 {
		dirs = []string{c.Data}
	}
	var out []*FireReport
	for _, d := range dirs {
		r, err := evaluate(ctx, c, d)
		if err != nil {
			return out, fmt.Errorf("%s: %w", d, err)
		}
		out = append(out, r)
	}
	return out, nil
}

func evaluate(ctx context.Context, c EvaluateConfig, recording string) (_ *FireReport, err error) {
	keep := ""
	if c.Dir != "" {
		keep = filepath.Join(c.Dir, filepath.Base(recording))
	}
	dir, cleanup, err := demoDir(keep)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, cleanup()) }()
	log, closeLog, err := logTo(filepath.Join(dir, "nodes.log"), slog.LevelInfo)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, closeLog()) }()
	land, err := scenario.Builtin(scenarios.Default)
	if err != nil {
		return nil, err
	}
	clock, err := sensorio.NewClock(time.Now(), treaty.TimeOf(land.Start), c.Speed)
	if err != nil {
		return nil, err
	}
	ctx, n, stop, err := Local(ctx, LocalConfig{
		Dir: dir, Nations: c.Nations, Scenario: land, Founded: treaty.TimeOf(land.Start.Add(-24 * time.Hour)),
		Clock: clock, Log: log,
	})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, stop()) }()
	n.ownClock, n.Watch = true, c.Watch
	if err := n.Join(ctx); err != nil {
		return nil, errors.Join(err, context.Cause(ctx))
	}
	r, err := n.Recording(ctx, RecordingConfig{Dir: recording, LineM: c.LineM, Party: c.Party, Only: c.Only})
	if err != nil {
		return nil, errors.Join(err, context.Cause(ctx))
	}
	return r, nil
}
