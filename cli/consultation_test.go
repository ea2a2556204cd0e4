package cli_test

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"filippo.io/torchwood"
	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/mod/sumdb/tlog"

	"truceline/cli"
	"truceline/consensus/ledger"
	"truceline/consensus/tally"
	"truceline/internal/kv"
	"truceline/publish/api"
	"truceline/publish/view"
	"truceline/treaty"
	"truceline/treaty/accordfile"
	"truceline/treaty/treatytest"
)

// counting adapts the tally's state to the interface that the ledger expects.
type counting struct{ *tally.State }

func (m counting) Apply(r *treaty.Record) (bool, [][]byte) {
	res := m.State.Apply(r)
	return res.Taken, res.Derived
}
func (m counting) Clone() ledger.Machine { return counting{m.State.Clone()} }

// court is a test network: a real ledger of four nations, served by the real public API.
type court struct {
	*testing.T
	*treatytest.Fixture
	db     kv.DB
	ledger *ledger.Ledger
	at     treaty.Time
	seq    map[treaty.Nation]uint64
	last   map[treaty.Nation]treaty.Hash
	order  uint64
	height uint64
	signed treaty.Time // the time of the cosignatures, if it matters

	config api.Config  // open uses only its field Later
	server *api.Server // the server from the last call of open
}

func newCourt(t *testing.T, f *treatytest.Fixture) *court {
	t.Helper()
	c := &court{
		T: t, Fixture: f, at: treatytest.Founded.Add(time.Hour), seq: map[treaty.Nation]uint64{},
		last: map[treaty.Nation]treaty.Hash{}, order: 1,
	}
	var err error
	if c.db, err = kv.Open(vfs.NewMem(), "db"); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.db.Close() })
	if c.ledger, err = ledger.Open(ledger.Config{
		DB: c.db, Net: f.Net, Log: slog.New(slog.DiscardHandler),
		New:  func() ledger.Machine { return counting{tally.New(f.Net)} },
		Load: func(b []byte) (ledger.Machine, error) { s, err := tally.Decode(f.Net, b); return counting{s}, err },
	}); err != nil {
		t.Fatal(err)
	}
	return c
}

func (c *court) say(k treaty.Nation, body treaty.Body) treaty.Hash {
	c.Helper()
	c.seq[k]++
	r, err := c.Signers[k].SignRecord(c.seq[k], c.at, body)
	if err != nil {
		c.Fatal(err)
	}
	c.order++
	c.ledger.Apply(c.order, 1, []*treaty.Record{r})
	return r.ID
}

// seal has all nations seal a detection in the next window.
func (c *court) seal() (refs []treaty.Ref) {
	w := treaty.WindowOf(c.at, c.Net.Accord.Policy.Window()) + 1
	c.at = w.End(c.Net.Accord.Policy.Window())
	for _, k := range c.Net.Nations() {
		seal := &treaty.Seal{Window: w, Count: 1, Digest: treaty.HashOf(fmt.Appendf(nil, "%s %d", k, w)), Prev: c.last[k]}
		if c.Net.Accord.Policy.SealsHaveRoots() {
			seal.Root = treaty.HashOf([]byte("root"))
		}
		c.last[k] = c.say(k, seal)
		refs = append(refs, treaty.Ref{Seal: c.last[k]})
	}
	return refs
}

// judge has all nations seal evidence and attest the same finding on a new incident. The incident cites that evidence,
// and the evidence in before.
func (c *court) judge(
	finding treaty.Finding, party treaty.Party, amends treaty.Hash, before ...treaty.Ref,
) (incident treaty.Hash, refs []treaty.Ref) {
	c.Helper()
	refs = append(before, c.seal()...)
	at, cites := treaty.Position{LatE7: 480_150_000, LonE7: 379_000_000}, treaty.NewCites(refs)
	incident = c.say("AUT", &treaty.Incident{
		Time: c.at, Position: at, Class: treaty.ClassMortar, Cites: cites,
		Amends: amends,
	})
	a := treaty.Assessment{
		Finding: finding, Party: party, Class: treaty.ClassMortar, Time: c.at, Position: at,
		Covariance: treaty.Covariance{EE: 1e8, NN: 1e8},
		Likelihood: 987_654, Confidence: treaty.ConfidenceModerate, Control: treaty.PartyOdds{A: treaty.Certain},
		Contributors: c.Net.Nations(),
		Modalities:   []treaty.Modality{treaty.ModalityAcoustic}, Resilience: 1, Cites: cites, Method: "test",
	}
	if finding == treaty.Breach {
		a.Clause = "1.2"
	} else {
		a.Reasons = []treaty.Reason{treaty.ReasonNotFire}
	}
	for _, k := range c.Net.Nations() {
		c.say(k, &treaty.Attestation{Incident: incident, Assessment: a})
	}
	return incident, refs
}

