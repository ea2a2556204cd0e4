//lint:file-ignore SA1019 Raft still reads a request's deprecated identity fields, so they are checked too

package raftnet

import (
	"errors"
	"math"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"truceline/treaty/treatytest"
)

// These tests check single requests. Each starts from a valid request, and breaks one rule. The tests that need a
// network are in byzantine_test.go.

var fix = treatytest.New(4)

const roster = "roster"

func testGuard() *guard {
	g := newGuard(&Config{
		Net: fix.Net, Timing: DefaultTiming(), Certified: func() (uint64, uint64) { return 10, 4 },
		Accept: func(_, _ uint64, data []byte) error {
			if string(data) != "certificate" {
				return errors.New("no certificate")
			}
			return nil
		},
	})
	g.config = []byte(roster)
	return g
}

// bel is the view that owns terms 0 to 63, with BEL as its leader. In these tests the follower has applied 10 entries.
var bel = View{Leader: "BEL"}

const seen = 10

func header(id string) raft.RPCHeader {
	return raft.RPCHeader{ProtocolVersion: 3, ID: []byte(id), Addr: []byte(id)}
}

func entry(i, term uint64, k raft.LogType, data string) *raft.Log {
	return &raft.Log{Index: i, Term: term, Type: k, Data: []byte(data)}
}

type appends = raft.AppendEntriesRequest

func ae(change func(*appends)) *appends {
	a := &appends{
		RPCHeader: header("BEL"), Leader: []byte("BEL"), Term: 6, PrevLogEntry: 10, PrevLogTerm: 4,
		LeaderCommitIndex: 9,
		Entries: []*raft.Log{
			entry(11, 4, raft.LogCommand, "x"), entry(12, 6, raft.LogNoop, ""),
			entry(13, 6, raft.LogCommand, "y"),
		},
	}
	change(a)
	return a
}

func founding(change func(*raft.Log)) *appends {
	e := &raft.Log{Index: 1, Term: 1, Type: raft.LogConfiguration, Data: []byte(roster)}
	change(e)
	return &appends{RPCHeader: header("BEL"), Leader: []byte("BEL"), Term: 6, Entries: []*raft.Log{e}}
}

func snap(change func(*snapshotCall)) *snapshotCall {
	s := &snapshotCall{raft.InstallSnapshotRequest{
		RPCHeader: header("BEL"), SnapshotVersion: 1, Term: 6, Leader: []byte("BEL"), LastLogIndex: 11, LastLogTerm: 5,
		Configuration: []byte(roster), ConfigurationIndex: 1,
	}, []byte("certificate")}
	change(s)
	return s
}

// tried is a test case: a request, and the guard's expected result.
type tried struct {
	name string
	req  any
	want refusal
}

func try(t *testing.T, v View, cases ...tried) {
	t.Helper()
	for _, c := range cases {
		if got := testGuard().checkRequest("BEL", c.req, v, seen); got != c.want {
			t.Errorf("%s: %q, want %q", c.name, got, c.want)
		}
	}
}

// Would catch a guard that accepts any member as leader, or counts the leader of another view as hostile.
func TestLeaderOfTheView(t *testing.T) {
	all := func(want refusal) []tried {
		return []tried{
			{"entries", ae(func(*appends) {}), want},
			{"heartbeat", ae(func(a *appends) { a.Entries = nil }), want},
			{"snapshot", snap(func(*snapshotCall) {}), want},
		}
	}
	try(t, bel, append(all(allowed), tried{"nonsense", "text", refusedFrame})...)
	try(t, View{Leader: "CZE"}, all(refusedLeader)...)
	try(t, View{}, all(refusedLeader)...)
	try(t, View{Number: 1, Leader: "BEL"}, all(otherView)...)
	try(t, bel, tried{"a later view", ae(func(a *appends) {
		a.Term = 64
	}), otherView}, tried{"a term beyond all", ae(func(a *appends) { a.Term = 1 << 41 }), refusedTerm})
}

// Would catch an accepted request with another member's name, with no name, or with an old protocol version that skips
// Raft's checks.
func TestIdentity(t *testing.T) {
	try(t, bel, tried{"other ID", ae(func(a *appends) { a.ID = []byte("CZE") }), refusedIdentity},
		tried{"empty ID", ae(func(a *appends) { a.ID = nil }), refusedIdentity},
		tried{"other address", ae(func(a *appends) { a.Addr = []byte("CZE") }), refusedIdentity},
		tried{"other leader", ae(func(a *appends) { a.Leader = []byte("CZE") }), refusedIdentity},
		tried{"old protocol", ae(func(a *appends) { a.ProtocolVersion = 2 }), refusedVersion})
}

// Would catch a configuration that panics raft at every start, or is not the accord's roster.
func TestConfiguration(t *testing.T) {
	try(t, bel, tried{"founding", founding(func(*raft.Log) {}), allowed},
		tried{"garbage", founding(func(e *raft.Log) { e.Data = []byte{0xff} }), refusedConfig},
		tried{"another roster", founding(func(e *raft.Log) { e.Data = []byte("other") }), refusedConfig},
		tried{"in another term", founding(func(e *raft.Log) { e.Term = 2 }), refusedConfig},
		tried{"a command instead", founding(func(e *raft.Log) { e.Type = raft.LogCommand }), refusedConfig},
		tried{"later", ae(func(a *appends) {
			a.Entries[0].Type, a.Entries[0].Data = raft.LogConfiguration, []byte(roster)
		}), refusedConfig})
}

