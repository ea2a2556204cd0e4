package promise

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"net/http"
	"time"

	"truceline/testnet/sim/internal/access"
	"truceline/testnet/sim/internal/plot"
	"truceline/treaty"
)

// reading holds the figures and verdicts on a node's public site at one moment.
type reading struct {
	nation treaty.Nation
	at     treaty.Time
	// asOf is the ledger time up to which the site claims to be complete.
	asOf treaty.Time
	list eventList
	figures
	reportedDead int
	// shown has an entry for each verdict that the site lists under an event. The value is true if the verdict counts
	// as a breach there.
	shown map[treaty.Hash]bool
}

// Read reads a nation's public site, and checks that its pages agree. A node that is down or unavailable is tolerated.
func (c *Checker) Read(ctx context.Context, k treaty.Nation) {
	c.download(ctx, k)
	r, err := c.read(ctx, k)
	status, answered := errors.AsType[*access.StatusError](err)
	if err == nil {
		record(c, &c.readings, r)
	} else if answered {
		refuses := status.Code == http.StatusServiceUnavailable || status.Code == http.StatusNotFound
		c.expect(OneAccount, refuses, now(), "%s: %v", k, err)
	}
}

var errChanged = errors.New("the site changed while it was read")

func (c *Checker) read(ctx context.Context, k treaty.Nation) (r reading, err error) {
	get := func(path string) (body []byte) {
		if err == nil {
			body, err = c.getPublic(ctx, k, path)
		}
		return body
	}
	first := c.plot.Start.Date()
	listPath := "/v1/events?limit=500&from=" + first
	var list eventList
	var today struct{ Until treaty.Time }
	before, front := get(listPath), get("/v1/today")
	unreadable := json.Unmarshal(front, &today)
	pages, bodies := pagesOf(first, today.Until.Date()), [][]byte{}
	for _, p := range pages {
		bodies = append(bodies, get(p.path))
	}
	after := get(listPath)
	if err != nil {
		return r, err
	}
	// The site's day changes up to some minutes after midnight.
	if !bytes.Equal(before, after) || today.Until.Date() != now().Date() && !bytes.Equal(front, get("/v1/today")) {
		return r, errChanged
	}
	err = errors.Join(json.Unmarshal(after, &list), unreadable)
	if !c.expect(OneAccount, err == nil, now(), "%s sends unreadable JSON: %v", k, err) {
		return r, err
	}
	r = reading{k, now(), today.Until, list, list.figures(), list.Totals.Harm.Reported.Killed, list.shown()}
	pages = append(pages, page{listPath, readTotals, ""}, page{"/v1/today", readTotals, today.Until.Date()})
	bodies = append(bodies, after, front)
	for i, p := range pages {
		f, err := p.read(bodies[i])
		listed := list.on(p.day).figures()
		c.expect(OneAccount, err == nil && f.agrees(listed), r.at, "%s shows %+v at %s (%v), and lists events with %+v",
			k, f, p.path, err, listed)
	}
	return r, nil
}

func (l eventList) shown() map[treaty.Hash]bool {
	ids := map[treaty.Hash]bool{}
	for _, e := range l.Events {
		for _, v := range e.Verdicts {
			ids[v.ID] = v.Outcome == treaty.Breach
			// Around a change of accord, both accords judge the same act. The replaced verdict does not count again.
			for _, other := range v.Replaces {
				ids[other] = false
			}
		}
	}
	return ids
}

// checkAccounts compares the public sites of all honest nations with each other. It also compares what the sites showed
// earlier in the rehearsal with the ledgers.
func (c *Checker) checkAccounts(ctx context.Context, all ledgers) {
	superseded := all.superseded()
	var first reading
	for _, k := range c.honest() {
		r, err := c.read(ctx, k)
		for errors.Is(err, errChanged) {
			r, err = c.read(ctx, k)
		}
		if !c.expect(OneAccount, err == nil, now(), "%s has no site after healing: %v", k, err) {
			continue
		}
		if first.nation == "" {
			first = r
		}
		same := r.figures == first.figures && r.reportedDead == first.reportedDead && maps.Equal(r.shown, first.shown)
		c.expect(OneAccount, same, r.at, "%s shows %+v, and %s shows %+v", k, r.figures, first.nation, first.figures)
		for id, counts := range r.shown {
			if superseded[id] {
				c.expect(OneAccount, !counts, r.at, "%s counts the superseded breach %s", k, id.Short())
			}
		}
		c.readings = append(c.readings, r)
	}
	if first.nation != "" {
		c.recountEvents(first, all)
		c.recountHarm(first, all)
	}
	c.checkDownloads(all)
	for _, r := range c.readings {
		c.expectComplete(r, all, superseded)
		c.expectTrueHarm(r)
	}
}

// publishedWithin is how far the published part of one ledger may lag behind that of another, when a site shows the
// ledgers of successive accords together. Each ledger is published once a minute.
const publishedWithin = 90 * time.Second

// expectComplete checks that a site, when it was read, showed every standing breach up to the time until which it
// claimed to be complete. That includes the breaches under a successor to which its node had not changed over yet.
func (c *Checker) expectComplete(r reading, all ledgers, superseded map[treaty.Hash]bool) {
	lag := publishedWithin
	if len(all) == 1 {
		lag = time.Second
	}
	for _, l := range all {
		missing := 0
		for _, v := range l.verdicts {
			_, shown := r.shown[v.ID]
			if !shown && v.Outcome == treaty.Breach && !superseded[v.ID] && v.LedgerTime.Add(lag) < r.asOf {
				missing++
			}
		}
		c.expect(OneAccount, missing == 0, r.at,
			"%s shows %v breaches as of %s, without %d standing breaches of accord %d",
			r.nation, r.Breaches, plot.Clock(r.asOf), missing, l.accord.Net.Accord.Epoch)
	}
}
