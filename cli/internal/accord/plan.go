package accord

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/command"
	"truceline/cli/internal/document"
	"truceline/cli/internal/outfile"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/sensorio/sensortable"
	"truceline/testnet/plan"
	"truceline/testnet/trial"
	"truceline/treaty"
	"truceline/treaty/accordfile"
)

func planCommand() *ucli.Command {
	return &ucli.Command{
		Name: "plan", Usage: "predict the accuracy of a sensor layout, offline",
		ArgsUsage: "ACCORD|TEMPLATE|FOUNDING SENSORS.csv",
		Description: "Simulates shots and drone strikes, and judges them. SENSORS.csv has a row\n" +
			"for each sensor, with the columns nation, lat and lon in decimal degrees, and\n" +
			"optionally kind (microphone, array, weapon radar, air radar), classifier\n" +
			"(yes, no), mast_m (an air radar's height above the ground, by default 3),\n" +
			"range_km (its range against a small drone, by default 3.5) and\n" +
			"transmit_hours (hours a day that a weapon radar transmits).\n" +
			"Keep the result secret: it shows where fire goes unheard.",
		Flags: []ucli.Flag{
			&ucli.IntFlag{Name: "shots", DefaultText: "1 a km, 30 or more", Usage: "`N` shots for each stretch and weapon"},
			&ucli.IntFlag{Name: "add", Value: 20, Usage: "try `N` more microphones in each weak 10 km; 0: no advice"},
			term.Text("svg", "", "write a map to `FILE`, as SVG"),
			term.Text("at", "", "fire at `TIME`, RFC 3339 (default: the founding)"),
			&ucli.Uint64Flag{Name: "seed", Usage: "random seed for the shots"},
			term.JSONFlag(),
		},
		Before: command.Args(2, 2, "an accord and a table of sensors"),
		Action: accordPlan,
	}
}

func accordPlan(c *ucli.Context) error {
	cfg, err := planConfig(c)
	if err != nil {
		return err
	}
	d := term.NewDisplay(c.App.ErrWriter)
	cfg.Progress = func(step string, done, total int) {
		d.Progress(term.Bar{Label: step, Done: int64(done), Total: int64(total), Unit: "shots"})
	}
	r, err := plan.Run(c.Context, cfg)
	d.Show(func(int) []string { return nil })
	d.Close()
	if errors.Is(err, plan.ErrLayout) {
		return exit.BadInput(err)
	}
	if err != nil {
		return err
	}
	err = command.Print(c, r, func() { printPlan(c, r) })
	if file := c.String("svg"); file != "" && err == nil {
		if err := outfile.Write(c.Context, file, r.SVG(), 0o600); err != nil {
			return exit.BadInput(fmt.Errorf("write the map: %w", err))
		}
	}
	return err
}

func planConfig(c *ucli.Context) (cfg plan.Config, err error) {
	cfg = plan.Config{Shots: c.Int("shots"), Add: c.Int("add"), Seed: c.Uint64("seed")}
	if c.IsSet("shots") && (cfg.Shots < 1 || cfg.Shots > 10_000) {
		return cfg, exit.Usagef("--shots %d: use 1 to 10000", cfg.Shots)
	}
	if cfg.Add < 0 || cfg.Add > 200 {
		return cfg, exit.Usagef("--add %d: use 0 to 200", cfg.Add)
	}
	if cfg.Accord, err = readTerms(c.Args().Get(0)); err != nil {
		return cfg, err
	}
	cfg.At = cfg.Accord.Founded
	if s := c.String("at"); s != "" {
		if err := cfg.At.UnmarshalText([]byte(s)); err != nil {
			return cfg, exit.Usagef("--at: %w; write it in full: 2026-11-23T08:00:00Z", err)
		}
	}
	file := c.Args().Get(1)
	b, err := term.ReadFile(file, sensortable.MaxFile)
	if err != nil {
		return cfg, err
	}
	if cfg.Sensors, err = plan.ReadSensors(b, cfg.Accord.Members); err != nil {
		return cfg, exit.BadInput(fmt.Errorf("%s: %w", file, err))
	}
	term.NoteIgnored(c, file, cfg.Sensors.Ignored)
	return cfg, nil
}

