package testnet

import (
	"errors"
	"fmt"
	"math"
	"os"
	"strings"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/testnet/accuracy"
)

// EvaluateCommand returns the command `truceline evaluate`.
func EvaluateCommand() *ucli.Command {
	return &ucli.Command{
		Name: "evaluate", Usage: "measure the accuracy of attribution",
		Description: "Prints a table of figures, each with its sample size, " +
			"a 95 % interval and its requirement (docs/public/accuracy.md), and exits\n" +
			"with status 1 if a requirement is missed. With --scenes 200 it is quick, but the intervals are wide.\n" +
			"A proportion of fewer than 100 independent acts is printed as a count.\n" +
			"\nWith --record it measures all figures of the manual, in about two hours of processor time, and " +
			"saves each group in that file. Run it again to resume, or to print the saved figures.\n" +
			"\nThese groups take long, and are measured only when --only names them:\n" +
			"  liars       5,000 generated lies, instead of 240\n" +
			"  layouts     single rounds with more and fewer weapon radars\n" +
			"  batteries   300 batteries of guns and mortars, with liars\n" +
			"  mixed-day   6,400 drones that search, fly low or drop grenades\n" +
			"  barrage     10,000 rounds of batteries and duels\n" +
			"  ground      5,000 attacks on the ground, civilians, and destroyed sensors\n" +
			"  offensive   opening barrages of five batteries\n" +
			"  conditions  real air, shock waves, and low drones\n" +
			"  peace       harmless blasts, birds and noise, scaled to a month\n" +
			"  sites       rounds that land in a protected zone, or just outside\n" +
			"  deep-fire   guns whose shells land too far away to be heard\n" +
			"  " + accuracy.MassRaid + "   800 drones and 60 missiles, and air defence\n" +
			"  " + accuracy.Sectors + "     near fire along 1,200 km, with mute, lying and outside nations\n" +
			"  " + accuracy.Flights + "     7,000 scenes with drones, missiles, birds and false flags\n" +
			"  " + accuracy.Pretenders + "  22,000 scenes in which liars choose where they stand\n" +
			"  " + accuracy.Attacks + "     60,000 scenes in which the attacked side must not be accused\n" +
			"  coincidences  harmless blasts on both sides in the same minutes",
		Flags: []ucli.Flag{
			term.Text("data", "", "folder with the real recordings "+
				"(testnet/accuracy/DATASETS.md); without it those rows are left out"),
			&ucli.IntFlag{
				Name: "scenes", Value: 10_000,
				Usage: "the number of scenes with liars; the other samples scale with it",
			},
			&ucli.UintFlag{Name: "seed", Usage: "random seed, up to 4294967295; different seeds share no scene"},
			term.Text("only", "", "measure these groups only: "+strings.Join(accuracy.Groups(), ", ")),
			term.Text("record", "", "a JSON file that keeps the results; the groups that it has are not measured again"),
			term.JSONFlag(),
		},
		Action: runEvaluate,
	}
}

// evaluation is the output of --json.
type evaluation struct {
	OK   bool           `json:"ok"`
	Rows []accuracy.Row `json:"rows"`
}

// evaluateConfig reads the command's flags, and opens its record.
func evaluateConfig(c *ucli.Context) (accuracy.Config, error) {
	cfg := accuracy.Config{Data: c.String("data"), Scenes: c.Int("scenes")}
	cfg.Seed = uint32(min(c.Uint("seed"), math.MaxUint32))
	if c.String("only") != "" {
		cfg.Only = strings.Split(c.String("only"), ",")
	}
	err := cfg.Validate()
	if cfg.Scenes == 0 {
		err = errors.Join(err, errors.New("0 scenes: use 1 to 10,000,000"))
	}
	if c.Uint("seed") > math.MaxUint32 {
		err = errors.Join(err, fmt.Errorf("seed %d: use 0 to %d", c.Uint("seed"), uint32(math.MaxUint32)))
	}
	if cfg.Data != "" {
		_, e := os.Stat(cfg.Data)
		err = errors.Join(err, e)
	}
	file := c.String("record")
	if err != nil || file == "" {
		return cfg, err
	}
	if c.IsSet("scenes") {
		return cfg, errors.New("a record has fixed sample sizes: omit --scenes or --record")
	}
	if cfg.Record, err = accuracy.OpenRecord(file, cfg.Seed); err != nil {
		return cfg, err
	}
	if c.IsSet("seed") && cfg.Seed != cfg.Record.Seed {
		return cfg, fmt.Errorf("%s has the seed %d: omit --seed, or name a new file", file, cfg.Record.Seed)
	}
	return cfg, cfg.Validate()
}

