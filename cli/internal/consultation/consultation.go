// Package consultation implements `truceline consultation`: it lists and exports consultations, and signs and files the
// governments' answers.
package consultation

import (
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/command"
	"truceline/cli/internal/reader"
	"truceline/cli/internal/term"
	"truceline/cli/internal/verify"
	"truceline/internal/exit"
	"truceline/internal/messages"
	"truceline/publish/standing"
	"truceline/publish/view"
	"truceline/treaty"
)

// Command returns the command `truceline consultation`.
func Command() *ucli.Command {
	party := term.Text("party", "", "the party concerned (`CODE`)")
	oneID := command.Args(1, 1, "one consultation's id")
	statement := client.OperatorFlags(append([]ucli.Flag{party}, client.TextFlags()...)...)
	return &ucli.Command{
		Name: "consultation", Usage: "read and answer the governments' consultations",
		Subcommands: []*ucli.Command{
			{
				Name: "list", Usage: "list consultations, newest first", Action: reader.Action(consultationList),
				Flags: reader.Flags(party,
					term.Text("state", "", "OPEN, AFFIRMED, LAPSED, VOID, STANDING_DOWN or CLOSED (`STATE`)"),
					term.JSONFlag()),
			},
			{
				Name: "show", Usage: "show each government's answer", ArgsUsage: "ID",
				Before: oneID,
				Action: reader.Action(consultationShow), Flags: reader.Flags(term.JSONFlag()),
			},
			{
				Name: "export", Usage: "save a consultation with its breaches and all proofs",
				ArgsUsage: "ID", Action: consultationExport,
				Before:      oneID,
				Description: "The folder holds the signed entries. The briefing is written beside it, as FOLDER.briefing.html.",
				Flags: []ucli.Flag{
					client.FromFlag(), term.Text("out", "", "the new `FOLDER`"),
					term.Text("lang", "en", "`LANGUAGE` of the briefing"),
					verify.PolicyFlag(), verify.FingerprintFlag(), term.JSONFlag(),
				},
			},
			protectCommand(),
			verify.Consultation(),
			{
				Name: "answer", Usage: "sign a government's answer, offline",
				ArgsUsage: "FOLDER [LINK...]", Action: consultationAnswer,
				Before: command.Both(command.Require("stance", "mandate", "keys", "out"),
					command.Args(1, -1, "the folder of an exported consultation")),
				Description: "FOLDER is an exported consultation. The command verifies it, shows the party and the " +
					"question, and writes the signed answer. Any nation's node can file the answer with " +
					"truceline consultation file. A later answer replaces an earlier one, and all stay in the " +
					"ledger. The key folder records the answers' numbers, so always keep it whole.",
				Flags: []ucli.Flag{
					term.Text("stance", "", "affirm: the guarantee applies; not-yet: undecided; reject: it does not apply; close: end "+
						"the consultation (`STANCE`)"),
					term.Text("mandate", "", "parliament's decision on the measures: not-needed, pending, given, refused, or conditional "+
						"(`MANDATE`)"),
					term.Text("office", "", "the office that answers for the government (`NAME`)"), term.Text("person", "", "the person who signs (`NAME`)"),
					term.Text("article", "", "the `ARTICLE` of the guarantee on which the answer rests"),
					term.Text("measures", "", "the measures that the government takes (`TEXT`)"),
					term.Text("until", "", "the end of the mandate, such as 2027-01-31 or 2027-01-31T12:00:00Z (`DATE`)"),
					term.Text("act", "", "parliament's act: the answer names this `FILE` by its SHA-256"),
					term.Text("keys", "", "`FOLDER` with government.key or government-spare.key"), term.Text("agent", "", "a key agent's `SOCKET` that has the key instead"), term.Text("founding", "", "the founding document `FILE`"),
					verify.FingerprintFlag(),
					term.Text("confidential", "", "a text `FILE` with measures for some governments only; the public sees its hash"),
					term.Text("to", "", "the governments that may read the confidential measures, such as POL,DEU (`NATIONS`)"),
					term.Text("recipients", "",
						"the `FOLDER` with their files NATION.recipient (default: that of --keys)"),
					&ucli.Uint64Flag{Name: "after", Usage: "the `NUMBER` of the government's latest answer in the ledger; needed only if a node refuses " +
						"the answer as outdated"},
					term.Text("out", "", "`FILE` to write"), term.JSONFlag(),
				},
			},
			{
				Name: "read", Usage: "decrypt another government's confidential measures",
				ArgsUsage: "FILE", Action: consultationRead,
				Before: command.Both(command.Require("keys", "founding"),
					command.Args(1, 1, "the file with another government's confidential measures")),
				Flags: []ucli.Flag{term.Text("keys", "", "`FOLDER` with government.key or government-spare.key"), term.Text("founding", "", "the founding document `FILE`"), term.JSONFlag()},
			},
			{
				Name: "file", Usage: "put a government's signed answer into the ledger", ArgsUsage: "FILE",
				Before: command.Args(1, 1, "the file of a government's answer"),
				Action: command.Action(consultationFile, printDelivered), Flags: client.OperatorFlags(),
			},
			{
				Name: "ask", Usage: "request a consultation in this nation's name",
				Before: command.Require("party"),
				Action: consultationAsk,
				Description: "The consultation opens when f+1 nations have requested it within the accord's first " +
					"deadline.",
				Flags: statement,
			},
			{
				Name: "reply", Usage: "file a party's reply to a verdict, consultation or inquiry", ArgsUsage: "ID",
				Before: command.Both(command.Require("party"),
					command.Args(1, 1, "the id of a verdict or consultation")),
				Action: consultationReply,
				Description: "The reply counts once f+1 nations have filed the same text. Therefore file the party's " +
					"letter unchanged, from a file.",
				Flags: statement,
			},
		},
	}
}

