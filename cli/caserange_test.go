package cli_test

import (
	"encoding/binary"
	"log/slog"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"filippo.io/torchwood"
	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/mod/sumdb/tlog"

	"truceline/cli/internal/client"
	"truceline/internal/kv"
	"truceline/internal/postquantum"
	"truceline/publish/api"
	"truceline/publish/casefolder"
	"truceline/publish/exportdir"
	"truceline/publish/offline"
	"truceline/publish/view"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

func bundle(entries [][]byte) (b []byte) {
	for _, e := range entries {
		b = append(binary.BigEndian.AppendUint16(b, uint16(len(e))), e...)
	}
	return b
}

func unbundle(b []byte) (entries [][]byte) {
	for e := []byte(nil); len(b) > 0; entries = append(entries, e) {
		e, b, _ = torchwood.ReadTileEntry(b)
	}
	return entries
}

func isHarm(entry []byte) bool {
	r, err := treaty.PeekRecord(entry)
	if err != nil {
		return false
	}
	_, is := treaty.ReadHarm(r.Remark)
	return is
}

// provenLog returns every entry that a node shows, with the proof that anybody can make from its tiles.
func provenLog(t *testing.T, node string) (log []offline.Proven) {
	checkpoint := download(node + "/checkpoint")
	tree := must(postquantum.PeekTree(checkpoint))
	entries := must(client.New(node)).Entries(tlog.Tree(tree))
	for i := range tree.N {
		proof := treaty.FormatProof(uint64(i), must(entries.Prove(t.Context(), i)), checkpoint)
		log = append(log, offline.Proven{Entry: must(entries.Entry(t.Context(), i)), Proof: proof})
	}
	return log
}

// beginRangeAt gives a folder the genuine files of a range that begins at an index of the log.
func beginRangeAt(files tree, log []offline.Proven, first int) {
	var others, entries [][]byte
	for i, p := range log {
		if e := p.Entry; i >= first {
			entries = append(entries, e)
		} else if treaty.IsConsultation(e) || treaty.IsInquiry(e) {
			others = append(others, e)
		}
	}
	files["range.bundle"], files["range.tlog-proof"] = bundle(entries), log[first].Proof
	if delete(files, "others.bundle"); others != nil {
		files["others.bundle"] = bundle(others)
	}
}

// lastCount returns the index of a log's last hourly count.
func lastCount(log []offline.Proven) (index int) {
	for i, p := range log {
		if treaty.IsHourlyCount(p.Entry) {
			index = i
		}
	}
	return index
}

func addEarlier(files tree, p offline.Proven) {
	name := "earlier/" + treaty.EntryID(p.Entry).String()
	files[name+".entry"], files[name+".tlog-proof"] = p.Entry, p.Proof
}

// forge writes an altered copy of a folder, with a list of files that fits.
func forge(t *testing.T, folder string, alter func(tree)) string {
	files, dir := readTree(folder), t.TempDir()+"/case"
	delete(files, exportdir.SumsName)
	alter(files)
	must(0, exportdir.Files(files).Write(t.Context(), dir, 0o644))
	return dir
}

// forgeSelection rebuilds the folder of a consultation's first round in the format of release 1.4.0, with those reports
// of harm that `keep` accepts.
func (c *court) forgeSelection(node, folder string, keep func(entry []byte) bool) string {
	honest := must(casefolder.Read(folder, new(offline.Lineage)))
	proven, log := must(honest.Verify()), provenLog(c.T, node)
	d := &offline.Dossier{
		Policy: honest.Policy, Accord: honest.Accord, Checkpoint: offline.CheckpointOf(log[0].Proof),
		Period: new(offline.PeriodProof),
	}
	var breaches []offline.Proven
	for _, p := range log {
		if d.Complete != nil {
			d.Complete.After = append(d.Complete.After, p.Entry)
		} else if treaty.IsHourlyCount(p.Entry) {
			d.Complete = &offline.Completeness{Until: p}
		}
		r, _ := treaty.PeekRecord(p.Entry)
		switch told, _ := offline.EntriesOf(c.Net, proven.ID, [][]byte{p.Entry}); {
		case told != nil:
			d.Entries, breaches = append(d.Entries, offline.ConsultationEntry{Proven: p, Verdicts: breaches}), nil
		case len(proven.Breaches) > 0 && treaty.HashOf(p.Entry) == proven.Breaches[0].ID:
			breaches = append(breaches, p)
		case isHarm(p.Entry) && keep(p.Entry):
			d.Harm, d.Period.Harm = append(d.Harm, p), append(d.Period.Harm, p)
		case treaty.IsInquiry(p.Entry):
			d.Inquiries = append(d.Inquiries, p)
		case r != nil && r.Determination != nil:
			d.Determinations = append(d.Determinations, p)
		}
	}
	dir := c.TempDir() + "/case"
	must(0, casefolder.Write(c.Context(), dir, d, nil))
	return dir
}

func newestFindings(a *treaty.Accord) {
	treatytest.ConsultingNewest(a)
	a.Policy.Publish = treaty.PublishFindings
}

func lacks(t *testing.T, text string, unwanted ...string) {
	t.Helper()
	for _, words := range unwanted {
		if strings.Contains(text, words) {
			t.Errorf("%q is in:\n%s", words, text)
		}
	}
}

// Two nations report nine dead, and later retract that. Would catch a folder that verifies without the reports, or
// with the reports but without their retractions, unless it calls the harm unproven.
func TestExporterCannotChooseTheDead(t *testing.T) {
	c := newCourt(t, treatytest.NewWith(4, newestFindings))
	c.later(time.Hour)
	incident, _ := c.judge(treaty.Breach, "A", treaty.Hash{})
	c.sayByTwo(killed(9, incident))
	c.later(2 * time.Hour)
	folder := c.exportCase("A")
	contains(t, briefingText(folder), "People killed: 9 confirmed", "No verdict, report of harm, retraction or reply")
	contains(t, c.signAnswer(0, folder), "confirmed: 9 killed", " days old: it knows nothing after 2023-11-14")
	hidden := forge(t, folder, func(files tree) {
		files["range.bundle"] = bundle(slices.DeleteFunc(unbundle(files["range.bundle"]), isHarm))
	})
	contains(t, c.signAnswer(2, hidden), "not those that the nations signed")

	c.sayByTwo((&treaty.Harm{Source: "own-medics"}).Remark(incident))
	c.later(2 * time.Hour)
	id, _ := c.standing("A")
	node, folder := c.open(), t.TempDir()+"/case"
	lacks(t, exits(t, 0, "consultation", "export", id.String(), "--out", folder, "--from", node), "killed", "unproven")
	contains(t, briefingText(folder), "No harm reported", "as of 2023-11-14 22:13 UTC. Age when this page was written: ")
	log := provenLog(t, node)
	reports := slices.DeleteFunc(slices.Clone(log), func(p offline.Proven) bool { return !isHarm(p.Entry) })[:2]
	for want, first := range map[string]int{"does not precede the range": 0, "must begin by": lastCount(log)} {
		revived := forge(t, folder, func(files tree) {
			beginRangeAt(files, log, first)
			addEarlier(files, reports[0])
			addEarlier(files, reports[1])
		})
		contains(t, c.signAnswer(2, revived), want)
	}

	old := c.forgeSelection(node, folder, func(e []byte) bool { return strings.Contains(string(e), "killed=9") })
	said := c.verifyCase(t, 0, old) + c.signAnswer(0, old) + briefingText(old)
	contains(t, said, "; harm unproven", "harm: UNPROVEN", "Harm is unproven")
	lacks(t, said, "9 confirmed", "confirmed: 9")
}

// longWar returns a ledger in which both parties fire on ten days. The consultation about A is in its fifth round. A
// government has affirmed on the first day, and an inquiry has been open since then.
func longWar(t *testing.T) *court {
	c := newCourt(t, treatytest.NewWith(4, func(a *treaty.Accord) {
		newestFindings(a)
		treatytest.Inquiring(a)
		a.Inquiries.WithinNs, a.Triggers = int64(20*24*time.Hour), a.Triggers[:1]
		// A round lasts three days, because each step of ten minutes counts only as SealAhead.
		a.Answers.FirstNs, a.Answers.FullNs = int64(144*a.Policy.SealAhead()), int64(3*144*a.Policy.SealAhead())
	}))
	for day := range 10 {
		incident, _ := c.judge(treaty.Breach, "A", treaty.Hash{})
		c.sayByTwo(killed(1, incident))
		if id, _ := c.standing("A"); day == 0 {
			breach, v := c.lastVerdict()
			c.sayByTwo(&treaty.InquiryRequest{Verdict: c.Net.VerdictEntry(v), Question: "Whose gun was it?"})
			c.answer("AUT", treaty.Answer{Consultation: id, Stance: treaty.StanceAffirm, Measures: "Sanctions."})
			for _, k := range c.Net.Nations()[:3] {
				c.say(k, &treaty.Remark{About: breach, Text: "It was a quarry.", Withdraws: v})
			}
		}
		c.later(time.Hour)
		c.judge(treaty.Breach, "A", treaty.Hash{})
		c.judge(treaty.Breach, "B", treaty.Hash{})
		c.later(23 * time.Hour)
	}
	return c
}

// Would catch a folder that grows with the war, and one that loses what still matters from before its range.
func TestCaseFolderHoldsTheLatestRound(t *testing.T) {
	c := longWar(t)
	id, _ := c.standing("A")
	node, folder := c.open(), t.TempDir()+"/case"
	said := exits(t, 0, "consultation", "export", id.String(), "--out", folder, "--from", node)
	contains(t, said, "6 standing", "8 (8 measured", "4 (4 measured", "confirmed: 4 killed", "1 affirms")
	files := readTree(folder)
	start := must(c.Net.ParseHourlyCount(unbundle(files["range.bundle"])[0])).LedgerTime
	if age := c.at.Sub(start); age > 5*24*time.Hour {
		t.Errorf("the range is %s long", age)
	}
	contains(t, briefingText(folder), "Earlier rounds of answers, which this page omits with their replies: 4",
		"have lost their sources: 1.", "about the other party, Southern side, is open too", "Whose gun was it?",
		"Sanctions.")

	for name, want := range map[string]string{"earlier/": "a government's answer", "others": "the ledger counts"} {
		contains(t, c.verifyCase(t, 1, forge(t, folder, func(files tree) {
			maps.DeleteFunc(files, func(file string, _ []byte) bool { return strings.HasPrefix(file, name) })
		})), want)
	}
	log := provenLog(t, node)
	contains(t, c.verifyCase(t, 1, forge(t, folder, func(files tree) {
		addEarlier(files, log[slices.IndexFunc(log, func(p offline.Proven) bool { return isHarm(p.Entry) })])
	})), "nothing in the folder names it")
	longer := forge(t, folder, func(files tree) {
		beginRangeAt(files, log, 0)
		maps.DeleteFunc(files, func(file string, _ []byte) bool { return strings.HasPrefix(file, "earlier/") })
	})
	c.verifyCase(t, 0, longer)
	if a, b := briefingText(folder), briefingText(longer); a != b {
		t.Errorf("a longer range changes the briefing: %s", firstDifference(a, b))
	}

	// A node lists at most 100,000 entries at once, and one government's answers can cause more.
	unlisted := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/v1/complete" {
			http.NotFound(w, r)
			return
		}
		c.server.Handler().ServeHTTP(w, r)
	}))
	defer unlisted.Close()
	again := t.TempDir() + "/case"
	exits(t, 0, "consultation", "export", id.String(), "--out", again, "--from", unlisted.URL)
	if !maps.EqualFunc(files, readTree(again), slices.Equal) {
		t.Error("the export differs without the node's list")
	}
}

