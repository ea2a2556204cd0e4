package testnet

import (
	"errors"
	"fmt"
	"math"
	"strings"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/scenario"
	"truceline/cli/term"
	"truceline/testnet"
	"truceline/testnet/feed"
	"truceline/testnet/scenarios"
	"truceline/treaty"
)

// DemoCommand is truceline demo.
func DemoCommand() *ucli.Command {
	return &ucli.Command{
		Name: "demo", Usage: "run a whole network in this process and see what it makes of a made-up night",
		Description: "Every nation gets its own node: libp2p host, Raft, database on disk, keys. A made-up night is played into\n" +
			"their sensors. At the end every verdict is verified offline and compared with what really happened.\n" +
			"Of more than seven nations, seven own the sensors and watch the line, unless the scenario has sectors.\n" +
			"Exit code 1: a verdict was wrong or did not verify, or two nations hold different ledgers.",
		Flags: []ucli.Flag{
			&ucli.IntFlag{Name: "nations", Value: 7, Usage: "how many guarantor nations, 4 to 35"},
			&ucli.Uint64Flag{Name: "seed", Usage: "another night of the same scenario"},
			&ucli.Float64Flag{
				Name: "speed", Value: 20,
				Usage: "sensor clock: how many times as fast as real time; slower while verdicts wait",
			},
			term.Text("scenario", scenarios.Default,
				"built-in scenario or YAML file; raid: the night with a drone strike and air defence; "+
					"escalation: two weeks in which breaches come to the governments"),
			term.Text("dir", "", "keep the network's files in this folder"),
			&ucli.BoolFlag{
				Name: "alone", Hidden: true,
				Usage: "play scenario escalation in this process; demo starts itself so",
			},
			term.JSONFlag(),
		},
		Action: runDemo,
	}
}

func runDemo(c *ucli.Context) error {
	if c.String("scenario") == escalation {
		return demoEscalation(c)
	}
	s, err := scenarioOf(c)
	if err != nil {
		return err
	}
	d := term.NewDisplay(c.App.ErrWriter)
	cfg := testnet.DemoConfig{Nations: c.Int("nations"), Scenario: s, Speed: c.Float64("speed"), Dir: c.String("dir")}
	if err := cfg.Validate(); err != nil {
		return term.BadInput(err)
	}
	view := newNightView(d)
	cfg.Watch = view.watch()
	r, err := testnet.Demo(c.Context, cfg)
	d.Close()
	if err != nil {
		return err
	}
	err = showReport(c, d, r)
	if err == nil && !c.IsSet("scenario") && !c.Bool("json") {
		term.Note(c, "The same night with a drone strike and air defence: truceline demo --scenario raid\n")
	}
	return err
}

// scenarioOf reads --scenario and --seed.
func scenarioOf(c *ucli.Context) (*feed.Scenario, error) {
	b, err := scenario.Read(c.String("scenario"))
	if err != nil {
		return nil, err
	}
	s, err := feed.Parse(b)
	if err != nil {
		return nil, term.BadInput(err)
	}
	if c.IsSet("seed") {
		s.Seed = c.Uint64("seed")
	}
	return s, nil
}

// errTooSlow: the network has decided nothing wrongly, and not everything.
var errTooSlow = errors.New("not everything is decided yet: this computer was too slow, or too few nations are up; try a lower --speed")

// showReport is the end of a demo or run.
func showReport(c *ucli.Context, d *term.Display, r *testnet.Report) error {
	if c.Bool("json") {
		if err := term.PrintJSON(c, r); err != nil {
			return err
		}
	} else {
		term.Printf(c, "\nWhat really happened, and what the network decided:\n\n%s\n", r.Table)
		if r.Final.N > 0 {
			term.Printf(c, "event to FINAL               p50 %s  p99 %s  (sensor time, %d events)\n",
				short(r.Final.P50), short(r.Final.P99), r.Final.N)
			term.Printf(c, "of that, beyond the sound    p50 %s  p99 %s%s\n", short(r.Beyond.P50), short(r.Beyond.P99),
				stretched(r.Speed))
		}
		for _, k := range r.Consultations {
			term.Printf(c, "consultation about %-10s%s", k.Party, d.Paint(term.Good, fmt.Sprintln(k.Did)))
			if !k.Right() {
				term.Printf(c, "  %s\n", d.Paint(term.Bad, fmt.Sprintf("WRONG: it should have been %v", k.Should)))
			}
		}
		term.Printf(c, "verified offline             %d of %d verdicts\n", r.Proofs.Verified, r.Proofs.Verdicts)
		for _, p := range r.Proofs.Problems {
			term.Printf(c, "  %s\n", d.Paint(term.Bad, term.Printable(p)))
		}
		term.Printf(c, "ledgers of %d nations         %s\n", r.Judged, agree(r))
		term.Printf(c, "%s", hostileLines(d, r.Hostile))
		for _, v := range r.Violations {
			term.Printf(c, "  %s\n", d.Paint(term.Bad, term.Printable(v)))
		}
		if r.Unfinished != "" {
			term.Printf(c, "  %s\n", d.Paint(term.Warn, r.Unfinished))
		}
		if u := r.EachNode; u != nil {
			term.Printf(c, "each node took               %s of CPU, %.0f MB of memory, %.1f MB of disk, sent %.1f MB\n",
				u.CPU.Round(100*time.Millisecond), float64(u.Memory)/1e6, float64(u.Disk)/1e6, float64(u.Sent)/1e6)
		}
		term.Printf(c, "took                         %s\n", r.Took.Round(100*time.Millisecond))
	}
	if r.TooSlow() && r.Table.OK() {
		return &term.ExitError{Code: term.ExitNo, Err: errTooSlow}
	}
	if !r.OK() {
		return &term.ExitError{
			Code: term.ExitNo,
			Err:  fmt.Errorf("the network was wrong: see WRONG, TWICE and unverified above"),
		}
	}
	if n := r.Table.Count[feed.ResultRight] + r.Table.Count[feed.ResultQuiet]; c.Bool("strict") && n != len(r.Table.Rows) {
		why := "see the table"
		if r.TooFast() {
			why = fmt.Sprintf("the speed was too high for this computer, whose nodes were %s behind their sensors: found a testnet with a lower --speed",
				r.Behind.Round(time.Second))
		}
		return &term.ExitError{
			Code: term.ExitNo,
			Err: fmt.Errorf("%d of %d events and verdicts are not as they should be: %s", len(r.Table.Rows)-n,
				len(r.Table.Rows), why),
		}
	}
	return nil
}

