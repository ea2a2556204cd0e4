package promise

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"truceline/testnet/sim/internal/access"
	"truceline/testnet/sim/internal/plot"
	"truceline/treaty"
)

// site is an honest node's public site for one accord, at the audit.
type site struct {
	*Checker
	ctx    context.Context
	nation treaty.Nation
	l      *ledger
	others ledgers
	// `base` is the prefix of the accord's routes.
	base string
	// `verdicts` are the published verdicts of the accord, oldest first. `events` is what all accords add up to.
	verdicts   []verdict
	superseded map[treaty.Hash]bool
	events     reading
}

// shows maps every public route to the check of what it shows. A route with a nil check shows no breach, round or dead
// that another check does not cover. The audit takes the routes from the node, and refuses one that is missing here.
var shows = map[string]func(s site, route string){
	"/v1/verdicts.csv": site.tabulatesVerdicts, "/v1/verdicts.geojson": site.tabulatesVerdicts,
	"/v1/verdicts": site.filtersVerdicts, "/v1/verdicts.atom": site.namesVerdicts, "/v1/stream": site.namesVerdicts,
	"/verdicts": site.namesVerdicts, "/v1/barrages": site.namesBreaches,
	"/v1/verdicts/{id}": site.statesStanding, "/verdict/{id}": site.hasEachVerdict, "/event/{id}": site.hasEachVerdict,
	"/v1/events/{id}": site.hasEachVerdict, "/v1/match": site.matchesBreaches,
	"/v1/entries/{kind}": site.bundlesVerdicts,

	"/v1/events.geojson": counts("?from=DAY", readEventTable), "/v1/events.csv": counts("?from=DAY", readEventTable),
	"/v1/events": counts("?from=DAY", readTotals), "/month": counts("", readHTML), "/month/{month}": counts("", readHTML),
	"/week": counts("", readHTML), "/period": counts("?from=DAY", readHTML),
	"/report/{day}": site.reportsTheDay, "/v1/events.atom": site.namesEvents, "/events": site.namesEvents,
}

func init() {
	for _, route := range strings.Fields(`
		/v1/verdicts/{id}/entry /v1/verdicts/{id}/proof /v1/complete /v1/coverage/{day} /v1/coverage/{day}/records
		/v1/incidents/{id} /v1/misbehaviour /v1/misbehaviour/{id} /v1/misbehaviour/{id}/entry /v1/misbehaviour/{id}/proof
		/v1/inquiries /v1/inquiries/{id} /v1/inquiries/{id}/entry /v1/inquiries/{id}/proof /inquiry/{id}
		/v1/consultations /v1/consultations.atom /v1/consultations/{id} /v1/consultations/{id}/entry
		/v1/consultations/{id}/proof /consultation/{id} /governments /v1/successor/entry /v1/successor/proof
		/v1/anchors/{id} /v1/checkpoint /v1/consistency/{older}/{newer} /checkpoint /tile/{path}
		/v1/post-quantum/policy /v1/post-quantum/checkpoint /v1/post-quantum/proof/{id} /v1/post-quantum/path/{id}
		/v1/network /v1/policy /v1/accord /v1/founding /metrics /healthz /allegation /embed/{figure} /id/{id}
		/ /v1/today /day/{day}`) {
		shows[route] = nil
	}
}

// static lists the routes whose answers do not depend on the ledger, or are pictures.
var static = strings.Fields(`/openapi.yaml /observer.html /verify /preview.png /web/ /web/words/ /web/basemap.pmtiles
	/web/basemap.json`)

var routeLine = regexp.MustCompile(`(?m)^  (/\S*):$`)

// checkRoutes reads every public route of every accord from one node. The node's /openapi.yaml lists the routes, and
// TestOpenAPI of package api keeps that list equal to the router's.
func (c *Checker) checkRoutes(ctx context.Context, all ledgers) {
	c.notePrivate(all)
	corrections := c.readCorrections(all)
	c.expectSourceAlarms(ctx, all, corrections)
	for _, l := range all {
		s := site{
			Checker: c, ctx: ctx, nation: c.newcomer(), l: l, base: "/accords/" + l.accord.Net.Digest.String(),
			superseded: all.superseded(),
			others:     slices.DeleteFunc(slices.Clone(all), func(other *ledger) bool { return other == l }),
		}
		if len(c.readings) == 0 || !s.readVerdicts() {
			return
		}
		s.events = c.readings[len(c.readings)-1]
		description, err := c.tools.GetPublic(ctx, s.nation, "/openapi.yaml")
		routes := routeLine.FindAllSubmatch(description, -1)
		c.expect(OneAccount, len(routes) >= len(shows), now(), "%s describes %d routes (%v)", s.nation, len(routes), err)
		for _, match := range routes {
			route := string(match[1])
			check, known := shows[route]
			if slices.Contains(static, route) ||
				!c.expect(OneAccount, known, now(), "the route %s is new: tell the checker what it shows", route) {
				continue
			}
			if check != nil {
				check(s, route)
			}
			s.probe(route)
		}
		s.checkPublicLog()
		s.checkCorrections(corrections)
		s.checkFilteredFeeds()
		c.expectEventsCorrected(l, corrections)
	}
}

