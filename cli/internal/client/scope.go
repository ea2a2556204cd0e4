package client

import (
	"fmt"
	"net/url"
	"strconv"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/term"
	"truceline/node/inquiry/inquiryapi"
	"truceline/publish/events"
	"truceline/treaty"
)

// maxScope bounds the JSON of an event with all its verdicts.
const maxScope = 64 << 20

// EventFlags returns the flags that ToCorrect reads.
func EventFlags() []ucli.Flag {
	return []ucli.Flag{
		&ucli.BoolFlag{Name: "event", Usage: "cover the verdict's whole event, such as all rounds of a barrage"},
		&ucli.BoolFlag{Name: "yes", Usage: "with --event, do not ask before signing"},
	}
}

// ToCorrect returns the verdict that the command's argument names, and warns if its event has other breaches. With
// --event it returns the event's main verdict, once the officer has seen the event.
func ToCorrect(c *ucli.Context) (treaty.Hash, error) {
	if c.Bool("event") {
		s, err := ConfirmEvent(c)
		if err != nil {
			return treaty.Hash{}, err
		}
		return s.Verdict.ID, nil
	}
	id, err := verdictToCorrect(c)
	if err != nil {
		return id, err
	}
	// Ignore an error: a new member may lack the verdict's ledger.
	if s, err := readScope(c, id.String()); err == nil && len(s.OtherBreaches()) > 0 {
		NoteMainVerdict(c, s.Event, id)
		term.Paragraph(c.App.ErrWriter, "", fmt.Sprintf("Verdict %s is %s. %s For the whole event, use --event.",
			id.Short(), s.Verdict.Word(), inquiryapi.OthersText(len(s.OtherBreaches()))))
	}
	return id, nil
}

// verdictToCorrect is like VerdictID, but has the officer's own node resolve an address.
func verdictToCorrect(c *ucli.Context) (treaty.Hash, error) {
	if c.NArg() != 1 || !pageAddress.MatchString(c.Args().First()) {
		return VerdictID(c)
	}
	s, err := readScope(c, c.Args().First())
	if err != nil {
		return treaty.Hash{}, err
	}
	return s.Verdict.ID, nil
}

// ConfirmEvent shows the event that the command's argument names, and returns it once the officer has agreed to sign.
func ConfirmEvent(c *ucli.Context) (*inquiryapi.Scope, error) {
	if err := term.ArgCount(c, 1, 1, "one event's id or address"); err != nil {
		return nil, err
	}
	s, err := readScope(c, c.Args().First())
	if err != nil {
		return nil, err
	}
	term.Paragraph(c.App.ErrWriter, "", fmt.Sprintf("The event has %s. Its main verdict is %s:",
		term.Count(len(s.Findings), "finding"), s.Verdict.ID.Short()))
	term.Paragraph(c.App.ErrWriter, "  ", events.Summary(s.Verdict.Verdict))
	return s, term.Confirm(c, "Sign for the whole event?")
}

func readScope(c *ucli.Context, verdict string) (*inquiryapi.Scope, error) {
	node, err := Operator(c)
	if err != nil {
		return nil, err
	}
	path := "/v1/scope?" + url.Values{"verdict": {verdict}, "event": {strconv.FormatBool(c.Bool("event"))}}.Encode()
	b, err := node.Get(c.Context, path, maxScope)
	if err != nil {
		return nil, err
	}
	s := &inquiryapi.Scope{Verdict: inquiryapi.Verdict{Verdict: new(treaty.Verdict)}, Event: new(events.Event)}
	return s, node.Decode(b, path, s)
}
