package finalize

import (
	"truceline/treaty"
)

// futureBuffer holds finality messages that are two or more heights (certificates) ahead of this node. The state
// machine buffers only messages for the next height. Heights pass quickly, so a node that was descheduled for a few
// milliseconds finds messages for several heights in its inbox. Without this buffer it would drop them, and wait half a
// round timeout for retransmissions. Messages are stored unverified, by sender, so a hostile peer can fill only its own
// quota.
type futureBuffer struct {
	by map[treaty.Nation][]futureMessage
	at uint64 // the height of the last call to takeDue
}

type futureMessage struct {
	inboxMessage
	height uint64
}

// These limits bound the messages for later certificates that are buffered for one peer. They allow for 16
// certificates, each with a status, a proposal, two votes and some slack. All these messages are small in the first
// round of voting on a certificate. Dropping the excess is safe, because senders retransmit.
const (
	futureHeights = 16
	futureCount   = 6 * futureHeights
	futureBytes   = 2 << 10
)

// add buffers a message of the given height, unless it exceeds its sender's quota. `now` is this node's height.
func (a *futureBuffer) add(m inboxMessage, height, now uint64) {
	if height > now+futureHeights || len(m.raw) > futureBytes || len(a.by[m.from]) >= futureCount {
		return
	}
	if a.by == nil {
		a.by = map[treaty.Nation][]futureMessage{}
	}
	a.by[m.from] = append(a.by[m.from], futureMessage{m, height})
}

// takeDue removes and returns the messages that the state machine can accept now that it has reached the given height.
// They are grouped by sender, in the order of ks.
func (a *futureBuffer) takeDue(now uint64, ks []treaty.Nation) (out []inboxMessage) {
	if a.at == now || len(a.by) == 0 {
		return nil
	}
	a.at = now
	for _, k := range ks {
		var rest []futureMessage
		for _, m := range a.by[k] {
			switch {
			case m.height > now+1:
				rest = append(rest, m)
			case m.height >= now:
				out = append(out, m.inboxMessage)
			}
		}
		if rest == nil {
			delete(a.by, k)
			continue
		}
		a.by[k] = rest
	}
	return out
}
