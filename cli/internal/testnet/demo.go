package testnet

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"truceline/cli/internal/command"
	"truceline/internal/exit"
	"truceline/internal/messages"
	"truceline/publish/report"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/scenariofile"
	"truceline/cli/internal/term"
	"truceline/testnet"
	"truceline/testnet/scenario"
	"truceline/testnet/scenarios"
	"truceline/treaty"
)

// DemoCommand returns the command `truceline demo`.
func DemoCommand() *ucli.Command {
	return &ucli.Command{
		Name: "demo", Usage: "show on a simulated ceasefire what the network does",
		Description: "Every nation gets its own node in this process, with keys, connections and a database.\n\n" +
			"Without flags it plays the scenario mission: a gun, air defence, a nation that lies, an edited " +
			"verdict, an inquiry and a consultation. In a terminal the page then stays up until you press Ctrl-C.\n\n" +
			"With --nations, --seed or --speed the default scenario is night. At the end every verdict is verified " +
			"offline and compared with what happened. Of more than seven nations, seven own the sensors, unless " +
			"the scenario has sectors.\n\n" +
			"Exit code 1: a step did not happen, a verdict was wrong or did not verify, or two ledgers differ.",
		Flags: []ucli.Flag{
			&ucli.IntFlag{Name: "nations", Value: 7, Usage: "how many guarantor nations, 4 to 35"},
			&ucli.Uint64Flag{Name: "seed", Usage: "random seed for the scenario"},
			&ucli.Float64Flag{
				Name: "speed", Value: 20,
				Usage: "speed factor of the sensor clock; it slows down while verdicts are pending",
			},
			term.Text("scenario", scenarios.Default,
				"built-in scenario or YAML file; mission: what demo plays without flags; "+
					"invasion: an attack on the ground, from the barrage to the consultation; "+
					"raid: the night with a drone strike and air defence; "+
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
	mission := playsMission(c)
	if mission {
		if err := c.Set("scenario", testnet.MissionScenario); err != nil {
			return err
		}
	}
	s, err := scenarioOf(c)
	if err != nil {
		return err
	}
	if name := c.String("scenario"); name == scenarios.Default || name == "raid" {
		s.Terms.Place.Lat, s.Terms.Place.Lon = 47.5, 35.68 // where the built-in map has villages
	}
	cfg := testnet.DemoConfig{Nations: c.Int("nations"), Scenario: s, Speed: c.Float64("speed"), Dir: c.String("dir")}
	if err := cfg.Validate(); err != nil {
		return exit.BadInput(err)
	}
	if mission || c.String("scenario") == testnet.InvasionScenario {
		return demoMission(c, cfg)
	}
	d := term.NewDisplay(c.App.ErrWriter)
	cfg.Watch = newNightView(d).watch()
	r, err := testnet.Demo(c.Context, cfg)
	d.Close()
	if err != nil {
		return err
	}
	return showReport(c, d, r)
}

// scenarioOf reads --scenario and --seed.
func scenarioOf(c *ucli.Context) (*scenario.Scenario, error) {
	b, err := scenariofile.Read(c.String("scenario"))
	if err != nil {
		return nil, err
	}
	s, err := scenario.Parse(b)
	if err != nil {
		return nil, exit.BadInput(err)
	}
	if c.IsSet("seed") {
		s.Seed = c.Uint64("seed")
	}
	return s, nil
}

// errTooSlow means that no verdict was wrong, but some events were still undecided at the end.
var errTooSlow = errors.New("not everything is decided yet: this computer was too slow, or too few nations are up; try a lower --speed")

// showReport prints the final report of a demo or testnet run, and returns the command's error.
func showReport(c *ucli.Context, d *term.Display, r *testnet.Report) error {
	return cmp.Or(command.Print(c, r, func() { printReport(c, d, r) }), reportError(c, r))
}

// reportError returns the error with which a demo or run exits, or nil.
func reportError(c *ucli.Context, r *testnet.Report) error {
	if r.TooSlow() && r.Table.OK() {
		return &exit.Error{Code: exit.No, Err: errTooSlow}
	}
	if !r.OK() {
		return &exit.Error{
			Code: exit.No,
			Err:  fmt.Errorf("the network was wrong: see WRONG, TWICE and unverified above"),
		}
	}
	if n := r.Table.Count[scenario.ResultRight] + r.Table.Count[scenario.ResultQuiet]; c.Bool("strict") && n != len(r.Table.Rows) {
		why := "see the table"
		if r.TooFast() {
			why = fmt.Sprintf("the speed was too high for this computer, whose nodes were %s behind their sensors: found a testnet with a lower --speed",
				r.Behind.Round(time.Second))
		}
		return &exit.Error{
			Code: exit.No,
			Err: fmt.Errorf("%d of %d events and verdicts are not as they should be: %s", len(r.Table.Rows)-n,
				len(r.Table.Rows), why),
		}
	}
	return nil
}

// nightView shows a scenario while it runs: as a live table on a terminal, and otherwise as one line per verdict.
type nightView struct {
	d     *term.Display
	lines int // number of verdicts handled so far
}

func newNightView(d *term.Display) *nightView { return &nightView{d: d} }

func (v *nightView) watch() testnet.Progress {
	return testnet.Progress{
		Say: func(line string) {
			if len(line) > 80 {
				v.d.Line("%s", strings.Join(term.Folded(line, 80), "\n"))
			} else {
				v.d.Line("%s", term.Printable(line))
			}
		},
		Step: func(label string, done, total int64, unit, note string) {
			if label == "starting" && !v.d.Live() { // without a terminal, skip this step: it is too brief to log
				return
			}
			v.d.Progress(term.Bar{Label: label, Done: done, Total: total, Unit: unit, Note: note})
		},
		Live: v.live,
	}
}

// tableRows is the number of incidents in the live table.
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
		t := term.Table{Head: []string{"TIME", "HEARD AS", "NATIONS", "VERDICT", "PLACE"}}
		for _, k := range cases[max(0, len(cases)-tableRows):] {
			t.Rows = append(t.Rows, caseRow(v.d, k))
		}
		return append(t.Lines(width-1), "", bar.String(width-1))
	})
}

