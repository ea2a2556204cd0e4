package sound

import (
	"cmp"
	"math"
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/attribution/sight"
	"truceline/treaty"
)

// A probe is a cheap form of [Finder.Complete], for a search that will most likely find nothing new. It fits the blasts
// of an earlier search again, and sweeps the grid only with the arrivals that are suspect. It omits the steps that only
// discard events or widen their regions, so its events must not be judged for a verdict.

// A blast is sought within placeErrorM and placeErrorS of the origin that a radar has extrapolated.
const placeErrorM, placeErrorS = 1600, 20

// Probe selects what [Finder.Probe] looks for.
type Probe struct {
	// Hints holds blasts that were found with further nations' evidence.
	Hints []event.Event
	// Voters holds the detections that may start any other event: MinArrivals arrivals that agree, or one detection that
	// names a place, such as a radar track. The event's fit may use all arrivals.
	Voters map[treaty.Ref]bool
	// Landings selects the ends of the voters' tracks, instead of their starts.
	Landings bool
}

// probe is a Probe in the terms of a scene.
type probe struct {
	hints  []fit    // with an origin and arrivals, most arrivals first
	votes  []bool   // by arrival
	places []origin // that the voters name
}

// Probe is like Complete, but finds only the events that p selects.
func (j *Finder) Probe(m *PreparedEvidence, c Completion, p Probe) []event.Event {
	s := m.sceneToComplete(c)
	s.probe = &probe{votes: make([]bool, len(s.picks))}
	pickOf := make(map[treaty.Ref]int, len(s.picks))
	for i := range s.picks {
		if r := s.ev[s.picks[i].ev].Ref; s.unspent(i) {
			pickOf[r], s.probe.votes[i] = i, p.Voters[r]
		}
	}
	for i := range s.sights {
		if w := &s.sights[i]; w.NamesPlace() && p.Voters[s.ev[w.Evidence].Ref] && (w.End == sight.Landing) == p.Landings {
			x, y, _ := sight.PlaceOf(s.sights[i : i+1])
			s.probe.addPlace(origin{x, y, w.Origin(ground.Vec{x, y, w.At[2]})})
		}
	}
	for i := range p.Hints {
		e := &p.Hints[i]
		at := s.frame.Local(e.Position)
		f := fit{state: [stateDim]float64{at[0], at[1], at[2], s.seconds(e.Time)}}
		for _, r := range e.Members {
			if k, ok := pickOf[r]; ok {
				// In dense fire a hint is not fitted again, but its arrivals vote.
				f.picks, s.probe.votes[k] = append(f.picks, k), s.probe.votes[k] || e.Dense
			}
		}
		slices.SortFunc(f.picks, func(a, b int) int { return cmp.Compare(s.picks[a].sensor, s.picks[b].sensor) })
		s.probe.hints = append(s.probe.hints, f)
	}
	slices.SortStableFunc(s.probe.hints, func(a, b fit) int { return cmp.Compare(len(b.picks), len(a.picks)) })
	return j.eventsOf(s)
}

// hasDenseVoter reports whether one of the probe's voters lies in dense fire.
func (s *scene) hasDenseVoter(cs []cluster) bool {
	return slices.ContainsFunc(cs, func(c cluster) bool { return len(s.denseArrivals(&c, s.probe.votes)) > 0 })
}

// addPlace adds a place, unless it has one nearby: several radars track one round.
func (p *probe) addPlace(o origin) {
	if !slices.ContainsFunc(p.places, func(k origin) bool {
		return num.Norm3(k.x-o.x, k.y-o.y, 0) < placeErrorM/4 && math.Abs(k.t-o.t) < placeErrorS/4
	}) {
		p.places = append(p.places, o)
	}
}

