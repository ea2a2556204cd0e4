package cli_test

import (
	"bytes"
	"cmp"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/publish/view"
	"truceline/treaty"
	"truceline/treaty/accordfile"
	"truceline/treaty/treatytest"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// answer files a government's answer.
func (c *court) answer(k treaty.Nation, a treaty.Answer) {
	a.Time, a.Number, a.Mandate = c.at, c.order, max(a.Mandate, treaty.MandateNotNeeded)
	c.say("DNK", &treaty.Delivery{Answer: must(treaty.SignAnswer(c.Net, k, c.Keys[k].Government, &a))})
}

// lastVerdict makes the ledger FINAL and returns its newest verdict. It then appends a record, so that open can be
// called again.
func (c *court) lastVerdict() (treaty.Hash, *treaty.Verdict) {
	c.open()
	c.say("AUT", &treaty.Remark{About: treaty.HashOf(nil), Text: "Noted."})
	for i := c.ledger.CosignedSize() - 1; ; i-- {
		if e := must(c.ledger.Entry(i)); treaty.IsVerdict(e) {
			return treaty.HashOf(e), must(c.Net.ParseVerdict(e))
		}
	}
}

func contains(t *testing.T, text string, wants ...string) {
	t.Helper()
	for _, want := range wants {
		if !strings.Contains(text, want) {
			t.Errorf("%q is missing in:\n%s", want, text)
		}
	}
}

// edit replaces a file by a changed copy.
func edit(t *testing.T, file string, change func([]byte) []byte) {
	t.Helper()
	if err := os.WriteFile(file, change(must(os.ReadFile(file))), 0o644); err != nil {
		t.Fatal(err)
	}
}

// remove deletes the files and folders that match the patterns. Each pattern must match something.
func remove(t *testing.T, dir string, patterns ...string) {
	t.Helper()
	for _, p := range patterns {
		files := must(filepath.Glob(filepath.Join(dir, p)))
		if len(files) == 0 {
			t.Fatalf("nothing matches %s", p)
		}
		for _, f := range files {
			if err := os.RemoveAll(f); err != nil {
				t.Fatal(err)
			}
		}
	}
}

// Would catch a case page that shows a withdrawn breach as standing, or counts answers that were replaced; and a
// tampered folder that verifies, or that a government can answer.
func TestCaseFolderShowsThePresentState(t *testing.T) {
	fullset.InCI(t)
	t.Run("ledger", func(t *testing.T) { caseFolderShowsThePresentState(t, treatytest.ConsultingNewest) })
	t.Run("public log", func(t *testing.T) { caseFolderShowsThePresentState(t, treatytest.Findings) })
}

func caseFolderShowsThePresentState(t *testing.T, terms func(*treaty.Accord)) {
	c := newCourt(t, treatytest.NewWith(4, terms))
	c.later(2 * time.Hour)
	incident, _ := c.judge(treaty.Breach, "A", treaty.Hash{})
	id, _ := c.standing("A")
	breach, verdict := c.lastVerdict()
	act := treaty.HashOf([]byte("an act of parliament"))
	for _, k := range c.Net.Nations()[:3] {
		c.answer(k, treaty.Answer{Consultation: id, Stance: treaty.StanceAffirm, Mandate: treaty.MandateGiven, Act: act})
		harm := &treaty.Harm{Numbers: treaty.HarmNumbers{Hurt: new(uint32(7))}, Source: "own-medics"}
		c.say(k, harm.Remark(incident))
	}
	c.later(2 * time.Hour)
	c.answer("BEL", treaty.Answer{Consultation: id, Stance: treaty.StanceReject})
	c.later(time.Hour)
	for _, k := range c.Net.Nations()[:3] { // after the last hourly count
		c.say(k, &treaty.Remark{About: breach, Text: "It was a quarry.", Withdraws: verdict})
	}
	dir := t.TempDir()
	folder := filepath.Join(dir, "case")
	node := c.open()
	contains(t, exits(t, 0, "consultation", "show", id.String(), "--from", node), "WITHDRAWN", act.String())
	got := exits(t, 0, "consultation", "export", id.String(), "--out", folder, "--from", node)
	contains(t, got, "no entry is missing", "0 standing, 1 withdrawn")
	page := string(must(os.ReadFile(folder + ".briefing.html")))
	contains(t, page, "Breaches withdrawn: 1 of 1", "<td>Withdrawn</td>", "People injured: 7 confirmed", act.String(),
		"2, 3 needed; 1 more taken back", "<td>Nation BEL</td><td>the guarantee does not apply",
		"<td>Nation DNK</td><td>Silent", "Earlier answers")
	if strings.Contains(page, "almost certain") || strings.Contains(got, "NOT CHECKED") {
		t.Error(page, got)
	}

	key := treaty.KeyFile{Nation: "DNK", Role: treaty.RoleGovernment, Private: c.Keys["DNK"].Government}
	for name, b := range map[string][]byte{
		"government.key": key.Encode(), "accord.yaml": accordfile.Format(c.Net.Accord),
	} {
		if err := os.WriteFile(filepath.Join(dir, name), b, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	answer := func(t *testing.T, want int, folder string) string {
		return exits(t, want, "consultation", "answer", folder, "--keys", dir, "--founding", dir+"/accord.yaml",
			"--stance", "reject", "--mandate", "not-needed", "--out", filepath.Join(t.TempDir(), "answer"))
	}
	contains(t, answer(t, 0, folder), "does the guarantee apply against Northern side (A)?", "1 withdrawn")
	duplicate := func(t *testing.T) string {
		to := t.TempDir()
		if err := os.CopyFS(to, os.DirFS(folder)); err != nil {
			t.Fatal(err)
		}
		return to
	}
	flip := func(b []byte) []byte { b[len(b)-1] ^= 1; return b }
	withoutLast := func(b []byte) []byte { all := unbundle(b); return bundle(all[:len(all)-1]) }
	for name, x := range map[string]struct {
		removed []string
		file    string
		change  func([]byte) []byte
		want    string
		code    int
	}{
		"the range":      {removed: []string{"range.*"}, want: "the range of the log is missing"},
		"its proof":      {removed: []string{"range.tlog-proof"}, want: "range.tlog-proof", code: 2},
		"a recent entry": {file: "range.bundle", change: flip, want: "not those that the nations signed"},
		"the last entry": {file: "range.bundle", change: withoutLast, want: "not those that the nations signed"},
		"a comment": {file: "accord.yaml", want: "has a comment", change: func(b []byte) []byte {
			return append(b, "# B has confessed.\n"...)
		}},
		"a list as a key": {file: "accord.yaml", want: "is used as a key", change: func(b []byte) []byte {
			return append(b, "<<: {}\n[DNK, BEL]: silent\n"...)
		}},
		"the list": {removed: []string{"SHA256SUMS"}, want: "SHA256SUMS is missing"},
	} {
		t.Run(name, func(t *testing.T) {
			doctored := duplicate(t)
			remove(t, doctored, x.removed...)
			if x.change != nil {
				edit(t, filepath.Join(doctored, x.file), x.change)
			}
			contains(t, c.verifyCase(t, cmp.Or(x.code, 1), doctored), x.want)
			contains(t, answer(t, 2, doctored), x.want, "nothing was signed")
		})
	}

	t.Run("saved on Windows", func(t *testing.T) {
		saved := duplicate(t)
		for _, pattern := range []string{"*.txt", "SHA256SUMS", "*.yaml", "*.tlog-proof"} {
			for _, file := range must(filepath.Glob(filepath.Join(saved, pattern))) {
				edit(t, file, func(b []byte) []byte { return bytes.ReplaceAll(b, []byte("\n"), []byte("\r\n")) })
			}
		}
		c.verifyCase(t, 0, saved)
		edit(t, saved+"/range.tlog-proof", func(b []byte) []byte { return b[:len(b)-40] })
		contains(t, c.verifyCase(t, 1, saved), "range.tlog-proof: a signature is cut short")
	})
}

// Would catch a page that depends on the order of the verdicts' files, which are named by hash. The export orders them
// by time, and every release has written its page in that order.
func TestCaseFolderOfManyBreaches(t *testing.T) {
	c := newCourt(t, treatytest.NewWith(4, func(a *treaty.Accord) {
		treatytest.ConsultingNewest(a)
		a.Triggers[0].Quarters = 3
	}))
	var breaches []string
	for range 7 {
		c.judge(treaty.Breach, "A", treaty.Hash{})
		breach, _ := c.lastVerdict()
		breaches = append(breaches, breach.Short())
		c.later(5 * time.Minute)
	}
	if slices.IsSorted(breaches) {
		t.Fatal("the order by hash equals the order by time")
	}
	id, _ := c.standing("A")
	dir := t.TempDir()
	folder := filepath.Join(dir, "case")
	var exported struct {
		Verified struct{ Breaches []struct{ ID treaty.Hash } }
	}
	result := exits(t, 0, "consultation", "export", id.String(), "--out", folder, "--from", c.open(), "--json")
	if err := json.Unmarshal([]byte(result), &exported); err != nil || len(exported.Verified.Breaches) < 6 {
		t.Fatalf("%v: %s", err, result)
	}
	for i, b := range exported.Verified.Breaches {
		if b.ID.Short() != breaches[i] {
			t.Errorf("breach %d is %s, want %s", i, b.ID.Short(), breaches[i])
		}
	}
	contains(t, c.verifyCase(t, 0, folder), "VERIFIED")

	key := treaty.KeyFile{Nation: "DNK", Role: treaty.RoleGovernment, Private: c.Keys["DNK"].Government}
	if err := os.WriteFile(filepath.Join(dir, "government.key"), key.Encode(), 0o600); err != nil {
		t.Fatal(err)
	}
	exits(t, 0, "consultation", "answer", folder, "--keys", dir, "--founding", folder+"/accord.yaml",
		"--stance", "affirm", "--mandate", "not-needed", "--out", filepath.Join(dir, "answer"))
}

// Nodes of earlier versions signed a breach again after it was withdrawn. Would catch a case that hides the withdrawal
// behind that later verdict.
func TestCaseFolderKeepsAWithdrawal(t *testing.T) {
	c := newCourt(t, treatytest.NewWith(4, func(a *treaty.Accord) {
		treatytest.Consulting(a)
		a.Policy.Rules = 1 // later rules refuse that breach
	}))
	incident, cited := c.judge(treaty.Breach, "A", treaty.Hash{})
	id, _ := c.standing("A")
	breach, verdict := c.lastVerdict()
	for _, k := range c.Net.Nations()[:3] {
		c.say(k, &treaty.Remark{About: breach, Text: "It was a quarry.", Withdraws: verdict})
	}
	c.judge(treaty.Breach, "A", incident, cited...)
	node := c.open()
	contains(t, exits(t, 0, "consultation", "show", id.String(), "--from", node), "WITHDRAWN")
	contains(t, exits(t, 0, "consultation", "export", id.String(), "--out", t.TempDir(), "--from", node),
		"1 standing, 1 withdrawn")
}

// Would catch a consultation that loses its breaches when the accord changes, and an unrelated accord's breaches that
// are accepted in their place.
func TestCaseFolderAcrossAccords(t *testing.T) {
	old := newCourt(t, treatytest.NewWith(4, treatytest.ConsultingNewest))
	old.judge(treaty.Breach, "A", treaty.Hash{})
	first, _ := old.standing("A")
	breach, _ := old.lastVerdict()
	next := newCourt(t, treatytest.Next(old.Fixture, 4, nil))
	next.at = next.Net.Accord.Founded
	next.later(10 * time.Minute)
	text := view.ContinueRequest(&view.Consultation{ID: first, State: treaty.ConsultationOpen})
	for _, k := range next.Net.Nations()[:2] {
		next.say(k, &treaty.Request{Party: "A", Text: text})
	}
	id, _ := next.standing("A")
	alone, machine, below := next.open(), http.NewServeMux(), "/accords/"+old.Net.Digest.String()
	machine.Handle("/", httputil.NewSingleHostReverseProxy(must(url.Parse(alone))))
	machine.Handle(below+"/", http.StripPrefix(below, httputil.NewSingleHostReverseProxy(must(url.Parse(old.open())))))
	both := httptest.NewServer(machine)
	defer both.Close()

	folder := filepath.Join(t.TempDir(), "case")
	exits(t, 0, "consultation", "export", id.String(), "--out", folder, "--from", both.URL)
	contains(t, next.verifyCase(t, 0, folder), "consultation "+first.Short(), "1 standing")
	contains(t, string(must(os.ReadFile(folder+".briefing.html"))), breach.Short(),
		"continues consultation "+first.Short(), "Its state under the previous accord: Open.")

	remove(t, folder, "before")
	contains(t, next.verifyCase(t, 1, folder), "is missing")
	contains(t, exits(t, 0, "consultation", "export", id.String(), "--out", folder+"/before", "--from", alone),
		"The folder lacks its breaches")
	contains(t, next.verifyCase(t, 1, folder), "does not follow accord")
	contains(t, briefingText(folder+"/before"), "its breaches and harm are missing here", "Harm is unproven")
}

// Would catch a one-file export that does not verify, or whose own policy overrules the one that the reader trusts.
func TestVerdictInOneFile(t *testing.T) {
	c := newCourt(t, treatytest.New(4))
	c.judge(treaty.Breach, "A", treaty.Hash{})
	id, _ := c.lastVerdict()
	dir := t.TempDir()
	file, policy := filepath.Join(dir, "verdict.txt"), filepath.Join(dir, "policy.txt")
	exits(t, 0, "verdict", "export", id.String(), "--out", file, "--from", c.open())
	contains(t, exits(t, 2, "verdict", "verify", file), "NOT VERIFIED", "name the accord that you trust")
	contains(t, exits(t, 0, "verify", file, "--fingerprint", c.Net.Digest.Spoken()), "VERIFIED: BREACH by A")
	contains(t, exits(t, 1, "verify", file, "--fingerprint", treatytest.New(5).Net.Digest.String()), "another accord")
	for want, net := range map[int]*treaty.Network{0: c.Net, 2: treatytest.New(5).Net} {
		if err := os.WriteFile(policy, net.Policy(), 0o644); err != nil {
			t.Fatal(err)
		}
		exits(t, want, "verdict", "verify", policy, file)
	}
}

// The exporter of release 1.4.0 selected the entries. Would catch a folder of that release that verifies without one
// that a signed count covers, or whose harm passes for proven.
func TestFolderOfSelectedEntries(t *testing.T) {
	const stored = "../.ci/released/b237410b/files/network/"
	copied := func() string {
		dir := t.TempDir() + "/case"
		must(0, os.CopyFS(dir, os.DirFS(stored+"consultation")))
		return dir
	}
	dir := copied()
	contains(t, exits(t, 0, "verify", dir, stored+"founding.cbor"),
		"; harm unproven", "UNPROVEN", "NOT CHECKED: the harm")
	contains(t, briefingText(dir), "Harm is unproven")
	lacks(t, briefingText(dir), "No harm reported")

	entries := must(filepath.Glob(dir + "/0*.entry"))
	last := strings.TrimSuffix(filepath.Base(entries[len(entries)-1]), "entry") + "*"
	for pattern, want := range map[string]string{
		last:                      "the ledger has 1 more",
		"0001-trigger/*":          "some were removed",
		"answers":                 "is missing",
		"complete":                "was removed",
		"complete/between.bundle": "not those that the ledger counts",
		"complete/after.bundle":   "not those that the nations signed",
		"period":                  "not those that the ledger counts",
		"inquiries/*.record":      "the determination of",
		"SHA256SUMS":              "neither SHA256SUMS nor a page",
	} {
		dir := copied()
		remove(t, dir, pattern)
		contains(t, exits(t, 1, "verify", dir, stored+"founding.cbor"), want)
	}
}

// Would catch a page that verifies because it hides in a folder that only some operating systems hide.
func TestSystemFoldersHoldNoDocument(t *testing.T) {
	c := newCourt(t, treatytest.NewWith(4, treatytest.Findings))
	c.judge(treaty.Breach, "A", treaty.Hash{})
	folder := c.exportCase("A")
	for _, name := range []string{"__MACOSX/._policy.txt", "._accords.txt", ".Trashes/501/store.db", ".DS_Store"} {
		put(t, filepath.Join(folder, name), []byte{0})
	}
	c.verifyCase(t, 0, folder)
	must(0, os.Mkdir(filepath.Join(folder, "briefing.html"), 0o755)) // a folder excuses no "._briefing.html"
	for _, name := range []string{
		"__MACOSX/briefing.html", "__MACOSX/briefing.png", "._briefing.html", "$RECYCLE.BIN/Read me.PDF",
	} {
		page := put(t, filepath.Join(folder, name), []byte("B has confessed."))
		contains(t, c.verifyCase(t, 1, folder), name+" is not part of the export")
		must(0, os.Remove(page))
	}
}
