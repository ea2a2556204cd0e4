package promise

import (
	"bytes"
	"context"
	"maps"
	"slices"
	"strings"

	"truceline/testnet/sim/internal/access"
	"truceline/testnet/sim/internal/plot"
	"truceline/treaty"
)

// Confidential is a marker in the name and the producer of every exhibit. It must never appear in a public log's
// routes.
const Confidential = "restricted-source"

// secretsOf returns the strings that must not appear on a public site, because they would reveal a sensor, a seal or an
// exhibit's description.
func secretsOf(p *plot.Plot) []string {
	found := map[string]bool{Confidential: true, string(treaty.TypeSeal): true}
	for _, reports := range p.Reports {
		for i := range reports {
			id := string(reports[i].Detection.Sensor)
			// A sensor's id has the form KIND:NUMBER. Its prefix up to the first digit is enough to recognize it on a
			// page.
			found[id[:strings.Index(id, ":")+2]] = true
		}
	}
	return slices.Sorted(maps.Keys(found))
}

// getPublic reads a public route, and checks that it keeps the accord's secrets.
func (c *Checker) getPublic(ctx context.Context, k treaty.Nation, path string) ([]byte, error) {
	body, err := c.tools.GetPublic(ctx, k, path)
	if err == nil && c.plot.Publish == treaty.PublishFindings {
		i := slices.IndexFunc(c.secrets, func(s string) bool { return bytes.Contains(body, []byte(s)) })
		c.expect(Secrecy, i < 0, now(), "%s publishes %q at %s", k, c.secrets[max(i, 0)], path)
	}
	return body, err
}

// crawledVerdicts is the number of verdicts in each ledger whose pages Checker.crawl reads. The pages of all verdicts
// of inquiries are read in addition.
const crawledVerdicts = 10

// crawl reads the public routes of every accord from one node, and so checks that they reveal no secret. It does
// nothing unless the accords publish findings only.
func (c *Checker) crawl(ctx context.Context, all ledgers) {
	if c.plot.Publish != treaty.PublishFindings {
		return
	}
	for _, l := range all {
		get := func(path string) ([]byte, error) {
			return c.getPublic(ctx, l.reader, "/accords/"+l.accord.Net.Digest.String()+path)
		}
		_, err := readEntries(get)
		c.expect(OneAccount, err == nil, now(), "%s does not publish the log: %v", l.reader, err)
		paths := strings.Fields(`/events /verdicts /governments /metrics /healthz /v1/network /v1/verdicts?limit=500
			/v1/verdicts.csv /v1/verdicts.geojson /v1/verdicts.atom /v1/events.geojson /v1/events.atom /v1/barrages
			/v1/misbehaviour /v1/consultations /v1/consultations.atom /v1/complete`)
		for i, v := range l.verdicts {
			if id := v.ID.String(); i < crawledVerdicts || v.Basis == treaty.BasisInquiry {
				paths = append(paths, "/verdict/"+id, "/event/"+id, "/v1/verdicts/"+id,
					"/v1/incidents/"+v.Incident.String())
			}
		}
		inquiries, _ := access.JSON[struct{ Inquiries []struct{ ID treaty.Hash } }](get("/v1/inquiries"))
		for _, q := range inquiries.Inquiries {
			paths = append(paths, "/inquiry/"+q.ID.String(), "/v1/inquiries/"+q.ID.String())
		}
		for _, path := range paths {
			_, _ = get(path) // a route that refuses reveals nothing
		}
	}
}
