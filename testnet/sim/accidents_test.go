package sim

import (
	"crypto"
	"errors"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/internal/kv"
	"truceline/node"
	"truceline/node/alert"
	"truceline/node/peer"
	"truceline/node/status"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// A repair empties the ledger of an accord that has ended. Would catch a ledger that stays empty, and a node that
// meanwhile shows its days as free of breaches, or raises no alarm.
func TestEndedLedgerReturnsAfterRepair(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		run := NewDecade(seed, []int{4})
		run.peaceful = true
		d := run.foundDecade(t)
		old, at := d.inForce, d.now().Add(90*time.Second)
		next := d.open(d.text(old, at, old.Net.Nations()))
		for i := range old.Net.Q {
			d.support(old, i, next.fix.Founding())
		}
		d.sleepUntil(at.Add(120 * time.Second))
		size := old.seats[0].up().Member().Ledger().CosignedSize()
		old.unload = func() {
			for _, c := range d.computers {
				c.stop()
			}
		}
		d.inspect(old)
		for _, c := range d.computers {
			c.retire(old.World)
			c.start()
		}
		d.awaitComputers()

		const victim = 2
		c, disk := d.computers[old.seats[victim].nation], old.seats[victim].disk.mem
		c.stop()
		edit(t, disk, func(db kv.DB, b kv.Batch) {
			k, _ := nth(t, db, "le", 3)
			_ = b.Set(k, []byte("garbage"), nil)
		})
		if r := old.fsck(victim, disk, true); r.Aside == "" {
			t.Fatalf("the store was not replaced: %q", rows(r))
		}
		next.Cut([]int{victim})
		c.start()
		d.sleepUntil(d.now().Add(10 * time.Second))
		day := "/day/" + at.Std().Format(time.DateOnly)
		lacks := func() bool {
			return slices.ContainsFunc(next.conditions(victim), func(c alert.Condition) bool {
				return c.Kind == alert.HistoryMissing
			})
		}
		if code, _ := next.get(victim, day); code != http.StatusServiceUnavailable || !lacks() {
			t.Errorf("without the ledger the day's page answers %d, and the alarms are %v", code, next.conditions(victim))
		}
		next.Heal()
		next.Wait("the ledger is back", 3*time.Minute, func() bool { return !lacks() })
		if code, _ := next.get(victim, day); code != http.StatusOK {
			t.Errorf("with the ledger the day's page answers %d", code)
		}
		c.stop()
		db, l, err := old.store(old.seats[victim])
		if err != nil {
			t.Fatal(err)
		}
		if got := l.CosignedSize(); db.Close() != nil || got < size {
			t.Errorf("%d of %d entries are back", got, size)
		}
		if r := old.fsck(victim, disk, false); len(r.Findings) > 0 {
			t.Errorf("the completed store has faults: %q", rows(r))
		}
		c.start()
		d.awaitComputers()
		next.Ready()
		d.end(next)
	})
}

// Another machine signs for a nation whose node keeps running, as during a pause. Would catch a node that goes on with
// used numbers, which every pool drops.
func TestRecordsOfAnotherMachine(t *testing.T) {
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		fix := treatytest.New(4)
		w := New(t, Options{Seed: seed, Fixture: fix})
		w.StartAll()
		w.Ready()
		w.Settle(time.Minute)
		s := w.seats[1]
		m := s.up().Member()
		last, _ := m.Evidence().Last()
		for k := range uint64(30) {
			r, err := fix.Signers[s.nation].SignRecord(last+1+k, treaty.TimeOf(time.Now()), &treaty.Remark{Text: "standby"})
			if err != nil {
				t.Fatal(err)
			}
			m.Mesh().Broadcast(peer.Records, r.Raw())
		}
		w.awaitReopen(1, 15*time.Second)
		if p := w.problem(1); !strings.Contains(p, "backup mode") {
			t.Errorf("its status says %q", p)
		}
		w.awaitReopen(1, 2*time.Minute)
		w.SubmitFinal(1, "with a new number", time.Minute)
		w.End()
	})
}

// Would catch a margin that counts a connected nation which seals nothing, and the lack of an alarm about that nation.
func TestSilentNationIsAway(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{Seed: seed})
		w.seats[3].nextConfig = func(c *node.Config) { c.Keys.Treaty = lockedKey{c.Keys.Treaty} }
		w.StartAll()
		check := func(wantMargin int) {
			t.Helper()
			s := w.seats[0].up().Status()
			away := slices.ContainsFunc(status.Conditions(&s, s.Now), func(c alert.Condition) bool {
				return c.Kind == alert.Away && c.About == string(w.seats[3].nation)
			})
			if s.Network.Node.Margin != wantMargin || away != (wantMargin == 0) {
				t.Errorf("the margin is %d, want %d; the alarm is %v", s.Network.Node.Margin, wantMargin, away)
			}
		}
		heartbeat := w.Net.Accord.Policy.Heartbeat()
		time.Sleep(2 * heartbeat)
		check(1)
		time.Sleep(2 * heartbeat)
		check(0)
		w.Stop(3)
		w.Start(3)
		time.Sleep(4 * heartbeat)
		check(1)
		w.End()
	})
}

// lockedKey is a key that refuses to sign.
type lockedKey struct{ crypto.Signer }

func (lockedKey) Sign(io.Reader, []byte, crypto.SignerOpts) ([]byte, error) {
	return nil, errors.New("the key is locked")
}