func caseRow(d *term.Display, k testnet.Case) []string {
	at, place, class := k.Incident.Time, k.Incident.Position, k.Incident.Class
	verdict := d.Paint(term.Dim, "open")
	if r := k.Verdict; r != nil {
		at, place, class = r.Time, r.Position, r.Class
		verdict = d.Paint(caseColour(r.Outcome), outcomeWords(r)+presumedMark(r.Basis))
	}
	what := strings.ToLower(class.String())
	if k.Incident.IncursionFrom != "" {
		what = "incursion"
	}
	return []string{
		at.Std().Format(time.TimeOnly), what, strconv.Itoa(len(k.Attested)), verdict, placeName(place),
	}
}

// caseColour returns the colour of a finding in the live table.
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

func presumedMark(b treaty.Basis) string {
	if b == treaty.BasisPresumed {
		return ", presumed"
	}
	return ""
}

func placeName(p treaty.Position) string {
	english, _ := messages.In("en")
	return report.PlaceName(english, nil, p)
}

// verdictLine returns a verdict and its note, each in at most 80 columns.
func verdictLine(s testnet.Sighting) string {
	v := s.Verdict
	line := fmt.Sprintf("%s  %-12s  %-12s  %s", v.Time.Std().Format(time.TimeOnly), outcomeWords(v),
		strings.ToLower(strings.TrimSuffix(v.Class.String(), "_ARTILLERY")), placeName(v.Position))
	line = fmt.Sprintf("%.80s", line)
	if note := verdictNote(v); note != "" {
		line += "\n          " + note
	}
	return line
}

// verdictNote explains why a verdict on a flight, air defence or an incursion does or does not name a party.
func verdictNote(v *treaty.Verdict) string {
	defence := slices.Contains(v.Reasons, treaty.ReasonAirDefence)
	switch f := v.Flight; {
	case v.Incursion != nil && v.Basis != treaty.BasisInquiry:
		return incursionNote(v.Incursion)
	case v.Outcome == treaty.Inconclusive && slices.Contains(v.Reasons, treaty.ReasonContestedGround):
		return "nobody is named: the ground is contested"
	case v.Basis == treaty.BasisPresumed:
		return fmt.Sprintf("presumed: the strike came from the ground of %s", v.Party)
	case defence && v.Outcome == treaty.NoBreach:
		return "air defence: the round was seen to hit something that flew"
	case defence:
		return "nobody is named: it may be air defence"
	case f != nil && f.CameFrom != "" && v.Outcome == treaty.Inconclusive:
		return fmt.Sprintf("nobody is named: it came from the ground of %s, but may be anybody's", f.CameFrom)
	}
	return ""
}

func incursionNote(in *treaty.Incursion) string {
	title, who := "incursion", fmt.Sprintf("%d vehicles (%d armoured)", in.Vehicles, in.Armoured)
	if in.Major {
		title = "major incursion"
	}
	if in.OnFoot() {
		who = fmt.Sprintf("%d people", in.People)
	}
	return fmt.Sprintf("%s from %s: %s, %d m deep", title, in.CameFrom, who, in.DepthM)
}