// listConsultations fetches one page of the consultations that match the query q.
func listConsultations(c *ucli.Context, cl *client.Client, q url.Values) (page view.ConsultationList, err error) {
	err = cl.Read(c.Context, "/v1/consultations?"+q.Encode(), &page)
	return page, err
}

func consultationList(c *ucli.Context, source *reader.Reader) error {
	cl, err := source.Client()
	if err != nil {
		return err
	}
	q := url.Values{}
	for _, name := range []string{"party", "state"} {
		if v := c.String(name); v != "" {
			q.Set(name, v)
		}
	}
	page, err := listConsultations(c, cl, q)
	if err != nil {
		return err
	}
	return command.Print(c, page, func() { printConsultations(c, page) })
}

func printConsultations(c *ucli.Context, page view.ConsultationList) {
	defer client.NoteEarlier(c, page.EarlierAccord)
	if page.Exercise {
		term.Printf(c, "EXERCISE: none of this is real.\n")
	}
	if len(page.Consultations) == 0 {
		term.Printf(c, "There is no such consultation (ledger of %d entries).\n", page.Size)
		return
	}
	t := term.Table{Head: []string{"opened", "party", "state", "affirmed", "silent", "answers until", "id"}}
	for _, v := range page.Consultations {
		until := "-"
		if v.FullDeadline != 0 {
			until = term.Minute(v.FullDeadline)
		}
		t.Rows = append(t.Rows, []string{
			term.Minute(v.OpenedAt), term.Printable(string(v.Party)), v.State.String(),
			fmt.Sprintf("%d of %d needed", v.Counted.Affirm, v.ToAffirm), term.Dash(term.Join(v.Silent)), until,
			v.ID.String(),
		})
	}
	t.Print(c.App.Writer)
	for _, v := range page.Consultations {
		if note := correctionNote(&v); note != "" {
			term.Paragraph(c.App.ErrWriter, "", v.ID.Short()+": "+note)
		}
	}
	if page.Next != "" {
		term.Note(c, "Older ones: %s%s\n", c.String("from"), term.Printable(page.Next))
	}
}

