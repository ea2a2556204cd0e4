package api_test

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
	"time"

	"truceline/consensus/ledger"
	"truceline/internal/fsck"
	"truceline/internal/kv"
	"truceline/publish/internal/apitest"
	"truceline/publish/ledgertest"
	"truceline/publish/view"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// newPublicWorld returns a world whose server shows a public log with one night in it.
func newPublicWorld(t *testing.T) *apitest.World {
	w := apitest.NewWith(t, treatytest.NewWith(4, treatytest.Findings))
	w.Night()
	w.Advance(time.Minute)
	w.Finish()
	return w
}

// Would catch a verdict that is shown before its minute is over, and a seal, incident or attestation on any route.
func TestPublicLogHasFindingsOnly(t *testing.T) {
	t.Parallel()
	w := newPublicWorld(t)
	before := w.Request("GET", "/checkpoint").Body.String()
	incident := w.Judge(treaty.Breach, "B", ledgertest.Place(47.9, 38.1), treaty.Hash{})
	w.Finish()
	if got := apitest.Get[view.VerdictList](t, w, "/v1/verdicts", 200).Verdicts; len(got) != 5 ||
		w.Request("GET", "/checkpoint").Body.String() != before {
		t.Errorf("within the minute the public sees %d verdicts, or another checkpoint", len(got))
	}
	w.Advance(time.Minute)
	w.Finish()
	verdicts := apitest.Get[view.VerdictList](t, w, "/v1/verdicts", 200).Verdicts
	if len(verdicts) != 6 {
		t.Fatalf("%d verdicts", len(verdicts))
	}
	v := verdicts[0]
	entry, proof := w.Request("GET", v.Links.Entry).Body.Bytes(), w.Request("GET", v.Links.Proof).Body.Bytes()
	if _, _, err := treaty.VerifyEntry(entry, proof, w.Net.Policy()); err != nil || v.Verdict.Witnesses != 4 {
		t.Errorf("%v: %+v", err, v.Verdict)
	}
	if _, _, err := treaty.VerifyEntry(entry, proof, w.Net.Ledger().Policy()); err == nil {
		t.Error("a checkpoint of the public log passes for one of the ledger")
	}
	size := apitest.Get[view.Checkpoint](t, w, "/v1/checkpoint", 200).Size
	for _, path := range []string{
		fmt.Sprintf("/tile/entries/000.p/%d", size), "/v1/verdicts/" + v.ID.String(), "/verdict/" + v.ID.String(),
		"/v1/verdicts.csv", "/v1/verdicts.geojson", "/v1/verdicts.atom", "/v1/incidents/" + incident.ID.String(),
		"/v1/network", "/report/" + treaty.DayOf(w.Now).Date(), "/metrics",
	} {
		got := w.Request("GET", path)
		if got.Code != 200 && !strings.HasPrefix(path, "/v1/incidents/") {
			t.Errorf("%s: %d %s", path, got.Code, got.Body)
		}
		seal := w.LastSeal["AUT"]
		for _, secret := range []string{string(seal[:]), seal.String(), string(treaty.TypeSeal), string(treaty.TypeAttestation)} {
			if bytes.Contains(got.Body.Bytes(), []byte(secret)) {
				t.Errorf("%s shows %q", path, secret)
			}
		}
	}
	for _, m := range apitest.Get[view.Network](t, w, "/v1/network", 200).Members {
		if m.LastSeq != 0 || m.Connected {
			t.Errorf("the public learns of %+v", m)
		}
	}
}

// Would catch a damaged public log that fsck passes, or whose repair loses the cosigned checkpoint.
func TestPublicLogIsRebuilt(t *testing.T) {
	t.Parallel()
	w := newPublicWorld(t)
	size, note, _ := w.Ledger.Public().Cosigned()
	check := func() []fsck.Finding {
		var report fsck.Report
		if _, err := ledger.Check(w.LedgerConfig(), &report, nil); err != nil {
			t.Fatal(err)
		}
		return report.Findings
	}
	if found := check(); len(found) > 0 {
		t.Fatalf("a sound log: %+v", found)
	}
	entry := ledgertest.Must(w.Ledger.Public().Entry(2))
	it := ledgertest.Must(w.DB.NewIter([]byte{ledger.PublicPrefix}, []byte{ledger.PublicPrefix + 1}))
	for it.First(); !bytes.Equal(it.Value(), entry); it.Next() {
	}
	ledgertest.Must(0, w.DB.Set(it.Key(), entry[1:], nil))
	ledgertest.Must(0, it.Close())
	found := check()
	if len(found) != 1 || len(found[0].Remove) != 1 {
		t.Fatalf("a damaged entry: %+v", found)
	}
	ledgertest.Must(0, w.DB.DeleteRange(found[0].Remove[0][0], found[0].Remove[0][1], kv.Sync))
	ledgertest.Must(0, w.DB.Close())
	w.Open()
	gotSize, gotNote, _ := w.Ledger.Public().Cosigned()
	if gotSize != size || !bytes.Equal(gotNote, note) || !bytes.Equal(ledgertest.Must(w.Ledger.Public().Entry(2)), entry) || len(check()) > 0 {
		t.Errorf("after the repair the log has %d of %d entries, and fsck finds %+v", gotSize, size, check())
	}
}
