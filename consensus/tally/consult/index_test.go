package consult

import (
	"bytes"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Each step runs on two copies of a state. In one of them the sample holds all breaches. Would catch a sample that
// omits a breach which decides a trigger, and an index that a change of the breaches leaves outdated.
func TestSampleAsAllBreaches(t *testing.T) {
	fullset.InCI(t)
	rounds := 0
	for seed := range uint64(40) {
		rng := rand.New(rand.NewPCG(seed, 23))
		s := New(treatytest.NewWith(4, func(a *treaty.Accord) {
			treatytest.Inquiring(a)
			treatytest.ConsultingNewest(a)
			a.Inquiries.HearingNs, a.Inquiries.WithinNs = int64(time.Hour), int64(2*time.Hour)
			a.Answers.FirstNs, a.Answers.FullNs = int64(time.Hour), int64(time.Hour)
			a.Triggers[1].Quarters, a.Triggers[1].Stretches = 1+uint32(rng.IntN(6)), uint32(rng.IntN(3))
		}).Net)
		now := treatytest.Founded.Add(24 * time.Hour)
		for k := range 300 {
			before := now
			now = now.Add(time.Duration(rng.Int64N(int64(10 * time.Minute))))
			step := randomStep(rng, k, before, now)
			whole := s.Clone()
			whole.index.sample = slices.Clone(whole.Breaches)
			got, want := step(s), step(whole)
			if !slices.EqualFunc(got, want, bytes.Equal) || !bytes.Equal(treaty.Encode(s), treaty.Encode(whole)) {
				t.Fatalf("seed %d, step %d: the sample gives other entries or another state", seed, k)
			}
			whole.rebuildIndex()
			same := func(a, b breach) bool { a.Settled = b.Settled; return a == b }
			if !maps.Equal(s.index.times, whole.index.times) || !slices.EqualFunc(s.index.sample, whole.index.sample, same) {
				t.Fatalf("seed %d, step %d: the index is outdated", seed, k)
			}
			rounds += len(got)
		}
	}
	if rounds < 400 {
		t.Errorf("only %d entries were compared", rounds)
	}
}

// randomStep returns step number k, which lets time pass and then changes the breaches in one way.
func randomStep(rng *rand.Rand, k int, before, now treaty.Time) func(*State) [][]byte {
	idOf := func(k int) treaty.Hash { return treaty.HashOf(fmt.Append(nil, k)) }
	id, earlier, kind := idOf(k), idOf(k-1-rng.IntN(30)), rng.IntN(40)
	v := &treaty.Verdict{
		Outcome: treaty.Breach, Party: []treaty.Party{"A", "B", "B"}[rng.IntN(3)], Clause: "1.1",
		Time:     now.Add(-time.Duration(rng.Int64N(int64(time.Hour)))),
		Position: treaty.Position{LatE7: 48e7, LonE7: []int64{371e6, 371e6, 371e6, 389e6}[rng.IntN(4)]},
	}
	return func(s *State) [][]byte {
		s.Elapsed += now.Sub(before) // Advance would treat such a long step as a stalled ledger
		entries := s.Advance(before, now, func() int { return 4 })
		s.Settled(idOf(k - 20))
		switch {
		case kind == 0:
			s.close(1, now.Add(-20*time.Minute))
		case kind < 6:
			s.Disregard(earlier)
			return append(entries, s.Judged(now, id, &treaty.Verdict{Outcome: treaty.NoBreach, Amends: earlier})...)
		case kind < 12:
			return append(entries, s.Determined(now, id, v, nil, treaty.Hash{})...)
		}
		return append(entries, s.Judged(now, id, v)...)
	}
}