// newcomer returns the honest nation whose site is likeliest to be wrong: one whose machine was replaced, or else the
// last to join.
func (c *Checker) newcomer() treaty.Nation {
	honest := c.honest()
	for _, k := range honest {
		if c.faults.at(k, 0, now(), plot.Replacement) {
			return k
		}
	}
	return honest[len(honest)-1]
}

func (s *site) readVerdicts() bool {
	var err error
	s.verdicts, err = listVerdicts(func(path string) ([]byte, error) { return s.get(s.base + path) })
	unpublished := s.l.verdicts[min(len(s.verdicts), len(s.l.verdicts)):]
	return s.expect(OneAccount, err == nil && (len(unpublished) == 0 || now().Sub(unpublished[0].LedgerTime) < publishedWithin),
		now(), "%s publishes %d of the %d verdicts of %s (%v)", s.nation, len(s.verdicts), len(s.l.verdicts), s.l, err)
}

// get reads a public path. It ends a stream after a second.
func (s site) get(path string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(s.ctx, time.Second)
	defer cancel()
	return s.getPublic(ctx, s.nation, path)
}

// fill replaces the placeholders of a route, except {id}.
func (s site) fill(route string) string {
	first, today := s.plot.Start.Date(), s.events.asOf.Date()
	return strings.NewReplacer("{day}", today, "DAY", first, "{month}", today[:7], "{figure}", "map", "{older}", "1",
		"{newer}", "2", "{path}", "entries/000.p/1").Replace(route)
}

func (s site) wrong(path, format string, args ...any) string {
	return fmt.Sprintf("%s, %s: %s", s.nation, path, fmt.Sprintf(format, args...))
}

// breaches returns the published breaches that stand.
func (s site) breaches() []verdict {
	return slices.DeleteFunc(slices.Clone(s.verdicts), func(v verdict) bool {
		return v.Outcome != treaty.Breach || s.superseded[v.ID]
	})
}

// mentions checks that a path's answer holds the first digits of each id.
func (s site) mentions(path string, ids []treaty.Hash) {
	body, err := s.get(path)
	missing := slices.DeleteFunc(ids, func(id treaty.Hash) bool { return bytes.Contains(body, []byte(id.Short())) })
	s.expect(OneAccount, len(missing) == 0, now(), "%s", s.wrong(path, "it lacks %v (%v)", missing, err))
}

func idsOf(verdicts []verdict) (ids []treaty.Hash) {
	for _, v := range verdicts {
		ids = append(ids, v.ID)
	}
	return ids
}

// shortestPage is the least number of items on the first page of any list.
const shortestPage = 20

func (s site) namesVerdicts(route string) {
	if route == "/v1/stream" {
		s.mentions(s.base+route+"?from=0", idsOf(s.verdicts))
	} else {
		s.mentions(s.base+route, idsOf(s.verdicts[max(0, len(s.verdicts)-shortestPage):]))
	}
}

// bundlesVerdicts checks that the bundles begin with the oldest verdicts, and hold no private record.
func (s site) bundlesVerdicts(route string) {
	for _, kind := range []string{"verdicts", "others", "latest"} {
		path := s.base + strings.Replace(route, "{kind}", kind, 1)
		bundle, err := access.JSON[struct{ Entries []struct{ Entry []byte } }](s.get(path))
		var ids []treaty.Hash
		for _, e := range bundle.Entries {
			ids = append(ids, treaty.HashOf(e.Entry))
		}
		leaks := slices.ContainsFunc(ids, func(id treaty.Hash) bool { return s.private[id.String()] })
		s.expect(Secrecy, !leaks, now(), "%s", s.wrong(path, "it holds a private record"))
		if want := idsOf(s.verdicts[:min(len(s.verdicts), shortestPage)]); kind == "verdicts" {
			s.expect(OneAccount, slices.Equal(ids[:min(len(ids), len(want))], want), now(), "%s",
				s.wrong(path, "it does not begin with %v (%v)", want, err))
		}
	}
}

