package member

import (
	"truceline/attribution"
	"truceline/node/judging"
	"truceline/treaty"
)

// ClosedUntil is until when all windows are closed for everybody, and FINAL.
func (n *Member) ClosedUntil() treaty.Time {
	return (n.ledger.FinalClosed() - 1).End(n.cfg.Net.Accord.Policy.Window())
}

// TellBeside is what this nation's member of the network beside must know of this accord; see
// judging.Pipeline.TellBeside.
func (n *Member) TellBeside(change treaty.Time) *judging.Beside { return n.pipeline.TellBeside(change) }

// NoticesBefore are those of the accord before that hold under this one.
func (n *Member) NoticesBefore() []treaty.CountedNotice { return n.pipeline.NoticesBefore() }

// Sightings returns the sightings of people and vehicles that may bear on an event.
func (n *Member) Sightings(e *attribution.Event) attribution.Context { return n.pipeline.Sightings(e) }

// Listening is who listened along the line lately.
func (n *Member) Listening() judging.Listening { return n.pipeline.Listening() }

// Overloads returns where and when evidence was not judged within the last hour.
func (n *Member) Overloads() []judging.Overload { return n.pipeline.Overloads() }

// Ended reports whether this network has nothing more to do.
func (n *Member) Ended() bool { return n.pipeline.Ended() }
