package testnet

import (
	"context"
	"fmt"
	"slices"

	"golang.org/x/sync/errgroup"

	"truceline/sensorio"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// Playback holds the detections for each nation's node, sorted by At.
type Playback map[treaty.Nation][]scenario.Timed

// linesPerPost limits the detections in one POST, well below the limit of the sensor intake.
const linesPerPost = 200

// Play posts every detection to its nation's operator listener when the given clock reaches the detection's time. It
// returns when the nodes have stored all detections. A failed post is retried for half a minute, unless `down` reports
// that the nation is down on purpose; that nation's detections are then dropped. `down` may be nil.
func Play(
	ctx context.Context, p Playback, clients []*Client, clock *sensorio.Clock, down func(treaty.Nation) bool,
) error {
	g, ctx := errgroup.WithContext(ctx)
	for _, c := range clients {
		items := p[c.Nation]
		g.Go(func() error { return playTo(ctx, c, items, clock, down) })
	}
	return g.Wait()
}

func playTo(
	ctx context.Context, c *Client, items []scenario.Timed, clock *sensorio.Clock, down func(treaty.Nation) bool,
) error {
	for len(items) > 0 {
		if err := clock.SleepUntil(ctx, items[0].At); err != nil {
			return err
		}
		now := clock.Now()
		n := 0
		for n < len(items) && n < linesPerPost && items[n].At <= now {
			n++
		}
		ds := make([]treaty.Detection, n)
		for i := range ds {
			ds[i] = items[i].Detection
		}
		items = items[n:]
		if err := postAll(ctx, c, ds, down); err != nil {
			return err
		}
	}
	return nil
}

// postAll posts detections, and retries until the node has stored them.
func postAll(ctx context.Context, c *Client, ds []treaty.Detection, down func(treaty.Nation) bool) error {
	var last error
	for range maxRetries {
		a, err := c.Post(ctx, ds)
		if err == nil {
			if a.DeadLetters > 0 && (down == nil || !down(c.Nation)) {
				return fmt.Errorf("%s refused %d of %d detections: %s", c.Nation, a.DeadLetters, a.Lines,
					a.Problems[0].Reason)
			}
			return nil
		}
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if down != nil && down(c.Nation) {
			return nil
		}
		last = err
		if err := pause(ctx, retryEvery); err != nil {
			return err
		}
	}
	return fmt.Errorf("sensors of %s: %w", c.Nation, last)
}

// total returns the number of detections.
func (p Playback) total() int {
	n := 0
	for _, items := range p {
		n += len(items)
	}
	return n
}

// last returns the time at which the last detection is posted.
func (p Playback) last() treaty.Time {
	var t treaty.Time
	for _, items := range p {
		if len(items) > 0 {
			t = max(t, items[len(items)-1].At)
		}
	}
	return t
}

// sorted sorts each nation's detections by At in place, and returns p.
func (p Playback) sorted() Playback {
	for _, items := range p {
		slices.SortStableFunc(items, func(a, b scenario.Timed) int { return int(min(max(a.At-b.At, -1), 1)) })
	}
	return p
}
