package peer

import (
	"time"

	"truceline/treaty"
)

// Class is a kind of traffic with its own stream and queue, so that a large batch of evidence never delays a vote.
type Class uint8

// The classes of traffic. A class's number is its frame type on the wire, so add new classes only at the end.
const (
	Votes    Class = iota + 1 // finality messages: small, urgent
	Records                   // signed records
	Evidence                  // revealed batches
)

// headroom allows for a header, such as a kind or an address, before a message's signed bytes.
const headroom = 64

// classRule holds the limits and the drop policy of one class.
type classRule struct {
	name string
	// limit bounds one message. It is checked before the frame's body is read.
	limit int
	// maxCount and maxBytes bound the outgoing queue to one peer.
	maxCount, maxBytes int
	// dropOldest makes a full queue drop its oldest message instead of the new one.
	dropOldest bool
	// flush bounds the bytes that are coalesced into one write.
	flush int
	// writeTimeout bounds one write to a peer that does not read.
	writeTimeout time.Duration
}

var rules = map[Class]classRule{
	// A full queue drops the oldest message: a new vote supersedes older ones, and the finality protocol retransmits by
	// itself.
	Votes: {
		name: "votes", limit: treaty.MaxVote + headroom, maxCount: 1024, maxBytes: 4 << 20, dropOldest: true,
		flush: 256 << 10, writeTimeout: 10 * time.Second,
	},
	// A full queue drops the newest record, because records must enter the ledger in sequence. Its author sends it
	// again later.
	Records: {
		name: "records", limit: treaty.MaxRecord + headroom, maxCount: 8192, maxBytes: 16 << 20,
		flush: 512 << 10, writeTimeout: 20 * time.Second,
	},
	// A full queue drops the newest batch. A node that misses a batch fetches it by its digest.
	Evidence: {
		name: "evidence", limit: treaty.MaxBatch + headroom, maxCount: 64, maxBytes: 16 << 20,
		flush: 1 << 20, writeTimeout: 60 * time.Second,
	},
}

// Classes lists all classes, the most urgent first.
var Classes = []Class{Votes, Records, Evidence}

// String returns the class's name in metrics and logs.
func (c Class) String() string {
	if r, ok := rules[c]; ok {
		return r.name
	}
	return "unknown"
}