// readConsultation fetches the consultation whose id, or id prefix, is the command's only argument. If it belongs to an
// earlier accord, cl then reads that accord's log.
func readConsultation(c *ucli.Context, cl *client.Client) (v view.Consultation, err error) {
	id, err := client.ID(c, "consultation", "truceline consultation list", func() (ids []treaty.Hash, _ error) {
		page, err := listConsultations(c, cl, nil)
		for n := 0; ; n++ {
			for _, v := range page.Consultations {
				ids = append(ids, v.ID)
			}
			if n == client.MaxEarlierAccords || page.EarlierAccord.IsZero() {
				return ids, err
			}
			page, _ = listConsultations(c, cl.At(page.EarlierAccord), nil) // the node need not have that ledger
		}
	})
	if err != nil {
		return v, err
	}
	path := "/v1/consultations/" + id.String()
	b, err := cl.Locate(c.Context, path, client.MaxAnswer)
	if err == nil {
		err = cl.Decode(b, path, &v)
	}
	if err != nil {
		return v, err
	}
	if v.ID != id || len(v.Events) == 0 {
		return v, exit.Unreachable(errors.New("the node's response is not a consultation: ask another node"))
	}
	return v, nil
}

func consultationShow(c *ucli.Context, source *reader.Reader) error {
	cl, err := source.Client()
	if err != nil {
		return err
	}
	v, err := readConsultation(c, cl)
	if err != nil {
		return err
	}
	return command.Print(c, v, func() { printConsultation(c, source, &v) })
}

func printConsultation(c *ucli.Context, source *reader.Reader, v *view.Consultation) {
	if v.Exercise {
		term.Printf(c, "EXERCISE: not real\n")
	}
	term.Printf(c, "%s: consultation about %s, round %d\n%s\n\n", v.State, term.Printable(string(v.Party)), v.Round,
		term.Printable(v.Events[len(v.Events)-1].Summary))
	if note := correctionNote(v); note != "" {
		term.Paragraph(c.App.Writer, "", note)
		term.Printf(c, "\n")
	}
	rows := [][]string{
		{"silent", term.Dash(term.Join(v.Silent))},
	}
	for i, s := range strings.Split(strings.TrimSuffix(v.Words, "."), "; ") {
		rows = slices.Insert(rows, i, []string{[]string{"governments", ""}[min(i, 1)], term.Printable(s)})
	}
	if v.FirstDeadline != 0 {
		rows = append(rows, []string{"first deadline", v.FirstDeadline.String()})
	}
	if v.FullDeadline != 0 {
		rows = append(rows, []string{"full deadline", v.FullDeadline.String()})
	}
	term.Columns(c.App.Writer, append(rows, []string{"id", v.ID.String()}))
	showBreaches(c, v)
	for _, a := range v.Said {
		mandate := "mandate " + a.Mandate.String()
		if a.Until != 0 {
			mandate += " until " + a.Until.String()
		}
		received := "received " + term.Minute(a.Received)
		if a.Late {
			received += ", too late for the round"
		}
		if !slices.ContainsFunc(v.Answers, func(l view.Answer) bool { return l.Record == a.Record }) {
			received += ", and answered again since"
		}
		term.Printf(c, "\n%s: %s, %s\n  %s\n", term.Printable(string(a.Nation)), a.Stance, mandate, received)
		if by := strings.Join(slices.DeleteFunc([]string{a.Person, a.Office, a.Article}, func(s string) bool { return s == "" }), ", "); by != "" {
			term.Printf(c, "  %s\n", term.Printable(by))
		}
		if !a.Act.IsZero() {
			term.Printf(c, "  act of parliament, SHA-256 %s\n", a.Act)
		}
		if a.Measures != "" {
			term.Printf(c, "  %s\n", term.PrintableLines(a.Measures))
		}
		if !a.Confidential.IsZero() {
			term.Printf(c, "  More is confidential.\n")
		}
	}
	term.Printf(c, "\n")
	rows = nil
	for _, e := range v.Events {
		rows = append(rows, []string{term.Minute(e.LedgerTime), e.Event.String(), term.Printable(e.Summary)})
	}
	term.Columns(c.App.Writer, rows)
	for _, r := range v.AllReplies() {
		term.Printf(c, "\n%s replies, filed by %s:\n  %s\n", term.Printable(string(r.Party)), term.Join(r.Nations),
			term.PrintableLines(r.Text))
	}
	source.Unverified("This is what the node says. To check it: truceline consultation export %s --out FOLDER --from %s\n",
		v.ID, c.String("from"))
}