// standing returns the id of the current consultation about a party.
func (c *court) standing(party treaty.Party) (opened treaty.Hash, ok bool) {
	c.ledger.With(func(live ledger.Machine, _ uint64) { opened, ok = live.(counting).Consultation(party) })
	return opened, ok
}

// later advances ledger time by d, with a record from every nation.
func (c *court) later(d time.Duration) {
	for step := 10 * time.Minute; d > 0; d -= step {
		c.at = c.at.Add(min(step, d))
		for _, k := range c.Net.Nations() {
			c.say(k, &treaty.Reply{About: treaty.HashOf(nil), Party: "B", Text: "Only to say what time it is."})
		}
	}
}

// open makes all entries FINAL, and serves the public API.
func (c *court) open() (url string) {
	c.Helper()
	if c.Net.IsPublicLog() {
		c.later(treaty.PublishEvery)
	}
	point := c.ledger.Frontier()
	c.height++
	cert := &treaty.Certificate{Height: c.height, Step: treaty.StepCommit, Checkpoint: point}
	vote := treaty.Vote{
		Height: c.height, Step: treaty.StepCommit, Checkpoint: point,
		Prepared: treaty.HashOf([]byte("prepared")),
	}
	for _, k := range c.Net.Nations()[:c.Net.Q] {
		raw, err := c.Signers[k].SignVote(vote)
		if err != nil {
			c.Fatal(err)
		}
		s, err := treaty.ParseSigned(raw, treaty.MaxVote)
		if err != nil {
			c.Fatal(err)
		}
		cert.Sigs = append(cert.Sigs, treaty.VoteSigOf(s, vote))
	}
	signed := cmp.Or(uint64(c.signed.Sub(0)/time.Second), 1_700_000_000)
	note := c.Note(c.Net.Ledger(), point, signed)
	for _, fill := range []func(kv.Batch) (*ledger.Staged, error){
		func(b kv.Batch) (*ledger.Staged, error) { return c.ledger.Stage(b, cert) },
		func(b kv.Batch) (*ledger.Staged, error) { return c.ledger.SetCosigned(b, point.Size, note) },
	} {
		b := c.db.NewBatch()
		staged, err := fill(b)
		if err == nil {
			err = b.Commit(kv.Sync)
		}
		if err != nil {
			c.Fatal(err)
		}
		staged.Done()
	}
	var shown api.Log = c.ledger
	if p := c.ledger.Public(); p != nil {
		due, err := p.Due()
		if err == nil {
			err = p.SetCosigned(c.Note(c.Net, due, signed))
		}
		if shown = p; err != nil {
			c.Fatal(err)
		}
	}
	srv, err := api.New(api.Config{
		Net: c.Net, Ledger: shown, Founding: c.Founding(), DB: c.db, Network: func() view.Network {
			return view.Network{}
		}, Gatherer: prometheus.NewRegistry(),
		Log: slog.New(slog.DiscardHandler), Later: c.config.Later, PerSecond: 1 << 20,
	})
	c.server = srv
	if err == nil {
		err = srv.Index.CatchUp(c.Context())
	}
	if err != nil {
		c.Fatal(err)
	}
	s := httptest.NewServer(srv.Handler())
	c.Cleanup(s.Close)
	return s.URL
}

// exits runs one command in this process, and checks its exit code. Tests that call it cannot be parallel, because
// urfave/cli writes to its global help flag.
func exits(t *testing.T, want int, args ...string) (out string) {
	t.Helper()
	var stdout, stderr bytes.Buffer
	if got := cli.Run(t.Context(), args, strings.NewReader(""), &stdout, &stderr); got != want {
		t.Fatalf("truceline %s: exit code %d, want %d\n%s%s", strings.Join(args, " "), got, want, &stdout, &stderr)
	}
	return stdout.String() + stderr.String()
}

