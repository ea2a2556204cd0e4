package member

import (
	"context"

	"truceline/attribution"
	"truceline/attribution/cover"
	"truceline/consensus/ledger"
	"truceline/consensus/tally"
	"truceline/internal/kv"
	"truceline/node/evidence"
	"truceline/node/judging"
	"truceline/node/member/internal/tallyledger"
	"truceline/node/peer"
	"truceline/publish/events"
	"truceline/treaty"
)

// Submit signs body as this nation's next record, and returns once the record is durable and queued for all peers.
func (n *Member) Submit(ctx context.Context, body treaty.Body) (*treaty.Record, error) {
	r, err := n.author.Submit(ctx, body)
	if err == nil && n.cfg.Signed != nil {
		n.cfg.Signed(ctx, r)
	}
	return r, err
}

// SubmitFinal is like Submit, but returns only when a cosigned checkpoint covers the record.
func (n *Member) SubmitFinal(ctx context.Context, body treaty.Body) (*treaty.Record, error) {
	done := make(chan struct{})
	// Register the waiter before the record is sent. The record cannot be FINAL yet at that point, so no lookup in the
	// ledger is needed.
	r, err := n.author.SubmitWithHook(ctx, body, func(id treaty.Hash) { n.waiters.addNew(id, done) })
	if err != nil {
		return nil, err
	}
	return r, n.waiters.awaitDone(ctx, r.ID, done)
}

// WaitFinal returns when the ledger entry with this id is FINAL.
func (n *Member) WaitFinal(ctx context.Context, id treaty.Hash) error { return n.waiters.wait(ctx, id) }

// IsFinal reports whether the ledger entry with this id is FINAL here.
func (n *Member) IsFinal(id treaty.Hash) bool {
	i, _, ok := n.ledger.Find(id)
	return ok && i < n.ledger.CosignedSize()
}

// Status returns the member's current status.
func (n *Member) Status() Status { return n.reporter.status() }

// Take queues this nation's detections for sealing. The caller has stored them, and replays them after a crash.
func (n *Member) Take(ctx context.Context, ds []treaty.Detection) error {
	return n.pipeline.Take(ctx, ds)
}

// Decide applies the duty officer's decision on an incident that waits for review.
func (n *Member) Decide(ctx context.Context, incident treaty.Hash, d judging.Decision) (*treaty.Record, error) {
	return n.pipeline.Decide(ctx, incident, d)
}

// ReviewService returns the desk for the duty officer's decisions on whole events.
func (n *Member) ReviewService() *judging.ReviewService { return n.pipeline.ReviewService() }

// ClosedUntil returns the time up to which the final ledger has closed every nation's windows.
func (n *Member) ClosedUntil() treaty.Time { return n.pipeline.ClosedUntil() }

// ExchangeWithAdjacent returns this accord and its notices, which this nation's node under the predecessor or successor
// needs for a change of accord at the given time.
func (n *Member) ExchangeWithAdjacent(change treaty.Time) *judging.AdjacentAccord {
	return n.pipeline.ExchangeWithAdjacent(change)
}

// NoticesBefore returns the predecessor's notices that remain valid under this accord.
func (n *Member) NoticesBefore() []treaty.CountedNotice { return n.pipeline.NoticesBefore() }

// Contested returns the ground on which this node does not accuse an invaded party.
func (n *Member) Contested() treaty.Contests { return n.pipeline.Contested() }

// Sightings returns the sightings of people and vehicles that may bear on an event.
func (n *Member) Sightings(e *attribution.Event) attribution.Context { return n.pipeline.Sightings(e) }

// Gaps reports where fire may have got no verdict. [judging.Pipeline] documents the methods.
type Gaps interface {
	Listening() judging.Listening
	BlindSectors() []cover.BlindSector
	Overloads() []judging.Overload
	Lapse() *judging.Lapse
	Unjudged() events.Unjudged
}

// Gaps returns the member's account of what it has not heard or not judged.
func (n *Member) Gaps() Gaps { return n.pipeline }

// Ended reports whether this network has finished all its work: a successor has taken over, the period for late
// evidence has passed, and the last findings are public.
func (n *Member) Ended() bool { return n.pipeline.Ended() }

// Tally calls `read` with the tally after the last applied record, which may not be final yet.
func (n *Member) Tally(read func(*tally.State)) {
	tallyledger.Read(n.ledger, read)
}

// Ledger returns the member's ledger. Callers must not modify it.
func (n *Member) Ledger() *ledger.Ledger { return n.ledger }

// Evidence returns the store of all nations' evidence and of the duty officer's review queue.
func (n *Member) Evidence() *evidence.Store { return n.store }

// DB returns the member's Pebble database.
func (n *Member) DB() kv.DB { return n.db }

// Mesh returns the connections to the other nations.
func (n *Member) Mesh() *peer.Mesh { return n.mesh }

// Peers returns the client that requests data from the other nations.
func (n *Member) Peers() *Peers { return n.peers }