func runEvaluate(c *ucli.Context) error {
	cfg, err := evaluateConfig(c)
	if err != nil {
		return exit.BadInput(err)
	}
	if r := cfg.Record; r != nil && !c.Bool("json") {
		term.Printf(c, "Method %s, seed %d. Saved so far: %s.\n\n", r.Method, r.Seed, term.Count(len(r.Groups), "group"))
	}
	d := term.NewDisplay(c.App.ErrWriter)
	defer d.Close()
	cfg.Progress = func(group string, done, total int) {
		d.Progress(term.Bar{Label: group, Done: int64(done), Total: int64(total), Unit: "parts"})
	}
	// settle clears the progress bar, so that it does not mix with the next output.
	settle := func() {
		d.Show(func(int) []string { return nil })
		d.Close()
	}
	all := []accuracy.Row{}
	ok, err := accuracy.Measure(c.Context, cfg, func(rows []accuracy.Row) {
		if all = append(all, rows...); !c.Bool("json") {
			settle()
			printRows(c, d, rows)
		}
	})
	settle()
	if err != nil {
		return err
	}
	if c.Bool("json") {
		if err := term.PrintJSON(c, evaluation{ok, all}); err != nil {
			return err
		}
	}
	if !ok {
		return &exit.Error{Code: exit.No, Err: errors.New("a requirement is missed: see the table")}
	}
	return nil
}

// printOutcomes prints a table with one line for each kind of act, which counts each outcome. It skips other rows.
func printOutcomes(c *ucli.Context, rows []accuracy.Row) {
	t := term.Table{Head: []string{rows[0].Group, "n", "named", "presumed", "origin", "undecided", "missed", "wrong"}}
	for _, r := range rows {
		o := r.Outcomes
		if o == nil {
			continue
		}
		cells := []string{o.Kind, fmt.Sprintf("%4d", o.All())}
		for _, n := range []int{o.Named, o.Presumed, o.OriginKnown, o.Undecided, o.Missed, o.Wrong} {
			cells = append(cells, fmt.Sprintf("%*d", len(t.Head[len(cells)]), n))
		}
		t.Rows = append(t.Rows, cells)
	}
	if len(t.Rows) > 0 {
		term.Printf(c, "%s\n\n", strings.Join(t.Lines(0), "\n"))
	}
}

// printRows prints the rows of one group.
func printRows(c *ucli.Context, d *term.Display, rows []accuracy.Row) {
	if len(rows) > 0 {
		printOutcomes(c, rows)
	}
	t := term.Table{Head: []string{"", "measure", "measured", "n", "required", ""}}
	for _, r := range rows {
		if r.Outcomes != nil {
			continue
		}
		mark := ""
		switch {
		case !r.OK:
			mark = d.Paint(term.Bad, "MISSED")
		case r.Must != "":
			mark = d.Paint(term.Good, "ok")
		}
		t.Rows = append(t.Rows, []string{r.Group, r.What, r.String(), fmt.Sprint(r.N), r.Must, mark})
		if r.Note != "" {
			t.Rows = append(t.Rows, []string{"", "  " + r.Note, "", "", "", ""})
		}
	}
	t.Print(c.App.Writer)
}