// hostileLines says who attacked the network and so is not judged.
func hostileLines(d *term.Display, all []testnet.HostileNation) string {
	var b strings.Builder
	for _, h := range all {
		fmt.Fprintf(&b, "hostile, not judged          %s\n", d.Paint(term.Warn, string(h.Nation)+": "+h.Does))
	}
	return b.String()
}

// stretched explains the network's part of a sped-up run.
func stretched(speed float64) string {
	if speed == 1 {
		return ""
	}
	return fmt.Sprintf("  (the network's own work runs in real time, so a sensor clock at %g times stretches it by as much)", speed)
}

func agree(r *testnet.Report) string {
	if len(r.Violations) == 0 {
		return "agree: same entries, same roots, every verdict with its quorum"
	}
	return fmt.Sprintf("%d violations", len(r.Violations))
}

func short(d time.Duration) string { return d.Round(100 * time.Millisecond).String() }

// nightView shows a running night: a table that moves on a terminal, lines elsewhere.
type nightView struct {
	d     *term.Display
	lines int // verdicts printed, without a terminal
}

func newNightView(d *term.Display) *nightView { return &nightView{d: d} }

func (v *nightView) watch() testnet.Watch {
	return testnet.Watch{
		Say: func(line string) { v.d.Line("%s", term.Printable(line)) },
		Step: func(label string, done, total int64, unit, note string) {
			v.d.Progress(term.Bar{Label: label, Done: done, Total: total, Unit: unit, Note: note})
		},
		Live: v.live,
	}
}

// tableRows is how many incidents the moving table shows.
const tableRows = 14

func (v *nightView) live(now treaty.Time, done, total int64, cases []testnet.Case, verdicts []testnet.Sighting) {
	bar := term.Bar{
		Label: "night", Done: max(0, done), Total: total, Unit: "s",
		Note: "it is " + now.Std().Format(time.TimeOnly),
	}
	for ; v.lines < len(verdicts); v.lines++ {
		if !v.d.Live() {
			v.d.Line("%s", verdictLine(verdicts[v.lines]))
		}
	}
	if !v.d.Live() {
		v.d.Progress(bar)
		return
	}
	v.d.Show(func(width int) []string {
		t := term.Table{Head: []string{"TIME", "INCIDENT", "HEARD AS", "ATTESTED", "VERDICT", "CLAUSE", "PLACE"}}
		for _, k := range cases[max(0, len(cases)-tableRows):] {
			t.Rows = append(t.Rows, caseRow(v.d, k))
		}
		return append(t.Lines(width-1), "", bar.String(width-1))
	})
}

func caseRow(d *term.Display, k testnet.Case) []string {
	at, place, class := k.Incident.Time, k.Incident.Position, k.Incident.Class
	verdict, clause := d.Paint(term.Dim, "open"), ""
	if r := k.Verdict; r != nil {
		at, place, class, clause = r.Time, r.Position, r.Class, string(r.Clause)
		verdict = d.Paint(caseColour(r.Outcome), outcomeWords(r))
	}
	return []string{
		at.Std().Format(time.TimeOnly), k.ID.Short(), class.String(), fmt.Sprintf("%d nations", len(k.Attested)),
		verdict, clause, placeWords(place),
	}
}

// caseColour is for a table of many: a breach stands out.
func caseColour(f treaty.Finding) term.Colour {
	switch f {
	case treaty.Breach:
		return term.Bad
	case treaty.Inconclusive:
		return term.Warn
	}
	return term.Good
}

func outcomeWords(v *treaty.Verdict) string {
	if v.Party == "" {
		return v.Outcome.String()
	}
	return v.Outcome.String() + " by " + string(v.Party)
}

func placeWords(p treaty.Position) string {
	lat, lon := p.Degrees()
	return fmt.Sprintf("%.4f %.4f", lat, lon)
}

func verdictLine(s testnet.Sighting) string {
	v := s.Verdict
	line := fmt.Sprintf("%s  FINAL %s after  %s  %s", v.Time.Std().Format(time.TimeOnly),
		time.Duration(math.Max(0, float64(s.Final.Sub(v.Time)))).Round(100*time.Millisecond), s.ID.Short(),
		outcomeWords(v))
	if v.Clause != "" {
		line += ", clause " + string(v.Clause)
	}
	return line + fmt.Sprintf(", %s, %s, %s", v.Class, placeWords(v.Position), agreeing(len(v.Attesters)))
}

func agreeing(nations int) string {
	if nations == 1 {
		return "1 nation agrees"
	}
	return fmt.Sprintf("%d nations agree", nations)
}
