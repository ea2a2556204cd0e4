package observe

import (
	"bytes"
	"fmt"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"truceline/consensus/ledger"
	"truceline/internal/fsck"
	"truceline/internal/fullset"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// newPublicWorld returns a world whose server shows a public log with one night in it.
func newPublicWorld(t *testing.T) *world {
	w := newWorldOf(t, treatytest.NewWith(4, treatytest.Findings))
	w.night()
	w.pass(time.Minute)
	w.finish()
	return w
}

// Would catch a verdict that is shown before its minute is over, and a seal, incident or attestation on any route.
func TestPublicLogHasFindingsOnly(t *testing.T) {
	w := newPublicWorld(t)
	before := w.ask("GET", "/checkpoint").Body.String()
	incident := w.judge(treaty.Breach, "B", place(47.9, 38.1), treaty.Hash{})
	w.finish()
	if got := get[VerdictList](t, w, "/v1/verdicts", 200).Verdicts; len(got) != 5 ||
		w.ask("GET", "/checkpoint").Body.String() != before {
		t.Errorf("within the minute the public sees %d verdicts, or another checkpoint", len(got))
	}
	w.pass(time.Minute)
	w.finish()
	verdicts := get[VerdictList](t, w, "/v1/verdicts", 200).Verdicts
	if len(verdicts) != 6 {
		t.Fatalf("%d verdicts", len(verdicts))
	}
	v := verdicts[0]
	entry, proof := w.ask("GET", v.Links.Entry).Body.Bytes(), w.ask("GET", v.Links.Proof).Body.Bytes()
	if _, _, err := treaty.VerifyEntry(entry, proof, w.f.Net.Policy()); err != nil || v.Verdict.Witnesses != 4 {
		t.Errorf("%v: %+v", err, v.Verdict)
	}
	if _, _, err := treaty.VerifyEntry(entry, proof, w.f.Net.Ledger().Policy()); err == nil {
		t.Error("a checkpoint of the public log passes for one of the ledger")
	}
	size := get[CheckpointView](t, w, "/v1/checkpoint", 200).Size
	for _, path := range []string{
		fmt.Sprintf("/tile/entries/000.p/%d", size), "/v1/verdicts/" + v.ID.String(), "/verdict/" + v.ID.String(),
		"/v1/verdicts.csv", "/v1/verdicts.geojson", "/v1/verdicts.atom", "/v1/incidents/" + incident.ID.String(),
		"/v1/network", "/report/" + treaty.DayOf(w.now).Date(), "/metrics",
	} {
		got := w.ask("GET", path)
		if got.Code != 200 && !strings.HasPrefix(path, "/v1/incidents/") {
			t.Errorf("%s: %d %s", path, got.Code, got.Body)
		}
		seal := w.last["AUT"]
		for _, secret := range []string{string(seal[:]), seal.String(), string(treaty.TypeSeal), string(treaty.TypeAttestation)} {
			if bytes.Contains(got.Body.Bytes(), []byte(secret)) {
				t.Errorf("%s shows %q", path, secret)
			}
		}
	}
	for _, m := range get[NetworkView](t, w, "/v1/network", 200).Members {
		if m.LastSeq != 0 || m.Connected {
			t.Errorf("the public learns of %+v", m)
		}
	}
}

// Would catch a damaged public log that fsck passes, or whose repair loses the cosigned checkpoint.
func TestPublicLogIsRebuilt(t *testing.T) {
	w := newPublicWorld(t)
	size, note, _ := w.ledger.Public().Cosigned()
	check := func() []fsck.Finding {
		var report fsck.Report
		if _, err := ledger.Check(w.ledgerConfig(), &report, nil); err != nil {
			t.Fatal(err)
		}
		return report.Findings
	}
	if found := check(); len(found) > 0 {
		t.Fatalf("a sound log: %+v", found)
	}
	entry := must(w.ledger.Public().Entry(2))
	it := must(w.db.NewIter(&pebble.IterOptions{
		LowerBound: []byte{ledger.PublicPrefix}, UpperBound: []byte{ledger.PublicPrefix + 1},
	}))
	for it.First(); !bytes.Equal(it.Value(), entry); it.Next() {
	}
	must(0, w.db.Set(it.Key(), entry[1:], nil))
	must(0, it.Close())
	found := check()
	if len(found) != 1 || len(found[0].Remove) != 1 {
		t.Fatalf("a damaged entry: %+v", found)
	}
	must(0, w.db.DeleteRange(found[0].Remove[0][0], found[0].Remove[0][1], pebble.Sync))
	must(0, w.db.Close())
	w.open()
	gotSize, gotNote, _ := w.ledger.Public().Cosigned()
	if gotSize != size || !bytes.Equal(gotNote, note) || !bytes.Equal(must(w.ledger.Public().Entry(2)), entry) || len(check()) > 0 {
		t.Errorf("after the repair the log has %d of %d entries, and fsck finds %+v", gotSize, size, check())
	}
}

// A slow phone verifies that a busy day is complete, from the public log alone.
func TestPageVerifiesPublicLog(t *testing.T) {
	fullset.InCI(t)
	verdicts, slowdown := 300, 1
	if fullset.On() {
		verdicts, slowdown = 10_000, 4 // a phone's processor
	}
	w := newWorldOf(t, treatytest.NewWith(4, treatytest.Findings))
	w.pass(time.Since(w.now.Std()) - time.Duration(verdicts)*w.f.Net.Accord.Policy.Window())
	w.pass(time.Hour)
	for i := range verdicts {
		w.judge(treaty.Breach, "B", place(47.9+float64(i%100)/1000, 38.1), treaty.Hash{})
		if i%100 == 99 {
			w.finish()
		}
	}
	w.pass(time.Hour)
	w.pass(time.Minute)
	w.finish()
	w.srv.cfg.Founding = w.f.Founding()
	srv := httptest.NewServer(w.srv.Handler())
	t.Cleanup(srv.Close)
	t.Cleanup(w.srv.streams.close)
	c := openConsole(t, "about:blank#")
	c.Call(c.session, "Emulation.setCPUThrottlingRate", map[string]any{"rate": slowdown}, nil)
	begin := time.Now()
	c.open(srv.URL + "/#fingerprint=" + w.f.Net.Digest.String())
	c.wait(`document.getElementById("verification")?.className.includes("whole")`)
	t.Logf("%d verdicts in %s", verdicts, time.Since(begin))
	said := string(c.eval(`document.getElementById("verification").textContent.replace(/(\d),(\d)/g, "$1$2")`))
	if !strings.Contains(said, fmt.Sprintf(": %d verdicts in the day before", verdicts)) {
		t.Error(said)
	}
}
