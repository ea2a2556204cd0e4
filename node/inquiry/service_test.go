package inquiry

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"truceline/consensus/tally"
	api "truceline/node/inquiry/inquiryapi"
	"truceline/treaty"
)

// Would catch an officer's request that outlasts its deadline, because another determination waits while signing is
// suspended.
func TestVoteGivesUpWaiting(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		resumed := make(chan struct{})
		defer close(resumed)
		const inquiry = 7
		desk := &Service{
			Tally:  func(func(*tally.State)) { <-resumed },
			signed: map[treaty.Hash]signedVote{{inquiry}: {}},
		}
		b := &treaty.Determination{Inquiry: treaty.Hash{inquiry}}
		go func() {
			if err := desk.refileVote(t.Context(), b, nil); err != nil {
				t.Error(err)
			}
		}()
		synctest.Wait()

		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		_, err := desk.voteAsOfficer(ctx, &api.Case{}, b, &api.Determine{}, nil)
		if !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("got %v, want the deadline's error", err)
		}
	})
}
