package member

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"truceline/node/peer"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// The first four of 13 nations are hostile: one reveals its batch selectively, and all ignore requests for it. Would
// catch a node that always asks them first, and so times out before it reaches an honest nation.
func TestSilentPeersCannotWithholdBatch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		peers, raw := treatytest.New(13).Net.Nations(), []byte("batch")
		liars := map[treaty.Nation]bool{}
		for _, k := range peers[:4] {
			liars[k] = true
		}
		call := func(ctx context.Context, k treaty.Nation, _ peer.Method, _ []byte) ([]byte, error) {
			if liars[k] {
				<-ctx.Done()
			}
			return raw, ctx.Err()
		}
		const tries = 20
		got := 0
		for range tries {
			ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second) // the judging pipeline's deadline
			b, err := batchFrom(ctx, peers[:12], peers[0], treaty.HashOf(raw), call)
			if err == nil && string(b) == string(raw) {
				got++
			}
			cancel()
		}
		if got < tries/2 {
			t.Errorf("%d of %d fetches succeeded", got, tries)
		}
	})
}

// Would catch a substituted batch that is accepted, or refused with an error that gives no cause.
func TestSubstitutedBatchIsRefused(t *testing.T) {
	t.Parallel()
	call := func(context.Context, treaty.Nation, peer.Method, []byte) ([]byte, error) { return []byte("other"), nil }
	_, err := batchFrom(t.Context(), []treaty.Nation{"BEL"}, "AUT", treaty.HashOf([]byte("batch")), call)
	if err == nil || !strings.Contains(err.Error(), "BEL sent") {
		t.Errorf("got %v, want an error that names BEL", err)
	}
}
