package judging

import (
	"testing"
	"time"

	"truceline/consensus/tally"
	"truceline/node/judging/internal/cases"
	"truceline/publish/ledgertest"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch an accord's term that does not begin or end at the times in the ledger.
func TestTerm(t *testing.T) {
	first := treatytest.New(4)
	next := treatytest.Next(first, 4, nil)
	change := next.Net.Accord.Founded
	old, successor := tally.New(first.Net), tally.New(next.Net)
	earlier, later := &Config{Net: first.Net}, &Config{Net: next.Net}
	if got := earlier.term(old); got != (cases.Term{}) {
		t.Errorf("an accord that follows none and is followed by none has a term: %v", got)
	}
	for i, k := range first.Net.Nations()[:first.Net.Q] {
		r, err := first.Signers[k].SignRecord(1, change.Add(-48*time.Hour),
			&treaty.Support{Accord: next.Net.Digest, From: change})
		if err != nil {
			t.Fatal(err)
		}
		if res := old.Apply(r); (len(res.Derived) > 0) != (i == first.Net.Q-1) {
			t.Fatalf("support %d derives %d entries", i, len(res.Derived))
		}
	}
	if got, want := earlier.term(old), (cases.Change{Time: change, Accord: next.Net.Digest}); got.End != want {
		t.Errorf("the first accord's term is %v, want it to end at %v", got, want)
	}
	if got, want := later.term(successor), (cases.Change{Time: change, Accord: first.Net.Digest}); got.Begin != want {
		t.Errorf("the successor's term is %v, want it to begin at %v", got, want)
	}
}

// Would catch a batch that is revealed while its window is still open in the adjacent accord's network, and a node that
// waits for an adjacent network that is not running.
func TestRevealWaitsForNetworkBeside(t *testing.T) {
	play(t, func(t *testing.T, r *bench) {
		const long = 2 * time.Second
		window := treaty.WindowOf(r.p.cfg.Clock(), long)
		if r.p.own.openInAdjacent(window) {
			t.Error("there is no other network, and it is waited for")
		}
		if r.p.cfg.ClosedBeside = func() treaty.Time { return 0 }; r.p.own.openInAdjacent(3) {
			t.Error("a window of the first minute of 1970 waits for a network that is not running")
		}
		for ahead, open := range map[time.Duration]bool{
			0: false, time.Minute: false, -time.Second: true,
			-time.Hour: false,
		} {
			r.p.cfg.ClosedBeside = func() treaty.Time { return window.End(long).Add(ahead) }
			if r.p.own.openInAdjacent(window) != open {
				t.Errorf("the other network is %s ahead of the window's end: open is %v", ahead, !open)
			}
		}
	})
}

// The adjacent network lags by half a minute, so all nations delay their reveals. Would catch a node that gives up on
// their batches meanwhile and judges a shot by its own evidence alone, and one that waits for ever.
func TestSearchWaitsForAdjacentNetwork(t *testing.T) {
	play(t, func(t *testing.T, r *bench) {
		const long = 2 * time.Second
		shot := treaty.WindowOf(treatytest.Founded.Add(time.Hour), long)
		r.order(r.sealOf("BEL", shot, treaty.Hash{1}, 3))
		for _, k := range r.fix.Net.Nations() {
			r.order(r.sealOf(k, shot+15, treaty.Hash{}, 0))
		}
		r.certify()
		for _, adjacent := range []treaty.Window{shot - 1, shot} {
			r.p.cfg.ClosedBeside = func() treaty.Time { return adjacent.End(long) }
			for range 10 {
				r.p.completeWindows(t.Context())
				time.Sleep(time.Second)
			}
			if got := r.p.batches.completeThrough(); got != adjacent {
				t.Errorf("complete through window %d, want %d as in the adjacent network", got, adjacent)
			}
		}
	})
}

// A new member has no node in the predecessor's network, for which the others delay their reveals. Would catch a new
// member that judges by its own evidence alone meanwhile, and f nations that can force the same long wait.
func TestNewMemberWaitsForDelayedReveals(t *testing.T) {
	successor := func(a *treaty.Accord) { a.Follows, a.Epoch = treaty.Hash{1}, a.Epoch+1 }
	for owing, wait := range map[int]time.Duration{1: giveUpAfter, 2: maxAdjacentLag} {
		playWith(t, successor, func(t *testing.T, r *bench) {
			shot := treaty.WindowOf(treatytest.Founded.Add(time.Hour), 2*time.Second)
			for i, k := range r.fix.Net.Nations()[1 : 1+owing] {
				r.order(r.sealOf(k, shot, treaty.Hash{byte(1 + i)}, 3))
			}
			began := time.Now()
			for !r.p.batches.advance(t.Context(), shot, 0) {
				time.Sleep(time.Second)
			}
			if got := time.Since(began); got != wait+time.Second {
				t.Errorf("%d nations owe a batch: it goes on after %s, want just over %s", owing, got, wait)
			}
		})
	}
}

// The nations end a long delay of their reveals a few seconds apart. Would catch a new member that gives up on the last
// nation as soon as the others have revealed, and one that lets it prolong the wait.
func TestNewMemberWaitsForLastDelayedReveal(t *testing.T) {
	successor := func(a *treaty.Accord) { a.Follows, a.Epoch = treaty.Hash{1}, a.Epoch+1 }
	const usual, long = time.Second, 20 * time.Second
	for delay, wait := range map[time.Duration]time.Duration{usual: giveUpAfter, long: long + giveUpAfter} {
		playWith(t, successor, func(t *testing.T, r *bench) {
			shot := treaty.WindowOf(treatytest.Founded.Add(time.Hour), 2*time.Second)
			first := r.batch("BEL", shot)
			r.order(r.sealOf("BEL", shot, first.Digest(), 1), r.sealOf("CZE", shot, treaty.Hash{1}, 3))
			began := time.Now()
			for ; !r.p.batches.advance(t.Context(), shot, 0); time.Sleep(time.Second) {
				if time.Since(began) != delay {
					continue
				}
				if err := r.p.batches.take(arrivedBatch{from: "BEL", raw: treaty.Encode(first)}); err != nil {
					t.Fatal(err)
				}
			}
			if got := time.Since(began); got != wait+time.Second {
				t.Errorf("BEL reveals after %s: the wait for CZE ends after %s, want just over %s", delay, got, wait)
			}
		})
	}
}

// Would catch an accord that ends before its last verdict is in the public log, where it could then never appear, and
// a stopped network that waits for the publication for ever.
func TestAccordEndsAfterPublication(t *testing.T) {
	for _, publicLog := range []bool{false, true} {
		w := ledgertest.New(t, ledgertest.Inquiring(publicLog))
		w.Night()
		w.Cosign(w.Certify())
		end := w.Now.Add(-time.Second)
		endedAt := func(now treaty.Time) bool {
			p := Pipeline{cfg: &Config{
				Ledger: w.Ledger, Clock: func() treaty.Time { return now },
				Tally:      func(read func(*tally.State)) { read(w.Tally()) },
				HandedOver: &HandedOver{From: end.Add(-treaty.LateEvidence)},
			}}
			return p.Ended()
		}
		if ended := endedAt(w.Now); ended == publicLog {
			t.Errorf("public log %t: right after the last verdict, ended is %t", publicLog, ended)
		}
		if !endedAt(w.Now.Add(time.Hour)) {
			t.Errorf("public log %t: a stopped network does not end", publicLog)
		}
		w.Advance(2 * treaty.PublishEvery)
		w.Cosign(w.Certify())
		if !endedAt(w.Now) {
			t.Errorf("public log %t: the accord does not end after the publication", publicLog)
		}
	}
}
