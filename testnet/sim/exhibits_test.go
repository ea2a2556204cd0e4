package sim

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"truceline/internal/fullset"
	api "truceline/internal/inquiryapi"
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