// runProbe is searcher.run for a probe.
func (h *searcher) runProbe(cells int) {
	// A blast that many sensors heard gives thousands of candidates with few, which vanish once it is accepted. So
	// those come last, except among so many voters that a flood is likely: a sweep spends its steps faster than fits do.
	const manyVoters = 500
	needs, voters := []int{16, 8, MinArrivals}, 0
	for _, votes := range h.s.probe.votes {
		voters += oneIf(votes)
	}
	if voters > manyVoters {
		needs = []int{MinArrivals}
	}
	g, ready := h.g, h.fitHints()
	if fine, ok := g.fineGrid(cells); ok {
		h.g = &fine
		h.fitCandidates(h.sweepVoters, needs, ready)
		h.g, ready = g, nil
	}
	h.fitCandidates(h.sweepVoters, needs, ready)
	h.acceptRepeats()
}

// fitHints fits the probe's hints. It accepts those that leave no doubt, and returns the others, which must compete
// with the candidates of a sweep.
func (h *searcher) fitHints() (ready []trial) {
	s, c := h.s, h.g.c
	for i := range s.probe.hints {
		f := &s.probe.hints[i]
		set := slices.DeleteFunc(slices.Clone(f.picks), func(p int) bool {
			_, inCluster := slices.BinarySearch(c.sensors, s.picks[p].sensor)
			return !inCluster || !h.free[p]
		})
		if len(set) < MinArrivals || !c.contains(f) || s.cancelled() {
			continue
		}
		t, ok := s.refine(h.g, f.state[iEast], f.state[iNorth], f.state[iTime], set, h.free)
		switch e := (found{fit: t.fit, score: t.score, rank: t.rank, cluster: c}); {
		case !ok:
			h.keepWeak(t)
		case len(t.fit.picks) >= manyArrivals && !h.doubtful(&e):
			s.claimArrivals(c, &t.fit, h.free)
			h.events = append(h.events, e)
		default:
			ready = append(ready, t)
		}
	}
	return slices.DeleteFunc(ready, func(t trial) bool { return !h.arrivalsFree(&t) })
}

// restsOnOneNation reports whether a candidate's arrivals, grouped by sensor, come from too few sensors for a finding
// once their main nation is left out. A flood gives thousands of such candidates.
func (s *scene) restsOnOneNation(set []int) bool {
	var by [treaty.MaxNations]int
	for i, p := range set {
		if sn := s.picks[p].sensor; i == 0 || sn != s.picks[set[i-1]].sensor {
			by[s.sensors[sn].nation]++
		}
	}
	return countWithout(by[:len(s.nations)], 1) < minRoundSensors
}

// sweepVoters returns the candidates on which at least `need` of the probe's unassigned voters agree.
func (h *searcher) sweepVoters(need int) []candidate {
	voting := make([]bool, len(h.free))
	for p, votes := range h.s.probe.votes {
		voting[p] = votes && h.free[p]
	}
	all := h.g.sweep(need, voting)
	for _, o := range h.s.probe.places {
		all = append(all, h.g.sweepAround(o, max(need, h.minSensors), h.free)...)
	}
	sortCandidates(all)
	return all
}

// sweepAround is like sweep, but only for the cells and origin times around o.
func (g *grid) sweepAround(o origin, need int, free []bool) []candidate {
	span := func(offsetM float64, cells int) (first, n int) {
		first = max(0, int((offsetM-placeErrorM)/g.cellM))
		return first, min(cells, int(math.Floor((offsetM+placeErrorM)/g.cellM))+1) - first
	}
	col, cols := span(o.x-g.x0, g.cols)
	row, rows := span(o.y-g.y0, g.rows)
	if cols <= 0 || rows <= 0 {
		return nil
	}
	s, near := *g.s, *g
	s.query.originTimes = &interval{o.t - placeErrorS, o.t + placeErrorS}
	near.s, near.cols, near.rows = &s, cols, rows
	near.x0, near.y0 = g.x0+num.Mul(float64(col), g.cellM), g.y0+num.Mul(float64(row), g.cellM)
	free = slices.Clone(free)
	for p := range free {
		after := s.picks[p].timeS - o.t
		free[p] = free[p] && after > -placeErrorS && after < placeErrorS+g.c.reachM/s.air.speedMps
	}
	found := near.sweep(need, free)
	g.binS = max(g.binS, near.binS)
	for i := range found {
		c := &found[i]
		c.cell = int((row+c.cell/cols)*g.cols) + col + c.cell%cols
	}
	return found
}
