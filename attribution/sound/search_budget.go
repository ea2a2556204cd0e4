package sound

// Budget bounds a search by its steps: the rays that its fits trace, and the arrivals that its sweeps count. Unlike a
// bound on time, it stops every node at the same point.
type Budget struct {
	Steps int64 // that remain
}

// IsSpent reports whether the search must stop.
func (b *Budget) IsSpent() bool { return b.Steps < 0 }

// spend charges the given number of steps to the budget.
func (s *scene) spend(steps int) { s.bundle.Budget.Steps -= int64(steps) }

// fitsPerSecond is the number of candidates that a search may fit for each second of the evidence that it examines.
const fitsPerSecond = 100

// searchBudget returns how many candidate events a search may fit. It grows with the arrivals, up to a limit that no
// flood can raise.
func (s *scene) searchBudget() int {
	newS := s.spanS
	if n := len(s.picks); n > 0 {
		newS = min(newS, s.picks[n-1].timeS-s.newSinceS+s.maxOverlapS())
	}
	return 4000 + min(int(20*len(s.picks)), int(fitsPerSecond*max(0, newS)))
}

// stepsPerCandidate converts a number of candidates into steps. The usual fit takes a fraction of them, but a flood
// makes every fit longer, and also the work that follows an accepted fit.
const stepsPerCandidate = 2000

// newSearcher returns a searcher that may fit the given number of candidates, within their steps.
func (s *scene) newSearcher(g *grid, free []bool, minSensors, limit, candidates int) *searcher {
	return &searcher{
		s: s, g: g, free: free, minSensors: minSensors, limit: limit, seen: map[uint64]bool{},
		budget: candidates, floor: s.bundle.Budget.Steps - int64(stepsPerCandidate*int64(candidates)),
	}
}

// isSpent reports whether the search has reached its bound. It then only accepts the fits that it has.
func (h *searcher) isSpent() bool { return h.budget <= 0 || h.hasNoSteps() }

func (h *searcher) hasNoSteps() bool { return h.s.bundle.Budget.Steps < h.floor }
