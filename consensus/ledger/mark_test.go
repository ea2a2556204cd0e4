package ledger

import (
	"errors"
	"testing"

	"truceline/treaty"
)

// After an upgrade that cannot read the old tally state, all entries are replayed once. Would catch a replay that every
// Reset or the next start repeats.
func TestUnreadableMarkIsReplayedOnce(t *testing.T) {
	_, _, n, _ := cosignedNode(t)
	raw, _, err := n.store.get(n.store.key(kindMark))
	if err != nil || raw == nil {
		t.Fatal("no mark", err)
	}
	old, whole := treaty.HashOf(raw[40:]), 0
	n.cfg = func(c *Config) {
		fresh, load := c.New, c.Load
		c.New = func() Machine { whole++; return fresh() }
		c.Load = func(b []byte) (Machine, error) {
			if treaty.HashOf(b) == old {
				return nil, errors.New("written by release 1")
			}
			return load(b)
		}
	}
	n.reopen()
	for range 3 {
		if err := n.Reset(); err != nil {
			t.Fatal(err)
		}
	}
	n.reopen()
	if whole != 1 {
		t.Errorf("every entry was replayed %d times, by a start, three resets and another start", whole)
	}
}
