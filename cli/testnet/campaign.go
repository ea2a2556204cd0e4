package testnet

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strconv"
	"strings"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/term"
	"truceline/testnet/sim"
)

func campaignCommand() *ucli.Command {
	return &ucli.Command{
		Name: "campaign", Usage: "test simulated networks with faults and hostile nations",
		Description: "Each run draws from its seed up to f hostile nations, wrong clocks, broken and slow links, " +
			"and power cuts. It plays them against real nodes in virtual time, heals the network, and " +
			"checks every honest nation's disk: one ledger, no acknowledged record lost, no invented " +
			"breach, no honest nation convicted, and all records FINAL in time. The exit code is 1 if a " +
			"run fails. Repeat a run with --seeds 1 --seed N and the same --n. Timers are not seeded, so " +
			"the repetition is similar but not identical.\n" +
			"\nWith --decade, accords follow one another in each run. Nations join, leave and turn " +
			"hostile, keys are stolen, the line moves, drafts fail, nodes upgrade, and guns fire around " +
			"every change. Every act must be judged under the accord of its time, and an observer must " +
			"be able to follow the links from the first accord to the last.",
		Flags: []ucli.Flag{
			&ucli.Uint64Flag{Name: "seeds", Value: 100, Usage: "how many runs"},
			&ucli.Uint64Flag{Name: "seed", Value: 1, Usage: "the seed of the first run; later runs count up"},
			term.Text("n", "4,5,6,7", "numbers of nations to draw from"),
			&ucli.IntFlag{Name: "jobs", Value: runtime.NumCPU(), Usage: "the number of parallel runs, one process each"},
			&ucli.BoolFlag{
				Name:  "decade",
				Usage: "let accords follow one another, for half an hour of virtual time in each run",
			},
			term.Text("logs", "campaign-logs", "folder for the output of runs that fail"),
			&ucli.BoolFlag{
				Name: "alone", Hidden: true,
				Usage: "for internal use: do one run in this process",
			},
			term.JSONFlag(),
		},
		Action: runCampaign,
	}
}

// campaignLine is a run as --json prints it, one a line.
type campaignLine struct {
	Seed    uint64      `json:"seed"`
	Nations int         `json:"nations"`
	Cast    string      `json:"cast"`
	OK      bool        `json:"ok"`
	Seconds float64     `json:"seconds"`
	Figures sim.Figures `json:"figures"`
	Log     string      `json:"log,omitempty"`
}

func runCampaign(c *ucli.Context) error {
	sizes, err := numberList("n", c.String("n"), 4, sim.MostNations)
	if err != nil {
		return term.BadInput(err)
	}
	draw := sim.NewRun
	if c.Bool("decade") {
		draw = sim.NewDecade
	}
	if c.Bool("alone") {
		draw(c.Uint64("seed"), sizes).Alone(c.App.Writer) // ends the process
	}
	me, err := os.Executable()
	if err != nil {
		return fmt.Errorf("find this program: %w", err)
	}
	cp := sim.Campaign{
		First: c.Uint64("seed"), Seeds: c.Uint64("seeds"), Sizes: sizes, Jobs: c.Int("jobs"), Logs: c.String("logs"),
		Draw: draw,
		Command: func(ctx context.Context, r *sim.Run) *exec.Cmd {
			return exec.CommandContext(ctx, me, "testnet", "campaign", "--alone", "--seed", strconv.FormatUint(r.Seed, 10), "--n", c.String("n"), fmt.Sprintf("--decade=%t", c.Bool("decade"))) //nolint:gosec // our own program
		},
	}
	if err := cp.Validate(); err != nil {
		return term.BadInput(err)
	}
	d := term.NewDisplay(c.App.ErrWriter)
	defer d.Close()
	done, failed, printing := 0, 0, error(nil)
	sum, err := cp.Do(c.Context, func(r sim.Result) {
		done++
		result := d.Paint(term.Good, "ok")
		if !r.OK {
			failed++
			result = d.Paint(term.Bad, "FAILED") + " (" + r.Log + ")"
		}
		if c.Bool("json") {
			printing = errors.Join(printing,
				term.PrintJSON(c, campaignLine{
					r.Seed, r.Nations, r.String(), r.OK, r.Took.Seconds(), r.Figures,
					r.Log,
				}))
		} else {
			for _, line := range r.Story {
				if cp.Seeds == 1 {
					d.Line("%s", line)
				}
			}
			d.Line("%s: %s in %s", r, result, r.Took.Round(10*time.Millisecond))
		}
		d.Progress(term.Bar{
			Label: "campaign", Done: int64(done), Total: int64(cp.Seeds), Unit: "runs",
			Note: fmt.Sprintf("%d failed", failed),
		})
	})
	d.Close()
	if err = errors.Join(err, printing); err != nil {
		return err
	}
	if c.Bool("json") {
		if err := term.PrintJSON(c, sum); err != nil {
			return err
		}
	} else {
		t := sum.Total
		term.Printf(c, "%d runs in %s, %d failed; %s of network time, %d faults, %d ledger entries, %d acknowledged records, %d verdicts, %d convictions; a record waited %s at most\n",
			sum.Runs, sum.Took.Round(time.Second), len(sum.Failed), t.Virtual.Round(time.Second), t.Faults, t.Entries,
			t.Acknowledged, t.Verdicts, t.Convicted, t.Included.Round(100*time.Millisecond))
		if len(sum.Failed) > 0 {
			term.Printf(c, "failed: seeds %s; their output is in %s\n", strings.Trim(fmt.Sprint(sum.Failed), "[]"),
				c.String("logs"))
		}
	}
	switch {
	case c.Context.Err() != nil:
		return c.Context.Err()
	case len(sum.Failed) > 0:
		return term.ErrAnswerIsNo
	}
	return nil
}
