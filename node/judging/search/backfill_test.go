package search

import (
	"runtime"
	"slices"
	"testing"
	"time"
	"weak"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch a detection that keeps its whole batch in memory, whatever the nation's quota.
func TestBackfillReleasesItsBatches(t *testing.T) {
	net, from := treatytest.New(4).Net, treatytest.Founded.Add(time.Hour)
	var unused []weak.Pointer[treaty.Detection]
	sealedAfter := func(k treaty.Nation, delay time.Duration) []Batch {
		b := &treaty.Batch{
			Nation: k, Window: treaty.WindowOf(from.Add(delay), net.Accord.Policy.Window()),
			Detections: []treaty.Detection{shotAt("a", from), shotAt("b", from.Add(30*time.Minute))},
		}
		unused = append(unused, weak.Make(&b.Detections[1]))
		return []Batch{{Batch: b, Seal: treaty.HashOf([]byte(k))}}
	}
	s, _ := NewStore(net).Backfill(from, from.Add(time.Minute), 1<<40).Load(
		slices.Values(sealedAfter("AUT", time.Second)), slices.Values(sealedAfter("BEL", time.Hour)))
	runtime.GC()
	for i, d := range unused {
		if d.Value() != nil {
			t.Errorf("batch %d is still in memory", i)
		}
	}
	if len(s.Evidence) != 2 {
		t.Errorf("the evidence is %v, want one detection of each batch", s.Evidence)
	}
	runtime.KeepAlive(s)
}
