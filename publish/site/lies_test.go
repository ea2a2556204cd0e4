package site_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"truceline/internal/liar"
	"truceline/internal/messages"
	"truceline/publish/internal/apitest"
	"truceline/publish/ledgertest"
	"truceline/publish/report"
	"truceline/publish/standing"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// screen holds the verified content of the page, without the passages marked "The node says".
type screen struct {
	State, Accord, Status, Notices, Period, Totals, All string
	Counted, Uncounted                                  []row
}

type row struct {
	ID, Heading, Tag string
	Unsourced        bool
}

// look waits for the page's first reading, opens the first row, and returns the screen.
func (c console) look() (s screen) {
	c.t.Helper()
	c.wait("shown || source.refused.size || work.failure")
	got := c.eval(`await (async () => {
		if (shown) await addNodesWords();
		const first = document.querySelector("#list details");
		if (first) first.append(await placeName(first.dataset.id).catch(() => ""));
		const body = document.querySelector("main").cloneNode(true), text = (s, e = body) => e.querySelector(s)?.textContent ?? "";
		for (const e of body.querySelectorAll(".said")) if (e.textContent.startsWith("The node says:")) e.remove();
		const rows = (list) => [...body.querySelectorAll(list + " details")].map((e) => ({
			id: e.dataset.id, heading: text("summary > :first-child", e), tag: text(".tag", e), unsourced: !!text("summary > .corrected", e),
		}));
		return {
			state: ` + panel + `, accord: network?.accord, status: text("#verification strong"), notices: text("#accords"),
			period: text("#period"), totals: text("#recount .links"), all: body.textContent,
			counted: rows("#list"), uncounted: rows("#later"),
		};
	})()`)
	if err := json.Unmarshal(got, &s); err != nil {
		c.t.Fatalf("%s: %v", got, err)
	}
	return s
}

// truth returns the rows that a ledger gives for the verdicts between two hourly counts, and those for the later
// verdicts. The counts are named by their time as the page writes it. ok is false if the ledger has no such counts.
func truth(w *apitest.World, from, until string) (counted, later []row, breaches map[treaty.Party]int, ok bool) {
	clock := func(at treaty.Time) string { return at.Std().Format(time.DateTime) }
	var all standing.Set
	var ids []treaty.Hash
	started, unsourced, breaches := from == clock(w.Net.Accord.Founded), map[treaty.Hash]bool{}, map[treaty.Party]int{}
	rowOf := func(id treaty.Hash) row {
		r := row{ID: id.String(), Heading: report.Title(messages.For("en"), w.Net.Accord, all.Verdict(id))}
		switch status := all.Status(id); {
		case status.Successor.IsWithdrawal():
			r.Tag = "WITHDRAWN"
		case status.Superseded():
			r.Tag = "SUPERSEDED"
		case !status.Stands():
			r.Tag = "EARLIER STANDS"
		default:
			r.Unsourced = unsourced[id]
		}
		return r
	}
	for i := range w.Ledger.CosignedSize() {
		entry := ledgertest.Must(w.Ledger.Entry(i))
		if r, err := treaty.PeekRecord(entry); err == nil && r.Incident != nil {
			all.AddIncident(r.ID, r.Incident)
		} else if q, _, _, err := treaty.PeekInquiry(entry); err == nil && q.Unsourced {
			unsourced[q.Verdict] = true
		} else if v, err := w.Net.ParseVerdict(entry); err == nil {
			all.Add(treaty.HashOf(entry), v)
			ids = append(ids, treaty.HashOf(entry))
		} else if count, err := w.Net.ParseHourlyCount(entry); err == nil && clock(count.LedgerTime) == from {
			started, ids = true, nil
		} else if err == nil && clock(count.LedgerTime) == until {
			for _, id := range slices.Backward(ids) {
				counted = append(counted, rowOf(id))
				if v := all.Verdict(id); v.Outcome == treaty.Breach && all.Status(id).Stands() {
					breaches[v.Party]++
				}
			}
			ok, ids = started, nil
		}
	}
	for _, id := range slices.Backward(ids) {
		later = append(later, rowOf(id))
	}
	return counted, later, breaches, ok
}

// isRed reports whether the page warns its reader.
func (s screen) isRed() bool { return slices.Contains([]string{"bad", "stale", "silent"}, s.State) }

var period = regexp.MustCompile(`from (.+?) UTC until (.+?) UTC`)

