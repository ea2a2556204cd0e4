package verify

import (
	"fmt"
	"slices"
	"strings"

	ucli "github.com/urfave/cli/v2"

	"truceline/attribution/cover"
	"truceline/cli/internal/document"
	"truceline/cli/internal/term"
	"truceline/cli/offline"
	"truceline/treaty"
)

// Coverage returns the command "coverage verify".
func Coverage() *ucli.Command {
	return &ucli.Command{
		Name: "verify", Usage: "verify and recount a day's coverage, offline", ArgsUsage: "FILE",
		Action: verifyCoverage,
		Description: "It checks that every record is in a ledger that a quorum signed, and counts the covered hours.\n" +
			"Leaving out records can only reduce the coverage.",
		Flags: []ucli.Flag{
			term.Text("policy", "", "the founding document (`FILE`) of the network"), PostQuantumFlag(), term.JSONFlag(),
		},
	}
}

func verifyCoverage(c *ucli.Context) error {
	if err := term.ArgCount(c, 1, 1, "the file of a day's coverage"); err != nil {
		return err
	}
	if err := term.RequireFlags(c, "policy"); err != nil {
		return err
	}
	net, err := FoundingFlag(c)
	if err != nil {
		return err
	}
	b, err := term.ReadFile(c.Args().First(), offline.MaxCoverage)
	if err != nil {
		return err
	}
	proof, err := offline.ReadPostQuantum(c.Args().First() + offline.PostQuantumSuffix)
	if err != nil {
		return term.BadInput(err)
	}
	done, err := offline.VerifyCoverage(b, net)
	if err == nil {
		err = done.Protect(net, proof)
	}
	if err == nil {
		err = Demand(c, done.PostQuantum)
	}
	if err == nil && c.Bool(postQuantum) {
		done.Checkpoint, done.Signed = int64(done.PostQuantum.Checkpoint), done.PostQuantum.Signed
	}
	if c.Bool("json") {
		return printResult(c, done, err)
	}
	if err != nil {
		return fmt.Errorf("NOT VERIFIED: %w", err)
	}
	term.Printf(c, "%s: ", term.NewDisplay(c.App.Writer).Paint(term.Good, "VERIFIED"))
	ShowCoverage(c, done)
	return nil
}

// FoundingFlag returns the network of the founding document that --policy names; nil if the flag is not set.
func FoundingFlag(c *ucli.Context) (*treaty.Network, error) {
	file := c.String("policy")
	if file == "" {
		return nil, nil
	}
	b, err := term.ReadFile(file, treaty.MaxFounding)
	if err != nil {
		return nil, err
	}
	net, err := document.FoundingIn(file, b)
	if err == nil && net == nil {
		err = term.BadInput(fmt.Errorf("%s is not a founding document: give founding.cbor, which has the line and "+
			"the keys", file))
	}
	return net, err
}

// ClassNames are the everyday names of the classes of fire.
var ClassNames = map[treaty.EventClass]string{
	treaty.ClassSmallArms: "small arms", treaty.ClassMortar: "mortars",
	treaty.ClassArtillery: "artillery",
}

// ShowCoverage prints a day's verified coverage.
func ShowCoverage(c *ucli.Context, v *offline.Covered) {
	term.Printf(c, "coverage of %s%s, from %d records in a ledger of %d, as of %s\n\n", v.Day,
		term.ExerciseMark(v.Exercise), v.Records, v.Checkpoint, v.Signed)
	var rows [][]string
	for i, k := range v.Classes {
		strip := fmt.Sprintf("%d m to %g km from the line", cover.Kinds[i].FromMm/1000,
			float64(cover.Kinds[i].ToMm)/1e6)
		rows = append(rows, []string{ClassNames[k.Class], strip, strings.Join(pieces(k.Hours), "; ")})
	}
	if len(v.DenseHours) > 0 {
		rows = append(rows, []string{"any fire", "too dense to judge", strings.Join(runs(v.DenseHours), "; ")})
	}
	term.Columns(c.App.Writer, rows)
	term.Printf(c, "\n")
	term.Paragraph(c.App.Writer, "", "Post-quantum proof: "+v.PostQuantum.String())
	term.Printf(c, "\nIn these hours, fire from there would probably have been found. Simulations\n"+
		"find at least %d of 100 single shots, and %d with lying nations nearby.\n"+
		"The absence of a verdict does not prove that nobody fired.\n", cover.FoundHonest, cover.FoundLiars)
}

// runs formats the hours of coverage, given for each 10 km piece of the line. It joins consecutive pieces that have the
// same number of hours, and omits pieces with none.
func runs(hours []int) (out []string) {
	km := int(treaty.CoveragePieceMm / treaty.CoverageKmMm)
	for i := 0; i < len(hours); {
		k := i + 1
		for k < len(hours) && hours[k] == hours[i] {
			k++
		}
		if hours[i] > 0 {
			out = append(out, fmt.Sprintf("km %d to %d: %d of 24 hours", i*km, k*km, hours[i]))
		}
		i = k
	}
	return out
}

// pieces describes for how many hours each part of the line was covered.
func pieces(hours []int) []string {
	out := runs(hours)
	if len(out) == 0 {
		return []string{"no claim"}
	}
	if slices.Min(hours) == 0 {
		out = append(out, "elsewhere no claim")
	}
	return out
}
