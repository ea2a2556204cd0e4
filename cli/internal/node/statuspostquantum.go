package node

import (
	"fmt"
	"time"

	"truceline/cli/internal/term"
	"truceline/internal/postquantum"
	"truceline/node/status"
)

// describePostQuantum describes the age of the latest post-quantum checkpoint, with advice if a key or an upgrade is
// missing.
func describePostQuantum(s *status.Status, now time.Time) string {
	p := s.PostQuantum
	if p.Keys < s.Network.Quorum {
		return fmt.Sprintf("no post-quantum proofs: the accord lists ML-DSA-44 keys of %s, and %d are needed; "+
			"add them in its successor", term.Count(p.Keys, "nation"), s.Network.Quorum)
	}
	text := "no post-quantum checkpoint yet"
	if p.Latest != 0 {
		age := max(0, sensorNow(s, now).Sub(p.Latest.Std()))
		text = "post-quantum checkpoint as of " + since(age)
	}
	if p.KeyMissing {
		text += "; this node cannot cosign: put " + postquantum.KeyFileName + " among its keys, and restart it"
	}
	if len(p.Outdated) > 0 {
		text += "; these nations must upgrade to cosign: " + term.Join(p.Outdated)
	}
	return text
}
