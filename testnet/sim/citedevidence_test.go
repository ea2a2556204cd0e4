package sim

import (
	"bytes"
	"encoding/json"
	"errors"
	"net/http/httptest"
	"slices"
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/internal/kv"
	"truceline/node"
	citedevidence "truceline/node/citedevidence"
	"truceline/node/inspect"
	"truceline/publish/view"
	"truceline/sensorio/ndjson"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// shortMemory shortens the accord's horizon from two hours to ten minutes, so that seals and incidents expire sooner.
func shortMemory(a *treaty.Accord) { a.Policy.HorizonNs = int64(10 * time.Minute) }

// openCited verifies each cited detection of seat i as a government would: its raw message, batch, seal and checkpoint.
// It uses only the permanent store of cited evidence, and returns the number of detections.
func (w *World) openCited(i int) (shown int) {
	w.t.Helper()
	s := w.seats[i]
	db, l, err := w.store(s)
	if err != nil {
		w.t.Fatal(err)
	}
	defer func() { _ = db.Close() }()
	cited := map[treaty.Ref]bool{}
	entries, failed := l.Entries(0, l.CosignedSize())
	for _, e := range entries {
		if treaty.IsDerived(e) {
			continue
		}
		r, err := treaty.ParseRecord(bytes.Clone(e))
		if err != nil {
			w.t.Fatal(err)
		}
		cites := treaty.Cites{}
		if r.Incident != nil {
			cites = r.Incident.Cites
		} else if r.Attestation != nil {
			cites = r.Attestation.Assessment.Cites
		}
		for ref := range cites.All() {
			cited[ref] = true
		}
	}
	if err := failed(); err != nil {
		w.t.Fatal(err)
	}
	store := citedevidence.Open(db)
	for ref := range cited {
		index, _, _ := l.Find(ref.Seal)
		entry, err := l.Entry(index)
		if err != nil {
			w.t.Fatal(err)
		}
		r, err := treaty.ParseRecord(entry)
		if err != nil {
			w.t.Fatal(err)
		}
		if r.Nation != s.nation {
			continue
		}
		if _, _, err := db.Get(append([]byte("eb"), r.Seal.Digest[:]...)); !errors.Is(err, kv.ErrNotFound) {
			w.t.Fatalf("%s: window %d is not pruned: this tests nothing (%v)", s.nation, r.Seal.Window, err)
		}
		b, err := store.Batch(r.Seal)
		if err != nil || b.Digest() != r.Seal.Digest {
			w.t.Fatalf("%s: %v", s.nation, err)
		}
		m, err := store.Message(r.Seal, ref.Index)
		if err != nil {
			w.t.Fatalf("%s: %v", s.nation, err)
		}
		sealed := &b.Detections[ref.Index]
		if d, err := ndjson.Decode(m.Bytes); err != nil || d.Sensor != sealed.Sensor || d.Time != sealed.Time {
			w.t.Fatalf("%s: detection %+v has the message %s, %v", s.nation, sealed, m.Bytes, err)
		}
		size, note, err := store.Checkpoint(index)
		if err != nil {
			w.t.Fatalf("%s: %v", s.nation, err)
		}
		path, err := l.ProveRecord(index, size)
		if err != nil {
			w.t.Fatal(err)
		}
		proof := treaty.FormatProof(index, path, note)
		if _, at, err := treaty.VerifyEntry(entry, proof, w.Net.Policy()); err != nil || at != index {
			w.t.Fatalf("%s: the seal is not under its checkpoint: %d, %v", s.nation, at, err)
		}
		shown++
	}
	return shown
}

// whyNamesOldVerdicts checks that a node explains each act by its verdict, after the detections have expired.
func whyNamesOldVerdicts(t *testing.T, n *node.Node) {
	t.Helper()
	var list view.VerdictList
	answer := httptest.NewRecorder()
	n.Observer().ServeHTTP(answer, httptest.NewRequest("GET", "/v1/verdicts?limit=1", nil))
	if err := json.Unmarshal(answer.Body.Bytes(), &list); err != nil || len(list.Verdicts) == 0 {
		t.Fatalf("no verdict: %s", answer.Body)
	}
	v := list.Verdicts[0]
	lat, lon := v.Verdict.Position.Degrees()
	near := view.Near{Lat: lat, Lon: lon, Km: 1}
	why := must(n.Inspector().Why(t.Context(), v.Verdict.Time, near))
	if !why.Expired || !slices.ContainsFunc(why.Verdicts, func(x inspect.WhyVerdict) bool { return x.ID == v.ID }) {
		t.Errorf("why omits the verdict %s: %+v", v.ID.Short(), why)
	}
	if why := must(n.Inspector().Why(t.Context(), v.Verdict.Time.Add(-time.Hour), near)); !why.Expired || len(why.Verdicts) > 0 {
		t.Errorf("an hour before the act, why answers %+v", why)
	}
}

// Long after a breach is decided, the nodes have pruned their recent evidence. Would catch a cited recording that can
// no longer be proven to be the sealed one.
func TestCitedEvidenceStays(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{Seed: seed, Timing: realTiming, Accord: shortMemory})
		w.StartAll()
		w.Ready()
		w.expectVerdicts(w.Play())
		time.Sleep(20 * time.Minute)
		whyNamesOldVerdicts(t, w.seats[0].node)
		for _, s := range w.seats {
			if u := s.node.Status().Cited; u.Batches == 0 || u.Bytes == 0 || u.Gone > 0 {
				t.Errorf("%s keeps %+v", s.nation, u)
			}
		}
		w.End()
		for i := range w.seats {
			if n := w.openCited(i); n == 0 {
				t.Errorf("%s: nothing is cited: this tests nothing", w.seats[i].nation)
			}
		}
	})
}

