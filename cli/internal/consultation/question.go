package consultation

import (
	"fmt"
	"os"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/casefolder"
	"truceline/cli/internal/term"
	"truceline/cli/internal/verify"
	"truceline/treaty"
)

// consultationNamed returns the consultation id that the argument gives, directly or as an exported folder. For a
// folder it prints the question to the signer. The folder must verify under `net`, so that a government cannot be
// tricked into answering a different question from the one on the folder's page.
func consultationNamed(c *ucli.Context, net *treaty.Network) (treaty.Hash, error) {
	arg := c.Args().First()
	if info, err := os.Stat(arg); err != nil || !info.IsDir() {
		id, err := treaty.ParseHash(arg)
		if err != nil {
			return id, term.Usagef("%q is neither an id nor a folder: copy all 64 characters from "+
				"truceline consultation list, or name the folder of an exported consultation", arg)
		}
		if !c.Bool("json") {
			term.Note(c, "An id does not show which party it is about: name the exported folder to see that.\n")
		}
		return id, nil
	}
	d, err := casefolder.Read(arg)
	if err != nil {
		return treaty.Hash{}, err
	}
	d.Policy = net.LogOf(d.Checkpoint).Policy()
	done, err := casefolder.Verify(arg, d)
	if err != nil {
		return treaty.Hash{}, term.BadInput(fmt.Errorf("%s: NOT VERIFIED, so nothing was signed: %w", arg, err))
	}
	tell := term.Printf
	if c.Bool("json") {
		tell = term.Note
	}
	tell(c, "The question: does the guarantee apply against %s?%s\n",
		term.Printable(casefolder.PartyName(done.Consulted)),
		term.ExerciseMark(done.Exercise))
	for _, line := range done.Net.Accord.GuaranteeLines() {
		tell(c, "  > %s\n", term.Printable(line))
	}
	tell(c, "The consultation is %s, in round %d.\n", done.State, done.Last.Round)
	if status := casefolder.BreachStatus(done.Consulted); status != "" {
		tell(c, "The breaches behind it: %s.\n", status)
	}
	for _, warning := range casefolder.Warnings(done.Consulted) {
		tell(c, "%s\n", warning)
	}
	for _, row := range verify.ContextRows(done) {
		tell(c, "%s: %s\n", row[0], row[1])
	}
	for _, gap := range done.NotChecked {
		tell(c, "NOT CHECKED: %s\n", gap)
	}
	return done.ID, nil
}
