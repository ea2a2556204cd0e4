package coverage

import (
	"fmt"
	"strings"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/command"
	"truceline/cli/internal/nodedir"
	"truceline/cli/internal/outfile"
	"truceline/cli/internal/term"
	"truceline/cli/internal/verify"
	"truceline/internal/exit"
	"truceline/node/status"
	"truceline/treaty/accordfile"
)

func planCommand() *ucli.Command {
	return &ucli.Command{
		Name: "plan", Usage: "show present coverage, and where new sensors help most",
		Action:      command.Action(plan, printPlan),
		Description: "The output lists the gaps by kilometre. Keep it secret: it shows where fire goes unheard.",
		Flags: []ucli.Flag{
			&ucli.IntFlag{Name: "sensors", Value: 3, Usage: "the number of microphones to place, 1 to 20"},
			term.Text("hears", "9km", "the range at which a microphone hears a howitzer (`LENGTH`)"),
			nodedir.Flag(), client.AddressFlag(),
			term.Text("svg", "", "also draw the gaps and the proposed places on a map in `FILE`"), term.JSONFlag(),
		},
	}
}

func plan(c *ucli.Context) (m status.CoverageMap, err error) {
	mm, err := accordfile.ParseLength(c.String("hears"))
	if err != nil {
		return m, exit.Usagef("--hears: %v", err)
	}
	cl, err := client.Operator(c)
	if err == nil {
		err = cl.Authenticate()
	}
	if err != nil {
		return m, err
	}
	path := fmt.Sprintf("/v1/coverage?sensors=%d&hears_m=%d", c.Int("sensors"), mm/1000)
	if err := cl.Read(c.Context, path, &m); err != nil {
		return m, err
	}
	if name := c.String("svg"); name != "" {
		b, err := cl.Get(c.Context, path+"&format=svg", 8<<20)
		if err != nil {
			return m, err
		}
		if err := outfile.Write(c.Context, name, b, 0o600); err != nil {
			return m, exit.BadInput(err)
		}
	}
	return m, nil
}

func printPlan(c *ucli.Context, m status.CoverageMap) {
	term.Printf(c, "covered in the quarter-hour from %s\n\n", m.Quarter)
	var rows [][]string
	for _, s := range m.Sides {
		rows = append(rows,
			[]string{verify.ClassNames[s.Class], "side " + term.Printable(string(s.Party)), coveredKm(s.Lacking)})
	}
	term.Columns(c.App.Writer, rows)
	for _, a := range m.Absent {
		term.Printf(c, "%s: %d microphones are silent; with them, %d km more would be covered\n",
			term.Printable(string(a.Nation)), a.Microphones, a.Cells)
	}
	term.Printf(c, "\n")
	rows = nil
	for i, p := range m.Plan {
		lat, lon := p.Position.Degrees()
		rows = append(rows, []string{
			fmt.Sprintf("sensor %d", i+1), fmt.Sprintf("near km %d, side %s", p.Km, term.Printable(string(p.Party))),
			fmt.Sprintf("%.4f,%.4f", lat, lon),
			fmt.Sprintf("covers %d km more, and helps %d km that also need other nations", p.Cells, p.Helps),
		})
	}
	if len(rows) == 0 {
		term.Printf(c, "More sensors of this nation alone would not extend the coverage: "+
			"other nations must add sensors.\n")
	}
	term.Columns(c.App.Writer, rows)
}

// coveredKm formats the ranges of the line that are covered. Kilometre i is covered if lacking[i] is 0.
func coveredKm(lacking []int) string {
	var out []string
	for i := 0; i < len(lacking); i++ {
		from := i
		for i < len(lacking) && lacking[i] == 0 {
			i++
		}
		if i > from {
			out = append(out, fmt.Sprintf("km %d to %d", from, i))
		}
	}
	if len(out) == 0 {
		return "nowhere"
	}
	return strings.Join(out, ", ")
}
