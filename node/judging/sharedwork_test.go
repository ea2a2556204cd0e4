package judging

import (
	"sync"
	"testing"

	"truceline/treaty"
)

// Would catch a result that is shared between accords, which may judge the same evidence differently.
func TestSharedWorkTellsAccordsApart(t *testing.T) {
	var s SharedWork
	for accord := range byte(2) {
		if got := s.cacheOf(treaty.Hash{accord})(treaty.Hash{7}, func() any { return accord }); got != accord {
			t.Errorf("accord %d gets the result of accord %v", accord, got)
		}
	}
}

// Many nodes concurrently request more results than the cache holds. Would catch a cached result that is computed
// twice, and a node that gets the result of another key.
func TestSharedWorkComputesOnce(t *testing.T) {
	const inputs = 2 * sharedResults
	var s SharedWork
	var mu sync.Mutex
	computed := map[int]int{}
	for i := range inputs {
		var nodes sync.WaitGroup
		for range 7 {
			nodes.Go(func() {
				r := s.cacheOf(treaty.Hash{})(treaty.Hash{byte(i), byte(i >> 8)}, func() any {
					mu.Lock()
					defer mu.Unlock()
					computed[i]++
					return i
				})
				if r != i {
					t.Errorf("input %d: got %v", i, r)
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