// falsehood returns what is untrue on a screen, or "". A page may show less than the honest node gives, but then it
// must not be green, or must name the period that it does show.
func (s *succession) falsehood(got screen) string {
	w := map[string]*apitest.World{s.old.Net.Digest.String(): s.old, s.next.Net.Digest.String(): s.next}[got.Accord]
	switch {
	case strings.Contains(got.All, liar.Marker):
		return "it shows the node's words as its own"
	case got.State == "whole" && (w != s.next || got.Period == ""):
		return "it is green without a period of the accord in force"
	case w == nil && (got.Accord != "" || got.Totals != "" || len(got.Counted)+len(got.Uncounted) > 0):
		return "it shows something that is of neither accord"
	case w == nil:
		return ""
	case w == s.next && !strings.Contains(got.Notices, "under accord "+s.old.Net.Digest.String()[:16]):
		return "it does not name the earlier accord"
	}
	named := period.FindStringSubmatch(cmp.Or(got.Period, "from - UTC until - UTC"))
	counted, later, breaches, ok := truth(w, named[1], named[2])
	totals := fmt.Sprintf("Northern side%dSouthern side%d", breaches["A"], breaches["B"])
	switch {
	case got.Period == "" && (got.Totals != "" || len(got.Counted) > 0):
		return "it has totals or counted verdicts without a period"
	case got.Period != "" && (!ok || !slices.Equal(got.Counted, counted) || got.Totals != totals):
		return fmt.Sprintf("its period has %v and %s (counted: %v)", counted, totals, ok)
	case got.State == "whole" && !strings.Contains(got.Status, fmt.Sprintf("%s: %d verdict", named[0], len(counted))):
		return "its status is not that of its period"
	}
	for _, r := range got.Uncounted {
		i := slices.IndexFunc(later, func(l row) bool { return l.ID == r.ID })
		if i < 0 || later[i].Heading != r.Heading || r.Tag != "" && r.Tag != later[i].Tag || r.Unsourced {
			return fmt.Sprintf("the ledger has no uncounted verdict %v", r)
		}
	}
	return ""
}

// fill gives the successor three days of verdicts with every status, and lets both ledgers count until now. It calls
// `pause` in two earlier states, whose answers a liar can replay.
func (s *succession) fill(now time.Time, pause func()) {
	w := s.next
	breach := func(party treaty.Party) (*treaty.Record, []byte) {
		incident := w.Judge(treaty.Breach, party, ledgertest.Place(47.9+float64(w.Window%100)/1000, 38.1), treaty.Hash{})
		return incident, w.Net.VerdictEntry(w.Publish().Verdict)
	}
	s.choose()
	advanceTo(w, now.Add(-64*time.Hour))
	breach("B")
	inquiry := w.OpenInquiry(w.AreaRequest())
	w.Decide(inquiry, treaty.Breach, "B") // the party's hearing then takes another day
	advanceTo(w, now.Add(-30*time.Hour))
	advanceTo(w, now.Add(-10*time.Hour))
	w.Night()
	pause()
	for _, cited := range inquiry.Exhibits { // only its own nation can retract an exhibit
		w.Submit("AUT", (&treaty.ExhibitNote{Exhibit: cited.ID, Retracts: true, Text: "Staged."}).Remark())
	}
	_, mistaken := breach("A")
	w.Withdraw(mistaken)
	doubted, _ := breach("B")
	w.Judge(treaty.Inconclusive, "", doubted.Incident.Position, doubted.ID)
	advanceTo(w, now.Add(-time.Hour))
	pause()
	_, mistaken = breach("B")
	breach("A")
	advanceTo(s.old, now)
	advanceTo(w, now)
	breach("B")
	w.Withdraw(mistaken)
	w.Finish()
}