// openLedger serves the members' ledger of a court that is open, as an operator's listener does.
func (c *court) openLedger() (url string) {
	db := must(kv.Open(vfs.NewMem(), "index"))
	c.Cleanup(func() { db.Close() })
	srv := must(api.New(api.Config{
		Net: c.Net.Ledger(), Ledger: c.ledger, Founding: c.Founding(), DB: db, Gatherer: prometheus.NewRegistry(),
		Network: func() view.Network { return view.Network{} }, Log: slog.New(slog.DiscardHandler), PerSecond: 1 << 20,
	}))
	must(0, srv.Index.CatchUp(c.Context()))
	s := httptest.NewServer(srv.Handler())
	c.Cleanup(s.Close)
	return s.URL
}

// A ledger with seals gives selected verdicts and records instead of a long range. Would catch such a folder that calls
// its harm confirmed, differs in anything else, or verifies without a verdict.
func TestCaseFolderWithoutTheWholeRange(t *testing.T) {
	c := eventfulCase(t, treaty.PublishFindings)
	c.later(time.Hour)
	id, _ := c.standing("A")
	whole, folder := c.exportCase("A"), t.TempDir()+"/case"
	said := exits(t, 0, "consultation", "export", id.String(), "--out", folder, "--from", c.openLedger())
	contains(t, said, "; harm unproven", "say up to 2 killed")
	for line := range strings.Lines(c.verifyCase(t, 0, whole)) {
		if strings.Contains(line, "breaches ") || strings.Contains(line, "mandate") {
			contains(t, said, line)
		}
	}
	contains(t, briefingText(folder), "Harm is unproven", "It was thunder.", "The fragments show it.")
	lacks(t, briefingText(folder), " confirmed", "No harm reported")
	contains(t, c.verifyCase(t, 1, forge(t, folder, func(files tree) {
		files["verdicts.bundle"] = bundle(unbundle(files["verdicts.bundle"])[1:])
	})), "not those that the ledger counts")
}

