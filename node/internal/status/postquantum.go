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
		"no quorum has cosigned the ledger with ML-DSA-44 for over %d hours, so newer verdicts rest on Ed25519 alone",
		cosigner.OverdueAfter/time.Hour)
}