// correctionNote says what has become of the breaches behind a consultation. It is empty if all stand as they did.
func correctionNote(v *view.Consultation) string {
	return v.BreachCorrections().Text(messages.For("en"), term.Printable(string(v.Party)))
}

// showBreaches lists the breaches behind a consultation, with their status.
func showBreaches(c *ucli.Context, v *view.Consultation) {
	if v.Continues != "" {
		term.Printf(c, "\nIt continues consultation %s under the previous accord.\n", term.Printable(v.Continues))
	}
	var rows [][]string
	for _, b := range v.Breaches {
		if b.Verdict == nil {
			continue
		}
		status := breachStatus(b.Result())
		clause := "breach of clause " + term.Printable(string(b.Verdict.Clause))
		rows = append(rows, []string{term.Minute(b.Verdict.Time), clause, term.Basis(b.Verdict), status, b.ID.Short()})
	}
	if len(rows) > 0 {
		term.Printf(c, "\n")
		term.Columns(c.App.Writer, rows)
	}
	if v.MoreBreaches > 0 {
		term.Printf(c, "Earlier breaches that only the export lists: %d\n", v.MoreBreaches)
	}
}

func breachStatus(r standing.Result) string {
	by := ": verdict " + r.Later.ID.Short()
	switch {
	case r.Change == standing.Overturned && r.Verdict.Basis == treaty.BasisPresumed:
		return "REBUTTED by inquiry" + by
	case r.Change == standing.Overturned:
		return "OVERTURNED by inquiry" + by
	case r.Change == standing.Withdrawn:
		return "WITHDRAWN"
	case r.Change == standing.SetAside:
		return "SET ASIDE, contested ground" + by
	case r.Change == standing.Replaced:
		return "superseded by " + r.Later.ID.Short()
	case r.Unsourced:
		return "stands, but has lost its sources"
	case r.Change == standing.Confirmed && r.Later.Verdict.Basis == treaty.BasisInquiry:
		return "confirmed by inquiry" + by
	case r.Change == standing.Confirmed:
		return "confirmed" + by
	}
	return "stands"
}

func consultationAsk(c *ucli.Context) error {
	said, err := client.GivenText(c)
	if err != nil {
		return err
	}
	return client.SpeakWords(c, "/v1/requests", &treaty.Request{Party: treaty.Party(c.String("party")), Text: said},
		"asked for a consultation about "+c.String("party")+": it begins once enough nations have")
}

func consultationReply(c *ucli.Context) error {
	about, err := treaty.ParseHash(c.Args().First())
	if err != nil {
		return exit.Usagef("%q is not an id: copy all 64 characters from truceline verdict list --wide "+
			"or truceline consultation list", c.Args().First())
	}
	said, err := client.GivenText(c)
	if err != nil {
		return err
	}
	return client.SpeakWords(c, "/v1/replies",
		&treaty.Reply{About: about, Party: treaty.Party(c.String("party")), Text: said},
		"filed: the reply of "+c.String("party")+" is shown once enough nations have filed the same text")
}
