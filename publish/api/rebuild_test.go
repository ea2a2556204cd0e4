package api_test

import (
	"log/slog"
	"net/http"
	"strings"
	"testing"

	"truceline/internal/kv"
	"truceline/publish/internal/apitest"
)

// Would catch a site that shows a war without breaches while it rebuilds the index of version 1.3.0, and a rebuild
// that does not say how far it has come.
func TestIndexIsRebuiltWithProgress(t *testing.T) {
	t.Parallel()
	w := apitest.New(t)
	w.Night()
	want := w.Request("GET", "/").Body.String()
	const releasedVersion = 5 << 56
	if err := w.DB.Set([]byte("oc"), kv.Uint64(releasedVersion|w.Server.Index.Indexed()), kv.Sync); err != nil {
		t.Fatal(err)
	}
	var log strings.Builder
	w.Config.Log = slog.New(slog.NewTextHandler(&log, nil))
	w.Restart()
	for _, path := range []string{"/", "/v1/events", "/v1/verdicts.csv"} {
		if code := w.Request("GET", path).Code; code != http.StatusServiceUnavailable {
			t.Errorf("%s: %d during the rebuild", path, code)
		}
	}
	if said := w.Server.Index.Rebuilding(); !strings.Contains(said, "has read 0 of") {
		t.Errorf("the progress is %q", said)
	}
	w.CatchUp()
	if w.Request("GET", "/").Body.String() != want || !strings.Contains(log.String(), "percent=100") {
		t.Errorf("the front page has changed, or the log lacks the progress: %s", &log)
	}
}
