package memo

import (
	"slices"
	"testing"
)

// Would catch a value of another key, an eviction of the key that was used last, and a third key that stays in memory.
func TestRecentKeepsTwoKeys(t *testing.T) {
	var c Recent[int, int]
	var computed, latests []int
	for _, key := range []int{0, 1, 0, 2, 0, 1} {
		got := c.Get(key, func(latest int) int {
			computed, latests = append(computed, key), append(latests, latest)
			return 10 + key
		})
		if got != 10+key {
			t.Errorf("key %d has the value %d", key, got)
		}
	}
	if !slices.Equal(computed, []int{0, 1, 2, 1}) || !slices.Equal(latests, []int{0, 10, 11, 12}) {
		t.Errorf("computed %v after the values %v", computed, latests)
	}
}

// Would catch two arguments with one key that share a value.
func TestTableChecksTheArgument(t *testing.T) {
	var c Table[int, string]
	computed := 0
	for _, word := range []string{"ab", "ab", "cd"} {
		got := c.Get(len(word), func(v string) bool { return v == word }, func() string { computed++; return word })
		if got != word {
			t.Errorf("got %q for %q", got, word)
		}
	}
	if computed != 2 {
		t.Errorf("computed %d times, want 2", computed)
	}
}
