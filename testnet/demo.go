package testnet

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"truceline/node"
	"truceline/sensorio"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// DemoConfig configures a demo. Fields are required unless their comment states a default.
type DemoConfig struct {
	Nations  int
	Scenario *scenario.Scenario
	// Speed is the rate of the sensor clock, by which nodes time detections and records, relative to real time. Raft
	// and finality always run in real time.
	Speed float64
	// Dir is the folder for the network's files. If it is empty, a temporary folder is used and then removed.
	Dir   string
	Watch Progress
}

// Progress holds the callbacks that report a run's progress. They may be nil, and may be called from any goroutine.
type Progress struct {
	// Say receives a line of output that stays on the screen, unlike the progress that Step and Live receive.
	Say func(line string)
	// Step receives the progress of one step of the run, as the number of units done and their total.
	Step func(label string, done, total int64, unit, note string)
	// Live receives the incidents and verdicts so far, while a scenario plays. `now` is the time on the nodes' clock,
	// which may run faster than real time.
	Live func(now treaty.Time, done, total int64, cases []Case, verdicts []Sighting)
}

func (w Progress) say(format string, args ...any) {
	if w.Say != nil {
		w.Say(fmt.Sprintf(format, args...))
	}
}

func (w Progress) step(label string, done, total int, unit, note string) {
	if w.Step != nil {
		w.Step(label, int64(done), int64(total), unit, note)
	}
}

// Validate reports all problems.
func (c DemoConfig) Validate() error {
	var errs []error
	if c.Nations < treaty.MinNations || c.Nations > 35 {
		errs = append(errs, fmt.Errorf("demo: %d nations: must be %d to 35", c.Nations, treaty.MinNations))
	}
	if c.Scenario == nil {
		errs = append(errs, errors.New("demo: no scenario"))
	}
	if !(c.Speed > 0 && c.Speed <= sensorio.MaxSpeed) {
		errs = append(errs, fmt.Errorf("demo: speed %g: must be more than 0, at most %d", c.Speed, sensorio.MaxSpeed))
	}
	return errors.Join(errs...)
}

// demoWatchers limits the number of nations that own sensors, in a scenario without sectors. On a real line only a few
// nations watch each place. If the same sensors were spread over 35 nations, too few nations would hear a shot to
// outweigh 11 liars.
const demoWatchers = 7

// Demo founds a network in this process, plays a scenario to it, and compares its verdicts with the true events. Wrong
// verdicts appear in the report; an error means that the demo could not run.
func Demo(ctx context.Context, c DemoConfig) (report *Report, err error) {
	began := time.Now()
	err = runDemo(ctx, c, nil, func(ctx context.Context, n *Session, s *scenario.Scenario) (err error) {
		kept := ""
		if c.Dir == "" {
			kept = " until the end"
		}
		net := n.Net.Net
		c.Watch.say("%d nations have signed accord %s. The quorum is %d, and %d may lie. Their files are in %s%s.",
			net.N, net.Digest.Short(), net.Q, net.F, n.Net.Dir, kept)
		if err := n.Join(ctx); err != nil {
			return err
		}
		c.Watch.say("The network reached agreement %s after the start.", time.Since(began).Round(10*time.Millisecond))
		c.Watch.say("All nodes run in this process and share identical computations.")
		for _, k := range n.Clients {
			c.Watch.say("%s  http://%s", k.Nation, k.Observe)
		}
		c.Watch.say("Watch the verdicts on the map: http://%s", n.Clients[0].Observe)
		report, err = n.Scenario(ctx, s)
		if err == nil {
			report.Took = time.Since(began).Round(time.Millisecond)
		}
		return err
	})
	return report, err
}

// runDemo runs a network in this process until `play` returns. If `hostile` is not nil, the last nation's node runs
// with that hostile behaviour.
func runDemo(
	ctx context.Context, c DemoConfig, hostile node.Tamper, play func(context.Context, *Session, *scenario.Scenario) error,
) (err error) {
	if err := c.Validate(); err != nil {
		return err
	}
	if s := c.Scenario; c.Nations > demoWatchers && len(s.Sectors) == 0 && len(s.Terms.Stretches) == 0 {
		c.Scenario = s.WatchedBy(demoWatchers)
		c.Watch.say("%d of the %d nations own the sensors and watch the line; all nations judge and vote", demoWatchers,
			c.Nations)
	}
	dir, cleanup, err := demoDir(c.Dir)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, cleanup()) }()
	log, closeLog, err := logTo(filepath.Join(dir, "demo.log"), slog.LevelInfo)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, closeLog()) }()
	clock, err := sensorio.NewClock(time.Now(), treaty.TimeOf(c.Scenario.Start), c.Speed)
	if err != nil {
		return err
	}
	ctx, n, stop, err := foundLocal(ctx, hostile, LocalConfig{
		Dir: dir, Nations: c.Nations, Scenario: c.Scenario,
		Founded: treaty.TimeOf(c.Scenario.Start.Add(-24 * time.Hour)), Clock: clock, Log: log,
	})
	if err != nil {
		return err
	}
	defer func() {
		c.Watch.step("stopping", 0, 1, "network", "")
		if e := stop(); e != nil {
			err = errors.Join(err, e)
		}
	}()
	n.ownClock, n.Watch = true, c.Watch
	err = play(ctx, n, c.Scenario)
	if cause := context.Cause(ctx); err != nil && !errors.Is(err, cause) {
		return errors.Join(err, cause)
	}
	return err
}

// demoDir creates dir, or a temporary folder if dir is empty. The returned function removes only a temporary folder.
func demoDir(dir string) (string, func() error, error) {
	if dir != "" {
		if err := os.MkdirAll(dir, 0o700); err != nil {
			return "", nil, fmt.Errorf("demo: make its folder: %w", err)
		}
		return dir, func() error { return nil }, nil
	}
	dir, err := os.MkdirTemp("", "truceline-demo-")
	if err != nil {
		return "", nil, fmt.Errorf("demo: make a temporary folder: %w", err)
	}
	return dir, func() error { return os.RemoveAll(dir) }, nil
}
