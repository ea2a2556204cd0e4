package status

import (
	"time"

	"truceline/node/alert"
	"truceline/node/internal/cosigner"
)

// postQuantum raises an alarm if the checkpoints' post-quantum cosignatures are overdue. It raises none if an
// unfinished upgrade (a missing key, or too many outdated programs) explains the delay; the status then gives advice
// instead.
func (c *conditions) postQuantum() {
	s := c.s.PostQuantum
	if s == nil || !s.Overdue || s.KeyMissing || s.Keys-len(s.Outdated) < c.s.Network.Quorum {
		return
	}
	c.fault(alert.PostQuantum, time.Time{},
		"ask the other operators whether truceline node status shows their ML-DSA-44 key as missing",
		"too few nations have added post-quantum signatures (ML-DSA-44) for over %d hours, "+
			"so newer verdicts carry only standard signatures (Ed25519)",
		cosigner.OverdueAfter/time.Hour)
}
