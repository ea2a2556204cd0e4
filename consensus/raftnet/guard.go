//lint:file-ignore SA1019 Raft still reads a request's deprecated identity fields, so they are checked too

package raftnet

import (
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// The guard validates a peer's request before Raft sees it, because hashicorp/raft trusts its peers. It would obey a
// forged sender, and panic at every start after a gap in the indexes, an unknown entry type or a malformed
// configuration.
//
// These are the attacks that a member can attempt, and the defence against each:
//
//	lead without being the leader  checkLeader: each view has one leader, and its own range of terms
//	claim a later term in a reply  claimsLaterTerm: a reply never raises the term
//	vote, or transfer leadership   these calls have no frame type
//	forge the sender               checkLeader: all three names must be the stream's peer, and the version must be 3
//	lie about the commit index     harmless: committed means ORDERED, and only certificates make entries FINAL
//	overwrite applied entries      guardedLogs.DeleteRange refuses, and raftlog also protects certified entries
//	change the configuration       checkEntries: only the accord's roster, as entry 1; no unknown entry types
//	skip or reorder entries        codec.go sends no indexes, and checkEntries refuses a falling term
//	flood the log                  checkEntries bounds sizes and Noops, and budget.go bounds bytes and entries a second
//	send a false or old snapshot   checkSnapshot: it must be a certificate of that entry, above the applied index
//	stall Raft with snapshots      serve reads the whole frame first, and checkSnapshot allows one per election timeout
//	acknowledge falsely            harmless: it affects ORDERED only. checkRejection delays repeated requests to resend
//	send different logs            harmless after the view, because the next one begins at the last certificate
//	open many streams              serve.go: members only, one per class, few refusals; node/peer limits the rest
//	send malformed frames          codec.go checks every length before reading, and is fuzzed
//
// The number of uncertified Raft entries is deliberately not limited. Entries without a new record are never certified,
// so they would block the log forever.
//
// A refused request ends its stream, and is counted by member and reason. The status page shows Group.Refused.

// refusal is the reason for refusing a peer's frame, under which the refusal is counted. It is empty if the frame is
// allowed.
type refusal string

const (
	allowed         refusal = ""
	refusedStranger refusal = "not-a-member"
	refusedFrame    refusal = "malformed-frame"
	refusedClass    refusal = "wrong-stream-class"
	refusedIdentity refusal = "identity"
	refusedVersion  refusal = "protocol-version"
	refusedTerm     refusal = "term-out-of-range"
	refusedEntry    refusal = "entry-type"
	refusedOrder    refusal = "entry-order"
	refusedSize     refusal = "entry-size"
	refusedConfig   refusal = "configuration"
	refusedSnapshot refusal = "snapshot"
	refusedLeader   refusal = "not-the-leader"
	// A request that is delayed for one of these reasons is answered with failBusy, so that an honest peer retries it.
	delayedSnapshot refusal = "snapshot-too-soon"
	delayedBudget   refusal = "more-bytes-than-its-budget"
	delayedRejected refusal = "entries-that-do-not-fit-too-often"
	// otherView means that the request belongs to another view than this node's. That is no misbehaviour: one of the
	// two nodes has not learned of the later view yet.
	otherView refusal = "of-another-view"
	// A reply that is hidden from Raft for one of these reasons is counted and treated as a failed call, but does not
	// end the stream.
	maskedTerm   refusal = "term-claim-not-believed"
	maskedRewind refusal = "asks-again-for-acknowledged-entries"
)

// maxTerm is the highest valid term. It allows a new term every second for 30,000 years.
const maxTerm = 1 << 40

// guard validates peers' requests, enforces their rate limits, and counts refusals.
type guard struct {
	config    []byte // the encoded Raft configuration
	certified func() (index, term uint64)
	accept    func(index, term uint64, data []byte) error
	period    time.Duration // the period of the rate limits: one election timeout

	mu         sync.Mutex
	refusals   map[string]map[refusal]uint64
	budgets    map[string]*budget // bytes of entries that each member may still send
	faults     map[string]*budget // how many more of each member's streams may be refused in this period
	rejections map[string]*budget // how many more of each member's requests Raft may reject in this period
	snaps      map[string]*budget // snapshots that each member may still send: one per period
}

func newGuard(c *Config) *guard {
	return &guard{
		config: raft.EncodeConfiguration(c.roster()), certified: c.Certified, accept: c.Accept,
		period:   c.Timing.Election,
		refusals: map[string]map[refusal]uint64{}, budgets: map[string]*budget{}, faults: map[string]*budget{},
		rejections: map[string]*budget{}, snaps: map[string]*budget{},
	}
}

// maxStrangers bounds the non-member peers whose refusals are counted separately.
const maxStrangers = 64

// countRefusal increments a peer's counter for a reason. If too many peers have counters, it counts under "others".
func (g *guard) countRefusal(who string, why refusal) {
	g.mu.Lock()
	defer g.mu.Unlock()
	m := g.refusals[who]
	if m == nil {
		if len(g.refusals) >= maxMembers+maxStrangers {
			who = "others"
			m = g.refusals[who]
		}
		if m == nil {
			m = map[refusal]uint64{}
			g.refusals[who] = m
		}
	}
	m[why]++
}

// checkRequest validates a member's request in this node's view v, and charges it to the member's budget. applied is
// the highest index that Raft has passed to the state machine.
func (g *guard) checkRequest(from string, req any, v View, applied uint64) refusal {
	switch r := req.(type) {
	case *raft.AppendEntriesRequest:
		if why := checkLeader(from, r.RPCHeader, r.Leader, r.Term, v); why != allowed {
			return why
		}
		if why := g.checkEntries(r); why != allowed {
			return why
		}
		bytes := 0
		for _, e := range r.Entries {
			bytes += len(e.Data) + budgetEntry
		}
		if !g.spendBytes(from, bytes) {
			return delayedBudget
		}
		return allowed
	case *snapshotCall:
		if why := checkLeader(from, r.RPCHeader, r.Leader, r.Term, v); why != allowed {
			return why
		}
		return g.checkSnapshot(from, r, applied)
	default:
		return refusedFrame
	}
}

// checkLeader refuses a request unless three conditions hold: every sender name in the request is that of the stream's
// peer, that peer leads the view, and the request's Raft term belongs to the view.
func checkLeader(from string, h raft.RPCHeader, named []byte, term uint64, v View) refusal {
	switch {
	case from == "" || string(h.ID) != from || string(h.Addr) != from || string(named) != from:
		return refusedIdentity
	case h.ProtocolVersion != raft.ProtocolVersionMax:
		return refusedVersion
	case term == 0 || term > maxTerm:
		return refusedTerm
	case !v.owns(term):
		return otherView
	case v.Leader != from:
		return refusedLeader
	}
	return allowed
}