// readTerms is like document.ReadAccord, but also accepts a template, which has no members yet.
func readTerms(file string) (*treaty.Accord, error) {
	b, err := term.ReadFile(file, max(treaty.MaxAccordFile, treaty.MaxFounding))
	if err != nil {
		return nil, err
	}
	if !document.IsAccordText(b) {
		a, _, err := document.ReadAccord(file)
		return a, err
	}
	t, err := accordfile.ParseTemplate(b, document.Includes(file), nil)
	if err != nil {
		return nil, exit.BadInput(document.Explain(err, file, b, document.Draft, document.Template, document.Founding))
	}
	return t.Accord, nil
}

// planWidth is the width of the report, in columns.
const planWidth = 80

func printPlan(c *ucli.Context, r *plan.Report) {
	paragraph := func(format string, args ...any) {
		text := term.Printable(fmt.Sprintf(format, args...))
		term.Printf(c, "%s\n\n", strings.Join(term.Folded(text, planWidth), "\n"))
	}
	table := func(t term.Table) { term.Printf(c, "%s\n\n", strings.Join(t.Lines(planWidth), "\n")) }
	var ranges []string
	for _, w := range trial.Weapons {
		ranges = append(ranges, fmt.Sprintf("%s %g to %g km", w.Name, w.FromM/1000, w.ToM/1000))
	}
	paragraph("%s on %d km. Single shots over open ground, from these distances to the line: %s. The last two "+
		"columns repeat each shot with the e best-equipped watchers silent.",
		term.Count(r.Microphones, "microphone"), r.Km, strings.Join(ranges, ", "))
	table(resultTable(r))
	paragraph("How far behind the line 85 %% of the shots are attributed, with %s:", term.Count(r.WeaponRadars, "weapon radar"))
	table(reachTable(r))
	if len(r.AddRadars) > 0 {
		paragraph("The rows with more radars add %s, transmitting all day (--json has their positions): %s.",
			term.Count(len(r.AddRadars), "weapon radar"), strings.Join(owners(r.AddRadars), ", "))
	}
	if t := strikeTable(r); len(t.Rows) > 0 {
		paragraph("Single drones that fly straight to their targets, among tree belts of %g m, with %s. "+
			"The second pair of shares has the e best-equipped watchers silent.",
			trial.TreeBelts.HeightM, term.Count(r.AirRadars, "air radar"))
		table(t)
	}
	paragraph("The fewest nations that together can invent or hide a breach:")
	table(trustTable(r))
	for _, w := range r.Warnings {
		paragraph("Warning: %s", w)
	}
	switch {
	case len(r.Advice) > 0:
		paragraph("Where %s help most (--json has their positions):",
			term.Count(len(r.Advice[0].Add), "more microphone"))
		table(adviceTable(r))
	case c.Int("add") > 0:
		paragraph("No place was found where %s would help.", term.Count(c.Int("add"), "more microphone"))
	}
}

func percentOf(n int, c trial.Count) string {
	if c.Shots == 0 {
		return "    -"
	}
	return fmt.Sprintf("%3.0f %%", 100*float64(n)/float64(c.Shots))
}

// shortName returns a stretch's name, cut so that the figures beside it fit on the line.
func shortName(name string) string {
	const most = 12
	if runes := []rune(term.Printable(name)); len(runes) > most {
		return string(runes[:most-7]) + "…" + string(runes[len(runes)-6:])
	}
	return term.Printable(name)
}

func resultTable(r *plan.Report) term.Table {
	t := term.Table{Head: []string{"STRETCH", "WEAPON", "SHOTS", "RIGHT", "UNDECIDED", "MISSED", "WRONG", "E SILENT", "WRONG"}}
	add := func(name string, weapons []plan.WeaponCount) {
		for _, w := range weapons {
			t.Rows = append(t.Rows, []string{
				name, w.Weapon, fmt.Sprintf("%5d", w.Shots), percentOf(w.Right, w.Count),
				"    " + percentOf(w.Undecided, w.Count), " " + percentOf(w.Missed, w.Count), fmt.Sprintf("%5d", w.Wrong),
				"   " + percentOf(w.Silent.Right, w.Silent), fmt.Sprintf("%5d", w.Silent.Wrong),
			})
			name = ""
		}
	}
	for _, s := range r.Stretches {
		add(shortName(s.Name()), s.Weapons)
	}
	add("whole line", r.Weapons)
	return t
}

