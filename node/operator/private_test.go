package operator

import (
	"net/http"
	"net/http/httptest"
	"testing"
)

// Would catch an authenticated response that a shared cache may store.
func TestPrivate(t *testing.T) {
	for set, want := range map[string]string{
		"public, max-age=60, immutable": "private, no-cache", "": "private, no-cache", "no-store": "no-store",
	} {
		response := httptest.NewRecorder()
		Private(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Cache-Control", set)
			_, _ = w.Write([]byte("tile"))
		})).ServeHTTP(response, httptest.NewRequest("GET", "/", nil))
		if got := response.Result().Header.Get("Cache-Control"); got != want {
			t.Errorf("the handler sets %q, and the client gets %q; want %q", set, got, want)
		}
	}
}
