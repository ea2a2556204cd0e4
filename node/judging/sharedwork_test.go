package judging

import (
	"reflect"
	"sync"
	"testing"

	"truceline/attribution"
	"truceline/node/judging/internal/cases"
	"truceline/treaty"
)

// Nodes that have other evidence, other notices or another accord must not get each other's results.
func TestSharedWorkTellsInputsApart(t *testing.T) {
	evidence := func(index uint32, independent bool) []attribution.Evidence {
		return []attribution.Evidence{{Ref: treaty.Ref{Seal: treaty.Hash{1}, Index: index}, Independent: independent}}
	}
	one := searchedEvidence{evidence: evidence(1, true)}
	event := &attribution.Event{Time: 5, Score: 2.5}
	docket := &treaty.Docket{Through: 7}
	accord := treaty.Hash{9}
	inputs := []struct {
		judgeJob
		accord treaty.Hash
	}{
		{judgeJob{searchedEvidence: one}, accord},
		{judgeJob{searchedEvidence: searchedEvidence{evidence: evidence(2, true)}}, accord},
		{judgeJob{searchedEvidence: searchedEvidence{evidence: evidence(1, false)}}, accord},
		{judgeJob{searchedEvidence: searchedEvidence{evidence: append(evidence(1, true), evidence(2, true)...)}}, accord},
		{judgeJob{searchedEvidence: one}, treaty.Hash{8}},
		{judgeJob{searchedEvidence: one, event: event, grounds: cases.Grounds{Docket: docket}}, accord},
		{judgeJob{searchedEvidence: one, event: event, grounds: cases.Grounds{Docket: docket}, phase: cases.LastLook}, accord},
		{
			judgeJob{searchedEvidence: one, event: event, grounds: cases.Grounds{Docket: &treaty.Docket{Through: 8}}},
			accord,
		},
		{judgeJob{
			searchedEvidence: one, event: &attribution.Event{Time: 5, Score: 2.6},
			grounds: cases.Grounds{Docket: docket},
		}, accord},
		{judgeJob{searchedEvidence: one, event: event, grounds: cases.Grounds{Docket: &treaty.Docket{
			Through: 7, Filings: []treaty.Filing{{Record: treaty.Hash{3}}},
		}}}, accord},
	}
	seen := map[treaty.Hash]int{}
	for i, in := range inputs {
		key := in.inputHash(in.accord, evidenceHash(in.evidence))
		if before, known := seen[key]; known {
			t.Errorf("inputs %d and %d have one hash", before, i)
		}
		seen[key] = i
		if in.inputHash(in.accord, evidenceHash(in.evidence)) != key {
			t.Errorf("input %d has two hashes", i)
		}
	}
}

// Many nodes ask for the same at once, and for more than is kept: each input is computed once while it is kept, and
// everybody gets its own result.
func TestSharedWorkComputesOnce(t *testing.T) {
	const inputs = 2 * sharedResults
	var s SharedWork
	var mu sync.Mutex
	computed := map[int]int{}
	for i := range inputs {
		var nodes sync.WaitGroup
		for range 7 {
			nodes.Go(func() {
				r := s.do(func() treaty.Hash { return treaty.Hash{byte(i), byte(i >> 8)} }, func() judgeResult {
					mu.Lock()
					defer mu.Unlock()
					computed[i]++
					return judgeResult{events: []attribution.Event{{Time: treaty.Time(i)}}}
				})
				if want := []attribution.Event{{Time: treaty.Time(i)}}; !reflect.DeepEqual(r.events, want) {
					t.Errorf("input %d: got %v", i, r.events)
				}
			})
		}
		nodes.Wait()
	}
	for i := range inputs {
		if computed[i] != 1 {
			t.Errorf("input %d was computed %d times", i, computed[i])
		}
	}
	if len(s.results) != sharedResults || len(s.order) != sharedResults {
		t.Errorf("%d results and %d keys are kept, want %d", len(s.results), len(s.order), sharedResults)
	}
}
