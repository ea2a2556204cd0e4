package treaty

import (
	"math/rand/v2"
	"testing"
)

// Would catch an index that skips the nearest segment: the watchers of a place would not be those of its stretch.
func TestLineIndexTwin(t *testing.T) {
	for seed := range uint64(60) {
		r := rand.New(rand.NewPCG(seed, 1))
		step := int64(100) << r.IntN(15)
		near := func(p Position, by int64) Position {
			p.LatE7 = min(85e7, max(-85e7, p.LatE7+r.Int64N(2*by)-by))
			p.LonE7 = (p.LonE7+r.Int64N(2*by)-by+540e7)%360e7 - 180e7
			return p
		}
		l := Line{Vertices: []Position{{LatE7: r.Int64N(160e7) - 80e7, LonE7: []int64{37e7, 180e7 - 1}[seed%2]}}}
		for i := range 1 + r.IntN(200) {
			l.Vertices = append(l.Vertices, near(l.Vertices[i], step))
		}
		x := newLineIndex(l.Vertices)
		for range 100 {
			p := near(l.Vertices[r.IntN(len(l.Vertices))], 1<<r.IntN(29))
			at, away, length := l.project(p)
			if gotAt, gotAway := x.project(p); gotAt != at || gotAway != away || x.length != length {
				t.Fatalf("seed %d, %v: %d and %d, want %d and %d", seed, p, gotAt, gotAway, at, away)
			}
		}
	}
}
