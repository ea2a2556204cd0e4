package testnet

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/command"
	"truceline/cli/internal/nodedir"
	"truceline/cli/internal/nodefile"
	"truceline/cli/internal/scenariofile"
	"truceline/cli/internal/term"
	"truceline/consensus/raftnet"
	"truceline/internal/durable"
	"truceline/internal/exit"
	"truceline/testnet"
	"truceline/testnet/accuracy"
	"truceline/testnet/bench"
	"truceline/testnet/scenarios"
	"truceline/treaty"
)

// BenchCommand returns the command `truceline bench`.
func BenchCommand() *ucli.Command {
	return &ucli.Command{
		Name: "bench", Usage: "measure throughput, latency and CPU on this machine",
		Description: "Real nodes in this process, loopback sockets, this disk with fsync; every node verifies every record's\n" +
			"signature; a record counts when it is FINAL (cosigned by a quorum). All nodes share this machine's cores, so compare\n" +
			"runs on one quiet machine, and ratios rather than figures. testnet/peers compares with other systems.",
		Flags: []ucli.Flag{
			term.Text("nations", "4,7,16,35", "sizes of the networks, 4 to 40"),
			term.Text("in-flight", "1,16,64,256", "records under way at once"),
			&ucli.DurationFlag{Name: "duration", Value: 4 * time.Second, Usage: "how long each point is measured"},
			&ucli.IntFlag{Name: "bytes", Value: 256, Usage: "size of a signed record"},
			&ucli.BoolFlag{Name: "quick", Usage: "two sizes, two loads, one second each"},
			&ucli.BoolFlag{Name: "attribution", Usage: "measure the search for events instead"},
			&ucli.BoolFlag{Name: "idle", Usage: "measure one idle node of seven instead, a process each"},
			term.Text("dir", "", "folder on the disk to measure (default: the temporary folder)"),
			term.JSONFlag(),
		},
		Action: runBench,
	}
}

// benchAnswer is the output of --json. The code in testnet/peers depends on the JSON field "points".
type benchAnswer struct {
	Machine     bench.Machine     `json:"machine"`
	RecordBytes int               `json:"record_bytes,omitempty"`
	Points      []bench.Point     `json:"points,omitempty"`
	Attribution *accuracy.Solving `json:"attribution,omitempty"`
	Idle        *bench.Idle       `json:"idle,omitempty"`
}

// Limits of a benchmark. A record smaller than minRecordBytes cannot hold the signed free-text statement that the
// benchmark sends. A node's pool of waiting records refuses more than maxInFlight records.
const (
	minRecordBytes = 230
	maxRecordBytes = 4000
	maxInFlight    = 4096
)

func runBench(c *ucli.Context) error {
	cfg, err := benchConfig(c)
	if err != nil {
		return err
	}
	d := term.NewDisplay(c.App.ErrWriter)
	defer d.Close()
	machine, err := bench.Probe(cfg.Dir)
	if err != nil {
		return exit.BadInput(fmt.Errorf("measure the disk: %w (choose another folder with --dir)", err))
	}
	answer := benchAnswer{Machine: machine}
	if !c.Bool("json") {
		term.Printf(c, "%d cores, %s, %s, %s; load %s; synced 4 KiB write p50 %s p99 %s\n", machine.Cores, machine.CPU,
			machine.OS, machine.Go,
			machine.Load, formatShortDuration(machine.Sync), formatShortDuration(machine.SyncP99))
	}
	special := c.Bool("attribution") || c.Bool("idle")
	if c.Bool("attribution") {
		if answer.Attribution, err = benchAttribution(c, d); err != nil {
			return err
		}
	}
	if c.Bool("idle") {
		if answer.Idle, err = benchIdle(c, d, cfg.Dir); err != nil {
			return err
		}
	}
	if !special {
		answer.RecordBytes = cfg.RecordBytes
		if answer.Points, err = benchPoints(c.Context, d, cfg); err != nil {
			return err
		}
	}
	d.Close()
	return command.Print(c, answer, func() {
		if answer.Attribution != nil {
			term.Printf(c, "%s\n", answer.Attribution)
		}
		if answer.Idle != nil {
			term.Printf(c, "%s\n", answer.Idle)
		}
		if !special {
			term.Printf(c, "%d-byte records, fsync on, all nodes of a network on this machine; "+
				"latency from submission to FINAL\n\n", cfg.RecordBytes)
			benchTable(answer.Points).Print(c.App.Writer)
		}
	})
}

func benchConfig(c *ucli.Context) (cfg bench.Config, err error) {
	nations, flight, length := c.String("nations"), c.String("in-flight"), c.Duration("duration")
	if c.Bool("quick") {
		if !c.IsSet("nations") {
			nations = "4,7"
		}
		if !c.IsSet("in-flight") {
			flight = "1,256"
		}
		if !c.IsSet("duration") {
			length = time.Second
		}
	}
	var err1, err2, err3, err4 error
	cfg.Nations, err1 = numberList("nations", nations, treaty.MinNations, treaty.MaxNations)
	cfg.InFlight, err2 = numberList("in-flight", flight, 1, maxInFlight)
	if cfg.Duration = length; length < 100*time.Millisecond || length > 10*time.Minute {
		err3 = fmt.Errorf("--duration %s: give 100ms to 10m", length)
	}
	if cfg.RecordBytes = c.Int("bytes"); cfg.RecordBytes < minRecordBytes || cfg.RecordBytes > maxRecordBytes {
		err4 = fmt.Errorf("--bytes %d: give %d to %d", cfg.RecordBytes, minRecordBytes, maxRecordBytes)
	}
	// Discard the log: Raft's messages about peers starting and stopping would clutter the results.
	cfg.Dir, cfg.Log = c.String("dir"), slog.New(slog.DiscardHandler)
	return cfg, exit.BadInput(errors.Join(err1, err2, err3, err4))
}

