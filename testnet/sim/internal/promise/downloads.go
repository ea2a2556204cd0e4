package promise

import (
	"context"
	"slices"

	"truceline/testnet/sim/internal/plot"
	"truceline/treaty"
)

// download holds the ids in a table of an accord's verdicts that a reader has downloaded, oldest first.
type download struct {
	nation treaty.Nation
	at     treaty.Time
	accord *plot.Accord
	ids    []string
}

// download fetches the verdicts of every accord that a nation's site serves. Of a public log it also reads the routes
// that would show the most if they were served from the members' ledger.
func (c *Checker) download(ctx context.Context, k treaty.Nation) {
	for _, a := range c.plot.Accords {
		if a.Drafted > now() {
			continue
		}
		get := func(path string) ([]byte, error) { return c.getPublic(ctx, k, "/accords/"+a.Net.Digest.String()+path) }
		if body, err := get("/v1/verdicts.csv"); err == nil {
			d := download{nation: k, at: now(), accord: a}
			rows, _ := readTable(body) // the audit checks the format
			for _, r := range slices.Backward(rows) {
				d.ids = append(d.ids, r["Id"])
			}
			record(c, &c.downloads, d)
		}
		if c.plot.Publish == treaty.PublishFindings {
			_, _ = readEntries(get) // a route that refuses reveals nothing
			_, _ = get("/v1/network")
		}
	}
}

// checkDownloads checks that no download has left out a verdict that is older than its newest.
func (c *Checker) checkDownloads(all ledgers) {
	for _, l := range all {
		for _, d := range c.downloads {
			if d.accord != l.accord {
				continue
			}
			whole := slices.EqualFunc(d.ids, l.verdicts[:min(len(d.ids), len(l.verdicts))], func(id string, v verdict) bool {
				return id == v.ID.String()
			})
			c.expect(OneAccount, whole, d.at, "%s exports the verdicts %.12s, and %s has %v", d.nation, d.ids, l, l.verdicts)
		}
	}
}
