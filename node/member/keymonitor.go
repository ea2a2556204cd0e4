package member

import (
	"crypto"
	"fmt"
	"io"
	"log/slog"
	"sync"
	"time"

	"truceline/treaty"
)

// slowSignature is the average signing latency above which the keys count as slow. The first round of finality needs
// several consecutive signatures within two seconds.
const slowSignature = 200 * time.Millisecond

// keyMonitor tracks the latency and failures of a nation's keys. A key in hardware or behind an agent can be slow or
// unavailable.
type keyMonitor struct {
	log *slog.Logger

	mu      sync.Mutex
	lastErr error         // the result of the last attempt to sign
	latency time.Duration // a moving average over successful signatures
}

// watch returns a signer that wraps key and reports each signature to w.
func (w *keyMonitor) watch(role treaty.KeyRole, key crypto.Signer) crypto.Signer {
	return watchedKey{Signer: key, role: role, watch: w}
}

type watchedKey struct {
	crypto.Signer
	role  treaty.KeyRole
	watch *keyMonitor
}

func (k watchedKey) Sign(rand io.Reader, message []byte, opts crypto.SignerOpts) ([]byte, error) {
	begin := time.Now()
	sig, err := k.Signer.Sign(rand, message, opts)
	if err != nil {
		err = fmt.Errorf("the %s key does not sign: %w", k.role, err)
	}
	k.watch.record(time.Since(begin), err)
	return sig, err
}

func (w *keyMonitor) record(took time.Duration, err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case err != nil && w.lastErr == nil:
		w.log.Error("this node signs nothing until its key answers again", slog.Any("error", err))
	case err == nil && w.lastErr != nil:
		w.log.Info("this nation's keys sign again")
	}
	w.lastErr = err
	if err == nil {
		w.latency += (took - w.latency) / 8
	}
}

// problem describes unavailable or slow keys. It returns an empty kind if the keys are healthy.
func (w *keyMonitor) problem() (ProblemKind, string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case w.lastErr != nil:
		return KeysAway, "nothing is signed: " + w.lastErr.Error()
	case w.latency > slowSignature:
		return KeysSlow, fmt.Sprintf("this nation's keys are slow: a signature takes %s",
			w.latency.Round(10*time.Millisecond))
	}
	return "", ""
}
