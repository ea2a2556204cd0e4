package tally_test

import (
	"math"
	"testing"

	"truceline/consensus/tally"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// newWaitingHearing is newHearing with seven nations under the given rules.
func newWaitingHearing(t *testing.T, rules uint32) *hearing {
	net := treatytest.NewWith(7, func(a *treaty.Accord) { a.Policy.Rules = rules }).Net
	c := &hearing{
		book: newBook(net), t: t, s: tally.New(net), w: treaty.WindowOf(start, net.Accord.Policy.Window()),
		last: map[treaty.Nation]treaty.Hash{},
	}
	for _, k := range net.Nations() {
		c.seal(k, -1, 0, 0, "")
	}
	return c
}

// end returns the end of window i after the first.
func (c *hearing) end(i int) treaty.Time {
	return (c.w + treaty.Window(i)).End(c.net.Accord.Policy.Window())
}

// sealWaited has nations seal the empty window i, each with the same Seal.Waited. It then reopens the tally.
func (c *hearing) sealWaited(i int, waited treaty.Time, ks ...treaty.Nation) {
	c.t.Helper()
	for _, k := range ks {
		r := c.record(k, c.end(i), &treaty.Seal{Window: c.w + treaty.Window(i), Prev: c.last[k], Waited: waited})
		must(c.t, c.s, r, "")
		c.last[k] = r.ID
	}
	var err error
	if c.s, err = tally.Decode(c.net, c.s.Clone().Encode()); err != nil {
		c.t.Fatal(err)
	}
}

// sealsLate has a nation seal a detection in window i, and reports whether that seal is late.
func (c *hearing) sealsLate(k treaty.Nation, i int) bool {
	c.t.Helper()
	r := c.record(k, c.end(i), &treaty.Seal{
		Window: c.w + treaty.Window(i), Prev: c.last[k], Count: 1, Digest: digestOf(i), Root: digestOf(i),
	})
	must(c.t, c.s, r, "")
	c.last[k] = r.ID
	v, _ := c.s.Seal(r.ID)
	return v.Late
}

// A leader orders the backlog of four nations, four minutes long, before that of the three witnesses. Would catch a
// window that times out by ledger time, a witness that stops listening by ledger time, and f liars that close a window.
func TestBacklogMakesNobodyLate(t *testing.T) {
	c := newWaitingHearing(t, 4)
	ks := c.net.Nations()
	for i := 0; i <= 120; i += 30 {
		c.sealWaited(i, c.end(-1), ks[:2]...)
		c.sealWaited(i, math.MaxInt64, ks[2:4]...)
	}
	if c.s.LedgerTime() != c.end(120) || c.s.Closed() > c.w {
		t.Fatalf("ledger time is %s, and %d windows are closed", c.s.LedgerTime(), c.s.Closed()-c.w)
	}
	for i := range 100 {
		for _, k := range ks[4:] {
			if c.sealsLate(k, i) {
				t.Fatalf("the seal of window %d by %s is late", i, k)
			}
		}
	}
	if c.s.Closed() != c.w+100 {
		t.Errorf("all nations have sealed 100 windows, and %d are closed", c.s.Closed()-c.w)
	}
}

// One nation falls silent, and two report that they never wait. Would catch a window that a minority closes or keeps
// open, and one that closes before the wait is over.
func TestMajorityClosesAWindow(t *testing.T) {
	c := newWaitingHearing(t, 4)
	ks := c.net.Nations()
	over := c.end(0).Add(c.net.Accord.Policy.SealWait())
	c.sealWaited(20, 0, ks[:6]...)
	c.sealWaited(21, over, ks[:4]...)
	c.sealWaited(22, over+1, ks[:3]...)
	c.sealWaited(23, 0, ks[0]) // after a restart
	if c.s.Closed() > c.w {
		t.Fatal("the window is closed before a majority has waited")
	}
	c.sealWaited(22, over+1, ks[3])
	if late := c.sealsLate(ks[6], 0); !late || c.s.Closed() != c.w+1 {
		t.Errorf("after a majority has waited: late %t, %d windows closed", late, c.s.Closed()-c.w)
	}
	c.sealWaited(60, 0, ks[:6]...)
	c.sealWaited(61, c.end(60), ks[:4]...)
	if c.s.Closed() < c.w+59 {
		t.Errorf("a nation is still waited for after two minutes of silence: %d windows closed", c.s.Closed()-c.w)
	}
}
