// Command peers benchmarks Truceline against CometBFT v1.0.1 and plain hashicorp/raft, on this machine and with fsync.
// It prints ratios, which depend less on the machine than absolute figures. It is a separate module; see its README.md.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"runtime"
	"strconv"
	"strings"
	"time"
)

type options struct {
	nations  []int
	flat     []int
	inFlight []int
	length   time.Duration
	rounds   int
	binary   string
	dir      string
	json     bool
	comet    bool
	system   string
}

// key identifies one measurement: a system, a network size and a number of entries in flight.
type key struct {
	system  string
	nations int
	flight  int
}

// Names of the measured systems.
const (
	sysOurs  = "truceline"
	sysComet = "cometbft"
	sysRaft  = "raft+wal"
)

var peers = map[string]func(context.Context, int, string) (system, error){sysRaft: startRaft, sysComet: startComet}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	if err := run(ctx); err != nil {
		fmt.Fprintf(os.Stderr, "peers: %v\n", err)
		os.Exit(1)
	}
}

func run(ctx context.Context) error {
	var o options
	nations := flag.String("nations", "4", "networks to compare, as 4,7")
	flat := flag.String("flat", "4,7,16,35",
		"network sizes of truceline alone, for the CPU per record and node; empty: none")
	flight := flag.String("in-flight", "1,256", "entries in flight, as 1,16,64,256")
	flag.DurationVar(&o.length, "duration", 4*time.Second, "how long each point is measured")
	flag.IntVar(&o.rounds, "rounds", 3, "rounds; the systems take turns in each, figures are medians")
	flag.StringVar(&o.binary, "truceline", "", "truceline binary; empty: build it from ../..")
	flag.StringVar(&o.dir, "dir", "", "folder on the disk to measure; empty: a temporary one")
	flag.BoolVar(&o.json, "json", false, "answer in JSON")
	flag.BoolVar(&o.comet, "comet", true, "measure CometBFT too")
	flag.StringVar(&o.system, "system", "",
		"measure this peer alone, in this process, and print its points: what this program starts for each")
	flag.Parse()
	var err error
	if o.nations, err = numbers(*nations); err != nil {
		return err
	}
	if o.flat, err = numbers(*flat); err != nil {
		return err
	}
	if o.inFlight, err = numbers(*flight); err != nil {
		return err
	}
	if o.system != "" {
		return measurePeer(ctx, o)
	}
	dir, err := os.MkdirTemp(o.dir, "peers-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	if o.binary == "" {
		fmt.Fprintln(os.Stderr, "building truceline")
		if o.binary, err = build(ctx, dir); err != nil {
			return err
		}
	}
	got, err := measureAll(ctx, o, dir)
	return errors.Join(report(o, got), err)
}

// measureAll repeats the measurements o.rounds times, and measures the systems in turn within each repetition. If a
// system fails, its earlier measurements are kept.
func measureAll(ctx context.Context, o options, dir string) (map[key][]Point, error) {
	got := map[key][]Point{}
	var errs []error
	add := func(system string, p Point) {
		k := key{system, p.Nations, p.InFlight}
		got[k] = append(got[k], p)
		fmt.Fprintf(os.Stderr, "%-10s %s\n", system, p)
	}
	for round := range o.rounds {
		fmt.Fprintf(os.Stderr, "round %d of %d\n", round+1, o.rounds)
		for _, n := range o.nations {
			ps, err := ours(ctx, o.binary, n, o.inFlight, o.length, dir)
			errs = append(errs, err)
			for _, p := range ps {
				add(sysOurs, p)
			}
			for _, name := range []string{sysRaft, sysComet} {
				if name == sysComet && !o.comet {
					continue
				}
				if err := startPeer(ctx, o, name, n, dir, func(p Point) { add(name, p) }); err != nil {
					errs = append(errs, fmt.Errorf("%s, n=%d: %w", name, n, err))
				}
			}
		}
		most := o.inFlight[len(o.inFlight)-1]
		for _, n := range o.flat {
			if len(got[key{sysOurs, n, most}]) > round {
				continue // measured above
			}
			ps, err := ours(ctx, o.binary, n, []int{most}, o.length, dir)
			errs = append(errs, err)
			for _, p := range ps {
				add(sysOurs, p)
			}
		}
		if ctx.Err() != nil {
			break
		}
	}
	return got, errors.Join(errs...)
}

// startPeer measures a rival system in a child process. The child exits without closing the system, because CometBFT
// panics when it is closed.
func startPeer(ctx context.Context, o options, name string, n int, dir string, each func(Point)) error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	if dir, err = os.MkdirTemp(dir, "peer-"); err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	cmd := exec.CommandContext(ctx, self, "--system", name, "--nations", strconv.Itoa(n), "--in-flight",
		list(o.inFlight),
		"--duration", o.length.String(), "--dir", dir)
	cmd.Stderr = os.Stderr
	out, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	for points := json.NewDecoder(out); ; {
		var p Point
		if points.Decode(&p) != nil {
			break // end of output; Wait reports any failure
		}
		each(p)
	}
	return cmd.Wait()
}

// measurePeer is the child process of startPeer. It measures one system, and prints each Point as JSON.
func measurePeer(ctx context.Context, o options) error {
	start := peers[o.system]
	if start == nil || len(o.nations) != 1 {
		return fmt.Errorf("--system takes %s or %s, with one number of nations", sysRaft, sysComet)
	}
	s, err := start(ctx, o.nations[0], o.dir)
	if err != nil {
		return err
	}
	for _, c := range o.inFlight {
		p, err := measure(ctx, s, c, o.length)
		if err != nil {
			return err
		}
		if err := json.NewEncoder(os.Stdout).Encode(p); err != nil {
			return err
		}
	}
	return nil
}

// list joins integers with commas, in the format that numbers() parses.
func list(numbers []int) string {
	var out []string
	for _, n := range numbers {
		out = append(out, strconv.Itoa(n))
	}
	return strings.Join(out, ",")
}

func numbers(s string) (out []int, err error) {
	for f := range strings.SplitSeq(s, ",") {
		if f = strings.TrimSpace(f); f == "" {
			continue
		}
		n, err := strconv.Atoi(f)
		if err != nil || n < 1 {
			return nil, fmt.Errorf("%q is not a list of numbers, as 4,7,16", s)
		}
		out = append(out, n)
	}
	return out, nil
}

// report prints medians and ratios.
func report(o options, got map[key][]Point) error {
	type row struct {
		System string `json:"system"`
		Point
	}
	var rows []row
	for _, s := range []string{sysOurs, sysRaft, sysComet} {
		for n := range 64 {
			for _, c := range o.inFlight {
				if ps := got[key{s, n, c}]; len(ps) > 0 {
					rows = append(rows, row{s, median(ps)})
				}
			}
		}
	}
	rs := ratios(o, got)
	if o.json {
		e := json.NewEncoder(os.Stdout)
		e.SetIndent("", "  ")
		return e.Encode(map[string]any{"cores": runtime.NumCPU(), "rounds": o.rounds, "points": rows, "ratios": rs})
	}
	fmt.Printf("\n%d cores, %d-byte entries, fsync on, all nodes of a network on this machine; medians of %d rounds\n\n", runtime.NumCPU(), entryBytes, o.rounds)
	for _, r := range rows {
		fmt.Printf("%-10s %s\n", r.System, r.Point)
	}
	fmt.Println()
	for _, r := range rs {
		fmt.Println(r)
	}
	return nil
}