// Would catch an entry type that replaces the membership or panics raft.
func TestEntryTypes(t *testing.T) {
	for k := range 256 {
		want := refusedEntry
		switch raft.LogType(k) {
		case raft.LogCommand:
			want = allowed
		case raft.LogNoop:
			want = refusedSize // a Noop must be the first entry of its term
		case raft.LogConfiguration:
			want = refusedConfig
		}
		try(t, bel, tried{raft.LogType(k).String(), ae(func(a *appends) { a.Entries[0].Type = raft.LogType(k) }), want})
	}
}

// Would catch a gap, on which raft panics.
func TestEntryOrder(t *testing.T) {
	try(t, bel, tried{"gap", ae(func(a *appends) { a.Entries[1].Index = 13 }), refusedOrder},
		tried{"repeat", ae(func(a *appends) { a.Entries[1].Index = 11 }), refusedOrder},
		tried{"overflow", ae(func(a *appends) { a.PrevLogEntry = math.MaxUint64 - 1 }), refusedOrder},
		tried{"term before the first entry", ae(func(a *appends) { a.PrevLogEntry = 0 }), refusedOrder})
}

// Would catch entry terms that rise above the leader's, or fall.
func TestEntryTerm(t *testing.T) {
	try(t, bel, tried{"above the leader's", ae(func(a *appends) { a.Entries[2].Term = 7 }), refusedOrder},
		tried{"falling", ae(func(a *appends) { a.Entries[2].Term = 5 }), refusedOrder},
		tried{"below the previous", ae(func(a *appends) { a.Entries[0].Term = 3 }), refusedOrder},
		tried{"zero", ae(func(a *appends) { a.Entries[0].Term = 0 }), refusedOrder},
		tried{"previous above the leader's", ae(func(a *appends) { a.PrevLogTerm, a.Entries = 7, nil }), refusedOrder})
}

// Would catch a leader that fills the disk, or smuggles bytes in an entry's other fields.
func TestFloods(t *testing.T) {
	many := func(n int) *appends {
		return ae(func(a *appends) {
			a.Entries = nil
			for i := range n {
				a.Entries = append(a.Entries, entry(11+uint64(i), 4, raft.LogCommand, "x"))
			}
		})
	}
	try(t, bel, tried{"extensions", ae(func(a *appends) { a.Entries[0].Extensions = []byte("x") }), refusedSize},
		tried{"leader's clock", ae(func(a *appends) { a.Entries[0].AppendedAt = time.Unix(1, 0) }), refusedSize},
		tried{"large entry", ae(func(a *appends) { a.Entries[0].Data = make([]byte, MaxEntry+1) }), refusedSize},
		tried{"empty command", ae(func(a *appends) { a.Entries[0].Data = nil }), refusedSize},
		tried{"Noop with data", ae(func(a *appends) { a.Entries[1].Data = []byte("x") }), refusedSize},
		tried{"second Noop", ae(func(a *appends) {
			a.Entries[2].Type, a.Entries[2].Data = raft.LogNoop, nil
		}), refusedSize},
		tried{"term without a Noop", ae(func(a *appends) {
			a.Entries[1].Type, a.Entries[1].Data = raft.LogCommand, []byte("x")
		}), refusedSize},
		tried{"as many as fit", many(maxAppendEntries), allowed},
		tried{"more", many(maxAppendEntries + 1), refusedSize})
}

// Would catch a leader that sends large entries without limit, and an honest leader that is charged for another
// member's bytes.
func TestBudget(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := testGuard()
		large := ae(func(a *appends) {
			a.Entries = []*raft.Log{entry(11, 4, raft.LogCommand, string(make([]byte, MaxEntry)))}
		})
		sent := func() (n int) {
			for n < 10_000 && g.checkRequest("BEL", large, bel, seen) == allowed {
				n++
			}
			return n
		}
		if n := sent(); n != budgetBurst/(MaxEntry+budgetEntry) {
			t.Errorf("%d large entries at once, want %d", n, budgetBurst/(MaxEntry+budgetEntry))
		}
		if got := g.checkRequest("BEL", large, bel, seen); got != delayedBudget {
			t.Errorf("beyond the budget: %q", got)
		}
		if got := g.checkRequest("BEL", ae(func(a *appends) { a.Entries = nil }), bel, seen); got != allowed {
			t.Errorf("a heartbeat beyond the budget: %q", got)
		}
		if !g.spendBytes("CZE", budgetBurst) {
			t.Error("one leader's budget is spent by another")
		}
		time.Sleep(time.Second) // virtual time, under synctest
		const both = (budgetBurst + budgetRate) / (MaxEntry + budgetEntry)
		if n := sent(); n != both-budgetBurst/(MaxEntry+budgetEntry) {
			t.Errorf("%d large entries in the next second, want %d", n, both-budgetBurst/(MaxEntry+budgetEntry))
		}
		time.Sleep(24 * time.Hour) // virtual time, under synctest
		if n := sent(); n != budgetBurst/(MaxEntry+budgetEntry) {
			t.Errorf("%d large entries a day later, want %d", n, budgetBurst/(MaxEntry+budgetEntry))
		}
	})
}

