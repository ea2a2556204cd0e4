package sound

import (
	"math/rand/v2"
	"slices"
	"testing"

	"truceline/treaty"
)

// Would catch a thinning of the arrivals' times that changes the silences of any set of nations.
func TestThinnedTimesHaveTheSameSilences(t *testing.T) {
	const nations = 3
	rng, p := rand.New(rand.NewPCG(1, 2)), DefaultParams()
	before, after := 0, 0
	for range 200 {
		m := &PreparedEvidence{p: &p, nations: make([]treaty.Nation, nations)}
		at := treaty.Time(0)
		for range 150 {
			at += treaty.Time(rng.Int64N([]int64{1, 1e9, 1e9, 1e9, 4e9, 70e9}[rng.IntN(6)]))
			m.times = append(m.times, arrivalTime{at, rng.IntN(nations)})
		}
		thinned := m.thinTimes()
		before, after = before+len(m.times), after+len(thinned)
		for set := 1; set < 1<<nations; set++ {
			keep := []bool{set&1 != 0, set&2 != 0, set&4 != 0}
			silences := func(times []arrivalTime) (*scene, []treaty.Time) {
				s := &scene{p: &p, air: air{speedMps: 340}}
				return s, s.cutSilences(times, keep, slices.IndexFunc(times, func(a arrivalTime) bool { return keep[a.nation] }))
			}
			want, wantCuts := silences(m.times)
			if got, cuts := silences(thinned); got.base != want.base || got.spanS != want.spanS || !slices.Equal(cuts, wantCuts) {
				t.Fatalf("nations %v: cuts %v in %v s, want %v in %v s", keep, cuts, got.spanS, wantCuts, want.spanS)
			}
		}
	}
	if after > before*3/4 {
		t.Errorf("%d of %d times are kept", after, before)
	}
}
