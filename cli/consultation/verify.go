package consultation

import (
	"fmt"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/accord"
	"truceline/cli/offline"
	"truceline/cli/term"
	"truceline/treaty"
)

func consultationVerify(c *ucli.Context) error {
	if err := term.ArgCount(c, 1, 1, "the folder of an exported consultation"); err != nil {
		return err
	}
	d, err := readDossier(c.Args().First())
	if err != nil {
		return err
	}
	policy, err := givenPolicy(c)
	if err != nil {
		return err
	}
	if policy != nil {
		d.Policy = policy
	}
	given := accord.OnlyLetters(c.String("fingerprint"))
	if print := treaty.HashOf(d.Policy); given != "" && given != accord.OnlyLetters(print.Fingerprint()) && given != accord.OnlyLetters(print.Spoken()) {
		err = fmt.Errorf("the policy's fingerprint is not the one given: somebody has put another policy here. This one is\n%s", print.Fingerprint())
	}
	var done *verified
	if err == nil {
		done, err = verifyFolder(c.Args().First(), d)
	}
	if c.Bool("json") {
		var answer any = done
		if err != nil {
			answer = map[string]any{"valid": false, "reason": err.Error()}
		}
		if e := term.PrintJSON(c, answer); e != nil || err == nil {
			return e
		}
		return term.ErrAnswerIsNo
	}
	if err != nil {
		return fmt.Errorf("NOT VERIFIED: %w", err)
	}
	term.Printf(c, "%s: ", term.NewDisplay(c.App.Writer).Paint(term.Good, "VERIFIED"))
	showConsulted(c, done)
	if given == "" && policy == nil {
		term.Note(c, "That holds if the policy is the network's: anybody can write one. Compare its fingerprint with somebody you trust,\n"+
			"or give the founding document: --policy founding.cbor\n")
	}
	return nil
}

// givenPolicy reads --policy, a policy or a founding document; nil without.
func givenPolicy(c *ucli.Context) ([]byte, error) {
	file := c.String("policy")
	if file == "" {
		return nil, nil
	}
	b, err := term.ReadFile(file, max(treaty.MaxPolicy, treaty.MaxFounding))
	if err != nil {
		return nil, err
	}
	if made, err := accord.PolicyIn(file, b); err != nil || made != nil {
		return made, err
	}
	return offline.Restore(b), nil
}

func showConsulted(c *ucli.Context, v *verified) {
	term.Printf(c, "consultation about %s, %s%s\n%s\n\n", term.Printable(string(v.Party)), v.State,
		term.ExerciseMark(v.Exercise), term.Printable(v.Summary))
	rows := [][]string{
		{"triggers met", fmt.Sprint(v.Triggers)},
		{"by breaches", fmt.Sprintf("%d: exactly these, none left out or put in", v.Verdicts)},
	}
	if v.NotRecounted != "" {
		rows = [][]string{{"not recounted", v.NotRecounted}}
	}
	if v.Before != nil {
		if v.Triggers == 0 && v.NotRecounted == "" {
			rows = nil // its breaches are all the predecessor's
		}
		rows = append(rows, []string{"continues", fmt.Sprintf("consultation %s under accord %s", v.Before.ID.Short(),
			v.Before.Accord.Short())})
	}
	if status := breachStatus(v.Consulted); status != "" {
		rows = append(rows, []string{"breaches", status})
	}
	asOf := v.LastEntry.String() + ", its last entry in this folder"
	if v.Complete {
		asOf = v.Signed + ", when they signed: no entry is missing up to then; later entries may follow"
	}
	rows = append(rows, [][]string{
		{"entries", fmt.Sprintf("%d, in a ledger of %d", v.Entries, v.Checkpoint)},
		{"signers", fmt.Sprintf("%d of %d nations, quorum %d", v.Signers, v.Witnesses, treaty.Quorum(v.Witnesses))},
		{"as of", asOf},
	}...)
	for _, a := range v.Said {
		said := a.Stance.String() + ", mandate " + a.Mandate.String() + ", received " + minute(a.Received)
		if a.Late {
			said += ", too late"
		}
		if !a.Current {
			said += " (an earlier answer)"
		}
		rows = append(rows, []string{string(a.Nation), said})
	}
	term.Columns(c.App.Writer, append(rows, []string{"ledger", term.Printable(v.Origin)},
		[]string{"accord", fmt.Sprintf("%s, epoch %d", v.Accord, v.Epoch)},
		[]string{"id", v.ID.String()}, []string{"policy", v.Fingerprint}))
	for _, gap := range v.NotChecked {
		term.Printf(c, "\nNOT CHECKED: %s\n", gap)
	}
}

// breachStatus counts the breaches behind a consultation by status; it returns "" if there are none.
func breachStatus(v *offline.Consulted) string {
	all, withdrawn, superseded := casePage(v).Breaches, 0, 0
	for _, b := range all {
		switch {
		case b.Withdrawn:
			withdrawn++
		case b.Latest != nil:
			superseded++
		}
	}
	if len(all) == 0 {
		return ""
	}
	return fmt.Sprintf("%d standing, %d withdrawn, %d superseded", len(all)-withdrawn-superseded, withdrawn, superseded)
}
