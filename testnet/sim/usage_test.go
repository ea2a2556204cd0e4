package sim

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"truceline/internal/sleep"
)

func leakedGoroutine(ctx context.Context) { <-ctx.Done() }

func requestInFlight(ctx context.Context) { sleep.For(ctx, 200*time.Millisecond) }

// Nodes that start together also poll their peers together. Such a burst is no leak, even if it recurs every second.
func TestOnlyLastingGoroutinesAreCounted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx := t.Context()
		for range 12 {
			go leakedGoroutine(ctx)
			go func() {
				for ; ctx.Err() == nil; sleep.For(ctx, time.Second) {
					go requestInFlight(ctx)
				}
			}()
		}
		counts := lastingGoroutines()
		if got := counts["sim.leakedGoroutine"]; got != 12 {
			t.Errorf("%d leaked goroutines are counted, want 12", got)
		}
		if got := counts["sim.requestInFlight"]; got != 0 {
			t.Errorf("%d requests in flight are counted, want 0", got)
		}
	})
}
