package view_test

import (
	"bytes"
	"fmt"
	"testing"

	"truceline/publish/internal/apitest"
	"truceline/treaty"
)

// Would catch a consistency proof that does not verify or is served before its size is final, and accepted invalid
// sizes.
func TestConsistency(t *testing.T) {
	t.Parallel()
	w := apitest.New(t)
	w.Night()
	older, first, _ := w.Ledger.Cosigned()
	first = bytes.Clone(first)
	w.Misbehave("DNK", 7)
	path := func(a, b uint64) string { return fmt.Sprintf("/v1/consistency/%d/%d", a, b) }
	if rec := w.Request("GET", path(older, older+1)); rec.Code != 404 {
		t.Errorf("a size that is not final: %d", rec.Code)
	}
	w.Finish()
	newer, second, _ := w.Ledger.Cosigned()
	rec := w.Request("GET", path(older, newer))
	if rec.Code != 200 || newer <= older {
		t.Fatalf("sizes %d and %d: %d %s", older, newer, rec.Code, rec.Body)
	}
	f, err := treaty.CheckFork(first, second, w.Net.Policy(), rec.Body.Bytes())
	if err != nil || !f.Consistent || f.Conflict {
		t.Errorf("one ledger: %+v, %v", f, err)
	}
	if f, err := treaty.CheckFork(first, second, w.Net.Policy(), w.Request("GET", path(older-1, newer)).Body.Bytes()); err == nil {
		t.Errorf("the proof of another size decides: %+v", f)
	}
	for _, bad := range []string{"0/5", "5/5", "6/5", "05/6", "+5/6", "x/6", "5/18446744073709551616", "5/"} {
		if rec := w.Request("GET", "/v1/consistency/"+bad); rec.Code != 400 && rec.Code != 404 {
			t.Errorf("%s: %d", bad, rec.Code)
		} else if rec.Code == 404 && bad != "5/" {
			t.Errorf("%s: taken for a size that may come", bad)
		}
	}
}
