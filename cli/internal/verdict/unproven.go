package verdict

import (
	"fmt"
	"maps"
	"net/url"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/term"
	"truceline/internal/events"
	"truceline/node/observe/view"
	"truceline/treaty"
)

// unprovenCorrections asks a node for the corrections that a verified log cannot show: those under a later accord, and
// lost sources before rules 5. It returns a note for each of the list's standing breaches that has one. A node may lie,
// so the verified verdicts stay as they are.
func unprovenCorrections(
	c *ucli.Context, cl *client.Client, chosen client.Filter, list []view.Verdict,
) map[treaty.Hash]string {
	standing := map[treaty.Hash]view.Verdict{}
	for _, v := range list {
		if v.Verdict.Outcome == treaty.Breach && v.SupersededBy.IsZero() {
			standing[v.ID] = v
		}
	}
	if len(standing) == 0 {
		return nil
	}
	breaches := client.Filter{Query: url.Values{}}
	maps.Copy(breaches.Query, chosen.Query)
	breaches.Query.Set("outcome", treaty.Breach.String())
	said, err := client.NewestVerdicts(c, cl, breaches, len(list)+view.MaxPage) // the node may have newer breaches
	if err != nil {
		term.Note(c, "The node does not say whether a breach was corrected outside this ledger.\n")
		return nil
	}
	notes := map[treaty.Hash]string{}
	for _, v := range said.Verdicts {
		switch verified, stands := standing[v.ID]; {
		case !stands:
		case !v.Became().Stands():
			notes[v.ID] = fmt.Sprintf("The node says: This breach was superseded by %s.", v.SupersededBy.Short())
		case v.Unsourced && !verified.Unsourced:
			notes[v.ID] = "The node says: " + events.UnsourcedNote
		}
	}
	return notes
}
