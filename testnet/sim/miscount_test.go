package sim

import (
	"testing"

	"truceline/internal/fullset"
	"truceline/node"
	"truceline/testnet/adversary"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// miscounter is a hostile node whose seals state one detection, however many their batches have.
type miscounter struct{ *adversary.Unheeding }

func (miscounter) Author(body treaty.Body) treaty.Body {
	if s, ok := body.(*treaty.Seal); ok && s.Count > 1 {
		understated := *s
		understated.Count = 1
		return &understated
	}
	return body
}

// The tally rejects a record that cites a detection beyond its seal's count. Would catch honest nodes that judge with
// such detections, so that one witness has all their proposals and votes rejected.
func TestUnderstatedSealHidesNoBreach(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{Seed: seed, Hostile: cast(4, seed, func(w *World, i int) node.Tamper {
			return miscounter{adversary.NewUnheeding(w.self(i))}
		})})
		w.StartAll()
		w.Ready()
		// Noise takes the one place in each hostile batch that can be cited.
		w.expectVerdicts(w.playAs(nil, func(s *scenario.Scenario) { s.Noise.FalsePerHour = 1_000 }))
		w.End()
	})
}
