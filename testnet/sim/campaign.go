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

// Campaign is many runs, each in a process of its own, so that one that panics or hangs costs only itself.
type Campaign struct {
	// First is the seed of the first run; the others follow.
	First, Seeds uint64
	// Sizes are the numbers of nations to draw from.
	Sizes []int
	// Jobs is how many run at once.
	Jobs int
	// Logs is the folder for the output of runs that failed; it is made when one does.
	Logs string
	// Draw draws the run of a seed; nil is NewRun.
	Draw func(seed uint64, sizes []int) *Run
	// Command makes the process of a run: it must call Run.Alone.
	Command func(context.Context, *Run) *exec.Cmd
	// Limit is how long a run may take before it is ended as hung, with every goroutine's stack in its log; 0 is 5 min,
	// and 5 min more for every ten nations; four times that for a rehearsal.
	Limit time.Duration
}

// MostNations is the largest network of a campaign.
const MostNations = 35

// Result is how a run ended.
type Result struct {
	*Run
	OK      bool
	Took    time.Duration
	Figures Figures
	// Story has one line for each occurrence, beginning with the time of day. Only a rehearsal sets Story and Promises.
	Story    []string
	Promises []Promise
	// Log is the file with all that a failed run printed.
	Log string
}

// Summary is how a campaign ended.
type Summary struct {
	Runs   int           `json:"runs"`
	Failed []uint64      `json:"failed"`
	Total  Figures       `json:"total"`
	Took   time.Duration `json:"tookNs"`
}

// Validate says what is wrong with it.
func (c Campaign) Validate() error {
	switch {
	case c.Seeds == 0 || c.Seeds > 1_000_000:
		return fmt.Errorf("%d runs: use 1 to 1,000,000", c.Seeds)
	case c.Jobs < 1 || c.Jobs > 256:
		return fmt.Errorf("%d runs at once: use 1 to 256", c.Jobs)
	case len(c.Sizes) == 0:
		return fmt.Errorf("no numbers of nations to draw from: use 4 to %d, as in 4,5,6,7", MostNations)
	case c.Command == nil:
		return errors.New("nothing to start a run with")
	}
	for _, n := range c.Sizes {
		if n < 4 || n > MostNations {
			return fmt.Errorf("%d nations: use 4 to %d", n, MostNations)
		}
	}
	return nil
}

// Do does all runs and calls each after every one, never twice at once. It ends early, with what was done, when ctx
// does.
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
	var mu sync.Mutex // guards sum, err and each
	for range c.Jobs {
		wg.Go(func() {
			for seed := range seeds {
				res, e := c.one(ctx, c.Draw(seed, c.Sizes))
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

// maxOutput bounds what is kept of a run's output.
const maxOutput = 16 << 20

// one does one run. Its error is that the run could not be done, not that it failed.
func (c Campaign) one(ctx context.Context, r *Run) (Result, error) {
	limit := c.Limit
	if limit == 0 {
		limit = 5 * time.Minute * time.Duration(1+r.Nations/10)
		if r.plot != nil { // up to an hour of virtual time, at times with two networks
			limit *= 4
		}
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	var out bytes.Buffer
	cmd := c.Command(ctx, r)
	// Goroutines of one bubble mostly wait for each other: more threads than its share of the machine only cost time.
	cmd.Env = append(cmd.Environ(), fmt.Sprintf("GOMAXPROCS=%d", max(1, runtime.NumCPU()/c.Jobs)), "GOGC=400")
	cmd.Stdout = &bounded{to: &out, left: maxOutput}
	cmd.Stderr = cmd.Stdout
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGQUIT) } // the runtime prints all stacks
	cmd.WaitDelay = 10 * time.Second
	began := time.Now()
	err := cmd.Run()
	res := Result{Run: r, OK: err == nil, Took: time.Since(began)}
	var exit *exec.ExitError
	if err != nil && !errors.As(err, &exit) && !errors.Is(err, context.DeadlineExceeded) {
		return res, fmt.Errorf("start the run of %s: %w", r, err)
	}
	for mark, into := range map[string]any{figuresMark: &res.Figures, promisesMark: &res.Promises} {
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

// figuresMark begins the line with a run's figures.
const figuresMark = "campaign-figures: "

// promisesMark begins the line with a rehearsal's promises.
const promisesMark = "campaign-promises: "

// storyMark begins a line of the story of a run.
const storyMark = "story: "

// Alone does the run in this process, prints what went wrong and a line of figures, and ends the process, with 0 if all
// held. It is for a process that does nothing else: virtual time needs the test harness, which is started here.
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
			report(figuresMark, r.did)
			report(promisesMark, r.promises)
		}()
		synctest.Test(t, r.Play)
	})
}

// alone runs one play under the test harness, and ends the process.
func alone(name string, play func(*testing.T)) {
	testing.Init()
	if err := flag.CommandLine.Parse(nil); err != nil {
		panic(err) // of no arguments
	}
	testing.Main(func(string, string) (bool, error) {
		return true, nil
	}, []testing.InternalTest{{Name: name, F: play}}, nil, nil)
}

// bounded keeps the beginning of what is written; the rest is dropped.
type bounded struct {
	to   *bytes.Buffer
	left int
}

func (b *bounded) Write(p []byte) (int, error) {
	n := min(len(p), b.left)
	b.to.Write(p[:n])
	b.left -= n
	return len(p), nil
}
