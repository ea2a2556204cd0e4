package consultation

import (
	"fmt"
	"os"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/term"
	"truceline/cli/internal/verify"
	"truceline/internal/exit"
	"truceline/publish/casefolder"
)

// readQuestion verifies the exported consultation that the command's argument names, and prints its question to the
// signer. A government must not be tricked into answering another question than the one that it has read.
func readQuestion(c *ucli.Context) (*casefolder.Result, error) {
	dir := c.Args().First()
	if info, err := os.Stat(dir); err != nil || !info.IsDir() {
		return nil, exit.Usagef("%q is not a folder, so nothing was signed: an answer needs the verified case. "+
			"Ask for the folder of truceline consultation export", dir)
	}
	if c.String("founding")+c.String("fingerprint") == "" {
		return nil, exit.Usagef("%s: give --founding, or the accord's --fingerprint", term.Path(c))
	}
	trust, err := verify.RequireTrust(c, c.String("founding"), c.Args().Tail()...)
	if err != nil {
		return nil, exit.BadInput(err)
	}
	done, err := verify.CaseFolder(trust, dir)
	if err == nil {
		err = done.CheckBriefing(dir)
	}
	if err != nil {
		return nil, exit.BadInput(fmt.Errorf("%s: NOT VERIFIED, so nothing was signed: %w", dir, err))
	}
	now := time.Now()
	if err := done.CheckAnswerable(now); err != nil {
		return nil, exit.BadInput(fmt.Errorf("%s: nothing was signed: %w", dir, err))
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
	tell(c, "The folder is %s old: it knows nothing after %s.\n", done.Age(now), done.Signed)
	if status := casefolder.BreachStatus(done.Consulted); status != "" {
		tell(c, "The breaches behind it: %s.\n", status)
	}
	for _, warning := range casefolder.Warnings(done.Consulted, now) {
		tell(c, "%s\n", warning)
	}
	for _, row := range append(verify.ContextRows(done), verify.HistoryRows(done.History)...) {
		tell(c, "%s: %s\n", row[0], row[1])
	}
	for _, gap := range done.NotChecked {
		tell(c, "NOT CHECKED: %s\n", gap)
	}
	return done, nil
}
