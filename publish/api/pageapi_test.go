package api_test

import (
	"net/http"
	"testing"
	"testing/synctest"

	"truceline/publish/internal/apitest"
	"truceline/publish/ledgertest"
	"truceline/publish/report"
	"truceline/treaty"
)

// The index lags briefly after every checkpoint. Would catch a download that fails in that moment, and a request that
// waits for ever for a stalled index.
func TestReportAwaitsIndex(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := apitest.New(t)
		for _, format := range report.Formats {
			w.Judge(treaty.Breach, "A", ledgertest.Place(48.03, 37.95), treaty.Hash{})
			w.Cosign(w.Certify())
			path := "/report/" + w.Now.Date() + "?format=" + format
			if got := w.Request("GET", path).Code; got != http.StatusServiceUnavailable {
				t.Errorf("%s: status %d with a stalled index", format, got)
			}
			status := make(chan int)
			go func() { status <- w.Request("GET", path).Code }()
			synctest.Wait()
			w.CatchUp()
			if got := <-status; got != http.StatusOK {
				t.Errorf("%s: status %d although the index has caught up", format, got)
			}
		}
	})
}
