package consult

import (
	"fmt"
	"testing"
	"time"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

func twoQuarters() *treaty.Network {
	return treatytest.NewWith(4, func(a *treaty.Accord) {
		treatytest.Consulting(a)
		treatytest.Inquiring(a)
		a.Policy.Rules, a.Triggers = 4, a.Triggers[:1]
		a.Triggers[0].Quarters, a.Triggers[0].WithinNs = 2, int64(24*time.Hour)
	}).Net
}

func breachAt(act, decided treaty.Time, basis treaty.Basis) (treaty.Hash, *treaty.Verdict) {
	return treaty.HashOf(fmt.Append(nil, act, decided)),
		&treaty.Verdict{Outcome: treaty.Breach, Party: "A", Clause: "1.2", Time: act, LedgerTime: decided, Basis: basis}
}

// Would catch a breach that is pruned before an inquiry proves a second one near it in time, a breach that a later
// round or a closed consultation hides, and one that counts for two rounds.
func TestBreachesProvenLate(t *testing.T) {
	const day, sensors, inquiry = 24 * time.Hour, treaty.BasisMeasured, treaty.BasisInquiry
	type step struct {
		act, decided time.Duration
		basis        treaty.Basis
		rounds       uint32 // the expected number of rounds at the end
	}
	for name, steps := range map[string][]step{
		"one quarter-hour":  {{0, 3 * day, inquiry, 0}, {time.Minute, 4 * day, inquiry, 0}},
		"days apart":        {{0, 3 * day, inquiry, 0}, {2 * day, 3 * day, inquiry, 0}},
		"with the sensors":  {{0, 0, sensors, 0}, {time.Hour, 40 * day, inquiry, 1}},
		"beyond the memory": {{0, 100 * day, inquiry, 0}, {time.Hour, 110 * day, inquiry, 1}},
		"behind a round": {
			{2 * time.Hour, day, sensors, 0},
			{3 * time.Hour, day, sensors, 1},
			{0, 9 * day, inquiry, 1},
			{time.Hour, 10 * day, inquiry, 2},
			{time.Hour + time.Minute, 20 * day, inquiry, 2},
			{4 * time.Hour, 21 * day, sensors, 3},
		},
	} {
		s, now := New(twoQuarters()), treatytest.Founded
		for k, x := range steps {
			for next := treatytest.Founded.Add(x.decided); now < next; now = now.Add(day) {
				s.Elapsed += day // Advance would treat such a long step as a stalled ledger
				s.Advance(now, now.Add(day), func() int { return 0 })
			}
			id, v := breachAt(treatytest.Founded.Add(x.act), now, x.basis)
			if x.basis == inquiry {
				s.Determined(now, id, v, nil, treaty.Hash{})
			} else {
				s.Judged(now, id, v)
				s.Settled(id)
			}
			var rounds uint32
			if m := s.Parties[0].Current; m != nil {
				rounds = m.Round
			}
			if rounds != x.rounds {
				t.Errorf("%s, step %d: %d rounds, want %d", name, k, rounds, x.rounds)
			}
		}
	}
}
