package sim

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"truceline/cli/archive"
	"truceline/node"
	"truceline/treaty"
)

// quickAging makes every nation seal every window, and lets seals become old within two minutes.
func quickAging(a *treaty.Accord) {
	p := &a.Policy
	p.HeartbeatNs, p.DeadlineNs, p.HorizonNs = p.WindowNs, int64(30*time.Second), int64(time.Minute)
}

// Would catch a verdict, dossier or cited recording that needs the archive, a recount that fails with it, and a node
// that cannot catch up from peers that have pruned.
func TestArchive(t *testing.T) {
	t.Parallel()
	each(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{Seed: seed, Accord: quickAging, Archive: true})
		w.Start(0, 1, 2)
		w.Ready()
		w.Play(3)
		w.Wait("archived", 10*time.Minute, func() bool {
			return !slices.ContainsFunc(w.seats[:3], func(s *seat) bool { return s.node.Status().Archive.Archived == 0 })
		})
		w.PowerCut(0)
		w.seats[3].change = func(cfg *node.Config) { cfg.ArchiveDir = "" }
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
		w.Stop(0)
		if w.opened(0) == 0 {
			t.Error("no cited recording can be shown")
		}
		if err := disk.Rename("/cold", file); err != nil {
			t.Fatal(err)
		}
		w.End()
		w.fsckAll()
	})
}
