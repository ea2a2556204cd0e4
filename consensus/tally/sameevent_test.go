package tally_test

import (
	"testing"

	"truceline/consensus/tally"
	"truceline/treaty"
)

// A Byzantine nation's vague reports fit any shot within minutes, so every nation cites them for two events. Its case
// begins with one of these reports. Would catch a finding on the second event that supersedes the BREACH on the first,
// and a second event that is denied its own case.
func TestReportsThatFitEverything(t *testing.T) {
	for n := 4; n <= 7; n++ {
		c := newHearing(t, n)
		ks := c.net.Nations()
		honest, liar := ks[:n-1], ks[n-1]
		var reports []treaty.Ref
		id := c.seal(liar, 0, 100, 0, "")
		for i := range uint32(100) {
			reports = append(reports, treaty.Ref{Seal: id, Index: i})
		}
		with := func(cites treaty.Cites) treaty.Cites { return treaty.NewCites(append(refsOf(cites), reports...)) }
		first := c.incident(liar, treaty.NewCites(reports[:1]), treaty.Hash{}, "")
		for _, k := range honest {
			must(t, c.s, c.record(k, start, c.notConfirmed(first, treaty.NewCites(reports[:1]))), "")
		}
		arrivals := refsOf(c.heard(1, honest...))
		shot, quarry := with(treaty.NewCites(arrivals)), with(c.heard(2, honest...))
		early := c.incident(liar, quarry, first, "") // the case has no verdict yet
		in := c.incident(liar, shot, first, "")
		for _, k := range honest {
			must(t, c.s, c.record(k, start, c.breach(in, shot)), "")
		}
		c.stands(in, treaty.Breach)
		c.incident(liar, quarry, in, tally.RejectedOtherEvent)
		for _, k := range honest {
			must(t, c.s, c.record(k, start, c.noBreach(early, quarry)), tally.RejectedOtherEvent)
		}
		c.stands(in, treaty.Breach)
		own := c.incident(honest[0], quarry, treaty.Hash{}, "")
		for _, k := range honest {
			must(t, c.s, c.record(k, start, c.noBreach(own, quarry)), "")
		}
		c.stands(own, treaty.NoBreach)
		// The same event can still be judged again, even with slightly different citations.
		again := c.incident(honest[1],
			treaty.NewCites(append(append(refsOf(c.heard(3, honest[0])), arrivals[1:]...), reports[0])), in, "")
		for _, k := range honest {
			must(t, c.s, c.record(k, start, c.noBreach(again, shot)), "")
		}
		c.stands(in, treaty.NoBreach)
	}
}

// A Byzantine nation cites the next shot's detections in its BREACH on this shot. Would catch a tally that then treats
// both shots as one event.
func TestGroundsAreNotOneNations(t *testing.T) {
	c := newHearing(t, 4)
	ks := c.net.Nations()
	x := refsOf(c.heard(0, ks...))
	next := c.heard(1, ks...)
	in := c.incident(ks[3], treaty.NewCites(x[:1]), treaty.Hash{}, "")
	must(t, c.s, c.record(ks[3], start, c.breach(in, treaty.NewCites(append(x, refsOf(next)...)))), "")
	for _, k := range ks[:3] {
		must(t, c.s, c.record(k, start, c.breach(in, treaty.NewCites(x))), "")
	}
	c.stands(in, treaty.Breach)
	c.incident(ks[3], treaty.NewCites(append(x[:1:1], refsOf(next)...)), in, tally.RejectedOtherEvent)
}
