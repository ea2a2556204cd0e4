package finalize

import (
	"testing"

	"truceline/treaty"
)

// Each buffered message must be released exactly once, when its height is due, and in its sender's order. A lost one
// would cost half a round timeout at every height.
func TestFutureMessagesAreReleased(t *testing.T) {
	ks := []treaty.Nation{"XAA", "XAB"}
	var a futureBuffer
	msg := func(k treaty.Nation, b byte) inboxMessage { return inboxMessage{k, []byte{1, b}} }
	a.add(msg("XAB", 1), 7, 5)
	a.add(msg("XAA", 2), 8, 5)
	a.add(msg("XAA", 3), 8, 5)
	a.add(msg("XAA", 4), 9, 5)
	want := map[uint64]string{5: "", 6: "\x01", 7: "\x02\x03", 8: "\x04", 9: ""}
	for h := uint64(5); h <= 9; h++ {
		for range 2 { // the second call returns nothing
			got := ""
			for _, m := range a.takeDue(h, ks) {
				got += string(m.raw[1:])
			}
			if got != want[h] {
				t.Errorf("height %d: messages %q, want %q", h, got, want[h])
			}
			want[h] = ""
		}
	}
	if len(a.by) != 0 {
		t.Errorf("%d nations left", len(a.by))
	}
}

// Would catch a peer that exceeds its quota or uses another's, and messages of skipped heights that are never freed.
func TestFutureBufferIsBounded(t *testing.T) {
	var a futureBuffer
	for i := range 10 * futureCount {
		a.add(inboxMessage{"XAA", make([]byte, 100)}, uint64(3+i%futureHeights), 2)
		a.add(inboxMessage{"XAB", make([]byte, futureBytes+1)}, 4, 2)
		a.add(inboxMessage{"XAB", make([]byte, 100)}, 2+futureHeights+1, 2)
	}
	if n := len(a.by["XAA"]); n != futureCount {
		t.Errorf("%d messages kept of one nation, want %d", n, futureCount)
	}
	if n := len(a.by["XAB"]); n != 0 {
		t.Errorf("%d messages kept that are too large or too far ahead", n)
	}
	if got := a.takeDue(1000, []treaty.Nation{"XAA"}); len(got) != 0 || len(a.by) != 0 {
		t.Errorf("after a jump %d messages are due and %d senders are left, want none", len(got), len(a.by))
	}
}
