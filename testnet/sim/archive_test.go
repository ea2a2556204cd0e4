package sim

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/internal/fullset"
	"truceline/node"
	"truceline/publish/archive"
	"truceline/publish/offline"
	"truceline/publish/view"
	"truceline/treaty"
)

// quickAging makes every nation seal every window, and makes seals old enough for the archive within two minutes.
func quickAging(a *treaty.Accord) {
	p := &a.Policy
	p.HeartbeatNs, p.DeadlineNs, p.HorizonNs = p.WindowNs, int64(30*time.Second), int64(time.Minute)
}

// Would catch a verdict, dossier, proof of misbehaviour or cited recording that is unavailable without the archive.
// Also catches a recount that fails although the archive is present, and a node that cannot catch up from pruned peers.
func TestArchive(t *testing.T) {
	fullset.Only(t, "four minutes of a network that seals every window")
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{Seed: seed, Accord: quickAging, Archive: true, KeepEntries: 10})
		w.seats[2].tamper = w.newTamper(2, "equivocator")
		w.StartAll()
		w.Ready()
		var proven view.MisbehaviourList
		w.Wait("the equivocator is convicted", time.Minute, func() bool {
			_, body := w.get(0, "/v1/misbehaviour")
			return json.Unmarshal(body, &proven) == nil && len(proven.Misbehaviour) > 0
		})
		w.Stop(2, 3)
		// seat 3 stays down, so the quorum needs seat 2
		w.seats[2].nextConfig = func(cfg *node.Config) { cfg.Tamper = nil }
		w.Start(2)
		w.Play(3)
		w.Wait("archived", 10*time.Minute, func() bool {
			return !slices.ContainsFunc(w.seats[:3], func(s *seat) bool { return s.node.Status().Archive.Archived == 0 })
		})
		w.PowerCut(0)
		w.seats[3].nextConfig = func(cfg *node.Config) { cfg.ArchiveDir = "" }
		w.Start(0, 3)
		w.Ready()

		recount := func() error {
			_, err := archive.Read(t.Context(), archive.Config{
				Net: w.Net, From: func(_ context.Context, path string, _ int) ([]byte, error) {
					code, body := w.get(0, "/"+path)
					if code != http.StatusOK {
						return nil, fmt.Errorf("%d %s", code, body)
					}
					return body, nil
				},
			})
			return err
		}
		if err := recount(); err != nil {
			t.Errorf("recount with the archive: %v", err)
		}
		time.Sleep(time.Minute) // until the node's cached answers expire
		disk, file := w.seats[0].disk.mem, w.seats[0].node.Status().Archive.Dir+"/tile/entries/000.gz"
		if err := disk.Rename(file, "/cold"); err != nil {
			t.Fatal(err)
		}
		if err := recount(); err == nil || !strings.Contains(err.Error(), "archive") {
			t.Errorf("recount without the archive: %v", err)
		}
		w.Wait("reported as offline", time.Minute, func() bool { return w.seats[0].node.Status().Archive.Offline == 256 })
		verdicts := w.Verdicts(0)
		if len(verdicts) == 0 || verdicts[0].Index >= 256 {
			t.Fatalf("none of %d verdicts is in the archived tile", len(verdicts))
		}
		path := "/v1/verdicts/" + verdicts[0].ID.String()
		_, entry := w.get(0, path+"/entry")
		_, proof := w.get(0, path+"/proof")
		if _, _, err := treaty.VerifyEntry(entry, proof, w.Net.Policy()); err != nil {
			t.Errorf("the verdict's proof: %v", err)
		}
		if code, body := w.get(0, "/verdict/"+verdicts[0].ID.String()); code != http.StatusOK {
			t.Errorf("the dossier: %d %s", code, body)
		}
		path = "/v1/misbehaviour/" + proven.Misbehaviour[0].ID.String()
		_, entry = w.get(0, path+"/entry")
		_, proof = w.get(0, path+"/proof")
		if m, err := offline.VerifyMisbehaviour(w.Net, entry, proof); err != nil || !m.Final || m.Index >= 256 {
			t.Errorf("the proof of misbehaviour in the archived tile: %+v, %v", m, err)
		}
		w.Stop(0)
		if w.openCited(0) == 0 {
			t.Error("no cited recording can be shown")
		}
		if err := disk.Rename("/cold", file); err != nil {
			t.Fatal(err)
		}
		w.End()
		w.fsckAll()
	})
}

// A nation loses its disk while all archives are offline. Would catch a replacement node that needs old entries to vote
// or to judge, that loses cited evidence meanwhile, or that needs seals to complete its history.
func TestReplacementStartsFromSnapshot(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{Seed: seed, Archive: true, KeepEntries: 10, Accord: func(a *treaty.Accord) {
			quickAging(a)
			publishFindings(a)
		}})
		w.StartAll()
		w.Ready()
		for _, s := range w.seats[:3] {
			w.Wait("archived", 10*time.Minute, func() bool { return s.node.Status().Archive.Archived > 0 })
		}
		folder := w.seats[0].node.Status().Archive.Dir + "/tile/entries"
		move := func(from, to string) {
			for _, s := range w.seats[:3] {
				if err := s.disk.mem.Rename(from, to); err != nil {
					t.Fatal(err)
				}
			}
		}
		move(folder+"/000.gz", "/cold")
		w.restore(3, vfs.NewCrashableMem())
		start := time.Now()
		w.Start(3)
		w.awaitReopen(3, time.Minute) // the node enters backup mode
		w.awaitReopen(3, time.Minute) // the node leaves backup mode
		w.Stop(2)                     // the quorum now needs the replacement
		w.SubmitFinal(3, "the replacement votes", time.Minute)
		t.Logf("the replacement votes after %s", time.Since(start))
		w.Play(2)
		w.Wait("a breach attested by the replacement", 5*time.Minute, func() bool {
			return slices.ContainsFunc(w.Verdicts(0), func(v view.Verdict) bool {
				return v.Verdict.Outcome == treaty.Breach
			}) && w.seats[3].node.Status().Cited.Batches > 0
		})
		w.PowerCut(3)
		w.Start(3)
		w.Wait("complete, without the file", time.Minute, func() bool {
			code, _ := w.get(3, "/v1/verdicts")
			return code == http.StatusOK && w.problem(3) == ""
		})
		move("/cold", folder+"/000.gz")

		// The stopped nation is now far enough behind to skip the verdict with a snapshot.
		w.playing.Wait()
		w.Start(2)
		w.SubmitFinal(2, "back again", time.Minute)
		w.Wait("answering again", time.Minute, func() bool {
			code, _ := w.get(2, "/v1/verdicts")
			return code == http.StatusOK
		})
		if len(w.Verdicts(2)) == 0 {
			t.Error("the node answers before it has indexed the skipped entries")
		}
		w.Wait("the replacement has copied the old seals", 2*time.Minute, func() bool {
			s := w.seats[3].node.Status().Archive
			return s.Fetched > 0 && s.Wanted == 0
		})
		w.End()
		w.fsckAll()
	})
}
