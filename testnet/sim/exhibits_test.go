package sim

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"truceline/internal/fullset"
	api "truceline/node/inquiry/inquiryapi"
	"truceline/treaty"
)

// The quorum needs a nation on a link of 2 Mbit/s, from which both others fetch a file. Then that nation loses its
// exhibits. Would catch a transfer that delays votes, and lost files that go unnoticed although the ledger lists them.
func TestExhibitCrossesSlowLink(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const slow, dead = 2, 3
		w := New(t, Options{Accord: allowInquiries, Bandwidth: map[int]int{slow: 2_000_000}})
		w.StartAll()
		w.Ready()
		w.PowerCut(dead)
		request, _ := w.unseenAct()
		q := w.openInquiry(request, 0, slow)
		scene, receipt := api.Add{Name: "scene.tif", Kind: treaty.ExhibitSatellite, Producer: "an agency"}, api.Receipt{}
		w.mustPost(slow, "/v1/exhibit-files", make([]byte, 2<<20), &scene)
		w.mustPost(slow, q.path("/exhibits"), scene, &receipt)
		medianFinality := func() time.Duration {
			var times []time.Duration
			for range 9 {
				time.Sleep(time.Second)
				times = append(times, w.SubmitFinal(slow, "a remark", time.Minute))
			}
			return slices.Sorted(slices.Values(times))[len(times)/2]
		}
		fetch := func(i int) api.FileStatus {
			var states []api.FileStatus
			w.mustPost(i, q.path("/fetch"), api.Fetch{Exhibits: []treaty.Hash{receipt.Exhibit}}, &states)
			return states[0]
		}
		idle := medianFinality()
		fetch(0)
		fetch(1)
		start := time.Now()
		busy, state := medianFinality(), fetch(0)
		t.Logf("FINAL after %v, and after %v during transfers of %.2f Mbit/s", idle, busy,
			float64(state.Received+fetch(1).Received)*8e-6/time.Since(start).Seconds())
		if busy > idle+100*time.Millisecond || state.Held() || state.Received < 200_000 {
			t.Errorf("finality is delayed, or the transfer was not running: %+v", state)
		}
		w.Wait("the file", time.Minute, func() bool { return fetch(0).Held() })

		w.Stop(slow)
		disk := w.seats[slow].disk.mem
		if err := disk.RemoveAll("/data/exhibits"); err != nil {
			t.Fatal(err)
		}
		if found := rows(w.fsck(slow, disk, false)); len(found) != 1 || !strings.Contains(found[0], scene.Name) {
			t.Errorf("fsck: %q", found)
		}
		w.StartAll()
		q.await(slow, "its file again", func(k *api.Case) bool { return k.Exhibits[0].Status.Held() })
		w.End()
		w.fsckAll()
	})
}

// A nation loses its disk when another nation has fetched only one of its two exhibits. The final check of a run must
// demand the fetched one, and excuse the other.
func TestReplacedDiskLosesOnlyUnfetchedExhibits(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const filer, other = 0, 1
		w := New(t, Options{Accord: allowInquiries})
		w.StartAll()
		w.Ready()
		request, _ := w.unseenAct()
		q := w.openInquiry(request, filer, other)
		q.add(filer, "unfetched")
		fetch := api.Fetch{Exhibits: []treaty.Hash{q.add(filer, "fetched")}}
		q.await(other, "both exhibits", func(k *api.Case) bool { return len(k.Exhibits) == 2 })
		w.Wait("the transfer", time.Minute, func() bool {
			var states []api.FileStatus
			w.mustPost(other, q.path("/fetch"), fetch, &states)
			return states[0].Held()
		})
		w.End()

		s := w.seats[filer]
		if err := s.disk.mem.RemoveAll("/data/exhibits"); err != nil {
			t.Fatal(err)
		}
		if found, err := w.unexcusedDamage(s); err != nil || len(found) != 2 {
			t.Errorf("on the original disk: %+v, %v", found, err)
		}
		s.newDisk = true
		found, err := w.unexcusedDamage(s)
		if err != nil || len(found) != 1 || !strings.HasPrefix(found[0].Key, `"fetched"`) {
			t.Errorf("on a replaced disk: %+v, %v", found, err)
		}
	})
}
