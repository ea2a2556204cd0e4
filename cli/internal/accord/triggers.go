package accord

import (
	"fmt"
	"slices"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/command"
	"truceline/cli/internal/reader"
	"truceline/cli/internal/scenariofile"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/publish/barrage"
	"truceline/testnet/scenario"
	"truceline/testnet/whatif"
	"truceline/treaty"
)

// accordTriggers prints which of an accord's triggers a series of verdicts would have met. The verdicts come from a
// node, from files, or from a scenario. Unless `lands` is nil, every round is supposed to land there.
func accordTriggers(c *ucli.Context, r *reader.Reader, lands *treaty.Position) error {
	if err := term.ArgCount(c, 1, -1, "one accord file, template or founding document, and verdicts' files if you have any"); err != nil {
		return err
	}
	net, err := triggersOf(c.Args().First())
	if err != nil {
		return err
	}
	var vs []barrage.Judged
	switch files := c.Args().Tail(); {
	case c.String("scenario") != "":
		net, vs, err = scenarioVerdicts(net, c.String("scenario"), lands)
	case len(files) > 0:
		vs, err = VerdictsIn(files)
	default:
		var cl *client.Client
		if cl, err = r.Client(); err == nil {
			all, e := client.NewestVerdicts(c, cl, client.Filter{}, c.Int("limit"))
			if err = e; err == nil {
				defer client.NoteEarlier(c, all.EarlierAccord)
				for _, v := range slices.Backward(all.Verdicts) {
					vs = append(vs, barrage.Judged{ID: v.ID, Verdict: v.Verdict})
				}
			}
		}
	}
	if err == nil && lands != nil && c.String("scenario") == "" {
		err = exit.BadInput(whatif.SupposeLanding(net, vs, lands))
	}
	if err != nil {
		return err
	}
	met := whatif.ReplayTriggers(net, vs)
	return command.Print(c, map[string]any{"verdicts": len(vs), "met": met}, func() {
		for _, m := range met {
			term.Printf(c, "%s  %s\n", m.Time.Std().Format("2006-01-02 15:04"), term.Printable(m.Summary))
		}
		term.Printf(c, "%s; met a trigger: %s. A trigger that is met again before its first deadline opens no "+
			"new consultation.\n", term.Count(len(vs), "verdict"), term.Count(len(met), "time"))
	})
}

// triggersOf is like networkOfTerms, but requires that the accord has triggers.
func triggersOf(file string) (*treaty.Network, error) {
	net, err := networkOfTerms(file)
	if err == nil && net.Accord.Answers == nil {
		return nil, exit.Usagef("%s has no triggers: add answers, triggers and quiet (truceline accord init shows how)",
			file)
	}
	return net, err
}

// scenarioVerdicts reads a scenario, given by its name or file, and returns the verdicts on its events.
func scenarioVerdicts(
	net *treaty.Network, name string, lands *treaty.Position,
) (*treaty.Network, []barrage.Judged, error) {
	b, err := scenariofile.Read(name)
	if err != nil {
		return nil, nil, err
	}
	s, err := scenario.Parse(b)
	if err != nil {
		return nil, nil, exit.BadInput(fmt.Errorf("%s: %w", name, err))
	}
	net, vs, err := whatif.ScenarioVerdicts(net, s, lands)
	return net, vs, exit.BadInput(err)
}

// VerdictsIn reads the ledger entries of verdicts from files. They must all belong to one accord.
func VerdictsIn(files []string) (js []barrage.Judged, err error) {
	var of treaty.Hash
	for i, name := range files {
		b, err := term.ReadFile(name, treaty.MaxRecord)
		if err != nil {
			return nil, err
		}
		v, accord, _, err := treaty.PeekVerdict(b)
		if err != nil {
			return nil, exit.BadInput(fmt.Errorf("%s: %w; want .verdict files as truceline verdict export writes them",
				name, err))
		}
		if i > 0 && accord != of {
			return nil, exit.Usagef("%s is under another accord than %s: group the verdicts of one network", name,
				files[0])
		}
		of = accord
		js = append(js, barrage.Judged{ID: treaty.HashOf(b), Verdict: v})
	}
	return js, nil
}