func reachTable(r *plan.Report) term.Table {
	t := term.Table{Head: []string{"WEAPON", "UP TO", "% RIGHT AT KM"}}
	addRow := func(name string, distances []plan.Distance) {
		upTo := "nowhere"
		if km := plan.ReachOf(distances); km > 0 {
			upTo = fmt.Sprintf("%g km", km)
		}
		var shares []string
		for _, d := range distances {
			shares = append(shares, fmt.Sprintf("%g:%d", d.Km, 100*d.Right/d.Shots))
		}
		t.Rows = append(t.Rows, []string{name, upTo, strings.Join(shares, " ")})
	}
	add := func(name string, distances []plan.Distance) {
		addRow(name, distances)
		addRow("  e silent", plan.WithSilence(distances))
	}
	for _, reach := range r.Reach {
		add(reach.Weapon, reach.Distances)
		if reach.KmWithRadars != nil {
			add(reach.Weapon+", more radars", reach.DistancesWithRadars)
		}
	}
	return t
}

func strikeTable(r *plan.Report) term.Table {
	t := term.Table{Head: []string{
		"STRETCH", "M HIGH", "KM DEEP", "DRONES", "LOCATED", "NAMED", "LOCATED", "NAMED", "WRONG",
	}}
	for _, s := range r.Stretches {
		name := shortName(s.Name())
		for _, k := range s.Strikes {
			t.Rows = append(t.Rows, []string{
				name, fmt.Sprintf("%g-%g", k.HeightM[0], k.HeightM[1]),
				fmt.Sprintf("%g-%g", k.DepthM[0]/1000, k.DepthM[1]/1000),
				fmt.Sprintf("%6d", k.Shots), "  " + percentOf(k.Located, k.Count), percentOf(k.Right, k.Count),
				"  " + percentOf(k.SilentLocated, k.Silent), percentOf(k.Silent.Right, k.Silent),
				fmt.Sprintf("%5d", k.Wrong+k.Silent.Wrong),
			})
			name = ""
		}
	}
	return t
}

// owners returns each nation's code with its number of sites.
func owners(sites []plan.Site) (shares []string) {
	count := map[treaty.Nation]int{}
	for _, site := range sites {
		count[site.Nation]++
	}
	for _, nation := range slices.Sorted(maps.Keys(count)) {
		shares = append(shares, fmt.Sprintf("%s %d", nation, count[nation]))
	}
	return shares
}

func trustTable(r *plan.Report) term.Table {
	t := term.Table{Head: []string{"STRETCH", "KM", "MICROPHONES", "WATCHERS", "E", "INVENT", "HIDE"}}
	for _, s := range r.Stretches {
		microphones := 0
		for _, n := range s.Microphones {
			microphones += n
		}
		row := []string{shortName(s.Name()), fmt.Sprintf("%.0f-%.0f", s.FromKm, s.ToKm), fmt.Sprint(microphones)}
		if k := s.Trust; k != nil {
			row = append(row, fmt.Sprint(len(s.Watchers)), fmt.Sprint(k.Resilience), fmt.Sprint(k.Invent),
				fmt.Sprint(k.Hide))
		} else {
			row = append(row, "-", "-", "-", "-")
		}
		t.Rows = append(t.Rows, row)
	}
	return t
}

func adviceTable(r *plan.Report) term.Table {
	t := term.Table{Head: []string{"", "STRETCH", "KM", "RIGHT", "THEN", "WHOSE"}}
	for i, a := range r.Advice {
		row := []string{
			fmt.Sprint(i + 1), shortName(a.Stretch), fmt.Sprintf("%.0f-%.0f", a.FromKm, a.ToKm),
			percentOf(a.Before.Right, a.Before), percentOf(a.After.Right, a.After),
		}
		for line := range slices.Chunk(owners(a.Add), 4) {
			t.Rows = append(t.Rows, append(row, strings.Join(line, ", ")))
			row = make([]string, len(row))
		}
	}
	return t
}
