package inquiry

import (
	"cmp"
	"math"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/command"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	api "truceline/node/inquiry/inquiryapi"
	"truceline/treaty"
	"truceline/treaty/accordfile"
)

func openCommand() *ucli.Command {
	return &ucli.Command{
		Name: "open", Usage: "request an inquiry into a verdict or a place", ArgsUsage: "[VERDICT]", Action: open,
		Before: command.Require("question"),
		Description: "Give a verdict's id, or --place, --since and --until. The address of an event's page means " +
			"its main verdict. The inquiry opens when f other nations " +
			"have joined. Its question is then public. Exhibits can be filed at once. With --event, give any " +
			"verdict of the event, or the address of its page.",
		Flags: append(client.OperatorFlags(
			term.Text("question", "", "the question, in a sentence (`TEXT`)"),
			term.Text("place", "", "the centre of the area, as `LAT,LON`"),
			term.Text("radius", "2km", "the radius of the area, at most 50km (`LENGTH`)"),
			term.Text("since", "", "the beginning of the period (`TIME`)"),
			term.Text("until", "", "the end of the period (`TIME`)"),
			client.ShortIDFlag(),
		), client.EventFlags()...),
	}
}

func open(c *ucli.Context) error {
	request := api.Open{Question: client.OneText(c.String("question")), Event: c.Bool("event")}
	if err := readSubject(c, &request); err != nil {
		return err
	}
	node, err := client.Operator(c)
	if err != nil {
		return err
	}
	return (&session{c: c, node: node}).file(inquiriesPath, request, "requested")
}

func readSubject(c *ucli.Context, request *api.Open) (err error) {
	if c.Args().Present() == (c.IsSet("place") || c.IsSet("since") || c.IsSet("until")) {
		return exit.Usagef("%s: give either a verdict's id, or --place, --since and --until", term.Path(c))
	}
	if c.Args().Present() || request.Event {
		request.Verdict, err = client.ToCorrect(c)
		return err
	}
	var centre *treaty.Position
	err = cmp.Or(term.RequireFlags(c, "place", "since", "until"), placeFlag(c, &centre),
		timeFlag(c, "since", &request.From), timeFlag(c, "until", &request.Until))
	if err != nil {
		return err
	}
	radiusMm, err := accordfile.ParseLength(c.String("radius"))
	if err != nil {
		return exit.Usagef("--radius: %v", err)
	}
	request.Area = treaty.Circle{Centre: *centre, RadiusM: uint32(min(max(radiusMm/1000, 0), math.MaxUint32))}
	return nil
}

func joinCommand() *ucli.Command {
	return &ucli.Command{
		Name: "join", Usage: "join another nation's request", ArgsUsage: "INQUIRY", Flags: client.OperatorFlags(),
		Description: "Joining accuses nobody. A nation need not join in order to add exhibits or to determine.",
		Before:      oneInquiry,
		Action: func(c *ucli.Context) error {
			s, err := connect(c)
			if err != nil {
				return err
			}
			return s.file(s.path("/join"), nil, "joined")
		},
	}
}
