package events

import (
	"testing"
	"time"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch a column that counts twice because two accords counted it, a later count that hides the officers'
// finding, and a counter-attack that disappears in the attack.
func TestColumnUnderTwoAccords(t *testing.T) {
	count := func(id, accord byte, from treaty.Party) Judged {
		at := treatytest.Founded.Add(time.Hour + time.Duration(id)*20*time.Second)
		return Judged{ID: treaty.Hash{id}, Accord: treaty.Hash{accord}, Verdict: &treaty.Verdict{
			Incident: treaty.Hash{id, 1}, Outcome: treaty.Inconclusive, Class: treaty.ClassVehicle, Time: at,
			LedgerTime: at, Incursion: &treaty.Incursion{CameFrom: from, Vehicles: 10},
		}}
	}
	first, finding := count(1, 9, "B"), count(2, 9, "B")
	v := finding.Verdict
	v.Amends, v.Basis, v.Outcome, v.Party = first.ID, treaty.BasisInquiry, treaty.Breach, "B"
	for name, c := range map[string]struct {
		judged []Judged
		events int
		lead   byte
	}{
		"recount":        {[]Judged{first, count(3, 0, "B")}, 1, 3},
		"finding":        {[]Judged{first, finding, count(3, 0, "B")}, 1, 2},
		"counter-attack": {[]Judged{first, count(3, 0, "A")}, 2, 3},
		"one accord":     {[]Judged{first, count(3, 9, "B")}, 2, 3},
	} {
		if list := Join(c.judged); len(list) != c.events || list[0].Lead != (treaty.Hash{c.lead}) {
			t.Errorf("%s: %d events, the newest led by %s", name, len(list), list[0].Lead.Short())
		}
	}
}
