package sensorio

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// Would catch a response before the lines are stored, a wrong count, and a full queue that is not reported.
func TestHandler(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &sealing{}
		in := intake(t, openLog(t, vfs.NewMem()), s.hand, nil, PushSource("http"))
		if _, err := in.Handler("other"); err == nil {
			t.Error("a handler for a source that is not there")
		}
		h, err := in.Handler("http")
		if err != nil {
			t.Fatal(err)
		}
		post := func(body io.Reader) (int, Answer) {
			w := httptest.NewRecorder()
			h.ServeHTTP(w, httptest.NewRequest(http.MethodPost, "/v1/detections", body))
			var a Answer
			if err := json.Unmarshal(w.Body.Bytes(), &a); err != nil {
				t.Fatalf("%v: %s", err, w.Body)
			}
			if w.Code == http.StatusServiceUnavailable && w.Header().Get("Retry-After") == "" {
				t.Error("503 without Retry-After")
			}
			return w.Code, a
		}
		early := make(chan int, 1)
		go func() {
			code, _ := post(bytes.NewReader(slices.Concat(line(t, detection(0)), []byte("\n"))))
			early <- code
		}()
		synctest.Wait()
		select {
		case <-early:
			t.Fatal("answered before anything was kept")
		default:
		}
		if code, _ := post(strings.NewReader(strings.Repeat("x\n", MaxBodyLines))); code != http.StatusServiceUnavailable {
			t.Errorf("full queue: %d", code)
		}
		if err := run(t, in, func() {
			if code := <-early; code != http.StatusOK {
				t.Errorf("%d", code)
			}
			body := slices.Concat(line(t, detection(1)), []byte("\n\n{rubbish\n"), line(t, detection(2)))
			code, a := post(bytes.NewReader(body))
			if code != 200 || a.Lines != 3 || a.Accepted != 2 || a.DeadLetters != 1 || a.Problems[0].Line != 3 {
				t.Errorf("%d %+v", code, a)
			}
			for _, c := range []struct {
				body string
				want int
			}{{"", 400}, {strings.Repeat("x\n", MaxBodyLines+1), 413}, {strings.Repeat("x", MaxBody+1), 413}} {
				if code, _ := post(strings.NewReader(c.body)); code != c.want {
					t.Errorf("%d bytes: %d, want %d", len(c.body), code, c.want)
				}
			}
		}); err != nil {
			t.Fatal(err)
		}
		if len(s.open) != 3 {
			t.Errorf("%d handed over", len(s.open))
		}
		if code, _ := post(strings.NewReader("x")); code != http.StatusServiceUnavailable {
			t.Errorf("after the end: %d", code)
		}
	})
}
