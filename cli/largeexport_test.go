package cli_test

import (
	"flag"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

var exportedBreaches = flag.Int("breaches", 150, "the number of breaches in TestExportFetchesEachTileOnce")

// Would catch an export whose requests grow with its breaches, which a node's rate limit then slows down. The ledger has
// 3,000 verdicts a day, half of them breaches. With -v the test prints the time of the export.
func TestExportFetchesEachTileOnce(t *testing.T) {
	const interval = 24 * time.Hour / 3000
	c := newCourt(t, treatytest.NewWith(4, func(a *treaty.Accord) {
		treatytest.Findings(a)
		a.Triggers[0].WithinNs = int64(treaty.MaxWithin)
		a.Triggers[0].Quarters = uint32(2*time.Duration(*exportedBreaches)*interval/(15*time.Minute)) + 2
	}))
	id, open := treaty.Hash{}, false
	for start, n := c.at, time.Duration(0); !open; n += 2 {
		c.at = start.Add(n * interval)
		c.judge(treaty.Breach, "A", treaty.Hash{})
		c.at = c.at.Add(interval)
		c.judge(treaty.NoBreach, "", treaty.Hash{})
		id, open = c.standing("A")
	}
	c.open()
	var tiles sync.Map
	handler := c.server.Handler()
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		answer := &statusWriter{ResponseWriter: w}
		if handler.ServeHTTP(answer, r); strings.HasPrefix(r.URL.Path, "/tile/") && !answer.refused {
			if _, again := tiles.LoadOrStore(r.URL.Path, true); again {
				t.Errorf("%s is fetched again", r.URL.Path)
			}
		}
	}))
	defer node.Close()
	folder, began := filepath.Join(t.TempDir(), "case"), time.Now()
	exits(t, 0, "consultation", "export", id.String(), "--out", folder, "--from", node.URL)
	took, opening := time.Since(began), must(c.Net.ParseConsultation(must(os.ReadFile(folder+"/opening.entry"))))
	breaches := int(opening.Grounds.Count)
	if breaches < *exportedBreaches {
		t.Errorf("the export has %d breaches", breaches)
	}
	began = time.Now()
	contains(t, c.verifyCase(t, 0, folder), fmt.Sprint(breaches, " standing"))
	t.Logf("%d breaches: exported in %s, verified in %s", breaches, took, time.Since(began))
}

type statusWriter struct {
	http.ResponseWriter
	refused bool
}

func (w *statusWriter) WriteHeader(code int) {
	w.refused = code != http.StatusOK
	w.ResponseWriter.WriteHeader(code)
}
