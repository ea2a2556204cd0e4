package sameshot

import (
	"testing"
	"time"
)

// Would catch a count that is off by one. For Majority that would change what the tally of existing accords accepts.
func TestCounts(t *testing.T) {
	for n := range 50 {
		for k := range n + 1 {
			if got := k >= Majority(n); got != (2*k > n) {
				t.Errorf("%d of %d: majority is %v", k, n, got)
			}
			if got := k >= Bulk(n); got != (4*k >= 3*n) {
				t.Errorf("%d of %d: bulk is %v", k, n, got)
			}
			want := n > 0 && 2*k >= n
			if Overlaps(k, n, 100) != want || Overlaps(k, 100, n) != want {
				t.Errorf("%d of %d: overlap is not %v", k, n, want)
			}
		}
	}
}

// Would catch a limit of time or place that differs from the table, or that holds in one direction only.
func TestOrigins(t *testing.T) {
	for _, c := range []struct {
		name     string
		same     func(a, b Origin) bool
		window   time.Duration
		offsetE7 int64
	}{
		{"Shot", Shot, 100 * time.Millisecond, 30_000},
		{"Act", Act, time.Second, 100_000},
	} {
		for o, want := range map[Origin]bool{
			{int64(c.window), c.offsetE7, -c.offsetE7}: true,
			{TimeNs: int64(c.window) + 1}:              false,
			{LatE7: c.offsetE7 + 1}:                    false,
			{LonE7: c.offsetE7 + 1}:                    false,
		} {
			if c.same(Origin{}, o) != want || c.same(o, Origin{}) != want {
				t.Errorf("%s at %+v: want %v", c.name, o, want)
			}
		}
	}
}
