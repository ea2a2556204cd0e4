package ledger

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"truceline/cli/internal/client"
)

// A witness that has seen 100 entries reports that size, and must then get the consistency proof from 100 to 150.
func TestAskWitness(t *testing.T) {
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/v1/consistency/100/150" {
			http.NotFound(w, r)
			return
		}
		fmt.Fprint(w, "root\nproof 1\nproof 2\n")
	}))
	defer node.Close()
	var asked []string
	outside := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		b, err := io.ReadAll(r.Body)
		if err != nil {
			t.Error(err)
		}
		if asked = append(asked, string(b)); strings.HasPrefix(string(b), "old 0\n") {
			w.WriteHeader(http.StatusConflict)
			fmt.Fprint(w, "100\n")
			return
		}
		fmt.Fprint(w, "signature\n")
	}))
	defer outside.Close()
	cl, err := client.New(node.URL)
	if err != nil {
		t.Fatal(err)
	}
	w, err := client.New(outside.URL)
	if err != nil {
		t.Fatal(err)
	}
	got, err := askWitness(t.Context(), cl, w, []byte("checkpoint"), 150)
	if want := []string{"old 0\n\ncheckpoint", "old 100\nproof 1\nproof 2\n\ncheckpoint"}; err != nil || string(got) != "signature\n" || !slices.Equal(asked, want) {
		t.Errorf("got %q, %v after %q", got, err, asked)
	}
	if _, err := askWitness(t.Context(), cl, w, []byte("checkpoint"), 99); err == nil || !strings.Contains(err.Error(), "has seen 100 entries, and this node shows 99") {
		t.Errorf("a shorter ledger: %v", err)
	}
}
