package cli_test

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"testing"
	"time"

	"golang.org/x/mod/sumdb/tlog"

	"truceline/cli/internal/client"
	"truceline/internal/postquantum"
	"truceline/internal/postquantum/pqtest"
	"truceline/publish/exportdir"
	"truceline/publish/inquiryfolder"
	"truceline/publish/offline"
	"truceline/publish/view"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// killed returns a first-hand report of deaths.
func killed(n uint32, about treaty.Hash) *treaty.Remark {
	return (&treaty.Harm{Numbers: treaty.HarmNumbers{Killed: &n}, Source: "own-medics"}).Remark(about)
}

func (c *court) sayByTwo(body treaty.Body) {
	c.say("AUT", body)
	c.say("BEL", body)
}

// eventfulCase builds a ledger whose consultation about A has a file of every kind: answers, harm, replies, a withdrawn
// and an overturned breach, an inquiry, and a consultation about B.
func eventfulCase(t *testing.T, publish treaty.Publish) *court {
	c := newCourt(t, withInquiries(func(a *treaty.Accord) {
		treatytest.Consulting(a)
		pqtest.AddKeys(a)
		a.Policy.Publish = publish
	}))
	c.later(time.Hour)
	c.sayByTwo(&treaty.Request{Party: "B", Text: "Guns are moving."}) // this precedes the range
	c.later(25 * time.Hour)
	incident, _ := c.judge(treaty.Breach, "A", treaty.Hash{})
	_, first := c.lastVerdict()
	id, _ := c.standing("A")
	c.sayByTwo(killed(7, incident))
	c.later(70 * time.Minute)
	c.sayByTwo(killed(2, incident))
	c.sayByTwo(&treaty.Reply{About: id, Party: "A", Text: "It was thunder."})
	c.answer("AUT", treaty.Answer{Consultation: id, Stance: treaty.StanceAffirm})
	c.later(20 * time.Minute)
	c.judge(treaty.Breach, "A", treaty.Hash{})
	second, verdict := c.lastVerdict()
	c.later(20 * time.Minute)
	c.judge(treaty.Breach, "A", treaty.Hash{})
	c.blameB(c.Net.VerdictEntry(first))
	for _, k := range c.Net.Nations()[:3] {
		c.say(k, &treaty.Remark{About: second, Text: "It was a quarry.", Withdraws: verdict})
	}
	c.answer("BEL", treaty.Answer{Consultation: id, Stance: treaty.StanceReject})
	return c
}

// A changeover is a consultation that continues under a successor, and a machine that serves both accords.
type changeover struct {
	old, next              *court
	first, continued       treaty.Hash // the consultations
	oldVerdict, newVerdict treaty.Hash
	url                    string
}

// newChangeover builds a changeover. `signed` is the time of the old accord's checkpoint, or 0 for a late one.
func newChangeover(t *testing.T, signed treaty.Time) *changeover {
	x := &changeover{old: newCourt(t, treatytest.NewWith(4, treatytest.ConsultingNewest))}
	x.old.signed = signed
	x.old.judge(treaty.Breach, "A", treaty.Hash{})
	x.first, _ = x.old.standing("A")
	x.oldVerdict, _ = x.old.lastVerdict()
	x.next = newCourt(t, treatytest.Next(x.old.Fixture, 4, nil))
	x.next.at = x.next.Net.Accord.Founded
	x.next.later(10 * time.Minute)
	x.next.sayByTwo(&treaty.Request{
		Party: "A", Text: view.ContinueRequest(&view.Consultation{ID: x.first, State: treaty.ConsultationOpen}),
	})
	x.continued, _ = x.next.standing("A")
	x.next.judge(treaty.Breach, "B", treaty.Hash{})
	x.newVerdict, _ = x.next.lastVerdict()

	proxy := func(c *court) http.Handler { return httputil.NewSingleHostReverseProxy(must(url.Parse(c.open()))) }
	machine, below, earlier := http.NewServeMux(), "/accords/"+x.old.Net.Digest.String(), proxy(x.old)
	machine.Handle("/", proxy(x.next))
	machine.Handle(below+"/", http.StripPrefix(below, earlier))
	link := x.old.LinkTo(x.next.Fixture)
	for path, b := range map[string][]byte{"entry": link.Entry, "proof": link.Proof} {
		machine.HandleFunc(below+"/v1/successor/"+path, func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(b) })
	}
	for _, path := range []string{"/v1/consultations/" + x.first.String(), "/v1/verdicts/" + x.oldVerdict.String() + "/entry"} {
		machine.HandleFunc(path, func(w http.ResponseWriter, r *http.Request) { // as package accordmux does
			w.Header().Set("Content-Location", below+path)
			earlier.ServeHTTP(w, r)
		})
	}
	server := httptest.NewServer(machine)
	t.Cleanup(server.Close)
	x.url = server.URL
	return x
}

