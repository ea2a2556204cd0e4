package testnet

import (
	"testing"
	"testing/synctest"
	"time"

	"truceline/consensus/tally"
	"truceline/sensorio"
	"truceline/treaty"
)

// Would catch a pacer that lets incidents miss their deadlines on a slow machine, or that slows the clock more than
// necessary.
func TestPacer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		clock, err := sensorio.NewClock(time.Now(), 1e18, 12)
		if err != nil {
			t.Fatal(err)
		}
		p, says := newPacer(clock), 0
		look := func(times, late int, behind time.Duration) {
			for range times {
				if p.adjust(late, behind, false) {
					says++
				}
			}
		}
		if look(9, maxLate, maxSearchLag); clock.Speed() != 12 || says != 0 {
			t.Errorf("speed %g while the nodes keep up", clock.Speed())
		}
		time.Sleep(10 * time.Second)
		if look(200, maxLate+1, 0); clock.Speed() != 1 || says != 1 {
			t.Errorf("speed %g while incidents wait, said so %d times; want real time, once", clock.Speed(), says)
		}
		time.Sleep(10 * time.Second)
		look(200, 0, 0)
		if look(1, 0, maxSearchLag+1); clock.Speed() >= 12 || clock.Speed() < 11 {
			t.Errorf("speed %g when the searches have just fallen behind", clock.Speed())
		}
		time.Sleep(10 * time.Second)
		if got := p.speed(); got < 8 || got > 8.1 { // (12 + 1 + 11.2) / 3
			t.Errorf("mean speed %g, want 8.1", got)
		}
		for range 7 {
			p.adjust(0, 0, true)
		}
		if look(1, maxLate+1, 0); clock.Speed() < minSpeed || clock.Speed() > 1.1*minSpeed {
			t.Errorf("speed %g on a machine that was overloaded just now", clock.Speed())
		}
	})
}

func TestLate(t *testing.T) {
	at := treaty.Time(1e18)
	waits := func(d time.Duration) tally.IncidentView {
		return tally.IncidentView{
			OrderedAt: at.Add(-d), Deadline: at.Add(2*time.Minute - d), Attestations: make([]tally.AttestationView, 3),
		}
	}
	open := []tally.IncidentView{waits(0), waits(39 * time.Second), waits(41 * time.Second), waits(3 * time.Minute)}
	if n := countLate(open, 4, at); n != 2 {
		t.Errorf("%d of incidents that have waited 0, 39, 41 and 180 s of 120 are late, want 2", n)
	}
	if n := countLate(open, 3, at); n != 0 {
		t.Errorf("%d incidents are late for which every node has answered", n)
	}
}