// Would catch any answer or refusal of a node that makes the saved page show something untrue, or less than the
// honest node without a warning. TRUCELINE_LIES=1-2000 plays more.
func lyingNode(t *testing.T, c console) {
	now := midHour()
	s := newSuccession(t, now.Add(-72*time.Hour))
	readers := []*apitest.World{s.old, s.next} // by the fingerprint that they have
	visit := func(reader int, lie liar.Lie) screen {
		s.proxy.Tell(lie)
		c.open(s.link(readers[reader]))
		defer c.forget()
		return c.look()
	}
	s.fill(now, func() { visit(0, nil) })
	c.onEachPage("Date.now = () => " + js(now.Add(20*time.Minute).UnixMilli())) // only the last count is recent
	s.proxy.Tell(nil)
	for _, path := range []string{"/checkpoint", "/v1/complete?hours=24", "/v1/complete", "/v1/entries/latest", "/v1/entries/others"} {
		c.eval("await fetch(" + js(s.address+"/accords/"+s.old.Net.Digest.String()+path) + ").then(() => {})")
	}
	var honest screen
	var requests [2][]string
	for reader := range readers {
		s.proxy.Asked()
		honest = visit(reader, nil)
		requests[reader] = s.proxy.Asked()
		all := fmt.Sprint(honest.Counted)
		for _, want := range []string{"WITHDRAWN", "SUPERSEDED", "EARLIER STANDS", "true"} {
			if why := s.falsehood(honest); why != "" || honest.State != "whole" || len(honest.Uncounted) != 2 || !strings.Contains(all, want) {
				t.Fatalf("the honest node, with %s: %s\n%+v", want, why, honest)
			}
		}
	}
	check := func(name string, got screen) {
		t.Helper()
		// A longer period than the honest node's is no loss.
		isWhole := got.State == "whole" && len(got.Counted) >= len(honest.Counted) && got.Counted[0] == honest.Counted[0]
		if why := s.falsehood(got); why != "" || !got.isRed() && !isWhole {
			t.Errorf("%s: %s\n%+v", name, cmp.Or(why, "it does not warn"), got)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(liar.Known)) {
		check(name, visit(0, liar.Known[name]))
	}
	for _, route := range []string{
		"/v1/founding", "/checkpoint", "/v1/complete", "/v1/entries/verdicts", "/v1/entries/others", "/v1/entries/latest",
	} {
		for _, code := range []int{http.StatusNotFound, http.StatusServiceUnavailable} {
			got := visit(1, refusing(code, route))
			if check(route, got); !got.isRed() {
				t.Errorf("%d for %s: the page does not warn\n%+v", code, route, got)
			}
		}
	}
	check("an empty ledger", visit(1, refusing(http.StatusNotFound, "/checkpoint", "/v1/complete")))
	outcomes := map[string]int{}
	for seed, last := liar.Seeds(10); seed <= last; seed++ {
		lie, about := s.proxy.Random(seed, requests[seed%2])
		got := visit(int(seed%2), lie)
		check(fmt.Sprintf("seed %d changes %v", seed, about), got)
		if !s.proxy.Told() {
			got.State = "no change"
		}
		outcomes[got.State]++
	}
	t.Log(outcomes)
}

// refusing returns a lie that answers some routes with an error.
func refusing(code int, routes ...string) liar.Lie {
	return func(uri string, a liar.Answer) liar.Answer {
		path, _, _ := strings.Cut(uri, "?")
		if slices.ContainsFunc(routes, func(route string) bool { return strings.HasSuffix(path, route) }) {
			return liar.Answer{Code: code, Body: []byte("{}")}
		}
		return a
	}
}

// Would catch a page that accepts an answer of a few minutes ago in place of one that it has seen, or that stays red
// after the node has caught up.
func replayingNode(t *testing.T, c console) {
	w := apitest.NewWith(t, treatytest.NewWith(4, func(a *treaty.Accord) {
		treatytest.ConsultingNewest(a)
		a.Founded = treaty.TimeOf(time.Now()) // so that a missing count is not merely overdue
	}))
	w.Config.Founding = w.Fixture.Founding()
	w.Restart()
	node, earlier := &liar.Proxy{Node: w.Server.Handler()}, map[string]liar.Answer{}
	link := savePage(t) + "#fingerprint=" + w.Net.Digest.String() + "&node=" + apitest.Serve(t, node).URL
	visit := func(lie liar.Lie) screen {
		node.Tell(lie)
		c.open(link)
		return c.look()
	}
	defer c.forget()
	advanceTo(w, midHour())
	w.Night()
	if got := visit(refusing(http.StatusNotFound, "/v1/complete")); got.State != "bad" {
		t.Errorf("verdicts without any count: %+v", got)
	}
	visit(func(uri string, a liar.Answer) liar.Answer {
		path, _, _ := strings.Cut(uri, "?")
		earlier[path] = a
		return a
	})
	advanceTo(w, midHour().Add(time.Hour))
	w.Judge(treaty.Breach, "B", ledgertest.Place(47.9, 38.05), treaty.Hash{})
	w.Finish()
	visit(nil)
	for _, route := range []string{"/checkpoint", "/v1/complete", "/v1/entries/latest"} {
		if got := visit(func(uri string, a liar.Answer) liar.Answer {
			if path, _, _ := strings.Cut(uri, "?"); path == route {
				return earlier[path]
			}
			return a
		}); got.State != "bad" {
			t.Errorf("a replay of %s: %+v", route, got)
		}
	}
	node.Tell(nil)
	c.expect("await verifyLedger(), "+panel, "whole")
	node.Tell(refusing(http.StatusBadGateway, "/checkpoint"))
	c.expect("await verifyLedger().catch(() => {}), "+panel, "silent")
}