// Would catch an exporter who makes the harm unproven by selecting entries, although the whole range is short.
func TestCaseFolderNeedsAShortRangeWhole(t *testing.T) {
	c := newCourt(t, treatytest.NewWith(4, treatytest.ConsultingNewest))
	c.later(2 * time.Hour)
	c.judge(treaty.Breach, "A", treaty.Hash{})
	id, _ := c.standing("A")
	node, folder := c.open(), t.TempDir()+"/case"
	exits(t, 0, "consultation", "export", id.String(), "--out", folder, "--from", node)
	log := provenLog(t, node)
	late := forge(t, folder, func(files tree) { beginRangeAt(files, log, lastCount(log)) })
	contains(t, c.verifyCase(t, 1, late), "must begin by")
}

// Would catch a briefing that invites an answer after a successor has taken over, and a signature on such a folder.
func TestReplacedConsultationIsNotAnswered(t *testing.T) {
	c := newCourt(t, treatytest.NewWith(4, newestFindings))
	next := treatytest.NextOf(c.Fixture, treatytest.Founded.Add(10*24*time.Hour), c.Net.Nations(), nil).Net
	c.later(time.Hour)
	for _, k := range c.Net.Nations() {
		c.say(k, &treaty.Support{Accord: next.Digest, From: next.Accord.Founded})
	}
	c.later(25 * time.Hour) // the successor's entry precedes the range
	c.judge(treaty.Breach, "A", treaty.Hash{})
	folder := c.exportCase("A")
	synctest.Test(t, func(t *testing.T) {
		c := *c
		c.T = t
		c.verifyCase(t, 0, folder)
		contains(t, briefingText(folder), "An answer counts only until then", "How to answer")
		contains(t, c.signAnswer(0, folder), "WARNING: accord "+next.Digest.Short()+" replaces")
		time.Sleep(time.Until(next.Accord.Founded.Std()))
		contains(t, c.signAnswer(2, folder), "nothing was signed", next.Digest.Short()+" replaced", "consultation list")
		c.verifyCase(t, 0, folder)
		contains(t, briefingText(folder), "Do not answer this consultation")
		lacks(t, briefingText(folder), "How to answer", "Answers are due")
	})

	// Only a link names this successor, as after a handover by the governments.
	x, old := newChangeover(t, 0), t.TempDir()+"/case"
	exits(t, 0, "consultation", "export", x.first.String(), "--out", old, "--from", x.url)
	contains(t, x.old.signAnswer(2, old), x.next.Net.Digest.Short()+" replaced")
}

