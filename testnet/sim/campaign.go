package sim

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"truceline/internal/durable"
)

// Campaign is a series of simulated runs of a network. Each run has its own process, so that a panic or a hang affects
// no other run.
type Campaign struct {
	// First is the seed of the first run, and Seeds the number of runs, which use consecutive seeds.
	First, Seeds uint64
	// Sizes are the numbers of nations from which each run chooses one at random.
	Sizes []int
	// Jobs is the number of concurrent runs.
	Jobs int
	// Logs is the folder for the output of failed runs. It is created at the first failure.
	Logs string
	// Draw returns the run for a seed. The default is NewRun.
	Draw func(seed uint64, sizes []int) *Run
	// Command returns the process for a run. That process must call Run.Alone.
	Command func(context.Context, *Run) *exec.Cmd
	// Limit is the real time after which a run counts as hung and is killed, with every goroutine's stack in its log.
	// The default is 5 min plus 5 min for every ten nations, and four times that for a whole ceasefire.
	Limit time.Duration
}

// MostNations is the maximum number of nations in a run.
const MostNations = 35

// Result is the outcome of one run.
type Result struct {
	*Run
	OK bool
	// Took is the run's real time, and Used its processor time.
	Took, Used time.Duration
	Figures    Figures
	// Story is a readable account of the run: one line for each occurrence, beginning with the time of day. Only the
	// full tier of a rehearsal sets Weapons.
	Story    []string
	Promises []Promise
	Weapons  []Weapon
	// Log is the path of the file with a failed run's output.
	Log string
}

// Summary is the outcome of a whole campaign.
type Summary struct {
	Runs   int           `json:"runs"`
	Failed []uint64      `json:"failed"`
	Total  Figures       `json:"total"`
	Took   time.Duration `json:"tookNs"`
}

// Validate returns an error for the first invalid field.
func (c Campaign) Validate() error {
	switch {
	case c.Seeds == 0 || c.Seeds > 1_000_000:
		return fmt.Errorf("%d runs: use 1 to 1,000,000", c.Seeds)
	case c.Jobs < 1 || c.Jobs > 256:
		return fmt.Errorf("%d runs at once: use 1 to 256", c.Jobs)
	case len(c.Sizes) == 0:
		return fmt.Errorf("no numbers of nations to draw from: use 4 to %d, as in 4,5,6,7", MostNations)
	case c.Command == nil:
		return errors.New("no command to start a run: set Command")
	}
	for _, n := range c.Sizes {
		if n < 4 || n > MostNations {
			return fmt.Errorf("%d nations: use 4 to %d", n, MostNations)
		}
	}
	return nil
}

// Do executes all runs, and passes each result to the callback. It never calls the callback concurrently. If ctx ends,
// Do returns early with the summary of the finished runs.
func (c Campaign) Do(ctx context.Context, each func(Result)) (sum Summary, err error) {
	if err := c.Validate(); err != nil {
		return sum, err
	}
	began := time.Now()
	if c.Draw == nil {
		c.Draw = NewRun
	}
	seeds := make(chan uint64)
	var wg sync.WaitGroup
	var mu sync.Mutex // guards `sum`, `err` and the calls of `each`
	for range c.Jobs {
		wg.Go(func() {
			for seed := range seeds {
				res, e := c.runOne(ctx, c.Draw(seed, c.Sizes))
				mu.Lock()
				switch {
				case ctx.Err() != nil:
				case e != nil:
					err = errors.Join(err, e)
				default:
					sum.Runs++
					sum.Total.Add(res.Figures)
					if !res.OK {
						sum.Failed = append(sum.Failed, seed)
					}
					each(res)
				}
				mu.Unlock()
			}
		})
	}
	for k := uint64(0); k < c.Seeds && ctx.Err() == nil; k++ {
		select {
		case seeds <- c.First + k:
		case <-ctx.Done():
		}
	}
	close(seeds)
	wg.Wait()
	sum.Took = time.Since(began)
	return sum, err
}

// maxOutput is the number of bytes of a run's output that are kept.
const maxOutput = 16 << 20

