//lint:file-ignore SA1019 raft still reads the deprecated identity fields of a request, so what stands in them is checked too

package raftnet

import (
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// guard.go is where a peer's request is judged before raft sees it. hashicorp/raft believes its peers: a self-declared
// sender, an index gap, an unknown entry type or a malformed configuration makes it obey, or panic at every start.
//
// What can be done to raft, and where it is answered:
//
//	lead without being the leader     leading below: one member for each view, in the terms that the view owns
//	claim a later term in an answer   transport.go: no term rises by what another member says
//	vote, ask for votes, transfer     have no frame
//	say another sender in the header  sender below: all three names are the stream's peer, the version is 3
//	lie about what is committed       harmless: it means ORDERED, and only certificates make anything FINAL
//	overwrite what was applied        stores.go refuses; below the certified point raftlog does too
//	configurations, unknown types     entries.go: byte for byte the accord's roster, as entry 1, or nothing
//	gaps, repeats, disorder           codec.go: entries have no index on the wire; entries.go: terms never fall
//	floods                            entries.go: sizes, numbers, no Noop but the one that begins a term; budget.go: bytes and entries
//	                                  a second. How far the order is above the certified point is not a measure: entries without a new
//	                                  record certify nothing, and would end it for ever
//	snapshots: false, old, slow       entries.go: a certificate of that very entry, ahead of what is applied; one frame of 8 KiB, read
//	                                  whole and in time before raft hears of it; budget.go: one an election timeout
//	acknowledge what one has not      harmless: it moves ORDERED only; nudge.go: who asks for it again without end waits
//	show two orders                   harmless beyond the view: the next begins at the certified point
//	streams                           serve.go: members only, one of a class each, and few that are refused; node/peer limits the rest
//	frames that are none              codec.go: every size before its bytes, fuzzed
//
// A request that is refused ends its stream and is counted by member and reason; Group.Refused goes to the status page.

// refusal is why a peer's frame was refused: the reason it is counted under. The empty one means "not refused".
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
	// delayed ones are answered "busy": an honest peer tries again.
	delayedSnapshot refusal = "snapshot-too-soon"
	delayedBudget   refusal = "more-bytes-than-its-budget"
	delayedMisses   refusal = "entries-that-do-not-fit-too-often"
	// otherView is not a fault: its sender, or this node, has yet to hear of the later view.
	otherView refusal = "of-another-view"
	// masked ones are counted, but what the peer sent is only corrected, not refused.
	maskedTerm refusal = "term-claim-not-believed"
	maskedBack refusal = "asks-again-for-acknowledged-entries"
)

// maxTerm is the ceiling of terms: a new one every second for 30,000 years.
const maxTerm = 1 << 40

// guard judges requests.
type guard struct {
	config    []byte // the roster, as raft encodes it
	certified func() (index, term uint64)
	accept    func(index, term uint64, data []byte) error
	pace      time.Duration // an election timeout

	mu      sync.Mutex
	counted map[string]map[refusal]uint64
	budgets map[string]*budget // of each member
	faults  map[string]*budget // streams of each that may be ended for what it sent
	misses  map[string]*budget // requests of each that raft may refuse
	snaps   map[string]*budget // snapshots that are taken from each: one an election timeout
}

func newGuard(c *Config) *guard {
	return &guard{
		config: raft.EncodeConfiguration(c.roster()), certified: c.Certified, accept: c.Accept, pace: c.Timing.Election,
		counted: map[string]map[refusal]uint64{}, budgets: map[string]*budget{}, faults: map[string]*budget{},
		misses: map[string]*budget{}, snaps: map[string]*budget{},
	}
}

// maxStrangers bounds the peers outside of the roster that are counted by name.
const maxStrangers = 64

// note counts a refusal.
func (g *guard) note(who string, why refusal) {
	g.mu.Lock()
	defer g.mu.Unlock()
	m := g.counted[who]
	if m == nil {
		if len(g.counted) >= maxMembers+maxStrangers {
			who = "others"
			m = g.counted[who]
		}
		if m == nil {
			m = map[refusal]uint64{}
			g.counted[who] = m
		}
	}
	m[why]++
}

// request judges one request from a member, in the view that this node is in. applied is the highest index that raft
// has handed to the state machine.
func (g *guard) request(from string, req any, v View, applied uint64) refusal {
	switch r := req.(type) {
	case *raft.AppendEntriesRequest:
		if why := leading(from, r.RPCHeader, r.Leader, r.Term, v); why != allowed {
			return why
		}
		if why := g.entries(r); why != allowed {
			return why
		}
		bytes := 0
		for _, e := range r.Entries {
			bytes += len(e.Data) + budgetEntry
		}
		if !g.spend(from, bytes) {
			return delayedBudget
		}
		return allowed
	case *snapshotCall:
		if why := leading(from, r.RPCHeader, r.Leader, r.Term, v); why != allowed {
			return why
		}
		return g.certificate(from, r, applied)
	default:
		return refusedFrame
	}
}

// leading checks that a request speaks in the name of the stream's peer, and that this one leads the view.
func leading(from string, h raft.RPCHeader, named []byte, term uint64, v View) refusal {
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