// writeInquiry writes the folder of the only inquiry in a court's ledger, as inquiry export does at an operator's
// listener.
func (c *court) writeInquiry(node, dir string) {
	checkpoint, files := download(node+"/checkpoint"), exportdir.Files{inquiryfolder.Founding: c.Founding()}
	tree := must(postquantum.PeekTree(checkpoint))
	entries := must(client.New(node)).Entries(tlog.Tree(tree))
	for i := range tree.N {
		entry := must(entries.Entry(c.Context(), i))
		v, _ := c.Net.ParseVerdict(entry)
		r, _ := c.Net.ParseRecord(entry)
		if treaty.IsInquiry(entry) || v != nil && v.Basis == treaty.BasisInquiry ||
			r != nil && (r.InquiryExhibit != nil || r.Determination != nil) {
			proof := treaty.FormatProof(uint64(i), must(entries.Prove(c.Context(), i)), checkpoint)
			inquiryfolder.AddEntry(files, uint64(i), entry, proof)
		}
		if r != nil && r.InquiryExhibit != nil {
			put(c.T, filepath.Join(dir, inquiryfolder.Files, inquiryfolder.FileName(r.InquiryExhibit)), []byte(r.Nation))
		}
	}
	must(0, files.Write(c.Context(), dir, 0o644))
}

// An export is an honest export of some kind, in a folder of its own.
type export struct {
	kind, dir string
	// subjects are the arguments of verify, relative to dir. "." makes the whole folder the export.
	subjects []string
	trust    []string         // the arguments that name the accord
	log      []offline.Proven // of a consultation: every entry under its checkpoint
}

// exportsOfEveryKind makes new exports, and copies some that releases have stored.
func exportsOfEveryKind(t *testing.T) (all []export) {
	add := func(kind string, trust []string, subjects ...string) (dir string) {
		all = append(all, export{kind, filepath.Join(t.TempDir(), "export"), subjects, trust, nil})
		must(0, os.Mkdir(all[len(all)-1].dir, 0o755))
		return all[len(all)-1].dir
	}
	byFingerprint := func(net *treaty.Network) []string { return []string{"--fingerprint", net.Digest.String()} }
	for _, publish := range []treaty.Publish{treaty.PublishEverything, treaty.PublishFindings} {
		c := eventfulCase(t, publish)
		id, _ := c.standing("A")
		verdict, _ := c.lastVerdict()
		node, trust := c.open(), []string{save(t, "founding.cbor", c.Founding())}
		if publish == treaty.PublishFindings {
			trust = byFingerprint(c.Net)
		} else {
			c.writeInquiry(node, add("inquiry", trust, "."))
		}
		c.cosign(node)
		exits(t, 0, "consultation", "export", id.String(), "--from", node, "--out", add("consultation", trust, "."))
		all[len(all)-1].log = provenLog(t, node)
		exits(t, 0, "verdict", "export", verdict.String(), "--from", node, "--dir", add("verdict's folder", trust, "."))
		exits(t, 0, "verdict", "export", verdict.String(), "--from", node,
			"--out", add("packed verdict", trust, "verdict.txt")+"/verdict.txt")
		exits(t, 0, "ledger", "save", node, "--fingerprint", c.Net.Digest.String(), "--out", add("ledger", trust, "."))
	}

	x := newChangeover(t, 0)
	exits(t, 0, "consultation", "export", x.continued.String(), "--from", x.url,
		"--out", add("continued consultation", byFingerprint(x.old.Net), "."))

	p := treatytest.NewProven(4)
	records := p.Coverage(map[treaty.Nation]uint8{"AUT": 23, "BEL": 22, "CZE": 22})
	checkpoint, paths := p.Ledger(records)
	day := treaty.CoverageRecords{Day: treatytest.CoverageDay.Date(), Exercise: true, Checkpoint: string(checkpoint)}
	for i, e := range records {
		day.Records = append(day.Records, view.NewProvenRecord(uint64(i), e, paths[i]))
	}
	node := liar(t, p, map[string]any{"/v1/coverage/" + day.Day + "/records": json.RawMessage(must(json.Marshal(day)))})
	exits(t, 0, "coverage", "export", day.Day, "--from", node,
		"--out", add("coverage", byFingerprint(p.Net), "day.coverage")+"/day.coverage")

	accusation := twoHeads(t, p.Fixture, "BEL", "BEL").Raw()
	proof, _ := p.Prove(accusation, p.Net.Q)
	dir := add("misbehaviour", []string{save(t, "founding.cbor", p.Founding())}, "x.misbehaviour", "x.tlog-proof")
	put(t, dir+"/x.misbehaviour", accusation)
	put(t, dir+"/x.tlog-proof", proof)

	const released = "../.ci/released/"
	founding := func(name string) []string { return []string{filepath.Join(released, name, "../founding.cbor")} }
	for _, name := range []string{
		"9ea71c18/files/joined/consultation", "c5d2939a/files/rules-2/consultation", "c5d2939a/files/audited/inquiry",
		"8cb2ca33/files/rules-4/consultation-unsourced", "8cb2ca33/files/successor/consultation",
		"b237410b/files/network/consultation",
	} {
		must(0, os.CopyFS(add("stored "+name, founding(name), "."), os.DirFS(released+name)))
	}
	const recording = "a9157af9/files/inquired/air-radar-43.evidence"
	put(t, add("recording", founding(recording), "x.evidence")+"/x.evidence", must(os.ReadFile(released+recording)))
	return all
}