// numberList parses a flag's comma-separated list of numbers, such as 4,7,16, and drops duplicates.
func numberList(flag, s string, least, most int) (out []int, err error) {
	for f := range strings.SplitSeq(s, ",") {
		n, err := strconv.Atoi(strings.TrimSpace(f))
		if err != nil || n < least || n > most {
			return nil, fmt.Errorf("--%s %q: give numbers from %d to %d with commas between them", flag, s, least, most)
		}
		if !slices.Contains(out, n) {
			out = append(out, n)
		}
	}
	return out, nil
}

// benchPoints measures every combination of network size and load, and prints each result as it arrives.
func benchPoints(ctx context.Context, d *term.Display, cfg bench.Config) (out []bench.Point, err error) {
	total := int64(len(cfg.Nations) * len(cfg.InFlight))
	show := func(note string) {
		d.Progress(term.Bar{Label: "bench", Done: int64(len(out)), Total: total, Unit: "points", Note: note})
	}
	cfg.Starting = func(n int) { show(fmt.Sprintf("%d nations", n)) }
	err = bench.Run(ctx, cfg, func(p bench.Point) {
		out = append(out, p)
		d.Line("%s", p)
		show(fmt.Sprintf("%d nations", p.Nations))
	})
	return out, err
}

func benchTable(ps []bench.Point) term.Table {
	t := term.Table{Head: []string{
		"nations", "in flight", "records/s", "p50", "p99", "CPU/record", "CPU/record/node",
		"records/certificate",
	}}
	for _, p := range ps {
		t.Rows = append(t.Rows, []string{
			strconv.Itoa(p.Nations), strconv.Itoa(p.InFlight), fmt.Sprintf("%.0f", p.PerSecond),
			formatShortDuration(p.P50), formatShortDuration(p.P99),
			formatShortDuration(p.CPU), formatShortDuration(p.CPUNode),
			fmt.Sprintf("%.1f", float64(p.Records)/float64(max(1, p.Heights))),
		})
	}
	return t
}

// formatShortDuration formats a duration in microseconds, milliseconds or seconds.
func formatShortDuration(d time.Duration) string {
	switch {
	case d < time.Millisecond:
		return fmt.Sprintf("%.0f us", float64(d)/1e3)
	case d < time.Second:
		return fmt.Sprintf("%.2f ms", float64(d)/1e6)
	}
	return fmt.Sprintf("%.2f s", d.Seconds())
}

func benchAttribution(c *ucli.Context, d *term.Display) (*accuracy.Solving, error) {
	d.Show(func(int) []string { return []string{"associating a made-up hour"} })
	s, err := accuracy.Solve(c.Context)
	return &s, err
}

// The idle benchmark first waits for idleSettle, so that start-up work can end. It then measures for idleOver, which is
// long enough for several nations to take their turn at leading a round of finality.
const (
	idleNations = 7
	idleSettle  = 10 * time.Second
	idleOver    = 20 * time.Second
)

// benchIdle starts a testnet of processes with production timeouts, measures it while idle, and stops it.
func benchIdle(c *ucli.Context, d *term.Display, under string) (_ *bench.Idle, err error) {
	dir, err := os.MkdirTemp(under, "bench-idle-")
	if err != nil {
		return nil, exit.BadInput(err)
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	land, err := scenariofile.Read(scenarios.Default)
	if err != nil {
		return nil, err
	}
	// Use the production timeouts: a testnet's shorter ones add ten heartbeats per second.
	defaultPace := func(s testnet.Seat, accord treaty.Hash, _ testnet.Pace, clock *testnet.ClockBase) ([]byte, error) {
		return nodeFileOf(s, accord, testnet.Pace{Timing: raftnet.DefaultTiming(), RoundTimeout: 2 * time.Second},
			clock)
	}
	p, err := testnet.Up(testnet.UpConfig{
		Dir: filepath.Join(dir, "net"), Nations: idleNations, Land: land, Speed: 1,
		NodeFile: defaultPace,
	})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, p.Down(context.WithoutCancel(c.Context))) }()
	s := p.Session(newNightView(d).watch())
	err = s.Join(c.Context)
	s.Close()
	if err != nil {
		return nil, err
	}
	var pids []int
	for _, seat := range p.Seats {
		b, err := durable.ReadFile(filepath.Join(seat.Dir, nodedir.RunningFile), nodefile.MaxSize)
		if err != nil {
			return nil, fmt.Errorf("the process of %s: %w", seat.Nation, err)
		}
		var r nodedir.Running
		if err := json.Unmarshal(b, &r); err != nil {
			return nil, fmt.Errorf("the process of %s: %w", seat.Nation, err)
		}
		pids = append(pids, r.PID)
	}
	bar := func(label string, of time.Duration) func(time.Duration) {
		return func(t time.Duration) {
			d.Progress(term.Bar{Label: label, Done: int64(t.Seconds()), Total: int64(of.Seconds()), Unit: "s"})
		}
	}
	if _, err := bench.WatchIdle(c.Context, pids, idleSettle, bar("settling", idleSettle)); err != nil {
		return nil, err
	}
	got, err := bench.WatchIdle(c.Context, pids, idleOver, bar("idle", idleOver))
	return &got, err
}