// A nation stops before an incident cites its evidence, and restarts after the horizon has passed. Would catch evidence
// that the node prunes while it catches up, before it learns of the citation.
func TestCitedWhileAway(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{Seed: seed, Timing: realTiming, Accord: func(a *treaty.Accord) {
			a.Policy.HorizonNs = int64(4 * time.Minute)
		}})
		// Delay the other nations' detections by a minute, so that the incident is proposed after seat 3 has stopped.
		w.filterReports = func(i int, items []scenario.Timed) []scenario.Timed {
			items = slices.Clone(items)
			for k := range items {
				if i != 3 {
					items[k].At = items[k].At.Add(time.Minute)
				}
			}
			return items
		}
		w.StartAll()
		w.Ready()
		night := w.Play()
		time.Sleep(night.Truth[0].Time.Add(20 * time.Second).Sub(w.now()))
		if u := w.seats[3].node.Status().Cited; u.Batches > 0 {
			t.Errorf("the node already knows that its evidence is cited: this tests nothing: %+v", u)
		}
		w.Stop(3)
		time.Sleep(8 * time.Minute)
		w.Start(3)
		w.Settle(2 * time.Minute)
		time.Sleep(4 * time.Minute)
		w.End()
		if n := w.openCited(3); n == 0 {
			t.Error("nothing is cited: this tests nothing")
		}
	})
}

// The power fails repeatedly while incidents are decided. Would catch cited evidence that is lost or unreadable
// afterwards.
func TestCitedDespitePowerCuts(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{Seed: seed, Accord: shortMemory})
		w.StartAll()
		w.Ready()
		night := w.Play()
		time.Sleep(night.Truth[0].Time.Add(8 * time.Second).Sub(w.now())) // by now the node has sealed the shot
		for range 12 {
			w.PowerCut(2)
			w.Start(2)
			time.Sleep(time.Duration(w.rng.Int64N(int64(5 * time.Second))))
		}
		w.playing.Wait()
		w.Settle(3 * time.Minute)
		time.Sleep(20 * time.Minute)
		w.End()
		if n := w.openCited(2); n == 0 {
			t.Error("nothing is cited: this tests nothing")
		}
	})
}
