package sim

import (
	"context"
	"os"
	"os/exec"
	"runtime/debug"
	"strings"
	"testing"
	"time"

	"truceline/internal/fullset"
)

// hangMark, in its environment, makes the test binary act as the process of a run that hangs.
const hangMark = "TRUCELINE_CAMPAIGN_HANGS"

func TestMain(m *testing.M) {
	if os.Getenv(hangMark) != "" {
		time.Sleep(time.Hour)
	}
	debug.SetGCPercent(400) // as in a campaign: nodes allocate much and retain little
	os.Exit(m.Run())
}

// A run that hangs must be killed and counted as failed, with the goroutines' stacks in its log.
func TestCampaignEndsWhatHangs(t *testing.T) {
	fullset.InCI(t)
	me, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	hang := func(ctx context.Context, _ *Run) *exec.Cmd {
		cmd := exec.CommandContext(ctx, me)
		cmd.Env = append(os.Environ(), hangMark+"=1")
		return cmd
	}
	c := Campaign{First: 1, Seeds: 1, Sizes: []int{4}, Jobs: 1, Logs: t.TempDir(), Command: hang, Limit: time.Second}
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