func (s site) namesBreaches(route string) {
	s.mentions(s.base+route, idsOf(slices.DeleteFunc(s.breaches(), func(v verdict) bool {
		return v.Flight != nil || v.Basis == treaty.BasisInquiry || s.plot.MovementAt(v.Position) != nil // no fire
	})))
}

func (s site) namesEvents(route string) {
	var ids []treaty.Hash
	for _, e := range s.events.list.Events[:min(len(s.events.list.Events), shortestPage)] {
		if e.Status == "breach" {
			ids = append(ids, e.Lead)
		}
	}
	s.mentions(route, ids)
}

// filtersVerdicts checks the list of each party's breaches.
func (s site) filtersVerdicts(route string) {
	for _, party := range []treaty.Party{"A", "B"} {
		path := s.base + route + "?limit=500&outcome=BREACH&party=" + string(party)
		list, err := access.JSON[struct{ Verdicts []verdict }](s.get(path))
		slices.Reverse(list.Verdicts)
		want := slices.DeleteFunc(slices.Clone(s.verdicts), func(v verdict) bool { return v.Party != party })
		s.expect(OneAccount, slices.Equal(idsOf(list.Verdicts), idsOf(want)), now(), "%s",
			s.wrong(path, "it lists %v, and not %v (%v)", list.Verdicts, want, err))
	}
}

func (s site) tabulatesVerdicts(route string) {
	body, err := s.get(s.base + route)
	rows, _ := readTable(body)
	slices.Reverse(rows)
	id := func(r row) string { return r["verdict"] + r["Id"] }
	rows = slices.CompactFunc(rows, func(a, b row) bool { return id(a) == id(b) }) // a flight's path is a feature too
	same := slices.EqualFunc(rows, s.verdicts, func(r row, v verdict) bool {
		party := r["party"] + strings.TrimSuffix(r["Party"][strings.LastIndex(r["Party"], "(")+1:], ")")
		isBreach := r["outcome"] == "BREACH" || strings.Contains(strings.ToLower(r["Finding"]), "breach by")
		return id(r) == v.ID.String() && party == string(v.Party) && isBreach == (v.Outcome == treaty.Breach) &&
			(r["superseded_by"]+r["Superseded by"] != "") == s.superseded[v.ID]
	})
	s.expect(OneAccount, same, now(), "%s", s.wrong(route, "its %d rows differ from %v (%v)", len(rows), s.verdicts, err))
}

// statesStanding checks that each finding says whether another verdict has replaced it.
func (s site) statesStanding(route string) {
	for _, v := range s.verdicts {
		if v.Outcome == treaty.Inconclusive {
			continue
		}
		path := s.base + strings.Replace(route, "{id}", v.ID.String(), 1)
		shown, err := access.JSON[struct {
			SupersededBy treaty.Hash `json:"superseded_by"`
		}](s.get(path))
		s.expect(OneAccount, err == nil && !shown.SupersededBy.IsZero() == s.superseded[v.ID], now(), "%s",
			s.wrong(path, "it is superseded by %v, but superseded is %t (%v)", shown.SupersededBy, s.superseded[v.ID], err))
	}
}

// sampled is the number of verdicts whose own pages are read.
const sampled = 3

func (s site) hasEachVerdict(route string) {
	for _, v := range s.breaches()[:min(len(s.breaches()), sampled)] {
		path := s.base + strings.Replace(route, "{id}", v.ID.String(), 1)
		body, err := s.get(path)
		wanted := []verdict{v}
		if e := s.plot.EventOf(v.Verdict); e != nil && route == "/event/{id}" {
			// If two accords have judged the act, its event's page shows only one of their verdicts.
			wanted = append(wanted, s.others.near(e)...)
		}
		shown := slices.ContainsFunc(wanted, func(v verdict) bool { return bytes.Contains(body, []byte(v.ID.Short())) })
		s.expect(OneAccount, shown, now(), "%s", s.wrong(path, "it shows none of %v (%v)", wanted, err))
	}
}

