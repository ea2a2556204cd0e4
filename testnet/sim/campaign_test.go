package sim

import (
	"context"
	"os"
	"os/exec"
	"runtime/debug"
	"strconv"
	"strings"
	"testing"
	"time"

	"truceline/internal/fullset"
)

// TestMain lets the test binary act as the process of a campaign's run, if runMark is set in its environment.
func TestMain(m *testing.M) {
	if text := os.Getenv(runMark); text != "" {
		seed, err := strconv.ParseUint(text, 10, 64)
		if err != nil {
			panic(err)
		}
		if seed == hangs {
			time.Sleep(time.Hour)
		}
		NewRun(seed, []int{4}).Alone(os.Stdout)
	}
	debug.SetGCPercent(400) // as in a campaign: nodes allocate much and retain little
	os.Exit(m.Run())
}

const (
	runMark = "TRUCELINE_CAMPAIGN_RUN"
	hangs   = 1 << 40
)

// Executes a few of the runs that `truceline testnet campaign` executes by the thousand. Each must pass, and none may
// be vacuous.
func TestCampaign(t *testing.T) {
	fullset.Only(t, ".ci/run plays the campaign with the program itself")
	seeds := uint64(4)
	if testing.Short() {
		seeds = 2
	}
	c := Campaign{First: 1, Seeds: seeds, Sizes: []int{4}, Jobs: 2, Logs: t.TempDir(), Command: rerun(t)}
	sum, err := c.Do(t.Context(), func(r Result) {
		t.Logf("%s: %v in %s, %+v", r, r.OK, r.Took, r.Figures)
		if f := r.Figures; f.Faults == 0 || f.Entries == 0 || f.Acknowledged == 0 || f.Virtual == 0 {
			t.Errorf("%s has done nothing: %+v", r, f)
		}
		if r.Log != "" {
			b, err := os.ReadFile(r.Log)
			t.Logf("%s %v", b, err)
		}
	})
	if err != nil || sum.Runs != int(seeds) || len(sum.Failed) != 0 {
		t.Errorf("%+v, %v", sum, err)
	}
}

func rerun(t *testing.T) func(context.Context, *Run) *exec.Cmd {
	return func(ctx context.Context, r *Run) *exec.Cmd {
		me, err := os.Executable()
		if err != nil {
			t.Fatal(err)
		}
		cmd := exec.CommandContext(ctx, me)
		cmd.Env = append(os.Environ(), runMark+"="+strconv.FormatUint(r.Seed, 10))
		return cmd
	}
}

// A run that hangs must be killed and counted as failed, with the goroutines' stacks in its log.
func TestCampaignEndsWhatHangs(t *testing.T) {
	fullset.InCI(t)
	c := Campaign{
		First: hangs, Seeds: 1, Sizes: []int{4}, Jobs: 1, Logs: t.TempDir(), Command: rerun(t),
		Limit: time.Second,
	}
	sum, err := c.Do(t.Context(), func(r Result) {
		b, err := os.ReadFile(r.Log)
		if err != nil || !strings.Contains(string(b), "TestMain") {
			t.Errorf("its log: %v %s", err, b)
		}
	})
	if err != nil || len(sum.Failed) != 1 {
		t.Errorf("%+v, %v", sum, err)
	}
}

// The same seed must give the same run, or a failure could not be reproduced.
func TestRunFollowsItsSeed(t *testing.T) {
	texts := map[string]bool{}
	for seed := range uint64(200) {
		a, b := NewRun(seed, []int{4, 5, 6, 7}), NewRun(seed, []int{4, 5, 6, 7})
		if a.String() != b.String() {
			t.Errorf("%s and %s", a, b)
		}
		texts[strings.SplitN(a.String(), " ", 3)[2]] = true
	}
	if len(texts) < 100 {
		t.Errorf("200 seeds give only %d distinct runs", len(texts))
	}
}
