package node

import (
	"fmt"
	"net/url"
	"slices"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/command"
	"truceline/cli/internal/term"
	"truceline/internal/messages"
	"truceline/node/inspect"
	"truceline/treaty"
)

// WhyCommand returns the command `truceline why`.
func WhyCommand() *ucli.Command {
	return &ucli.Command{
		Name: "why", Usage: "explain why an event has a verdict, or has none",
		Before: command.Require("at", "near"),
		Action: command.Action(why, printWhy),
		Description: "Asks the operator's listener of a node. The node has all nations' detections a few seconds " +
			"after the event, and holds them for the accord's horizon. For an earlier time it names the verdicts.",
		Flags: []ucli.Flag{
			term.Text("at", "", "when it happened (`TIME`), as 2026-12-20T03:00:00Z, by the sensors' clock"),
			term.Text("near", "", "where (`PLACE`): LATITUDE,LONGITUDE,KILOMETRES around it"),
			term.Text("operator", "", "the operator's listener (`ADDRESS`)"),
			term.Text("dir", "", "the `FOLDER` of a node on this machine"), term.JSONFlag(),
		},
	}
}

func why(c *ucli.Context) (inspect.Why, error) {
	asked := url.Values{"at": {c.String("at")}, "near": {c.String("near")}}
	return client.Get[inspect.Why](c, "/v1/why?"+asked.Encode())
}

// printExpired lists the verdicts that match a time for which the node no longer holds detections.
func printExpired(c *ucli.Context, w *inspect.Why) {
	printWrapped(c, "", "The detections of that time have expired: a node holds them only for the accord's horizon.")
	if len(w.Verdicts) == 0 {
		printWrapped(c, "", "No FINAL verdict fits this time and place.")
		return
	}
	for _, v := range w.Verdicts {
		finding := term.Finding(v.Outcome, v.Party, v.Clause)
		if v.Withdrawn {
			finding = "WITHDRAWN"
		}
		printWrapped(c, "", fmt.Sprintf("Verdict %s: %s. It is about %s at %s, %d m from there.",
			v.ID.Short(), finding, v.Class, v.Time, v.AwayM))
	}
	printWrapped(c, "", "truceline verdict show ID gives a verdict's reasons.")
}

func printWhy(c *ucli.Context, w inspect.Why) {
	if w.Expired {
		printExpired(c, &w)
		return
	}
	if len(w.Heard) == 0 {
		printWrapped(c, "", "No nation has reported anything that fits this time and place.")
	} else {
		rows := [][]string{{"NATION", "DETECTIONS THAT FIT", "OF THEM LATE"}}
		for _, h := range w.Heard {
			rows = append(rows, []string{
				term.Printable(string(h.Nation)), fmt.Sprint(h.Detections),
				fmt.Sprint(h.Late),
			})
		}
		term.Columns(c.App.Writer, rows)
	}
	printLateWitnesses(c, &w)
	judged := slices.ContainsFunc(w.Events, func(e inspect.WhyEvent) bool { return !e.Verdict.IsZero() })
	if !judged && w.Now < w.At.Add(time.Minute) {
		printWrapped(c, "", "That was less than a minute ago: more may come. Ask again.")
	}
	if len(w.Events) == 0 {
		printWrapped(c, "", "These detections form no event. An event needs several sensors, "+
			"usually of more than one nation, whose times fit one place. "+
			"Did all detections reach their nodes? truceline sensor letters lists those that could not be read.")
	}
	english, _ := messages.In("en")
	for _, e := range w.Events {
		printWrapped(c, "", fmt.Sprintf("Found: %s at %s, %d m from there, by %s. This node says %s.",
			e.Class, e.Time, e.AwayM, term.Join(e.Nations), term.Finding(e.Finding, e.Party, e.Clause)))
		for _, r := range e.Reasons {
			printWrapped(c, "  ", english.Text("reason."+r.String()))
		}
		if e.Round != "" {
			printWrapped(c, "  ", term.Printable(e.Round))
		}
		switch {
		case e.Withdrawn:
			printWrapped(c, "  ", "Verdict: WITHDRAWN, "+e.Verdict.Short())
		case !e.Verdict.IsZero():
			printWrapped(c, "  ", fmt.Sprintf("Verdict: %s, %s", e.Concluded, e.Verdict.Short()))
		case !e.Incident.IsZero():
			printWrapped(c, "  ", fmt.Sprintf("Incident %s waits for its verdict.", e.Incident.Short()))
		default:
			printWrapped(c, "  ", "No nation has proposed it as an incident: it is too recent, "+
				"or it was not weapon fire.")
		}
	}
}

// printLateWitnesses lists the nations whose detections arrived too late to count as independent evidence, with the
// reason.
func printLateWitnesses(c *ucli.Context, w *inspect.Why) {
	var afterClose, old []treaty.Nation
	for _, h := range w.Heard {
		if h.AfterClose > 0 {
			afterClose = append(afterClose, h.Nation)
		}
		if h.Late > h.AfterClose {
			old = append(old, h.Nation)
		}
	}
	if len(afterClose) > 0 {
		printWrapped(c, "", fmt.Sprintf("Late: %s. The seal was ordered after other nations could reveal their "+
			"detections, so it is not independent evidence. The node was cut off, stopped or overloaded.",
			term.Join(afterClose)))
	}
	if len(old) > 0 {
		printWrapped(c, "", fmt.Sprintf("Late: %s. Detections that arrive over %s after their measurement have less "+
			"weight: they may not count as independent evidence.", term.Join(old), treaty.MaxBehind))
	}
}