// matchesBreaches checks that an allegation of a strike is answered with its verdict.
func (s site) matchesBreaches(string) {
	for _, v := range s.breaches() {
		// If two accords have judged the strike, its event has only one of their verdicts.
		if v.Flight != nil && v.Flight.Act == treaty.ActStrike {
			shown := v.ID
			for _, e := range s.events.list.Events {
				for _, m := range e.Verdicts {
					if slices.Contains(m.Replaces, v.ID) && !slices.Contains(idsOf(s.verdicts), m.ID) {
						shown = m.ID
					}
				}
			}
			body, err := s.get(s.matchPath(v))
			named := bytes.Contains(body, []byte(v.ID.Short())) || bytes.Contains(body, []byte(shown.Short()))
			s.expect(OneAccount, named, now(), "%s", s.wrong(s.matchPath(v), "it lacks %s (%v)", v, err))
		}
	}
}

// matchPath returns the path that answers an allegation at the time and place of a verdict.
func (s site) matchPath(v verdict) string {
	lat, lon := v.Position.Degrees()
	return fmt.Sprintf("%s/v1/match?time=%s&place=%.4f,%.4f", s.base, v.Time.Std().UTC().Format(time.RFC3339), lat, lon)
}

// counts returns the check that a route's figures are those of the list of events.
func counts(query string, read func([]byte) (figures, error)) func(site, string) {
	return func(s site, route string) {
		path := s.fill(route + query)
		body, err := s.get(path)
		var f figures
		if err == nil {
			f, err = read(body)
		}
		s.expect(OneAccount, err == nil && f.agrees(s.events.figures), now(), "%s",
			s.wrong(path, "it shows %+v, and not %+v (%v)", f, s.events.figures, err))
	}
}

func (s site) reportsTheDay(route string) {
	var listed, standing [2]int
	for _, day := range slices.Compact([]string{s.plot.Start.Date(), s.events.asOf.Date()}) {
		report, _ := access.JSON[struct {
			Breaches []struct {
				Where    string
				Party    treaty.Party
				Verdicts int
			}
		}](s.get("/report/" + day + "?format=json"))
		for _, r := range report.Breaches {
			if r.Where == "line" {
				listed[side(r.Party)] += r.Verdicts
			}
		}
	}
	for _, l := range append(ledgers{s.l}, s.others...) {
		for _, v := range l.verdicts {
			if v.Outcome == treaty.Breach && !s.superseded[v.ID] {
				standing[side(v.Party)]++
			}
		}
	}
	for i, acts := range s.events.Acts {
		s.expect(OneAccount, listed[i] <= standing[i] && (listed[i] >= acts || len(s.others) > 1), now(), "%s",
			s.wrong(route, "its table has %v verdicts for %v acts, and %v stand", listed, s.events.Acts, standing))
	}
	for _, format := range []string{"csv", "markdown"} {
		_, err := s.get(s.fill(route + "?format=" + format))
		s.expect(OneAccount, err == nil, now(), "%s", s.wrong(route, "%v", err))
	}
}

// probe reads a route, so that getPublic looks for secrets in it. A route with an id is read with one id of each kind
// of entry, including the private kinds.
func (s site) probe(route string) {
	if s.plot.Publish != treaty.PublishFindings {
		return
	}
	if !strings.Contains(route, "{id}") {
		_, _ = s.get(s.base + s.fill(route)) // a route that refuses reveals nothing
		return
	}
	byKind := map[string]treaty.Hash{}
	for _, e := range s.l.entries {
		switch r := e.record; {
		case e.verdict != nil:
			byKind[fmt.Sprint("verdict ", e.verdict.Outcome == treaty.Breach, e.verdict.Basis)] = e.id
			byKind["incident"] = e.verdict.Incident
			if !e.verdict.Inquiry.IsZero() {
				byKind["decided inquiry"] = e.verdict.Inquiry
			}
		case e.consultation != nil && e.consultation.Opened.IsZero():
			byKind["consultation"] = e.id
		case r == nil:
		case r.Seal != nil && r.Seal.Count > 0:
			byKind["seal"] = e.id
		case r.InquiryExhibit != nil:
			byKind["exhibit"], byKind["inquiry"] = e.id, r.InquiryExhibit.Inquiry
		case r.Misbehaviour != nil:
			byKind["misbehaviour"] = e.id
		}
	}
	for _, kind := range slices.Sorted(maps.Keys(byKind)) {
		path := s.base + strings.Replace(route, "{id}", byKind[kind].String(), 1)
		_, err := s.get(path)
		if kind == "seal" || kind == "exhibit" {
			s.expect(Secrecy, err != nil, now(), "%s", s.wrong(path, "it answers for the id of a private %s", kind))
		}
	}
}
