package sim

import (
	"crypto"
	"io"
	"net/http"
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/internal/postquantum"
	"truceline/internal/postquantum/pqtest"
	"truceline/node"
	"truceline/treaty"
)

// corruptingKey changes one bit of every signature.
type corruptingKey struct{ crypto.Signer }

func (k corruptingKey) Sign(random io.Reader, message []byte, opts crypto.SignerOpts) ([]byte, error) {
	sig, err := k.Signer.Sign(random, message, opts)
	if err == nil {
		sig[100] ^= 1
	}
	return sig, err
}

// noteSize returns the size of a log's valid post-quantum note at a listener, or 0 if there is none.
func noteSize(t *testing.T, log *treaty.Network, h http.Handler) uint64 {
	code, note := ask(h, "/v1/post-quantum/checkpoint")
	if code == http.StatusNotFound {
		return 0
	}
	keys, _ := postquantum.NewLog(log)
	c, err := keys.VerifyNote(note)
	if err != nil {
		t.Fatalf("VIOLATION: status %d: %v", code, err)
	}
	return c.Size
}

// Would catch a note that one nation can spoil, finality that waits for a note, a note without a quorum, and a node
// that stays without the note after it was down.
func TestPostQuantumNotes(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		hour := time.Now().Add(time.Hour)
		time.Sleep(57*time.Minute + 30*time.Second)
		w := New(t, Options{Seed: seed, SteadyPower: true, Accord: func(a *treaty.Accord) {
			publishFindings(a)
			pqtest.AddKeys(a)
		}})
		sizes := func(i int) [2]uint64 {
			n := w.seats[i].node
			return [2]uint64{noteSize(t, w.Net, n.Observer()), noteSize(t, w.Net.Ledger(), n.LedgerObserver())}
		}
		awaitNotes := func(above [2]uint64) {
			for i := range w.seats {
				w.Wait("cosigned with ML-DSA-44", 2*time.Minute, func() bool {
					time.Sleep(time.Second)
					now := sizes(i)
					return now[0] > above[0] && now[1] > above[1]
				})
			}
		}
		// Corrupt the first nation's cosignatures, because they would come first in every note.
		w.seats[0].nextConfig = func(cfg *node.Config) { cfg.Keys.PostQuantum = corruptingKey{cfg.Keys.PostQuantum} }
		w.StartAll()
		w.Ready()
		awaitNotes([2]uint64{})
		first := sizes(1)

		w.Stop(0, 3)
		w.seats[0].nextConfig = func(cfg *node.Config) { cfg.Keys.PostQuantum = nil } // it withholds its cosignature
		w.Start(0)
		time.Sleep(time.Until(hour.Add(20 * time.Second)))
		w.SubmitFinal(1, "the hour has begun", 10*time.Second)
		time.Sleep(15 * time.Second)
		w.SubmitFinal(1, "FINAL without a note", 3*time.Second)
		if now := sizes(1); now != first {
			t.Errorf("VIOLATION: two nations' cosignatures have made notes of sizes %v", now)
		}
		w.Start(3)
		awaitNotes(first)
		for i, s := range w.seats {
			status := s.node.Status().PostQuantum
			if status.Latest < treaty.TimeOf(hour) || status.KeyMissing != (i == 0) || len(status.Outdated) > 0 {
				t.Errorf("%s has the status %+v", s.nation, status)
			}
		}
		w.End()
		w.fsckAll()
	})
}
