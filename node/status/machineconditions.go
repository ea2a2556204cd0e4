package status

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"truceline/node/alert"
)

// maxClockError is the largest tolerated offset from the other nations' clocks. At an offset of 5 s the tally refuses
// the node's seals.
const maxClockError = time.Second

func (c *conditions) machine() {
	if off, n, ok := ClockError(c.s); ok && off.Abs() > maxClockError {
		direction := "behind"
		if off > 0 {
			direction = "ahead of"
		}
		c.fault(alert.Clock, time.Time{},
			"synchronize this machine's clock, then run truceline sensor redrive to recover any rejected "+
				"messages; evidence sealed with the wrong time does not count as independent",
			"this node's clock is %s %s the clocks of %d other nations",
			span(off.Abs()), direction, n)
	}
	c.disk()
	c.archives()
	if a := c.s.Alerts; a != nil && !a.Failing.IsZero() {
		c.fault(alert.AlertsFail, a.Failing,
			"check the alert settings and the receiving service; the node will keep trying",
			"%s could not be delivered (%s)", count(a.Waiting, "alert"), a.Error)
	}
}

func (c *conditions) keysAndEvidence() {
	if c.s.KeysGone {
		c.fault(alert.KeysGone, time.Time{}, remedies["keys-gone"],
			"this node's keys are no longer in %s, so it cannot start again", c.s.KeysAt)
	}
	if why := cmp.Or(c.s.CitedCopy.Problem, c.s.Exhibits.CopyProblem); why != "" {
		c.fault(alert.EvidenceCopy, time.Time{}, "check the folder that second_disk or evidence_copy names, and its disk",
			"cited evidence is not being copied: %s", why)
	}
	for _, file := range c.s.Exhibits.Damaged[:min(len(c.s.Exhibits.Damaged), 5)] {
		c.add(alert.Condition{
			Kind: alert.EvidenceLost, Class: alert.Task, About: file, What: "exhibit " + file,
			Do: "the node is asking the other nations for the file; if none has it, " +
				"copy the original to data/exhibits/SHA256",
		})
	}
	if lost := c.s.CitedLost; len(lost) > 0 {
		var names []string
		for _, l := range lost[:min(len(lost), 5)] {
			names = append(names, l.String())
		}
		c.add(alert.Condition{
			Kind: alert.EvidenceLost, Class: alert.Task, About: names[0],
			What: fmt.Sprintf("cited evidence is lost: %s (%s in all)", strings.Join(names, "; "),
				count(len(lost), "item")),
			Do: "if a second copy exists, name it as second_disk or evidence_copy in node.yaml, and restart the node",
		})
	}
}

// ClockError returns how far this node's clock is surely ahead of the median of its peers' clocks. ok is false with
// fewer than 2f+1 readings, because f liars could then control the median.
func ClockError(s *Status) (ahead time.Duration, nations int, ok bool) {
	offsets := clockOffsets(s)
	if len(offsets) < 2*s.Network.F+1 {
		return 0, len(offsets), false
	}
	return -offsets[(len(offsets)-1)/2], len(offsets), true
}

// clockOffsets returns how far each connected peer's clock is surely ahead of this node's, in ascending order.
func clockOffsets(s *Status) (offsets []time.Duration) {
	for _, p := range s.Peers {
		if p.Connected && p.ClockAhead != nil {
			// A congested link delays one direction only, which looks like an offset of up to half the round trip.
			offsets = append(offsets, *p.ClockAhead-min(max(*p.ClockAhead, -p.RTT/2), p.RTT/2))
		}
	}
	slices.Sort(offsets)
	return offsets
}
