package sim

import (
	"bytes"
	"encoding/json"
	"iter"
	"net/http"
	"time"

	"truceline/consensus/ledger"
	"truceline/publish/view"
	"truceline/testnet"
	"truceline/treaty"
)

// publishedWithin is the time that a FINAL entry may take to reach every honest nation's public listener. It allows for
// the next publication, which comes once a minute, and for cosignatures to be sent again to a node that was down.
const publishedWithin = 3 * time.Minute

// getPublic sends a GET request to a nation's public listener.
func (w *World) getPublic(i int, path string) (int, []byte) {
	return ask(w.seats[i].node.Observer(), path)
}

// awaitPublication waits until the public listener of every honest nation proves all verdicts of its ledger.
func (w *World) awaitPublication() {
	w.t.Helper()
	for i, s := range w.seats {
		if s.tamper != nil {
			continue
		}
		w.awaitPublic(i, "/checkpoint")
		for _, v := range w.Verdicts(i) {
			path := "/v1/verdicts/" + v.ID.String()
			if _, _, err := treaty.VerifyEntry(w.awaitPublic(i, path+"/entry"), w.awaitPublic(i, path+"/proof"),
				w.Net.Policy()); err != nil {
				w.t.Errorf("VIOLATION: %s publishes verdict %s without a valid proof: %v", s.nation, v.ID.Short(), err)
			}
		}
		var list view.VerdictList
		if err := json.Unmarshal(w.awaitPublic(i, "/v1/verdicts?limit=500"), &list); err != nil {
			w.t.Fatal(err)
		}
		for _, v := range list.Verdicts {
			if x := v.Verdict; len(x.Independent) > 0 || x.LedgerTime%treaty.Time(time.Minute) != 0 {
				w.t.Errorf("VIOLATION: verdict %s names its witnesses or its exact ledger time", v.ID.Short())
			}
		}
	}
}

// awaitPublic polls a public route while it responds with HTTP 404, and returns the response body.
func (w *World) awaitPublic(i int, path string) []byte {
	w.t.Helper()
	for deadline := time.Now().Add(publishedWithin); ; time.Sleep(time.Second) {
		code, answer := w.getPublic(i, path)
		if code == http.StatusOK {
			return answer
		}
		if code != http.StatusNotFound || time.Now().After(deadline) {
			w.t.Fatalf("VIOLATION: %s does not publish %s: %d %s", w.seats[i].nation, path, code, answer)
		}
	}
}

// publicChain returns a stored public log for testnet.Check, or nil if the ledger has none.
func publicChain(nation treaty.Nation, l *ledger.Ledger) *testnet.Chain {
	p := l.Public()
	if p == nil || p.CosignedSize() == 0 {
		return nil
	}
	size, note, _ := p.Cosigned()
	return &testnet.Chain{
		Nation: nation, Size: size,
		Entries: func() iter.Seq2[[]byte, error] {
			return func(yield func([]byte, error) bool) {
				entries, failed := p.Entries(0, size)
				for _, e := range entries {
					if !yield(bytes.Clone(e), nil) {
						return
					}
				}
				if err := failed(); err != nil {
					yield(nil, err)
				}
			}
		},
		Notes: func() iter.Seq2[[]byte, error] {
			return func(yield func([]byte, error) bool) { yield(note, nil) }
		},
	}
}