// Would catch an answer whose number does not increase, or that the ledger rejects; and an export with a missing, extra
// or superseded breach.
func TestConsultation(t *testing.T) {
	c := newCourt(t, treatytest.NewWith(4, func(a *treaty.Accord) {
		treatytest.Consulting(a)
		a.Triggers = []treaty.Trigger{{
			ID: "pattern", Clauses: []treaty.ClauseID{"1"}, Quarters: 2,
			WithinNs: int64(2 * time.Hour),
		}}
	}))
	dir := t.TempDir()
	in := func(name string) string { return filepath.Join(dir, name) }
	write := func(name string, b []byte) string {
		t.Helper()
		if err := os.MkdirAll(filepath.Dir(in(name)), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(in(name), b, 0o600); err != nil {
			t.Fatal(err)
		}
		return in(name)
	}
	c.judge(treaty.Breach, "A", treaty.Hash{})
	wrong, cited := c.judge(treaty.Breach, "A", treaty.Hash{})
	c.judge(treaty.NoBreach, "", wrong, cited...)
	corrected := c.at
	c.judge(treaty.Breach, "B", treaty.Hash{})
	c.later(20 * time.Minute)
	c.judge(treaty.Breach, "A", treaty.Hash{})
	url := c.open()
	var page view.ConsultationList
	if err := json.Unmarshal([]byte(exits(t, 0, "consultation", "list", "--party", "A", "--json", "--from", url)), &page); err != nil || len(page.Consultations) != 1 {
		t.Fatalf("%v %+v", err, page)
	}
	id := page.Consultations[0].ID.String()

	accord := write("accord.yaml", accordfile.Format(c.Net.Accord))
	act := write("act.pdf", []byte("The parliament agrees."))
	exits(t, 0, "consultation", "export", id, "--out", in("question"), "--from", url)
	answer := func(k treaty.Nation, want int, out string, more ...string) string {
		return exits(t, want, append([]string{
			"consultation", "answer", in("question"), "--keys", in(string(k)), "--founding",
			accord, "--out", in(out),
		}, more...)...)
	}
	for i, k := range c.Net.Nations()[:3] {
		f := treaty.KeyFile{Nation: k, Role: treaty.RoleGovernment, Private: c.Keys[k].Government}
		if i == 0 {
			f.Role, f.Private = treaty.RoleSpare, c.Keys[k].Spare
		}
		write(string(k)+"/"+f.Role.String()+".key", f.Encode())
		answer(k, 0, string(k)+".answer", "--stance", "affirm", "--mandate", "given", "--until", "2199-01-31", "--act",
			act, "--measures", "We close the border.")
		raw, err := os.ReadFile(in(string(k) + ".answer"))
		if err != nil {
			t.Fatal(err)
		}
		c.say("DNK", &treaty.Delivery{Answer: raw})
	}
	answer("BEL", 0, "again", "--stance", "not-yet", "--mandate", "pending")
	answer("BEL", 0, "after", "--stance", "not-yet", "--mandate", "pending", "--after", "5000000000")
	var numbers [3]uint64
	for i, name := range []string{"BEL.answer", "again", "after"} {
		raw, err := os.ReadFile(in(name))
		if err != nil {
			t.Fatal(err)
		}
		a, nation, err := c.Net.OpenAnswer(raw)
		if err != nil || nation != "BEL" {
			t.Fatalf("%s: %v", nation, err)
		}
		numbers[i] = a.Number
	}
	if numbers[1] <= numbers[0] || numbers[2] != 5_000_000_001 {
		t.Errorf("numbers %v", numbers)
	}
	for want, flags := range map[string][]string{
		"is in the past": {"--stance", "affirm", "--mandate", "given", "--until", "2001-01-31"},
		"only a mandate": {"--stance", "affirm", "--mandate", "pending", "--until", "2199-01-31"},
		"maybe":          {"--stance", "maybe", "--mandate", "pending"},
		"give --mandate": {"--stance", "affirm"},
		"want a day":     {"--stance", "affirm", "--mandate", "given", "--until", "31.1.2199"},
		"truceline keys": {"--stance", "affirm", "--mandate", "pending", "--keys", in("nobody")},
	} {
		if got := answer("BEL", 2, "refused", flags...); !strings.Contains(got, want) {
			t.Errorf("%v: %s; want %q", flags, got, want)
		}
	}

	contains(t, exits(t, 2, "consultation", "answer", id, "--keys", in("BEL"), "--founding", accord, "--out", in("by id"),
		"--stance", "affirm", "--mandate", "not-needed"), "nothing was signed")

	url = c.open()
	if got := exits(t, 0, "consultation", "show", id[:12], "--from", url); !strings.Contains(got, "AFFIRMED") || !strings.Contains(got, "We close the border.") {
		t.Error(got)
	}
	folder := in("export")
	got := exits(t, 0, "consultation", "export", id, "--out", folder, "--from", url)
	if !strings.Contains(got, "2: exactly these") || !strings.Contains(got, "AFFIRMED") {
		t.Error(got)
	}
	print := treaty.HashOf(c.Net.Policy())
	exits(t, 0, "consultation", "verify", folder, "--fingerprint", print.Spoken())
	exits(t, 0, "consultation", "verify", folder, "--policy", folder+"/policy.txt", "--json")
	exits(t, 1, "consultation", "verify", folder, "--fingerprint", treaty.HashOf(nil).Fingerprint())
	exits(t, 2, "consultation", "export", id, "--out", folder, "--from", url)

	// An answer to a folder must concern the case on its page, and an altered page must be rejected.
	read, err := os.ReadFile(folder + ".briefing.html")
	if err != nil || !strings.Contains(string(read), "We close the border.") {
		t.Errorf("%v: %s", err, read)
	}
	if got := exits(t, 0, "consultation", "answer", folder, "--keys", in("BEL"), "--founding", accord, "--out", in("by case"), "--stance", "not-yet", "--mandate", "pending"); !strings.Contains(got, id) {
		t.Error(got)
	}
	write("export/briefing.htm", bytes.Replace(read, []byte("We close"), []byte("We open"), 1))
	if got := c.verifyCase(t, 1, folder); !strings.Contains(got, "briefing.htm is not part of the export") {
		t.Error(got)
	}
	remove(t, folder, "briefing.htm")

	// Under rules 0 every entry has a proof of its own, which must verify with a generic C2SP library.
	policy, files, singles := must(torchwood.ParsePolicy(c.Net.Policy())), readTree(folder), 0
	for name, entry := range files {
		name, isSingle := strings.CutSuffix(name, ".entry")
		if !isSingle || name == "opening" {
			continue
		}
		singles++
		if err := torchwood.VerifyProof(policy, tlog.RecordHash(entry), files[name+".tlog-proof"]); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		v, _ := c.Net.ParseVerdict(entry)
		if !treaty.IsDerived(entry) || v != nil && v.Outcome == treaty.Breach && v.Time > corrected {
			c.verifyCase(t, 1, forge(t, folder, func(files tree) {
				delete(files, name+".entry")
				delete(files, name+".tlog-proof")
			}))
		}
	}
	if singles < 2+2+3 {
		t.Errorf("%d single entries", singles)
	}

	// After the consultation closes, only later acts count towards a trigger, even within the same quarter-hour.
	c.judge(treaty.Breach, "A", treaty.Hash{})
	c.later(time.Minute)
	for _, k := range c.Net.Nations()[:3] {
		answer(k, 0, string(k)+".close", "--stance", "close", "--mandate", "not-needed")
		raw, err := os.ReadFile(in(string(k) + ".close"))
		if err != nil {
			t.Fatal(err)
		}
		c.say("DNK", &treaty.Delivery{Answer: raw})
	}
	c.judge(treaty.Breach, "A", treaty.Hash{})
	c.later(15 * time.Minute)
	c.judge(treaty.Breach, "A", treaty.Hash{})
	url = c.open()
	page = view.ConsultationList{}
	if err := json.Unmarshal([]byte(exits(t, 0, "consultation", "list", "--party", "A", "--json", "--from", url)), &page); err != nil || len(page.Consultations) != 2 ||
		page.Consultations[1].State != treaty.ConsultationClosed {
		t.Fatalf("%v %+v", err, page)
	}
	if got := exits(t, 0, "consultation", "export", page.Consultations[0].ID.String(), "--out", in("next"), "--from", url); !strings.Contains(got, "2: exactly these") {
		t.Error(got)
	}
	exits(t, 0, "consultation", "export", id, "--out", in("closed"), "--from", url)
}

// Would catch an answer that is dropped because its government answered again.
func TestNoAnswerIsMissing(t *testing.T) {
	c := newCourt(t, treatytest.NewWith(4, treatytest.ConsultingNewest))
	c.judge(treaty.Breach, "A", treaty.Hash{})
	opened, _ := c.standing("A")
	for i, a := range []treaty.Answer{
		{Stance: treaty.StanceReject, Mandate: treaty.MandateNotNeeded, Measures: "We see no breach."},
		{Stance: treaty.StanceAffirm, Mandate: treaty.MandatePending},
	} {
		a.Consultation, a.Number, a.Time = opened, uint64(i+1), c.at
		raw, err := treaty.SignAnswer(c.Net, "AUT", c.Keys["AUT"].Government, &a)
		if err != nil {
			t.Fatal(err)
		}
		c.say("DNK", &treaty.Delivery{Answer: raw})
	}
	url, folder := c.open(), filepath.Join(t.TempDir(), "case")
	shown := exits(t, 0, "consultation", "show", opened.String(), "--from", url)
	exits(t, 0, "consultation", "export", opened.String(), "--out", folder, "--from", url)
	verified := c.verifyCase(t, 0, folder)
	for _, want := range []string{"reject, mandate not-needed", "affirm, mandate pending"} {
		if !strings.Contains(shown, want) || !strings.Contains(verified, want) {
			t.Errorf("%s is missing:\n%s\n%s", want, shown, verified)
		}
	}
	if !strings.Contains(shown, "We see no breach.") || !strings.Contains(shown, "1 more if its parliament agrees") ||
		!strings.Contains(shown, "answered again since") {
		t.Error(shown)
	}
}