// Would catch an accepted snapshot that rolls back the state, changes the configuration, or is not a valid certificate.
func TestSnapshot(t *testing.T) {
	try(t, bel, tried{"certified", snap(func(*snapshotCall) {}), allowed},
		tried{"goes back", snap(func(s *snapshotCall) { s.LastLogIndex = 10 }), refusedSnapshot},
		tried{"from the future", snap(func(s *snapshotCall) { s.LastLogTerm = 7 }), refusedSnapshot},
		tried{"of version 0", snap(func(s *snapshotCall) { s.SnapshotVersion = 0 }), refusedSnapshot},
		tried{"another roster", snap(func(s *snapshotCall) { s.Configuration = []byte("other") }), refusedConfig},
		tried{"a roster at another place", snap(func(s *snapshotCall) { s.ConfigurationIndex = 2 }), refusedConfig},
		tried{"not certified", snap(func(s *snapshotCall) { s.data = []byte("poison") }), refusedSnapshot})
}

// monotonic is an in-memory log that implements raft.MonotonicLogStore.
type monotonic struct{ *raft.InmemStore }

func (monotonic) IsMonotonic() bool { return true }

// Would catch a node that crashes on a snapshot which ends before its log does. A leader can make Raft install one by
// withholding its commit index.
func TestOlderSnapshot(t *testing.T) {
	for restored, stays := range map[uint64]bool{100: true, 102: false} {
		store := monotonic{raft.NewInmemStore()}
		for i := range uint64(102) {
			if err := store.StoreLog(entry(i+1, 1, raft.LogCommand, "x")); err != nil {
				t.Fatal(err)
			}
		}
		l := &guardedLogs{store, &session{}, &fsm{}, nil}
		l.fsm.restoredTo.Store(&position{index: restored})
		err := l.DeleteRange(1, 102) // as Raft does after installing a snapshot
		if got := l.GetLog(101, &raft.Log{}) == nil; got != stays || (err != nil) != stays {
			t.Errorf("restored to %d: entry 101 is there: %v; %v", restored, got, err)
		}
	}
}

// Would catch a leader that keeps a node busy with one snapshot after the other.
func TestSnapshotChurn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := testGuard()
		for i, want := range []refusal{allowed, delayedSnapshot, allowed, delayedSnapshot} {
			got := g.checkRequest("BEL", snap(func(s *snapshotCall) { s.LastLogIndex += uint64(i) }), bel, seen)
			if got != want {
				t.Errorf("number %d: %q, want %q", i, got, want)
			}
			time.Sleep(g.period * 2 / 3) // virtual time, under synctest
		}
	})
}

// Would catch a snapshot that Raft takes of uncertified state, which could never be rolled back.
func TestNoOwnSnapshot(t *testing.T) {
	if s, err := (&fsm{}).Snapshot(); err == nil {
		t.Errorf("a snapshot was taken: %v", s)
	}
	if c := (&Group{}).raftConfig(); c.SnapshotThreshold != math.MaxUint64 || c.TrailingLogs != math.MaxUint64 {
		t.Error("raft's own snapshots are on")
	}
}

// Would catch a follower that makes its leader resend the whole log repeatedly, and an honest follower that never gets
// its lost log back.
func TestAsksAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := &follower{
			t: &Transport{guard: testGuard(), heartbeat: time.Second}, id: "CZE",
			wakeup: make(chan struct{}, 1),
		}
		sent := &appends{Term: 6, PrevLogEntry: 100, PrevLogTerm: 6}
		no := func(last uint64) error {
			return f.checkRejection(sent, &raft.AppendEntriesResponse{Term: 6, LastLog: last})
		}
		f.recordAck(sent)
		if err := no(100); err != nil {
			t.Errorf("at what it has: %v", err)
		}
		if err := no(3); err != nil {
			t.Errorf("a log wiped once: %v", err)
		}
		f.recordAck(sent)
		if err := no(3); !errors.Is(err, errRewind) || f.t.guard.refusals["CZE"][maskedRewind] != 1 {
			t.Errorf("wiped at once again: %v", err)
		}
		time.Sleep(rewindEvery * time.Second) // virtual time, under synctest
		if err := no(3); err != nil {
			t.Errorf("wiped again later: %v", err)
		}
	})
}

// Would catch refusal counters that grow without bound as unknown peers connect.
func TestRefusedIsBounded(t *testing.T) {
	g := testGuard()
	for i := range 10_000 {
		g.countRefusal(string(rune('a'+i%26))+string(rune(i)), refusedStranger)
	}
	if n := len(g.refusals); n > maxMembers+maxStrangers+1 {
		t.Errorf("%d names are counted", n)
	}
}
