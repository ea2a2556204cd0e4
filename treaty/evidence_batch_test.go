package treaty_test

import (
	"bytes"
	"runtime"
	"testing"

	"truceline/treaty"
)

// Would catch a decoder that allocates a hundred times a bad batch's size before refusing it. The batch has two million
// originals of one byte each.
func TestBadBatchIsCheap(t *testing.T) {
	const each, many = 20_000, 104
	b := &treaty.Batch{Nation: "BEL", Window: 1, Salt: h("salt")}
	raw := treaty.Encode(b)
	raw = raw[:len(raw)-1] // without the empty list of detections
	raw = append(raw, 0x98, many)
	for range many {
		raw = append(raw, 0xa1, 12, 0x99, each>>8, each&0xff) // {12: [
		raw = append(raw, bytes.Repeat([]byte{0xa0}, each)...)
	}
	if len(raw) > treaty.MaxBatch {
		t.Fatal("too large to be looked at")
	}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	if _, err := treaty.DecodeBatch(raw); err == nil {
		t.Fatal("accepted")
	}
	runtime.ReadMemStats(&after)
	if used := after.TotalAlloc - before.TotalAlloc; used > 8*treaty.MaxBatch {
		t.Errorf("%d bytes of nothing took %d bytes of memory", len(raw), used)
	}
}
