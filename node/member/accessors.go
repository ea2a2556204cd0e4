package member

import (
	"truceline/attribution"
	"truceline/node/judging"
	"truceline/treaty"
)

// ClosedUntil returns the time up to which the final ledger has closed every nation's windows.
func (n *Member) ClosedUntil() treaty.Time {
	return (n.ledger.FinalClosed() - 1).End(n.cfg.Net.Accord.Policy.Window())
}

// TellBeside returns the state that this nation's member of the adjacent network needs for a change of accord at the
// given time.
func (n *Member) TellBeside(change treaty.Time) *judging.Beside { return n.pipeline.TellBeside(change) }

// NoticesBefore returns the predecessor's notices that remain valid under this accord.
func (n *Member) NoticesBefore() []treaty.CountedNotice { return n.pipeline.NoticesBefore() }

// Sightings returns the sightings of people and vehicles that may bear on an event.
func (n *Member) Sightings(e *attribution.Event) attribution.Context { return n.pipeline.Sightings(e) }

// Listening returns which nations have recently had sensors listening along the line.
func (n *Member) Listening() judging.Listening { return n.pipeline.Listening() }

// Overloads returns where and when evidence was not judged within the last hour.
func (n *Member) Overloads() []judging.Overload { return n.pipeline.Overloads() }

// Ended reports whether this network has finished all its work.
func (n *Member) Ended() bool { return n.pipeline.Ended() }
