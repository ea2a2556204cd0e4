package exhibitstore

import (
	"bytes"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch a hostile nation that fills the others' disks, or uses up an honest nation's quota.
func TestMirrorKeepsToQuota(t *testing.T) {
	s := newStore(t, vfs.NewMem(), "/data")
	var files []File
	for i := range treaty.MaxOpenExhibitBytes/treaty.MaxExhibitFile + 1 {
		files = append(files, File{Hash: treaty.Hash{1, byte(i)}, Size: treaty.MaxExhibitFile, Filer: "DNK"})
	}
	honest := File{Hash: treaty.Hash{2}, Size: 1, Filer: "AUT"}
	check(t, s.Mirror(files[:10]))
	check(t, s.Mirror(append(files, honest)))
	last, over := files[len(files)-2], files[len(files)-1]
	if got := s.Status(over.Hash); got.State != Absent || got.Problem == "" {
		t.Errorf("the file over the quota: %+v", got)
	}
	check(t, s.Fetch(over)) // an officer may still ask for it
	for _, f := range []File{last, honest, over} {
		if got := s.Status(f.Hash); got.State != Fetching || got.Problem != "" {
			t.Errorf("%v: %+v", f, got)
		}
	}
}

// Would catch a fetch that the filer's log misses or repeats, and a question that it takes for a fetch.
func TestHoldersAndLog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		nations := connect(t, 100e6, 10*time.Millisecond)
		var log bytes.Buffer
		nations[0].cfg.Log = slog.New(slog.NewTextHandler(&log, nil))
		f, fetcher, asker := keep(t, nations[0].Store, 300_000), nations[1], nations[2]
		fetcher.start(t)
		asker.start(t)
		synctest.Wait()
		for holding := 1; holding <= 2; holding++ {
			got := asker.Holders(t.Context(), []treaty.Hash{f.Hash})[f.Hash]
			if slices.Sort(got); !slices.Equal(got, treatytest.Names[:holding]) {
				t.Errorf("holders: %v, want %d", got, holding)
			}
			check(t, fetcher.Mirror([]File{f}))
			fetcher.await(t, f, held)
			time.Sleep(reaskOther)
		}
		synctest.Wait()
		if text := log.String(); strings.Count(text, "\n") != 1 || !strings.Contains(text, "by=BEL") ||
			!strings.Contains(text, f.Name) {
			t.Errorf("the filer's log:\n%s", text)
		}
	})
}

// Would catch a lost file that raises no alarm, because the mirror has asked for it before the store noticed the loss.
func TestMirrorDoesNotHideLoss(t *testing.T) {
	s := newStore(t, vfs.NewMem(), "/data")
	lost, neverHeld := keep(t, s, 100), File{Hash: treaty.Hash{2}, Size: 1, Filer: "DNK"}
	check(t, s.own.remove(lost.Hash, content))
	check(t, s.Mirror([]File{lost, neverHeld}))
	check(t, s.noticeLosses())
	if damaged := s.Health().Damaged; len(damaged) != 1 || !strings.Contains(damaged[0], lost.Name) {
		t.Errorf("the damaged files are %q, want only %s", damaged, lost)
	}
}
