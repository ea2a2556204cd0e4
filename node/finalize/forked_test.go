package finalize

import (
	"log/slog"
	"testing"
	"time"

	"truceline/consensus/finality"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch an undetected fork of the Raft log, and a false alarm about peers that are only ahead, behind, or at
// another height.
func TestForkDetection(t *testing.T) {
	at := func(index uint64, root string) treaty.Checkpoint {
		return treaty.Checkpoint{Size: index, Root: treaty.HashOf([]byte(root)), Index: index, Term: 3}
	}
	mine := map[treaty.Checkpoint]bool{at(11, "a"): true, at(12, "ab"): true}
	holds := func(c treaty.Checkpoint) bool { return mine[c] }
	const height, final = 7, 10
	applied := at(12, "ab")
	for name, c := range map[string]struct {
		says treaty.Checkpoint
		of   uint64
		want int
	}{
		"the same":               {at(12, "ab"), height, 0},
		"a prefix":               {at(11, "a"), height, 0},
		"a different log":        {at(12, "ax"), height, 1},
		"a different prefix":     {at(11, "x"), height, 1},
		"further than this node": {at(13, "abx"), height, 0},
		"at the certified index": {at(10, "x"), height, 0},
		"of another view": {treaty.Checkpoint{
			Size: 12, Root: treaty.HashOf([]byte("ax")), Index: 12,
			Term: 64,
		}, height, 0},
		"of the height before": {at(12, "ax"), height - 1, 0},
	} {
		var f forkDetector
		for range 2 { // a repeated status counts once
			f.record("BEL", &treaty.Status{Height: c.of, Frontier: c.says})
		}
		if got := f.countDiverged(height, applied, final, holds); got != c.want {
			t.Errorf("%s: %d nations have diverged, want %d", name, got, c.want)
		}
	}
	var f forkDetector
	f.record("BEL", &treaty.Status{Height: height, Frontier: at(12, "ax")})
	f.record("CZE", &treaty.Status{Height: height, Frontier: at(11, "x")})
	if got := f.countDiverged(height, applied, final, holds); got != 2 {
		t.Errorf("%d nations have diverged, want 2", got)
	}
	f.record("BEL", &treaty.Status{Height: height, Frontier: at(12, "ab")})
	if got := f.countDiverged(height, applied, final, holds); got != 1 {
		t.Errorf("%d nations have diverged after one has converged, want 1", got)
	}
}

// A hostile nation reports another height between the others' statuses. Would catch a fork that it thereby hides:
// finality needs the smaller side, and would stall permanently.
func TestHostileStatusCannotHideFork(t *testing.T) {
	other := treaty.Checkpoint{Size: 12, Root: treaty.HashOf([]byte("x")), Index: 12, Term: 3}
	for _, elsewhere := range []uint64{6, 8, 1 << 60} {
		var f forkDetector
		for _, k := range []treaty.Nation{"BEL", "CZE"} {
			f.record(k, &treaty.Status{Height: 7, Frontier: other})
			f.record("DNK", &treaty.Status{Height: elsewhere, Frontier: other})
		}
		applied := treaty.Checkpoint{Index: 12, Term: 3}
		got := f.countDiverged(7, applied, 10, func(treaty.Checkpoint) bool { return false })
		if got != 2 {
			t.Errorf("DNK claims height %d: %d nations have diverged, want BEL and CZE", elsewhere, got)
		}
	}
}

// Would catch a hostile nation that fakes a fork by replaying an honest nation's status of a discarded log.
func TestForwardedStatusIsIgnored(t *testing.T) {
	fix := treatytest.New(4)
	ks := fix.Net.Nations()
	m, err := finality.New(finality.Config{Net: fix.Net, Self: ks[0], View: emptyLedger{}, Timeout: time.Second}, 0)
	if err != nil {
		t.Fatal(err)
	}
	f := &Finalizer{start: time.Now(), machine: m, cfg: Config{
		Net: fix.Net, Nation: ks[0], Log: slog.New(slog.DiscardHandler), Heard: func(*finality.Opened) {},
		Violation: func(k treaty.Nation, what string) { t.Errorf("%s: %s", k, what) },
	}}
	raw, err := fix.Signers[ks[1]].Sign(treaty.TypeStatus, treaty.Encode(&treaty.Status{Height: 1}))
	if err != nil {
		t.Fatal(err)
	}
	frame := append([]byte{wireSigned}, raw...)
	f.step([]inboxMessage{{ks[2], frame}})
	if len(f.forks.last) != 0 {
		t.Errorf("the status that %s forwarded for %s was recorded", ks[2], ks[1])
	}
	f.step([]inboxMessage{{ks[1], frame}})
	if len(f.forks.last) != 1 {
		t.Errorf("the own status of %s was not recorded", ks[1])
	}
}
