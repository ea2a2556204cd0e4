package node

import (
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/command"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/node/access"
)

func auditCommand() *ucli.Command {
	return &ucli.Command{
		Name: "audit", Usage: "show who acted for the nation, and who was refused",
		Action: command.Action(nodeAudit, printAudit),
		Description: "Shows the audit log, oldest first, with times in UTC. It needs the role administrator. " +
			"With --dir it also works while the node is stopped.",
		Flags: client.OperatorFlags(
			term.Text("since", "", "only from this `TIME` on: a date, a moment in RFC 3339, or an age such as 24h"),
			term.Text("until", "", "only before this `TIME`"),
			term.Text("officer", "", "only the entries with this `NAME`"),
			&ucli.BoolFlag{Name: "refused", Usage: "only refusals"},
			&ucli.UintFlag{Name: "limit", Usage: "only the newest `N` entries", DefaultText: "all"},
		),
	}
}

func nodeAudit(c *ucli.Context) (extract access.Extract, err error) {
	since, errSince := auditTime(c, "since")
	until, errUntil := auditTime(c, "until")
	if err := errors.Join(errSince, errUntil); err != nil {
		return extract, exit.BadInput(err)
	}
	q := access.Query{
		Since: since, Until: until, Officer: c.String("officer"), OnlyRefusals: c.Bool("refused"),
		Limit: int(c.Uint("limit")),
	}
	query := url.Values{
		"since": {since.Format(time.RFC3339Nano)}, "until": {until.Format(time.RFC3339Nano)}, "officer": {q.Officer},
		"refused": {strconv.FormatBool(q.OnlyRefusals)}, "limit": {strconv.Itoa(q.Limit)},
	}
	return readAccess(c, "/v1/audit?"+query.Encode(), func(a *access.Store) (access.Extract, error) {
		return a.Audit.Read(q)
	})
}

func printAudit(c *ucli.Context, extract access.Extract) {
	for i := range extract.Entries {
		printAuditEntry(c, &extract.Entries[i])
	}
	if len(extract.Entries) == 0 {
		term.Note(c, "The audit log has no such entries.\n")
	}
	if extract.More {
		term.Note(c, "There are older entries: raise --limit.\n")
	}
	if extract.Unreadable > 0 {
		term.Note(c, "Unreadable, as after a power cut: %s.\n", term.Count(extract.Unreadable, "line"))
	}
}

func auditTime(c *ucli.Context, flag string) (time.Time, error) {
	text := c.String(flag)
	if text == "" {
		return time.Time{}, nil
	}
	if age, err := time.ParseDuration(text); err == nil {
		return time.Now().Add(-age), nil
	}
	for _, layout := range []string{time.DateOnly, time.RFC3339} {
		if t, err := time.Parse(layout, text); err == nil {
			return t, nil
		}
	}
	return time.Time{}, fmt.Errorf("--%s %q: write 2026-12-20, 2026-12-20T03:00:00Z or 24h", flag, text)
}

func printAuditEntry(c *ucli.Context, e *access.Entry) {
	result := "done"
	switch {
	case e.Count > 1:
		result = fmt.Sprintf("REFUSED %d times: %s", e.Count, e.Reason)
	case e.Reason != "":
		result = "REFUSED: " + string(e.Reason)
	case e.Status == 0:
		result = "result unknown"
	case e.Status >= http.StatusBadRequest:
		result = "failed: " + http.StatusText(e.Status)
	}
	line := func(format string, args ...any) { term.Printf(c, "%s\n", term.Printable(fmt.Sprintf(format, args...))) }
	line("%s  %s  %s  %s", e.Time.Format(time.DateTime), e.Officer, e.Request, result)
	details := map[string]string{"from": e.Address, "certificate": e.Certificate}
	maps.Copy(details, e.Details)
	if what := details["what"]; what != "" {
		line("    %s", what)
	}
	for _, s := range e.Signed {
		line("    signed: %s (record %.12s)", s.Says, s.Record)
	}
	for _, key := range slices.Sorted(maps.Keys(details)) {
		if key != "what" && details[key] != "" {
			line("    %s: %s", key, details[key])
		}
	}
}
