package member

import (
	"context"
	"crypto"
	"errors"
	"io"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"truceline/treaty"
)

// token simulates a hardware key that can be unplugged.
type token struct {
	crypto.Signer
	out *atomic.Bool
}

func (k token) Sign(rand io.Reader, message []byte, opts crypto.SignerOpts) ([]byte, error) {
	if k.out.Load() {
		return nil, errors.New("the token is out")
	}
	return k.Signer.Sign(rand, message, opts)
}

// While a nation's keys are unavailable, the network continues and the node reports the problem. Pending submissions
// are signed when the keys return, unless they have been cancelled.
func TestKeysUnavailable(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 4)
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
		defer cancel()
		us, other := c.fix.Net.Nations()[3], c.fix.Net.Nations()[0]
		c.stop[us]()
		var out atomic.Bool
		cfg := c.cfg[us]
		cfg.Keys = Keys{
			Treaty: token{cfg.Keys.Treaty, &out}, Cosign: token{cfg.Keys.Cosign, &out},
			NodeSigner: token{cfg.Keys.Node, &out},
		}
		c.cfg[us] = cfg
		c.start(us)
		if _, err := c.nodes[us].SubmitFinal(ctx, &treaty.Remark{Text: "the token is in"}); err != nil {
			t.Fatal(err)
		}

		out.Store(true)
		short, giveUp := context.WithTimeout(ctx, 3*time.Second)
		defer giveUp()
		if _, err := c.nodes[us].Submit(short, &treaty.Remark{Text: "given up"}); !errors.Is(err, treaty.ErrNotSigned) {
			t.Errorf("cancelled submission: got %v, want ErrNotSigned", err)
		}
		waits := make(chan error, 1)
		go func() {
			_, err := c.nodes[us].SubmitFinal(ctx, &treaty.Remark{Text: "this one waits"})
			waits <- err
		}()
		for range 3 {
			r, err := c.nodes[other].SubmitFinal(ctx, &treaty.Remark{Text: "the others go on"})
			if err != nil {
				t.Fatal(err)
			}
			if err := c.nodes[us].WaitFinal(ctx, r.ID); err != nil {
				t.Fatalf("the node does not follow the ledger without its keys: %v", err)
			}
		}
		is := func(k ProblemKind) bool {
			return slices.ContainsFunc(c.nodes[us].Status().Problems, func(p Problem) bool { return p.Kind == k })
		}
		if !is(KeysAway) {
			t.Errorf("the status does not report the unavailable keys: %+v", c.nodes[us].Status().Problems)
		}
		select {
		case err := <-waits:
			t.Fatalf("signed without a key: %v", err)
		default:
		}

		out.Store(false)
		if err := <-waits; err != nil {
			t.Errorf("after the keys came back: %v", err)
		}
		if is(KeysAway) {
			t.Error("the status still reports unavailable keys after their return")
		}
	})
}

// The cosigning keys of two of four nations fail briefly, and the network is then idle. Would catch a certified record
// that becomes FINAL only when another record is submitted.
func TestCosigningIsRetried(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 4)
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
		defer cancel()
		var out atomic.Bool
		for _, k := range c.fix.Net.Nations()[:2] {
			c.stop[k]()
			cfg := c.cfg[k]
			cfg.Keys.Cosign = token{cfg.Keys.Cosign, &out}
			c.cfg[k] = cfg
			c.start(k)
		}
		n := c.nodes[c.fix.Net.Nations()[3]]
		if _, err := n.SubmitFinal(ctx, &treaty.Remark{Text: "the keys answer"}); err != nil {
			t.Fatal(err)
		}
		time.Sleep(10 * time.Second) // virtual time: let the network become idle
		out.Store(true)
		r, err := n.Submit(ctx, &treaty.Remark{Text: "they pause"})
		if err != nil {
			t.Fatal(err)
		}
		time.Sleep(4 * time.Second)
		if n.IsFinal(r.ID) {
			t.Fatal("the record is FINAL although two cosigning keys are unavailable")
		}
		out.Store(false)
		time.Sleep(3 * time.Second)
		if !n.IsFinal(r.ID) {
			t.Error("the record is not cosigned after the keys have returned")
		}
	})
}
