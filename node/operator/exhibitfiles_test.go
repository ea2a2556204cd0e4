package operator

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/node/inquiry/exhibitstore"
	"truceline/treaty"
)

// Would catch an exhibit that a browser runs, that is served without the token or to another site, or that the limit
// for other requests cuts short.
func TestExhibitFiles(t *testing.T) {
	t.Parallel()
	h := Handler(Config{Token: "secret", Exhibits: exhibitstore.New(exhibitstore.Config{FS: vfs.NewMem(), Dir: "/"})})
	file := "<script>alert(1)</script>" + strings.Repeat(" ", 9<<20)
	size, name := int64(len(file)), "/"+treaty.HashOf([]byte(file)).String()
	var w *httptest.ResponseRecorder
	for _, c := range []struct {
		method, name, token, site string
		size                      int64
		want                      int
	}{
		{"POST", "", "guess", "", size, http.StatusUnauthorized},
		{"POST", "", "secret", "same-site", size, http.StatusForbidden},
		{"POST", "", "secret", "", treaty.MaxExhibitFile + 1, http.StatusRequestEntityTooLarge},
		{"GET", name, "secret", "", 0, http.StatusNotFound},
		{"POST", "", "secret", "same-origin", size, http.StatusOK},
		{"GET", name, "guess", "", 0, http.StatusUnauthorized},
		{"GET", name, "secret", "cross-site", 0, http.StatusForbidden},
		{"GET", name, "secret", "", 0, http.StatusOK},
	} {
		r := httptest.NewRequest(c.method, "http://127.0.0.1"+exhibitFilesPath+c.name, strings.NewReader(file))
		r.ContentLength = c.size
		r.Header = http.Header{"Authorization": {"Bearer " + c.token}, "Sec-Fetch-Site": {c.site}}
		w = httptest.NewRecorder()
		h.ServeHTTP(w, r)
		if w.Code != c.want {
			t.Fatalf("%+v: %d %.200s", c, w.Code, w.Body)
		}
	}
	head := w.Header()
	if w.Body.String() != file || head.Get("Content-Type") != "application/octet-stream" ||
		head.Get("Content-Disposition") != "attachment" || head.Get("X-Content-Type-Options") != "nosniff" {
		t.Errorf("%d bytes with %v", w.Body.Len(), head)
	}
}
