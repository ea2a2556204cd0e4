package tally_test

import (
	"fmt"
	"testing"
	"time"

	"truceline/consensus/tally"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// hearing is a test fixture: a tally, a builder for its nations' records, and their last seals.
type hearing struct {
	*book
	t    *testing.T
	s    *tally.State
	w    treaty.Window // the first window
	last map[treaty.Nation]treaty.Hash
}

// newHearing returns a fixture in which every nation has an empty seal for the window before the first. Under its
// policy, two nations with one modality suffice for a BREACH.
func newHearing(t *testing.T, n int) *hearing {
	net := treatytest.NewWith(n, func(a *treaty.Accord) { a.Policy.OneModalityNations = 2 }).Net
	c := &hearing{
		book: newBook(net), t: t, s: tally.New(net), w: treaty.WindowOf(start, net.Accord.Policy.Window()),
		last: map[treaty.Nation]treaty.Hash{},
	}
	for _, k := range net.Nations() {
		c.seal(k, -1, 0, 0, "")
	}
	return c
}

// seal has nation k seal count detections in the i-th window after the first, delay after that window's end.
func (c *hearing) seal(k treaty.Nation, i int, count uint32, delay time.Duration, rejected string) treaty.Hash {
	c.t.Helper()
	r := c.makeSeal(k, i, count, delay)
	must(c.t, c.s, r, rejected)
	if rejected == "" {
		c.last[k] = r.ID
	}
	return r.ID
}

func (c *hearing) makeSeal(k treaty.Nation, i int, count uint32, delay time.Duration) *treaty.Record {
	b := &treaty.Seal{Window: c.w + treaty.Window(i), Count: count, Prev: c.last[k]}
	if count > 0 {
		b.Digest = digestOf(i)
	}
	return c.record(k, b.Window.End(c.net.Accord.Policy.Window()).Add(delay), b)
}

// tick moves the given nations' times to sec seconds after the start.
func (c *hearing) tick(sec int, ks ...treaty.Nation) {
	c.t.Helper()
	for _, k := range ks {
		must(c.t, c.s, c.record(k, start.Add(time.Duration(sec)*time.Second), &treaty.Remark{Text: "tick"}), "")
	}
}

func (c *hearing) incident(k treaty.Nation, cites treaty.Cites, amends treaty.Hash, rejected string) treaty.Hash {
	c.t.Helper()
	r := c.record(k, start, &treaty.Incident{Time: start, Class: treaty.ClassOther, Cites: cites, Amends: amends})
	must(c.t, c.s, r, rejected)
	return r.ID
}

// notConfirmed returns the attestation of an honest node that finds no such event. It repeats the incident's citations.
func (c *hearing) notConfirmed(id treaty.Hash, cites treaty.Cites) *treaty.Attestation {
	a := c.breach(id, cites)
	a.Assessment.Finding, a.Assessment.Party, a.Assessment.Clause = treaty.Inconclusive, "", ""
	a.Assessment.Reasons = []treaty.Reason{treaty.ReasonNotConfirmed}
	return a
}

func (c *hearing) noBreach(id treaty.Hash, cites treaty.Cites) *treaty.Attestation {
	a := c.breach(id, cites)
	a.Assessment.Finding, a.Assessment.Party, a.Assessment.Clause = treaty.NoBreach, "", ""
	return a
}

// heard has each given nation seal two detections in window i, and returns citations of each nation's first.
func (c *hearing) heard(i int, ks ...treaty.Nation) (cites treaty.Cites) {
	c.t.Helper()
	var refs []treaty.Ref
	for _, k := range ks {
		refs = append(refs, treaty.Ref{Seal: c.seal(k, i, 2, 0, "")})
	}
	return treaty.NewCites(refs)
}

// judged returns a case in which all nations but the last have attested a BREACH. The last nation is the attacker.
func judged(t *testing.T, n int) (c *hearing, in treaty.Hash, cites treaty.Cites) {
	c = newHearing(t, n)
	honest := c.net.Nations()[:n-1]
	cites = c.heard(0, honest...)
	in = c.incident(honest[0], cites, treaty.Hash{}, "")
	for _, k := range honest {
		must(t, c.s, c.record(k, start, c.breach(in, cites)), "")
	}
	c.stands(in, treaty.Breach)
	return c, in, cites
}

func (c *hearing) stands(in treaty.Hash, want treaty.Finding) {
	c.t.Helper()
	if v, ok := c.s.Incident(in); !ok || v.CurrentOutcome != want {
		c.t.Errorf("%s stands (known %v), want %s", v.CurrentOutcome, ok, want)
	}
}

// One nation amends a BREACH after the others have discarded the evidence, or adds so many detections that the event is
// unrecognizable. The honest nations can only attest INCONCLUSIVE. Would catch that verdict superseding the BREACH.
func TestAmendAway(t *testing.T) {
	for n := 4; n <= 7; n++ {
		c, in, cites := judged(t, n)
		honest, liar := c.net.Nations()[:n-1], c.net.Nations()[n-1]
		before, _ := c.s.Incident(in)
		am := c.incident(liar, cites, in, "")
		var derived [][]byte
		for _, k := range honest {
			derived = append(derived, must(t, c.s, c.record(k, start, c.notConfirmed(am, cites)), "").Derived...)
		}
		c.stands(in, treaty.Breach)
		if len(derived) != 1 {
			t.Fatalf("n=%d: %d verdicts, the refusal must be on record", n, len(derived))
		}
		v, err := c.net.ParseVerdict(derived[0])
		if err != nil || v.Outcome != treaty.Inconclusive || !v.Amends.IsZero() {
			t.Errorf("n=%d: %+v, %v: must be INCONCLUSIVE and supersede nothing", n, v, err)
		}
		if after, _ := c.s.Incident(in); after.Current != before.Current || after.First != in {
			t.Errorf("n=%d: another verdict stands", n)
		}
		// The honest nations can still supersede the BREACH with a finding.
		again := c.incident(honest[1], cites, am, "")
		for _, k := range honest {
			must(t, c.s, c.record(k, start, c.noBreach(again, cites)), "")
		}
		c.stands(in, treaty.NoBreach)
	}
}

// One nation amends a BREACH with the detections of a harmless event, on which all rightly attest NO_BREACH. It cites
// them alone, with half of the original event, and within a valid amendment. Would catch the BREACH being superseded.
func TestAmendWithAnotherEvent(t *testing.T) {
	c, in, cites := judged(t, 7)
	honest, liar := c.net.Nations()[:6], c.net.Nations()[6]
	quarry := c.heard(1, honest...)
	with := func(k int) treaty.Cites {
		var refs []treaty.Ref
		for r := range cites.All() {
			if len(refs) < k {
				refs = append(refs, r)
			}
		}
		for r := range quarry.All() {
			refs = append(refs, r)
		}
		return treaty.NewCites(refs)
	}
	c.incident(liar, quarry, in, tally.RejectedOtherEvent)
	c.incident(liar, with(3), in, tally.RejectedOtherEvent)
	am := c.incident(liar, with(4), in, "")
	for _, k := range honest {
		must(t, c.s, c.record(k, start, c.noBreach(am, quarry)), tally.RejectedOtherEvent)
	}
	c.stands(in, treaty.Breach)
	// The harmless event can still get its own incident.
	own := c.incident(honest[0], quarry, treaty.Hash{}, "")
	for _, k := range honest {
		must(t, c.s, c.record(k, start, c.noBreach(own, quarry)), "")
	}
	c.stands(own, treaty.NoBreach)
	// Two amendments cannot drift away either, because each is compared with the case's first incident.
	c.tick(130, c.net.Nations()...)
	c.incident(liar, quarry, am, tally.RejectedOtherEvent)
	c.stands(in, treaty.Breach)
}

// Three of seven nations attest a BREACH in time, and four find it with late evidence. Would catch a nation that cannot
// attest it on the amendment because it did so before, also with another amendment in between.
func TestReopen(t *testing.T) {
	c := newHearing(t, 7)
	ks := c.net.Nations()
	early := c.heard(0, ks[:3]...)
	in := c.incident(ks[0], early, treaty.Hash{}, "")
	for _, k := range ks[:3] {
		must(t, c.s, c.record(k, start, c.breach(in, early)), "")
	}
	for _, k := range ks[3:] {
		must(t, c.s, c.record(k, start, c.notConfirmed(in, early)), "")
	}
	c.stands(in, treaty.Inconclusive)
	all := treaty.NewCites(append(refsOf(early), refsOf(c.heard(1, ks[3:]...))...))
	decoy := c.incident(ks[6], early, in, "")
	must(t, c.s, c.record(ks[0], start, c.breach(decoy, early)), "")
	am := c.incident(ks[3], all, in, "")
	for _, k := range ks[:5] {
		must(t, c.s, c.record(k, start, c.breach(am, all)), "")
	}
	c.stands(in, treaty.Breach)
	again := c.incident(ks[4], all, am, "")
	must(t, c.s, c.record(ks[0], start, c.breach(again, all)), "")
	// In another case, the same detections cannot support a nation's second BREACH.
	other := c.incident(ks[0], treaty.NewCites(refsOf(early)[:1]), treaty.Hash{}, "")
	must(t, c.s, c.record(ks[0], start, c.breach(other, early)), tally.RejectedSecondBreach)
}

func refsOf(c treaty.Cites) (refs []treaty.Ref) {
	for r := range c.All() {
		refs = append(refs, r)
	}
	return refs
}

// A nation whose detection all others cite seals the next hours' windows at once, to evict that seal. Would catch an
// accepted seal of the far future, and an evicted seal within the horizon.
func TestSealFlood(t *testing.T) {
	c := newHearing(t, 4)
	ks := c.net.Nations()
	cites := c.heard(0, ks...)
	in := c.incident(ks[0], cites, treaty.Hash{}, "")
	taken := 0
	for i := 1; i < 8_000; i++ {
		r := c.makeSeal(ks[3], i, 1, 0)
		switch res := c.s.Apply(r); res.Rejected {
		case "":
			taken++
			c.last[ks[3]] = r.ID
		case tally.RejectedSealAhead:
		default:
			t.Fatal(res.Rejected)
		}
	}
	if ahead := c.net.Accord.Policy.SealAhead() / c.net.Accord.Policy.Window(); taken != int(ahead) {
		t.Errorf("%d seals of the future were taken, want %d", taken, ahead)
	}
	for _, k := range ks[:3] {
		must(t, c.s, c.record(k, start, c.breach(in, cites)), "")
	}
	c.stands(in, treaty.Breach)
}

// Would catch a nation that stays locked out after correcting a clock that was years ahead, before or after ledger time
// began. It must be able to seal again at once, or within Policy.SealAhead.
func TestWrongClock(t *testing.T) {
	c := newHearing(t, 4)
	const years = 100_000_000 // windows
	k := c.net.Nations()[1]
	for i := range 3 {
		c.seal(k, years+i, 1, 0, tally.RejectedSealAhead)
	}
	c.seal(k, 0, 1, 0, "")

	c = newHearing(t, 4)
	c.s, c.seq, c.last = tally.New(c.net), map[treaty.Nation]uint64{}, map[treaty.Nation]treaty.Hash{}
	far := c.seal(k, years, 1, 0, "") // accepted, because ledger time has not begun
	for _, o := range c.net.Nations() {
		if o != k {
			c.seal(o, 0, 0, 0, "")
		}
	}
	if _, ok := c.s.Seal(far); ok {
		t.Error("a seal of the far future is kept when ledger time begins")
	}
	ahead := int(c.net.Accord.Policy.SealAhead() / c.net.Accord.Policy.Window())
	c.seal(k, ahead, 1, 0, tally.RejectedSealOrder)
	for _, o := range c.net.Nations() {
		if o != k {
			c.seal(o, 10, 0, 0, "")
		}
	}
	c.seal(k, ahead+1, 1, 0, "")
	if d, err := tally.Decode(c.net, c.s.Encode()); err != nil || !d.Equal(c.s) {
		t.Error(err)
	}
}

// Would catch a node that loses all later seals because it kept sealing before it learned of a rejection. A seal that
// names neither the last ordered nor the last accepted seal must still be rejected.
func TestChainGoesOn(t *testing.T) {
	c := newHearing(t, 4)
	k := c.net.Nations()[0]
	good := c.seal(k, 0, 1, 0, "")
	c.last[k] = c.seal(k, 5_000, 1, 0, tally.RejectedSealAhead)
	c.seal(k, 1, 1, 0, "")
	c.last[k] = good
	c.last[k] = c.seal(k, 2, 1, 0, tally.RejectedSealChain)
	c.seal(k, 3, 1, 0, "")
	if got, _, _ := c.s.LastSeal(k); got != c.last[k] {
		t.Error("the last seal is another")
	}
}

// A Byzantine nation proposes many incidents on its own unrevealed detections. Honest nations attest "not confirmed" to
// each, and repeat its citations. Would catch those attestations using up the honest nations' quotas.
func TestQuotaOfOthers(t *testing.T) {
	c := newHearing(t, 4)
	ks := c.net.Nations()
	cites := c.heard(0, ks[:3]...)
	own := c.net.Accord.Policy.SealAhead() / c.net.Accord.Policy.Window()
	n := 0
	for i := range int(own) {
		id := c.seal(ks[3], i, treaty.MaxDetections, 0, "")
		for part := range uint32(4) {
			x := treaty.SealCite{Seal: id}
			for d := range uint32(treaty.MaxCites) {
				x.Indexes = append(x.Indexes, part*treaty.MaxCites+d)
			}
			in := c.incident(ks[3], treaty.Cites{x}, treaty.Hash{}, "")
			for _, k := range ks[:3] {
				must(t, c.s, c.record(k, start, c.notConfirmed(in, treaty.Cites{x})), "")
			}
			n++
		}
		for _, k := range ks[:3] { // the other nations keep sealing
			c.seal(k, i+1, 0, 0, "")
		}
	}
	if n*treaty.MaxCites < tally.MaxCited/5 {
		t.Fatalf("%d incidents prove nothing", n)
	}
	v := fmt.Sprint(c.s.Describe(nil))
	for _, k := range ks[:3] {
		if want := fmt.Sprintf("%s: record", k); !containsLine(v, want, " 0 proposals, 0 cited") {
			t.Errorf("%s is charged:\n%s", k, v)
		}
	}
	in := c.incident(ks[0], cites, treaty.Hash{}, "")
	for _, k := range ks[:3] {
		must(t, c.s, c.record(k, start, c.breach(in, cites)), "")
	}
	c.stands(in, treaty.Breach)
}