// runOne executes one run. A failed run is reported in the Result; an error means that the run could not be executed.
func (c Campaign) runOne(ctx context.Context, r *Run) (Result, error) {
	limit := c.Limit
	if limit == 0 {
		limit = 5 * time.Minute * time.Duration(1+r.Nations/10)
		if r.plot.Brief == nil { // a whole ceasefire lasts up to a virtual hour, partly with two networks
			limit *= 4
		}
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	var out bytes.Buffer
	cmd := c.Command(ctx, r)
	// The goroutines of a run mostly wait for each other, so threads beyond its share of the cores only add overhead.
	cmd.Env = append(cmd.Environ(), fmt.Sprintf("GOMAXPROCS=%d", max(1, runtime.NumCPU()/c.Jobs)), "GOGC=800")
	cmd.Stdout = &limitedWriter{to: &out, left: maxOutput}
	cmd.Stderr = cmd.Stdout
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGQUIT) } // on SIGQUIT, Go prints all stacks
	cmd.WaitDelay = 10 * time.Second
	began := time.Now()
	err := cmd.Run()
	res := Result{Run: r, OK: err == nil, Took: time.Since(began)}
	var exit *exec.ExitError
	if err != nil && !errors.As(err, &exit) && !errors.Is(err, context.DeadlineExceeded) {
		return res, fmt.Errorf("start the run of %s: %w", r, err)
	}
	if state := cmd.ProcessState; state != nil {
		res.Used = state.UserTime() + state.SystemTime()
	}
	for mark, into := range map[string]any{
		figuresMark: &res.Figures, promisesMark: &res.Promises, weaponsMark: &res.Weapons,
	} {
		if at := bytes.LastIndex(out.Bytes(), []byte(mark)); at >= 0 {
			line, _, _ := bytes.Cut(out.Bytes()[at+len(mark):], []byte("\n"))
			if err := json.Unmarshal(line, into); err != nil {
				return res, fmt.Errorf("%s: read its result: %w", r, err)
			}
		}
	}
	for line := range bytes.Lines(out.Bytes()) {
		if text, told := bytes.CutPrefix(line, []byte(storyMark)); told {
			res.Story = append(res.Story, string(bytes.TrimSpace(text)))
		}
	}
	if res.OK || c.Logs == "" {
		return res, nil
	}
	if err := os.MkdirAll(c.Logs, 0o755); err != nil {
		return res, err
	}
	res.Log = filepath.Join(c.Logs, fmt.Sprintf("seed-%d.log", r.Seed))
	return res, durable.WriteFile(res.Log, append([]byte(r.String()+"\n"), out.Bytes()...), 0o644)
}

// figuresMark is the prefix of the output line that holds a run's Figures as JSON.
const figuresMark = "campaign-figures: "

// promisesMark is the prefix of the output line that holds a rehearsal's result for each promise, as JSON.
const promisesMark = "campaign-promises: "

// weaponsMark is the prefix of the output line that holds a rehearsal's count of each weapon's rounds, as JSON.
const weaponsMark = "campaign-weapons: "

// storyMark is the prefix of each output line that belongs to Result.Story.
const storyMark = "story: "

// Alone executes the run in this process, prints any violations and the run's Figures, and exits. The exit status is 0
// if all checks passed. The process must do nothing else, because Alone starts Go's test harness, which virtual time
// needs.
func (r *Run) Alone(stdout io.Writer) {
	alone("campaign", func(t *testing.T) {
		r.story = stdout
		report := func(mark string, result any) {
			b, err := json.Marshal(result)
			if err == nil {
				_, err = fmt.Fprintf(stdout, "%s%s\n", mark, b)
			}
			if err != nil {
				t.Error(err)
			}
		}
		defer func() { // also after a fatal failure
			report(figuresMark, r.figures)
			report(promisesMark, r.promises)
			report(weaponsMark, r.weapons)
		}()
		go func() {
			r.watchdog.awaitHang(r.longestStandstill(), stdout)
			os.Exit(1)
		}()
		synctest.Test(t, func(t *testing.T) {
			go r.watchdog.tick(t.Context())
			r.play(t)
		})
	})
}

// alone runs `play` under Go's test harness, and exits the process.
func alone(name string, play func(*testing.T)) {
	testing.Init()
	if err := flag.CommandLine.Parse(nil); err != nil {
		panic(err) // parsing no arguments cannot fail
	}
	testing.Main(func(string, string) (bool, error) {
		return true, nil
	}, []testing.InternalTest{{Name: name, F: play}}, nil, nil)
}

// limitedWriter keeps the bytes that are written to it up to a limit, and discards the rest. `left` is the number of
// bytes that it will still keep.
type limitedWriter struct {
	to   *bytes.Buffer
	left int
}

func (b *limitedWriter) Write(p []byte) (int, error) {
	n := min(len(p), b.left)
	b.to.Write(p[:n])
	b.left -= n
	return len(p), nil
}