// Would catch a continued consultation that lacks both parties' figures, or passes them off as complete, while the
// previous accord's checkpoint is still from before the change.
func TestContinuedConsultationBeforeTheOldCheckpoint(t *testing.T) {
	x, folder := newChangeover(t, treatytest.Founded.Add(2*time.Hour)), t.TempDir()+"/case"
	said := exits(t, 0, "consultation", "export", x.continued.String(), "--out", folder, "--from", x.url)
	contains(t, strings.Join(strings.Fields(said), " "), "breaches by A 1 (", "breaches by B 1 (", "; harm unproven")
	contains(t, briefingText(folder), "known only up to 1999-12-31 02:00 UTC", "Ask for a new export")
}

// Would catch a signature on a continued consultation in the format of release 1.4.0, whose exporter has dropped both
// parties' figures by choosing an early checkpoint of the previous accord.
func TestContinuedSelectionNeedsBothParties(t *testing.T) {
	x := newChangeover(t, treatytest.Founded.Add(2*time.Hour))
	selection := func(c *court, node string, id treaty.Hash) *offline.Dossier {
		folder := t.TempDir() + "/case"
		exits(t, 0, "consultation", "export", id.String(), "--out", folder, "--from", node)
		return must(casefolder.Read(c.forgeSelection(node, folder, isHarm), new(offline.Lineage))).Dossier
	}
	d, folder := selection(x.next, x.url, x.continued), t.TempDir()+"/case"
	d.Before = selection(x.old, x.url+"/accords/"+x.old.Net.Digest.String(), x.first)
	must(0, casefolder.Write(t.Context(), folder, d, nil))
	contains(t, x.next.verifyCase(t, 0, folder), "the trigger's verdicts only")
	contains(t, x.next.signAnswer(2, folder), "lacks both parties' verdicts")
}
