package testnet

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/term"
	"truceline/testnet"
	"truceline/testnet/scenario"
)

// playsMission reports whether `demo` plays the scenario "mission", which it does if no scenario is named. But if
// --nations, --seed or --speed is given without --scenario, `demo` plays the simulator's default scenario, because the
// mission's steps depend on its own sensor layout.
func playsMission(c *ucli.Context) bool {
	if c.IsSet("scenario") {
		return c.String("scenario") == testnet.MissionScenario
	}
	return !slices.ContainsFunc([]string{"nations", "seed", "speed"}, c.IsSet)
}

// demoMission prints the steps and the conclusion of the mission or the invasion. In a terminal it then serves the page
// until interrupted.
func demoMission(c *ucli.Context, cfg testnet.DemoConfig) error {
	asJSON, d := c.Bool("json"), term.NewDisplay(c.App.Writer)
	if asJSON {
		d = term.NewDisplay(c.App.ErrWriter)
	}
	defer d.Close()
	say := func(text string) { d.Line("%s", strings.Join(term.Folded(text, 80), "\n")) }
	finished := false
	cfg.Watch = testnet.Progress{Say: say, Step: func(label string, done, total int64, unit, note string) {
		if d.Live() && !finished { // in a log, the printed steps already show the progress
			d.Progress(term.Bar{Label: label, Done: done, Total: total, Unit: unit, Note: note})
		}
	}}
	var result error
	play := testnet.Mission
	if cfg.Scenario.Name == testnet.InvasionScenario {
		play = testnet.Invasion
	}
	err := play(c.Context, cfg, func(ctx context.Context, r *testnet.MissionReport, page string) {
		finished = true
		d.Show(nil)
		d.Close()
		switch {
		case asJSON:
			result = errors.Join(term.PrintJSON(c, r), reportError(c, r.Report))
		case !r.OK():
			result = showReport(c, d, r.Report)
		default:
			for _, line := range missionConclusion(r) {
				say(line)
			}
			if d.Live() {
				say("The page stays up at " + page + " until you press Ctrl-C.")
				<-ctx.Done()
			}
		}
	})
	return errors.Join(err, result)
}

// missionConclusion returns the last lines of a mission whose report is OK.
func missionConclusion(r *testnet.MissionReport) (lines []string) {
	if len(r.Undecided) > 0 {
		lines = append(lines, "", "These verdicts are INCONCLUSIVE, and accuse nobody:")
	}
	for _, why := range r.Undecided {
		lines = append(lines, "- "+why)
	}
	return append(lines, "",
		fmt.Sprintf("Wrongful accusations: %d. Verdicts verified offline: %d of %d.",
			r.Table.Count[scenario.ResultWrong], r.Proofs.Verified, r.Proofs.Verdicts),
		fmt.Sprintf("The %d honest nations hold the same ledger.", r.Judged),
		"", "For a longer night, with faults and misses: truceline demo --scenario raid")
}
