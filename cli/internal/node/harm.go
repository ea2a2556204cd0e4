package node

import (
	"strings"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/treaty"
)

func harmCommand() *ucli.Command {
	sources := make([]string, len(treaty.HarmSources))
	for i, s := range treaty.HarmSources {
		sources[i] = string(s)
	}
	flags := client.OperatorFlags(
		term.Text("source", "", "the source of the numbers: "+strings.Join(sources, ", ")+" (`SOURCE`)"),
		client.ShortIDFlag(),
	)
	for i, usage := range []string{"people killed", "people injured", "buildings destroyed"} {
		flags = append(flags, &ucli.UintFlag{Name: treaty.HarmKinds[i], Usage: usage + " (`N`)"})
	}
	return &ucli.Command{
		Name: "harm", Usage: "report the casualties and damage of an event", ArgsUsage: "VERDICT", Action: nodeHarm,
		Flags: flags,
		Description: "The report is shown with the verdict, and does not change it. Numbers that f+1 nations have " +
			"from their own staff count as confirmed, and the rest as reported. A later report from the " +
			"same source replaces the earlier one; a report without numbers withdraws it. Do not name " +
			"people. If the event has no verdict yet, give the id of its open inquiry.",
	}
}

// harmSubject returns the verdict or inquiry that the command's argument names.
func harmSubject(c *ucli.Context) (treaty.Hash, error) {
	id, verdictErr := client.VerdictID(c)
	if verdictErr == nil || c.NArg() != 1 {
		return id, verdictErr
	}
	id, err := client.ID(c, "inquiry", "truceline inquiry list", func() (ids []treaty.Hash, err error) {
		all, err := client.Get[[]struct{ ID treaty.Hash }](c, "/v1/inquiries")
		for _, q := range all {
			ids = append(ids, q.ID)
		}
		return ids, err
	})
	if err != nil {
		return id, verdictErr
	}
	return id, nil
}

func nodeHarm(c *ucli.Context) error {
	id, err := harmSubject(c)
	if err != nil {
		return err
	}
	if err := term.RequireFlags(c, "source"); err != nil {
		return err
	}
	h := treaty.Harm{Source: treaty.HarmSource(c.String("source"))}
	for i, to := range []**uint32{&h.Numbers.Killed, &h.Numbers.Hurt, &h.Numbers.Buildings} {
		if name := treaty.HarmKinds[i]; c.IsSet(name) {
			*to = new(uint32(min(c.Uint(name), 1<<31)))
		}
	}
	if err := h.Check(); err != nil {
		return exit.Usagef("%v", err)
	}
	return client.SpeakWords(c, "/v1/remarks", h.Remark(id), "said of the harm: "+h.Remark(id).Text)
}
