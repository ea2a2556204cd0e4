package node

import (
	"fmt"
	"math"
	"net/url"
	"slices"
	"strings"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/command"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/node/casefile"
	"truceline/publish/view"
	"truceline/treaty"
)

func noticeCommand() *ucli.Command {
	return &ucli.Command{
		Name: "notice", Usage: "file notices of exercises, return fire, flights and convoys",
		Subcommands: []*ucli.Command{
			{
				Name: "list", Usage: "list the notices, and whether each counts", Flags: client.OperatorFlags(),
				Action: command.Action(client.Query[[]casefile.Notice]("/v1/notices"), printNotices),
			},
			{
				Name: "file", Usage: "file a notice in this nation's name", Action: noticeFile,
				Description: "A notice counts once f+1 nations have filed it. The other nations confirm it with truceline " +
					"node notice join.\n\nA notice excuses only its --classes, " +
					"and only in its --zone or --near a place. " +
					"Covering the whole line takes --whole-line, which a convoy's notice cannot have.\n\n" +
					"With --end this nation signs the end of a notice that counts, even if it has not " +
					"filed it. The notice ends shortly after f+1 nations have done so, and earlier acts stay " +
					"excused. If the notice does not count yet, --end retracts this nation's filing.",
				Flags: client.OperatorFlags(
					term.Text("kind", "", "exercise, return_fire, observer_flight or convoy (`KIND`)"),
					term.Text("party", "", "the acting party (`CODE`); optional for an observers' flight or a convoy"),
					term.Text("zone", "", "only in this `ZONE` of the accord"), wholeLineFlag(),
					term.Text("near", "", "only in this circle, `LAT,LON,KM`"),
					term.Text("classes", "", "only these `CLASSES`, such as MORTAR,SMALL_ARMS (default: all)"),
					term.Text("from", "", "the start `TIME`, such as 2026-05-01T06:00:00Z"),
					term.Text("until", "", "the end `TIME`, at most 30 days later"),
					term.Text("end", "", "sign the end of this `NOTICE`"),
				),
			},
			{
				Name: "join", Usage: "confirm a notice that another nation has filed", ArgsUsage: "NOTICE",
				Before: command.Args(1, 1, "one notice's id"),
				Action: noticeJoin, Flags: client.OperatorFlags(wholeLineFlag()),
			},
		},
	}
}

func wholeLineFlag() ucli.Flag {
	return &ucli.BoolFlag{Name: "whole-line", Usage: "the notice has no area, and covers the whole line"}
}

// noticeState describes who has filed a notice, whether it counts, and whether an end waits for more nations.
func noticeState(it *casefile.Notice) string {
	if len(it.Filed) == 0 {
		return fmt.Sprintf("filed under accord %s, counts since %s", it.Accord.Short(), it.Since)
	}
	var retracted []treaty.Nation
	for _, f := range it.Filed {
		if !slices.Contains(it.Nations, f.Nation) && !slices.Contains(it.Ending, f.Nation) {
			retracted = append(retracted, f.Nation)
		}
	}
	var parts []string
	by := func(what string, nations []treaty.Nation) {
		if len(nations) > 0 {
			parts = append(parts, what+" by "+term.Join(nations))
		}
	}
	by("filed", it.Nations)
	by("retracted", retracted)
	switch {
	case len(it.Nations) < it.Needed:
		parts = append(parts, fmt.Sprintf("does not count: %d nations must file it", it.Needed))
	case it.Ended != 0:
		by("ended", it.Ending)
		parts = append(parts, fmt.Sprintf("counts from %s until %s", it.Since, min(it.Ended, it.Notice.Until)))
	case it.Covers == 0:
		parts = append(parts, fmt.Sprintf("counts since %s, too late for any act of that time", it.Since))
	default:
		parts = append(parts, fmt.Sprintf("counts since %s, for acts from %s on", it.Since, it.Covers))
	}
	s := strings.Join(parts, "; ")
	if len(it.Ending) > 0 && it.Ended == 0 {
		s += fmt.Sprintf("\n  its end is signed by %s, and needs %d more: "+
			"if you agree, run truceline node notice file --end %s",
			term.Join(it.Ending), it.Needed-len(it.Ending), it.ID.Short())
	}
	return s
}

func printNotices(c *ucli.Context, items []casefile.Notice) {
	if len(items) == 0 {
		term.Printf(c, "No notices are filed.\n")
		return
	}
	for _, it := range items {
		term.Printf(c, "%s\n  %s\n  %s\n", it.ID, term.NoticeWords(&it.Notice), noticeState(&it))
	}
	term.Note(c, "truceline node notice join NOTICE files one of them in this nation's name\n")
}

