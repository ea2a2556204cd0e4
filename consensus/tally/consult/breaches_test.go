package consult

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// slowlyMet is the reference for findGrounds. It counts separately every span of quarter-hours that begins with a
// breach.
func slowlyMet(s *State, i, t int, quarter int64) *treaty.Grounds {
	trigger := &s.net.Accord.Triggers[t]
	span := int64(trigger.Within() / treaty.Quarter)
	for from := quarter - span + 1; from <= quarter; from++ {
		quarters, stretches, last := map[int64]bool{}, map[uint8]bool{}, int64(0)
		var bs []breach
		for _, b := range s.Breaches {
			q := quarterOf(b.Time)
			if int(b.Party) != i || b.Triggers&(1<<t) == 0 || b.Time < s.Parties[i].CountsFrom[t] || q < from ||
				q >= from+span {
				continue
			}
			quarters[q], last, bs = true, q, append(bs, b)
			if b.Stretch > 0 {
				stretches[b.Stretch] = true
			}
		}
		if quarters[from] && len(quarters) >= int(trigger.Quarters) && len(stretches) >= int(trigger.Stretches) {
			return &treaty.Grounds{
				From: startOf(quarterOf(bs[0].Time)), Until: startOf(last + 1),
				Quarters: uint32(len(quarters)), Count: uint32(len(bs)),
			}
		}
	}
	return nil
}

// Would catch a sliding count that differs from counting each span separately.
func TestMetAsSlowlyMet(t *testing.T) {
	fullset.InCI(t)
	for seed := range uint64(2_000) {
		rng := rand.New(rand.NewPCG(seed, 17))
		f := treatytest.NewWith(4, func(a *treaty.Accord) {
			treatytest.Consulting(a)
			a.Triggers[1].Quarters, a.Triggers[1].Stretches = 1+uint32(rng.IntN(6)), uint32(rng.IntN(3))
			a.Triggers[1].WithinNs = int64(1+rng.IntN(12)) * int64(treaty.Quarter)
		})
		s := New(f.Net)
		began := treatytest.Founded.Add(24 * time.Hour)
		s.Parties[0].CountsFrom[1] = began.Add(time.Duration(rng.IntN(4)) * time.Hour)
		for k := range rng.IntN(30) {
			s.store(breach{
				Verdict: treaty.HashOf(fmt.Append(nil, k)),
				Time:    began.Add(time.Duration(rng.Int64N(int64(8 * time.Hour)))),
				Party:   uint8(rng.IntN(2)), Stretch: uint8(rng.IntN(3)), Triggers: 2 + uint32(rng.IntN(2)),
			})
		}
		for b := range s.Breaches.by(0, 1, s.Parties[0].CountsFrom[1], maxTime) {
			q := quarterOf(b.Time)
			got, want := s.findGrounds(0, 1, q), slowlyMet(s, 0, 1, q)
			if (got == nil) != (want == nil) ||
				got != nil && (got.From != want.From || got.Until != want.Until || got.Quarters != want.Quarters ||
					got.Count != want.Count) {
				t.Fatalf("seed %d, quarter %d: %+v, slowly %+v", seed, q, got, want)
			}
		}
	}
}

// BenchmarkJudged measures one breach and its amendment after up to 60 days with 5,000 a day, while a trigger stays unmet.
func BenchmarkJudged(b *testing.B) {
	f := treatytest.NewWith(4, func(a *treaty.Accord) {
		treatytest.Inquiring(a)
		treatytest.ConsultingNewest(a)
		a.Triggers[1].WithinNs = int64(30 * 24 * time.Hour)
	})
	for _, n := range []int{3_000, 30_000, 300_000} {
		s, at := New(f.Net), treatytest.Founded
		for k := range n {
			at = at.Add(60 * 24 * time.Hour / time.Duration(n))
			s.store(breach{Verdict: treaty.HashOf(fmt.Append(nil, k)), Time: at, Party: 1, Stretch: 1, Triggers: 2})
		}
		id := treaty.HashOf([]byte("new"))
		v := &treaty.Verdict{
			Outcome: treaty.Breach, Party: "B", Clause: "1.1", Time: at,
			Position: treaty.Position{LatE7: 48e7, LonE7: 371e6},
		}
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			for b.Loop() {
				s.Judged(at, id, v)
				s.Settled(id)
				s.Judged(at, treaty.Hash{}, &treaty.Verdict{Outcome: treaty.NoBreach, Amends: id})
			}
		})
	}
}
