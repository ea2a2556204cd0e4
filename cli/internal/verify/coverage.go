package verify

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	ucli "github.com/urfave/cli/v2"

	"truceline/attribution/cover"
	"truceline/cli/internal/command"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/publish/offline"
	"truceline/treaty"
)

// Coverage returns the command "coverage verify".
func Coverage() *ucli.Command {
	return &ucli.Command{
		Name: "verify", Usage: "verify and recount a day's coverage, offline", ArgsUsage: "FILE [LINK...]",
		Before: command.Args(1, -1, "the file of a day's coverage"),
		Action: verifyCoverage,
		Description: "It checks that every record is in a ledger that a quorum signed, and counts the covered hours.\n" +
			"Leaving out records can only reduce the coverage.",
		Flags: append(TrustFlags(), PostQuantumFlag()),
	}
}

func verifyCoverage(c *ucli.Context) error {
	v, err := checkCoverage(c, c.Args().First())
	return conclude(c, v, err, func() {
		term.Printf(c, "%s: ", term.NewDisplay(c.App.Writer).Paint(term.Good, "VERIFIED"))
		ShowCoverage(c, v)
	})
}

func checkCoverage(c *ucli.Context, file string) (*offline.Covered, error) {
	t, err := RequireTrust(c, c.String("policy"), c.Args().Tail()...)
	if err != nil {
		return nil, err
	}
	b, err := term.ReadFile(file, offline.MaxCoverage)
	if err != nil {
		return nil, err
	}
	proof, err := offline.ReadPostQuantum(file + offline.PostQuantumSuffix)
	if err != nil {
		return nil, exit.BadInput(err)
	}
	v, err := Covered(t, b, proof)
	if err != nil {
		return nil, err
	}
	if v.PostQuantum.Protected && c.Bool(postQuantum) {
		v.Checkpoint, v.Signed = int64(v.PostQuantum.Checkpoint), v.PostQuantum.Signed
	}
	return v, Demand(c, v.PostQuantum)
}

// Covered checks an exported day's coverage and its post-quantum proof, which may be nil, against the trusted accord.
func Covered(t *Trust, file, proof []byte) (*offline.Covered, error) {
	f, err := offline.ParseCoverage(file)
	if err == nil {
		_, err = t.Unpack(f.Accords)
	}
	if err != nil {
		return nil, err
	}
	net, err := t.Named()
	if err != nil {
		return nil, err
	}
	net = cmp.Or(t.SignerOf([]byte(f.Checkpoint)), net)
	history, err := t.Reach(net)
	if err != nil {
		return nil, err
	}
	v, err := f.Verify(net)
	if err == nil {
		err = v.Protect(net, proof)
	}
	if err != nil {
		return nil, err
	}
	v.History = history.List()
	v.PostQuantum, err = t.Protect(history, v.PostQuantum)
	return v, err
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
	term.Columns(c.App.Writer, HistoryRows(v.History))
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
