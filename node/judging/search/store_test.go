package search

import (
	"reflect"
	"testing"
	"time"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch a release that frees nothing, or that takes evidence from the next search.
func TestReleaseChangesNoSearch(t *testing.T) {
	net := treatytest.New(4).Net
	length := net.Accord.Policy.Window()
	first := treaty.WindowOf(treatytest.Founded.Add(time.Hour), length)
	kept, released := NewStore(net), NewStore(net)
	for w := first; w < first+treaty.Window(2*EvidenceDepth/length); w++ {
		end := w.End(length)
		b := &treaty.Batch{Nation: "AUT", Window: w, Detections: []treaty.Detection{shotAt("mic", end-1)}}
		for _, s := range []*Store{kept, released} {
			s.Add(Batch{Batch: b, Seal: treaty.HashOf(treaty.Encode(b))})
			s.Forget(end)
		}
		if got, want := released.Live(w), kept.Live(w); !reflect.DeepEqual(got, want) {
			t.Fatalf("window %d: %d detections from %s, want %d from %s",
				w-first, len(got.Evidence), got.From, len(want.Evidence), want.From)
		}
		released.Release(end)
	}
	if freed := len(kept.buffer.shares) - len(released.buffer.shares); freed != int(MaxAhead/shareSpan) {
		t.Errorf("%d spans are freed, want those of %s", freed, MaxAhead)
	}
}
