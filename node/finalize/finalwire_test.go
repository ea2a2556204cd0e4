package finalize

import (
	"context"
	"log/slog"
	"slices"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/consensus/finality"
	"truceline/internal/kv"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// emptyLedger has no entries. These tests pass votes directly to the finalizer, so the machine need not produce any.
type emptyLedger struct{}

func (emptyLedger) Frontier() treaty.Checkpoint        { return treaty.Checkpoint{} }
func (emptyLedger) Boundaries() []treaty.Checkpoint    { return nil }
func (emptyLedger) Holds(treaty.Checkpoint) bool       { return false }
func (emptyLedger) Objection(treaty.Checkpoint) string { return "" }

// The power fails at the moment a vote or round change is sent. The disk must already hold it, or the nation could
// contradict it after a restart. Would catch a write after the send, and a write that is not synced.
func TestVoteIsDurableBeforeItIsSent(t *testing.T) {
	fix := treatytest.New(4)
	self := fix.Net.Nations()[0]
	fs := vfs.NewCrashableMem()
	db, err := kv.Open(fs, "db")
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	m, err := finality.New(finality.Config{Net: fix.Net, Self: self, View: emptyLedger{}, Timeout: time.Second}, 0)
	if err != nil {
		t.Fatal(err)
	}
	c := treaty.Checkpoint{Size: 3, Root: treaty.HashOf([]byte("root")), Index: 1, Term: 1}
	state := &finality.State{Height: 1, Round: 2, Prepared: &finality.Cast{Round: 2, Checkpoint: c}}
	sent := 0
	f := &Finalizer{start: time.Now(), machine: m, cfg: Config{
		Prepared: func(uint64, treaty.Checkpoint) {}, Aside: func(treaty.Checkpoint) (_, _ bool) { return },
		Net: fix.Net, Nation: self, Signer: fix.Signers[self], DB: db, Log: slog.New(slog.DiscardHandler),
		Send: func(treaty.Nation, []byte) {
			sent++
			after, err := kv.Open(fs.CrashClone(vfs.CrashCloneCfg{}), "db")
			if err != nil {
				t.Fatal(err)
			}
			defer after.Close()
			voted, err := kv.Get(after, KeyVoted)
			if err != nil {
				t.Fatal(err)
			}
			if voted == nil {
				t.Fatal("the vote was sent before it was durable")
			}
			s, err := finality.DecodeState(voted)
			if err != nil || s.Round != 2 || s.Prepared == nil || s.Prepared.Checkpoint != c {
				t.Fatalf("after a power cut at this moment the nation remembers %+v (%v)", s, err)
			}
		},
	}}
	err = f.perform(context.Background(), []finality.Effect{
		{Persist: &finality.State{Height: 1, Round: 1}},
		{Persist: state},
		{Say: &finality.Say{Vote: &treaty.Vote{Height: 1, Round: 2, Step: treaty.StepPrepare, Checkpoint: c}}},
		{Say: &finality.Say{RoundChange: &treaty.RoundChange{Height: 1, Round: 2}}},
	})
	if err != nil || sent != 2 {
		t.Fatalf("sent %d messages, want 2: %v", sent, err)
	}
}

// Votes must occasionally go to all nations, so that any peer can tell a nation that its restored disk lacks some.
// Would catch votes that only their collector ever sees.
func TestVotesAreBroadcastPeriodically(t *testing.T) {
	fix := treatytest.New(4)
	ks := fix.Net.Nations()
	m, err := finality.New(finality.Config{Net: fix.Net, Self: ks[0], View: emptyLedger{}, Timeout: time.Second}, 0)
	if err != nil {
		t.Fatal(err)
	}
	var to []treaty.Nation
	f := &Finalizer{start: time.Now(), machine: m, cfg: Config{
		Net: fix.Net, Nation: ks[0], Signer: fix.Signers[ks[0]], Send: func(k treaty.Nation, _ []byte) {
			to = append(to, k)
		},
	}}
	vote := func(collector treaty.Nation) {
		v := &treaty.Vote{Height: 1, Step: treaty.StepPrepare, Checkpoint: treaty.Checkpoint{Size: 3}}
		if _, err := f.signAndSend(&finality.Say{To: collector, Vote: v}); err != nil {
			t.Fatal(err)
		}
	}
	vote(ks[1])
	vote(ks[1])
	vote(ks[0]) // this nation is the collector
	f.broadcastAt = f.broadcastAt.Add(-2 * broadcastInterval)
	vote(ks[0])
	if want := []treaty.Nation{"", ks[1], ""}; !slices.Equal(to, want) {
		t.Errorf("votes went to %q, want %q", to, want)
	}
}
