package tally_test

import (
	"slices"
	"testing"

	"truceline/consensus/tally"
	"truceline/treaty"
)

// f Byzantine nations split the honest nations' votes on one BREACH over two cases, so that neither has a quorum. Would
// catch votes that are lost for ever, a vote that counts twice and turns one event into two breaches, and a vote that
// is moved away from a standing BREACH.
func TestSplitVotes(t *testing.T) {
	for n := 4; n <= 7; n++ {
		c := newHearing(t, n)
		ks := c.net.Nations()
		honest, liars := ks[:n-c.net.F], ks[n-c.net.F:]
		cites := c.heard(0, ks...)
		mine := treaty.NewCites(refsOf(cites)[:1])
		first := c.incident(liars[0], mine, treaty.Hash{}, "")
		c.incident(honest[0], cites, treaty.Hash{}, tally.RejectedSameEvent)
		second := c.incident(honest[0], treaty.NewCites(refsOf(cites)[1:]), treaty.Hash{}, "")
		for i, k := range ks {
			here, there := first, second
			if i%2 == 1 {
				here, there = second, first
			}
			must(t, c.s, c.record(k, start, c.breach(here, cites)), "")
			must(t, c.s, c.record(k, start, c.notConfirmed(there, mine)), "")
		}
		c.stands(first, treaty.Inconclusive)
		c.stands(second, treaty.Inconclusive)
		if got := c.s.Accusers(cites); got != n {
			t.Errorf("n=%d: %d accusers", n, got)
		}
		am := c.incident(honest[1], cites, first, "")
		rival := c.incident(liars[0], cites, second, "")
		for i, k := range honest {
			if i < c.net.Q-1 { // while the case is undecided the vote can move, and counts once
				must(t, c.s, c.record(k, start, c.breach(rival, cites)), "")
			}
			must(t, c.s, c.record(k, start, c.breach(am, cites)), "")
		}
		c.stands(first, treaty.Breach)
		for _, k := range ks { // the Byzantine nations can still vote, but are too few
			c.s.Apply(c.record(k, start, c.breach(rival, cites)))
		}
		c.tick(130, ks...)
		c.stands(second, treaty.Inconclusive)
		c.stands(first, treaty.Breach)
		d, err := tally.Decode(c.net, c.s.Encode())
		if err != nil || !d.Equal(c.s) || !c.s.Clone().Equal(c.s) {
			t.Errorf("n=%d: a withdrawn vote does not survive: %v", n, err)
		}
	}
}

// A nation attests a late BREACH to an INCONCLUSIVE incident. Would catch a count that includes votes which have since
// moved to another case.
func TestWithdrawnCountsNoMore(t *testing.T) {
	c := newHearing(t, 4)
	ks := c.net.Nations()
	cites := c.heard(0, ks...)
	old := c.incident(ks[0], treaty.NewCites(refsOf(cites)[:1]), treaty.Hash{}, "")
	for _, k := range ks[:2] {
		must(t, c.s, c.record(k, start, c.breach(old, cites)), "")
	}
	c.tick(130, ks...)
	c.stands(old, treaty.Inconclusive)
	other := c.incident(ks[1], treaty.NewCites(refsOf(cites)[1:]), treaty.Hash{}, "")
	must(t, c.s, c.record(ks[0], start, c.breach(other, cites)), "")
	must(t, c.s, c.record(ks[2], start, c.breach(old, cites)), "")
	c.stands(old, treaty.Inconclusive)
	must(t, c.s, c.record(ks[3], start, c.breach(old, cites)), "")
	c.stands(old, treaty.Breach) // carried by the three votes that did not move
	v, _ := c.s.Incident(old)
	raw := must(t, c.s, c.record(ks[1], start, c.breach(other, cites)), tally.RejectedSecondBreach)
	if len(raw.Derived) > 0 || !slices.ContainsFunc(v.Attestations, func(a tally.AttestationView) bool {
		return a.Nation == ks[0]
	}) {
		t.Error("what was withdrawn is still on record")
	}
}

// A Byzantine nation attests a BREACH on the same detections to every incident, which it may until there is a finding.
// Would catch a tally that stores each of these citations, and scans them all whenever the detections are cited.
func TestChangingOnesMindCostsNobody(t *testing.T) {
	c := newHearing(t, 4)
	ks := c.net.Nations()
	cites := c.heard(0, ks...)
	id := c.seal(ks[3], 1, treaty.MaxDetections, 0, "")
	first := 0
	for i := range uint32(100) {
		in := c.incident(ks[3], treaty.NewCites([]treaty.Ref{{Seal: id, Index: i}}), treaty.Hash{}, "")
		before := len(c.s.Encode())
		must(t, c.s, c.record(ks[3], start, c.breach(in, cites)), "")
		grown := len(c.s.Encode()) - before
		if first = max(first, grown); i > 0 && grown > first-cites.Len()*16 {
			t.Fatalf("the %d. time costs %d bytes, the first %d with what it cites", i+1, grown, first)
		}
	}
}

// Of seven nations two are Byzantine. The five honest ones attest a BREACH on six nations' detections, and one of them
// was also shown the seventh's batch. The Byzantine nations agree and cite all seven. That raises e to two, which four
// nations have not tested. Would catch a BREACH that is then lost for ever: once all have the batch, an amendment must
// carry it, however the Byzantine nations vote.
func TestAgreeingDoesNotUndo(t *testing.T) {
	c := newHearing(t, 7)
	ks := c.net.Nations()
	six := c.heard(0, ks[:6]...)
	seven := treaty.NewCites(append(refsOf(six), refsOf(c.heard(0, ks[6]))...))
	say := func(in treaty.Hash, k treaty.Nation, cites treaty.Cites, e uint32) {
		a := c.breach(in, cites)
		a.Assessment.Resilience = e
		must(t, c.s, c.record(k, start, a), "")
	}
	in := c.incident(ks[0], six, treaty.Hash{}, "")
	for i, k := range []treaty.Nation{ks[5], ks[6], ks[0], ks[1], ks[2], ks[3], ks[4]} {
		if i < 3 {
			say(in, k, seven, uint32(i))
		} else {
			say(in, k, six, 1)
		}
	}
	c.stands(in, treaty.Inconclusive)
	if got := c.s.Accusers(six); got < c.net.Q {
		t.Errorf("%d accusers, too few to reopen it", got)
	}
	am := c.incident(ks[1], seven, in, "")
	for _, k := range ks[5:] {
		say(am, k, seven, 0)
	}
	for _, k := range ks[:5] {
		say(am, k, seven, 2)
	}
	c.stands(in, treaty.Breach)
}

// An honest nation amends an INCONCLUSIVE incident. Would catch a leader that blocks each such amendment by first
// ordering an incident on a fragment of the same event.
func TestNothingPutBeforeAnAmendment(t *testing.T) {
	c := newHearing(t, 4)
	ks := c.net.Nations()
	cites := c.heard(0, ks...)
	first := c.incident(ks[0], treaty.NewCites(refsOf(cites)[:1]), treaty.Hash{}, "")
	c.tick(130, ks...)
	c.stands(first, treaty.Inconclusive)
	c.incident(ks[3], treaty.NewCites(refsOf(cites)[2:3]), treaty.Hash{}, "")
	c.incident(ks[0], cites, first, "")
}
