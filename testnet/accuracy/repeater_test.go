package accuracy

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"truceline/attribution"
	"truceline/internal/fullset"
	"truceline/testnet/scenario"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// One nation copies all other nations' arrivals, so any two false picks form a very imprecise event of four arrivals.
// Would catch such an event claiming the arrivals of a well-heard shot, which would let the nation suppress the breach.
func TestRepeatedStraySoundsSuppressNothing(t *testing.T) {
	fullset.InCI(t)
	const liar = treaty.Nation("BEL")
	land, err := scenario.Builtin("escalation")
	if err != nil {
		t.Fatal(err)
	}
	net := treatytest.NewWith(4, func(a *treaty.Accord) {
		treatytest.Consulting(a)
		terms, err := land.Accord(a.Members, treatytest.Founded)
		if err != nil {
			t.Fatal(err)
		}
		*a = *terms
	}).Net
	judge, err := attribution.New(attribution.Config{Net: net})
	if err != nil {
		t.Fatal(err)
	}
	for _, seed := range []uint64{3, 5} {
		night, err := sixShots(*land, seed).Play(net.Nations())
		if err != nil {
			t.Fatal(err)
		}
		var evidence []attribution.Evidence
		add := func(k treaty.Nation, d *treaty.Detection) {
			ref := treaty.Ref{Seal: treaty.HashOf([]byte(k)), Index: uint32(len(evidence))}
			evidence = append(evidence, attribution.Evidence{Ref: ref, Nation: k, Detection: d, Independent: true})
		}
		for _, k := range net.Nations() {
			for _, item := range night.Feed[k] {
				add(k, &item.Detection)
				add(liar, &item.Detection)
			}
		}
		events, breaches := judge.Associate(evidence), 0
		for _, e := range events {
			if judge.AssessWith(evidence, e, &treaty.LedgerFacts{Through: e.Time.Add(time.Hour)}).Finding == treaty.Breach {
				breaches++
			}
		}
		if breaches != 6 || len(events) == 6 {
			t.Errorf("seed %d: %d breaches in %d events, want 6 and some stray events", seed, breaches, len(events))
		}
	}
}

// sixShots returns a scenario in which 64 microphones hear six guns, 3 km from the line.
func sixShots(s scenario.Scenario, seed uint64) *scenario.Scenario {
	rng := rand.New(rand.NewPCG(seed, 1))
	s.Start, s.Duration, s.Seed = treatytest.Founded.Add(time.Hour).Std(), 200*time.Second, rng.Uint64()
	s.Governments, s.Consultations, s.Sensors.Acoustic = nil, nil, 64
	shot := s.Events[0]
	s.Events, shot.At, shot.OffM = nil, 20*time.Second, 3000
	for i := range 6 {
		shot.At += time.Duration((6 + 24*rng.Float64()) * float64(time.Second))
		shot.ID, shot.Side, shot.AlongKm = fmt.Sprint("g", i), []string{"A", "B"}[rng.IntN(2)], 5+18*rng.Float64()
		s.Events = append(s.Events, shot)
	}
	return &s
}