func noticeFile(c *ucli.Context) error {
	if c.IsSet("end") {
		return noticeEnd(c)
	}
	if err := term.RequireFlags(c, "kind", "from", "until"); err != nil {
		return exit.BadInput(err)
	}
	n := treaty.Notice{Party: treaty.Party(c.String("party")), Zone: c.String("zone")}
	for _, f := range []struct {
		name string
		read func([]byte) error
	}{{"kind", n.Kind.UnmarshalText}, {"from", n.From.UnmarshalText}, {"until", n.Until.UnmarshalText}} {
		if err := f.read([]byte(c.String(f.name))); err != nil {
			return exit.Usagef("--%s: %v", f.name, err)
		}
	}
	if err := readScope(c, &n); err != nil {
		return err
	}
	if c.Bool("whole-line") && (n.Zone != "" || n.Area != treaty.Circle{}) {
		return exit.Usagef("--whole-line contradicts --zone and --near: give only one")
	}
	if n.Until <= n.From {
		return exit.Usagef("--until %s is not after --from %s", n.Until, n.From)
	}
	if err := n.Check(); err != nil {
		return exit.Usagef("%v", err)
	}
	return fileNotice(c, &n)
}

// readScope reads --classes and --near into a notice.
func readScope(c *ucli.Context, n *treaty.Notice) error {
	for name := range strings.FieldsSeq(strings.ToUpper(strings.ReplaceAll(c.String("classes"), ",", " "))) {
		var class treaty.EventClass
		if err := class.UnmarshalText([]byte(name)); err != nil {
			return exit.Usagef("--classes: %v", err)
		}
		n.Classes |= treaty.ClassesOf(class)
	}
	if c.String("near") == "" {
		return nil
	}
	f, err := view.ParseFilter(url.Values{"near": {c.String("near")}})
	if err != nil {
		return exit.Usagef("--%v", err)
	}
	n.Area = treaty.Circle{
		Centre:  treaty.Position{LatE7: int64(math.Round(f.Near.Lat * 1e7)), LonE7: int64(math.Round(f.Near.Lon * 1e7))},
		RadiusM: uint32(math.Round(f.Near.Km * 1000)),
	}
	return nil
}

// noticeJoin files an exact copy of another nation's notice. Any difference, even of one second, would make it a
// separate notice.
func noticeJoin(c *ucli.Context) error {
	n, err := findNotice(c, c.Args().First())
	if err != nil {
		return err
	}
	return fileNotice(c, n)
}

func noticeEnd(c *ucli.Context) error {
	for _, name := range []string{"kind", "party", "zone", "whole-line", "near", "classes", "from", "until"} {
		if c.IsSet(name) {
			return exit.Usagef("--end names the notice by its id: leave out --%s", name)
		}
	}
	n, err := findNotice(c, c.String("end"))
	if err != nil {
		return err
	}
	n.End = true
	return fileNotice(c, n)
}

// findNotice returns the filed notice whose id begins with the given text.
func findNotice(c *ucli.Context, text string) (*treaty.Notice, error) {
	items, err := client.Get[[]casefile.Notice](c, "/v1/notices")
	if err != nil {
		return nil, err
	}
	id, err := client.ParseID(text, "notice", "truceline node notice list", func() (ids []treaty.Hash, _ error) {
		for _, it := range items {
			ids = append(ids, it.ID)
		}
		return ids, nil
	})
	if err != nil {
		return nil, err
	}
	i := slices.IndexFunc(items, func(it casefile.Notice) bool { return it.ID == id })
	if i < 0 {
		return nil, exit.BadInput(fmt.Errorf("no notice %s is filed, or it is over: truceline node notice list",
			id.Short()))
	}
	return &items[i].Notice, nil
}

func fileNotice(c *ucli.Context, n *treaty.Notice) error {
	done, err := client.Post[map[string]string](c, fmt.Sprint("/v1/notices?whole_line=", c.Bool("whole-line")), n)
	if err != nil {
		return err
	}
	if w := done["warning"]; w != "" {
		term.Note(c, "%s\n", strings.Join(term.Folded("Warning: "+w+".", 78), "\n"))
	}
	return command.Print(c, done, func() {
		act := "filed"
		if n.End {
			act = "signed the end of"
		}
		term.Printf(c, "%s: %s\nnotice %s, record %s\n", act, term.NoticeWords(n), term.Printable(done["notice"]),
			term.Printable(done["record"]))
	})
}
