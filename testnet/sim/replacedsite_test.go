package sim

import (
	"encoding/json"
	"net/http"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/internal/fullset"
	"truceline/publish/view"
)

// Would catch a replaced node whose public site lists no verdict while it still lacks the public log's cosignatures,
// and one that waits for its peers to repeat those.
func TestReplacedPublicSite(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{Seed: seed, Accord: publishFindings})
		w.StartAll()
		w.Ready()
		listed := func(i int) (code, verdicts int) {
			var list view.VerdictList
			code, body := w.getPublic(i, "/v1/verdicts")
			_ = json.Unmarshal(body, &list) // an error's body lists nothing
			return code, len(list.Verdicts)
		}
		w.Play()
		w.playing.Wait()
		w.Wait("a public verdict", 5*time.Minute, func() bool { _, n := listed(0); return n > 0 })
		for range 2 { // the peers repeat their cosignatures every 30 s, so one replacement misses them
			w.restore(3, vfs.NewCrashableMem())
			w.Start(3)
			w.awaitReopen(3, time.Minute) // the node enters backup mode
			w.awaitReopen(3, time.Minute) // the node leaves backup mode
			if code, n := listed(3); code == http.StatusOK && n == 0 {
				t.Error("the replacement has caught up, and lists no verdict")
			}
			w.SubmitFinal(3, "the replacement votes", time.Minute)
			w.Wait("the replacement's verdicts", 5*time.Second, func() bool { _, n := listed(3); return n > 0 })
			time.Sleep(10 * time.Second)
		}
		w.End()
	})
}
