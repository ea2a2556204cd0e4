package inquiry

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	api "truceline/node/inquiry/inquiryapi"
	"truceline/publish/events"
	"truceline/treaty"
)

func determineCommand() *ucli.Command {
	flags := []ucli.Flag{
		term.Text("adopt", "", "adopt the determination of this `NATION`, or the one with this id"),
		term.Text("finding", "", "breach, no-breach or inconclusive (`FINDING`)"),
		term.Text("party", "", "the `PARTY` that committed the breach"),
		term.Text("clause", "", "the `CLAUSE` that it broke"),
		&ucli.StringSliceFlag{Name: "exhibit", Usage: "the id or file name of an `EXHIBIT` relied on, or all"},
		term.Text("class", "", "the `CLASS` of the act, such as MISSILE or ARTILLERY"),
		term.Text("time", "", "the `TIME` of the act"),
		term.Text("place", "", "the place of the act, as `LAT,LON`"),
		term.Text("occupied", "", "the `EXHIBIT` whose polygon shows the occupied ground"),
		&ucli.IntFlag{Name: "polygon", Usage: "the `NUMBER` of that polygon", DefaultText: "the only one"},
		term.Text("ended", "", "the `TIME` at which an incursion or occupation ended"),
		term.Text("confidence", "", "low, moderate or high (`LEVEL`, default moderate)"),
		term.Text("text", "", "the reasons, which become public (`TEXT`)"),
		term.Text("text-file", "", "a `FILE` with the reasons"),
		term.Text("subject", "", "sign only if the inquiry still concerns this `VERDICT`"),
		&ucli.StringSliceFlag{Name: "same-act", Usage: "the `ID` of an overlapping verdict or inquiry on this act"},
		&ucli.StringSliceFlag{Name: "other-act", Usage: "the `ID` of an overlap that concerns another act, or all"},
		waitFlag(), yesFlag(),
	}
	return &ucli.Command{
		Name: "determine", Usage: "sign this nation's conclusion", ArgsUsage: "INQUIRY", Action: determine,
		Before: oneInquiry,
		Description: "The nation's latest determination counts. Class, time and place default to the subject's; " +
			"a breach in an area needs --class and --time. The node first fetches every file relied on. " +
			"If the party is already accused near that place and time, say whether it is the same act.",
		Flags: client.OperatorFlags(flags...),
	}
}

func determine(c *ucli.Context) error {
	d, err := readDetermination(c)
	if err != nil {
		return err
	}
	s, err := connect(c)
	if err != nil {
		return err
	}
	if d.Subject, err = s.seenSubject(); err != nil {
		return err
	}
	names := c.StringSlice("exhibit")
	if c.IsSet("adopt") {
		adopted, err := s.adopt(c.String("adopt"))
		if err != nil {
			return err
		}
		d.Adopt = adopted.Record
		if len(names) == 0 {
			for _, x := range adopted.Exhibits {
				names = append(names, x.ID.String())
			}
		}
	}
	if name := c.String("occupied"); name != "" {
		found, err := s.exhibits([]string{name})
		if err != nil || len(found) != 1 {
			return cmp.Or(err, exit.Usagef("--occupied: name one exhibit"))
		}
		d.Occupied, names = found[0].ID, append(names, name)
	}
	exhibits, err := s.exhibits(names)
	if err != nil {
		return err
	}
	// Do not fetch retracted exhibits: their files may be gone, and the node omits them from the determination.
	needed := slices.DeleteFunc(slices.Clone(exhibits), func(x api.Exhibit) bool { return x.Retracted })
	if err := s.fetch(needed); err != nil {
		return err
	}
	d.Exhibits = idsOf(exhibits)
	return s.file(s.path("/determinations"), d, "determined")
}

func readDetermination(c *ucli.Context) (d api.Determine, err error) {
	if c.IsSet("adopt") == c.IsSet("finding") {
		return d, exit.Usagef("%s: give either --finding or --adopt", term.Path(c))
	}
	if c.IsSet("finding") || c.IsSet("text") || c.IsSet("text-file") {
		d.Reasons, err = client.GivenText(c)
	}
	d.SameAct, d.OtherAct = c.StringSlice("same-act"), c.StringSlice("other-act")
	d.Party, d.Clause = treaty.Party(c.String("party")), treaty.ClauseID(c.String("clause"))
	err = cmp.Or(err, wordFlag(c, "finding", &d.Finding), wordFlag(c, "class", &d.Class),
		wordFlag(c, "confidence", &d.Confidence), timeFlag(c, "time", &d.Time), placeFlag(c, &d.Position),
		timeFlag(c, "ended", &d.EndedAt))
	d.Polygon = c.Int("polygon")
	return d, err
}

// seenSubject returns the id of the verdict that the officer's determination concerns, or zero if the inquiry is about
// an area. If the verdict for which the inquiry was opened has since been superseded, seenSubject shows the newer
// verdict and asks the officer to confirm it.
func (s *session) seenSubject() (treaty.Hash, error) {
	_, requested := s.Request.Subject()
	named := s.c.String("subject")
	isNamed := func(id treaty.Hash) bool { return hasPrefix(id, named) }
	switch {
	case named != "" && (s.Subject == nil || !isNamed(s.Subject.ID) && !slices.ContainsFunc(s.EarlierCounts, isNamed)):
		return treaty.Hash{}, fmt.Errorf("nothing was filed: the inquiry does not concern verdict %q now: "+
			"see truceline inquiry show %s", named, s.ID.Short())
	case s.Subject == nil:
		return treaty.Hash{}, nil
	case named != "" || s.Concerns(requested) || !s.Pending():
		return s.Subject.ID, nil
	}
	term.Paragraph(s.c.App.ErrWriter, "", fmt.Sprintf("Verdict %s has superseded the subject: %s",
		s.Subject.ID.Short(), events.Summary(s.Subject.Verdict)))
	return s.Subject.ID, term.Confirm(s.c, "Determine on that verdict?")
}

// adopt finds another nation's determination, shows it, and asks the officer to confirm adopting it. `name` is that
// nation's code, or a prefix of the determination's id.
func (s *session) adopt(name string) (api.Determination, error) {
	i := slices.IndexFunc(s.Determinations, func(d api.Determination) bool {
		return strings.EqualFold(name, string(d.Nation)) || hasPrefix(d.Record, name)
	})
	if i < 0 {
		return api.Determination{}, exit.Usagef("--adopt: %q names no current determination: "+
			"see truceline inquiry show %s", name, s.ID.Short())
	}
	printDetermination(s.c.App.ErrWriter, s.Determinations[i])
	return s.Determinations[i], term.Confirm(s.c, "Adopt it in this nation's name?")
}
