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

	"truceline/cli/internal/term"
	"truceline/cli/internal/verify"
	"truceline/internal/exit"
	"truceline/testnet/sim"
)

func campaignCommand(newApp func() *ucli.App) *ucli.Command {
	return &ucli.Command{
		Name: "campaign", Usage: "test simulated networks with faults and hostile nations",
		Description: "Each run draws from its seed up to f hostile nations, wrong clocks, broken and slow links, " +
			"and power cuts. It plays them against real nodes in virtual time, heals the network, and " +
			"checks every honest nation's disk: one ledger, no acknowledged record lost, no breach invented " +
			"or suppressed, no honest nation convicted, and all records FINAL in time. It prints a table of twelve " +
			"promises, and a single run also its story. The exit code is 1 if a run fails, or if ten runs or more " +
			"hardly tested a promise. Repeat a run with --seeds 1 --seed N and the same --n. Timers are not " +
			"seeded, so the repetition is similar but not identical.\n" +
			"\nWith --rehearsal, each run is a whole ceasefire. Both parties fire, links and machines fail, and " +
			"the accord changes. Officers, governments and readers use the real commands. A separate checker " +
			"compares what they can read with the truth.\n" +
			"\nThe full tier has the real judge, TCP and QUIC, and 7 to 10 nations unless --n says otherwise. A run " +
			"takes minutes. The protocol tier has a model of the judge and shorter plots. A run takes seconds.",
		Flags: []ucli.Flag{
			&ucli.Uint64Flag{Name: "seeds", Value: 100, Usage: "how many runs"},
			&ucli.Uint64Flag{Name: "seed", Value: 1, Usage: "the seed of the first run; later runs count up"},
			term.Text("n", "4,5,6,7", "numbers of nations to draw from"),
			&ucli.IntFlag{Name: "jobs", Value: runtime.NumCPU(), Usage: "the number of parallel runs, one process each"},
			&ucli.BoolFlag{Name: "rehearsal", Usage: "play a whole ceasefire in each run, and check every promise"},
			&ucli.BoolFlag{Name: "decade", Usage: "like --rehearsal, with three changes of accord, and --n as usual"},
			term.Text("tier", "full", "the tier of a rehearsal: full or protocol"),
			term.Text("logs", "campaign-logs", "folder for the output of runs that fail"),
			&ucli.BoolFlag{
				Name: "alone", Hidden: true,
				Usage: "for internal use: do one run in this process",
			},
			term.JSONFlag(),
		},
		Action: func(c *ucli.Context) error { return runCampaign(c, newApp) },
	}
}

// campaignLine is the --json output for one run.
type campaignLine struct {
	Seed    uint64  `json:"seed"`
	Nations int     `json:"nations"`
	Cast    string  `json:"cast"`
	OK      bool    `json:"ok"`
	Seconds float64 `json:"seconds"`
	// CPU is the run's processor time in seconds.
	CPU     float64     `json:"cpu_seconds"`
	Figures sim.Figures `json:"figures"`
	Log     string      `json:"log,omitempty"`
	// Promises holds the result for each promise, and Story the timeline.
	Promises []sim.Promise `json:"promises,omitempty"`
	Story    []string      `json:"story,omitempty"`
	Weapons  []sim.Weapon  `json:"weapons,omitempty"`
}

// rehearsalSizes is the default of --n in the full tier of a rehearsal.
const rehearsalSizes = "7,8,9,10"

func runCampaign(c *ucli.Context, newApp func() *ucli.App) error {
	draw, n, kind := sim.NewRun, c.String("n"), []string{}
	tier := c.String("tier")
	rehearsal := sim.Rehearsal{Protocol: tier == "protocol", Decade: c.Bool("decade")}
	switch {
	case tier != "full" && tier != "protocol":
		return exit.BadInput(fmt.Errorf("--tier %q: use full or protocol", tier))
	case rehearsal.Decade:
		draw, kind = rehearsal.Draw, []string{"--decade", "--tier", tier}
	case c.Bool("rehearsal"):
		draw, kind = rehearsal.Draw, []string{"--rehearsal", "--tier", tier}
		if !c.IsSet("n") && !rehearsal.Protocol {
			n = rehearsalSizes
		}
	case c.IsSet("tier"):
		return exit.BadInput(errors.New("--tier applies only to a rehearsal: add --rehearsal"))
	}
	sizes, err := numberList("n", n, 4, sim.MostNations)
	if err != nil {
		return exit.BadInput(err)
	}
	if c.Bool("alone") {
		r := draw(c.Uint64("seed"), sizes)
		r.Truceline, r.Verifier = inProcess(newApp), inProcess(verify.App)
		r.Alone(c.App.Writer) // ends the process
	}
	me, err := os.Executable()
	if err != nil {
		return fmt.Errorf("find this program: %w", err)
	}
	cp := sim.Campaign{
		First: c.Uint64("seed"), Seeds: c.Uint64("seeds"), Sizes: sizes, Jobs: c.Int("jobs"), Logs: c.String("logs"),
		Draw: draw,
		Command: func(ctx context.Context, r *sim.Run) *exec.Cmd {
			args := []string{"testnet", "campaign", "--alone", "--seed", strconv.FormatUint(r.Seed, 10), "--n", n}
			return exec.CommandContext(ctx, me, append(args, kind...)...)
		},
	}
	if err := cp.Validate(); err != nil {
		return exit.BadInput(err)
	}
	d := term.NewDisplay(c.App.ErrWriter)
	defer d.Close()
	done, failed, printing := 0, 0, error(nil)
	progress := func() {
		d.Progress(term.Bar{
			Label: "campaign", Done: int64(done), Total: int64(cp.Seeds), Unit: "runs",
			Note: fmt.Sprintf("%d failed", failed),
		})
	}
	progress()
	var promises sim.Score
	sum, err := cp.Do(c.Context, func(r sim.Result) {
		done++
		promises.Add(r)
		result := d.Paint(term.Good, "ok")
		if !r.OK {
			failed++
			result = d.Paint(term.Bad, "FAILED") + " (" + r.Log + ")"
		}
		if c.Bool("json") {
			printing = errors.Join(printing,
				term.PrintJSON(c, campaignLine{
					r.Seed, r.Nations, r.String(), r.OK, r.Took.Seconds(), r.Used.Seconds(), r.Figures,
					r.Log, r.Promises, r.Story, r.Weapons,
				}))
		} else {
			printStory(d, r, cp.Seeds == 1)
			d.Line("%s: %s in %s", r, result, r.Took.Round(10*time.Millisecond))
		}
		progress()
	})
	d.Close()
	if err = errors.Join(err, printing); err != nil {
		return err
	}
	if c.Bool("json") {
		summary := struct {
			sim.Summary
			sim.Score
		}{sum, promises}
		if err := term.PrintJSON(c, summary); err != nil {
			return err
		}
	} else {
		printScore(c.App.Writer, promises)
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
	case len(sum.Failed) > 0 || promises.FallsShort():
		return exit.ErrAnswerIsNo
	}
	return nil
}
