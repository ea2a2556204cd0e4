package sound

import (
	"cmp"
	"math"
	"slices"
	"sort"

	"truceline/attribution/ground"
	"truceline/attribution/num"
)

// In dense fire every cell of the ordinary grid gets votes by chance. So the ground is searched in tiles of small
// cells, on which only the nearest microphones vote (search_tiles.go). Each accepted event takes its own arrivals,
// which thins the evidence for the next. The order therefore puts the surest events first:
//
//   - The arrivals that imply a loud source vote before the others.
//   - Tiles in which something has happened are searched before the others.
//   - A fit that leaves any doubt waits, because it may be a mixture of two events that are yet to be found.
//
// The ordinary search then gets the arrivals outside the dense fire, and the cracks of small arms within it.

// sourceLevelsDB lists the lowest source level that a voting arrival must imply by spherical spreading, for each round
// of the search. The first is that of a gun or a shell a few kilometres away, and the second that of a mortar.
var sourceLevelsDB = [...]float64{168, 156, 0}

const (
	// A complete fit with certainNats is accepted at once. Any fit with likelyNats is accepted at the end of a pass.
	certainNats, likelyNats = 25, 14
	// minVotes is the fewest votes that any candidate needs without those of e nations.
	minVotes = 5
)

// effort says how thoroughly a pass searches its tiles.
type effort struct {
	// A candidate's votes must exceed those expected by chance by `sigmas` standard deviations. Without any e nations,
	// it needs the votes of the given share of the voters.
	sigmas, share float64
	fitsPerTile   int // what each tile adds to fitsPerSecond, the budget of its part in a pass
}

var atKnownPlaces, elsewhere = effort{1, 1.0 / 3, 4}, effort{3, 7.0 / 15, 1}

func (how effort) minVotes(t *tile) int { return max(minVotes, int(how.share*float64(t.voters))) }

// denseSearcher holds the state of the search of dense fire.
type denseSearcher struct {
	s         *scene
	tiles     []*tile
	free      []bool          // by arrival: true if not yet assigned to an event
	limit     int             // the most new events of one part
	newEvents []int           // by part
	extended  map[uint64]bool // hashes (setKey) of the fits that were already extended to all microphones
	doubtful  []doubtfulFit
	weak      []doubtfulFit // see search_densejoint.go
	events    []found
}

// doubtfulFit is an event that is not yet accepted, with the tile in which it was found.
type doubtfulFit struct {
	denseFit
	tile *tile
}

// searchDense returns the events in the dense fire among the free arrivals, and sets free[i] to false for their
// arrivals. It adds their numbers to newEvents, which counts the events of each part of cs, up to the limit.
func (s *scene) searchDense(cs []cluster, free []bool, limit int, newEvents []int) []found {
	h := denseSearcher{s: s, free: free, limit: limit, newEvents: newEvents, extended: map[uint64]bool{}}
	for i := range cs {
		for _, t := range s.denseTiles(&cs[i], free) {
			t.partIndex, h.tiles = i, append(h.tiles, t)
		}
	}
	if len(h.tiles) == 0 {
		return nil
	}
	for i := range s.settled {
		s.explain(s.settled[i].fit.picks)
	}
	for i, t := range h.tiles {
		t.support = h.support
		if i == 0 || t.part != h.tiles[i-1].part {
			t.markDiscordant()
		}
	}
	for _, sourceDB := range sourceLevelsDB {
		h.pass(h.tilesAt(slices.Concat(s.earlier, placesOf(h.events))), sourceDB, atKnownPlaces)
		known := len(h.events)
		h.pass(h.tiles, sourceDB, elsewhere)
		h.pass(h.tilesAt(placesOf(h.events[known:])), sourceDB, atKnownPlaces)
	}
	h.acceptDoubtful(math.Inf(-1))
	h.weighJointly() // the events just accepted support the weak fits at their places
	h.acceptDoubtful(math.Inf(-1))
	return h.events
}

func placesOf(fs []found) (places []ground.Vec) {
	for i := range fs {
		places = append(places, ground.Vec{fs[i].fit.state[iEast], fs[i].fit.state[iNorth]})
	}
	return places
}

// tilesAt returns the tiles that hold any of the places. It sorts the places.
func (h *denseSearcher) tilesAt(places []ground.Vec) []*tile {
	slices.SortFunc(places, func(a, b ground.Vec) int { return cmp.Compare(a[0], b[0]) })
	eastOf := func(x float64) int { return sort.Search(len(places), func(i int) bool { return places[i][0] > x }) }
	return slices.DeleteFunc(slices.Clone(h.tiles), func(t *tile) bool {
		sideM := float64(tileCells * t.cellM)
		return !slices.ContainsFunc(places[eastOf(t.x0-sideM):eastOf(t.x0+sideM+sideM)], t.holds)
	})
}

// start is the cell of a candidate, with the fit of the nearest microphones once it has been computed.
type start struct {
	tile *tile
	cell int
	fit  *fit
}

// pass fits the candidates of the given tiles, most votes first. A candidate is queued again with the votes that remain
// after its fit, or after an event has taken some.
func (h *denseSearcher) pass(tiles []*tile, sourceDB float64, how effort) {
	queue, starts, spanS := h.sweep(tiles, sourceDB, how)
	budgets := make([]int, len(h.newEvents))
	for _, t := range tiles {
		budgets[t.partIndex] += how.fitsPerTile
	}
	for i, forTiles := range budgets {
		budgets[i] = int(spanS * float64(fitsPerSecond+forTiles))
	}
	for queue.top() != nil && !h.s.cancelled() {
		c := queue.pop()
		st := &starts[c.cell]
		t := st.tile
		if h.isFull(t) {
			continue
		}
		if st.fit != nil && h.allFree(st.fit) {
			h.extend(t, st.fit)
			continue
		}
		set, votes := t.votesFor(st.cell, c.t, h.free, sourceDB)
		if st.fit = nil; votes >= c.maxSensors {
			if budgets[t.partIndex]--; budgets[t.partIndex] < 0 {
				h.giveUp(set, votes)
				continue
			}
			x, y := t.centre(st.cell)
			f, ok := t.fitNearest(x, y, c.t, set)
			if !ok || len(f.picks) < manyArrivals {
				continue
			}
			st.fit, votes = &f, countWithout(t.s.arrivalsByNation(&f), t.e)
		}
		if c.maxSensors = votes; votes >= how.minVotes(t) {
			queue.push(c)
		}
	}
	h.acceptDoubtful(likelyNats)
	h.weighJointly()
	h.acceptDoubtful(likelyNats)
}

// sweep returns the candidates of the given tiles, and the length of the period that it has searched. The field `cell`
// of each candidate is an index into `starts`.
func (h *denseSearcher) sweep(
	tiles []*tile, sourceDB float64, how effort,
) (queue candidateQueue, starts []start, spanS float64) {
	free, voting := slices.Clone(h.free), make([]bool, len(h.free))
	least := manyArrivals
	if probe := h.s.probe; probe != nil {
		for p := range free {
			free[p] = free[p] && probe.votes[p]
		}
		least = minVotes // the other arrivals still count in votesFor
	}
	if how == elsewhere { // the arrivals of the doubtful events would give a chance candidate in every tile
		for i := range h.doubtful {
			for _, p := range h.doubtful[i].fit.picks {
				free[p] = false
			}
		}
	}
	for _, t := range tiles {
		fromS := math.Inf(-1)
		if how == elsewhere { // an event that the previous search had not found needs a new arrival at some voter
			fromS = h.s.newSinceS - t.c.reachM/t.s.air.speedMps
		}
		mean, variance := t.markVoting(voting, free, sourceDB, fromS)
		need := max(least, int(mean+num.Mul(how.sigmas, math.Sqrt(variance)))+1)
		for _, c := range t.sweep(need, voting) {
			if _, votes := t.votesFor(c.cell, c.t, h.free, sourceDB); votes >= how.minVotes(t) {
				queue.push(candidate{votes, len(starts), c.t})
				starts = append(starts, start{tile: t, cell: c.cell})
			}
		}
		spanS = max(spanS, t.s.query.originTimes.to-t.s.query.originTimes.from)
	}
	return queue, starts, spanS
}

// giveUp records the arrivals of a candidate that the budget leaves unexamined, unless it has too few votes to matter.
func (h *denseSearcher) giveUp(set []int, votes int) {
	if votes >= manyArrivals {
		for _, p := range set {
			h.s.drop(h.s.picks[p].ev)
		}
	}
}

// extend extends a fit of a tile's microphones to all microphones in range, and keeps the result if it is an event.
func (h *denseSearcher) extend(t *tile, near *fit) {
	key := setKey(near.picks, 0, 0)
	if h.extended[key] {
		return
	}
	h.extended[key] = true
	switch f, ok := t.fitInRange(*near, h.free); {
	case !ok:
		if h.isWeak(&f) {
			h.weak = append(h.weak, doubtfulFit{f, t})
		}
	case f.isComplete() && f.nats >= certainNats:
		h.accept(t, &f)
	default:
		h.doubtful = append(h.doubtful, doubtfulFit{f, t})
	}
}

// acceptDoubtful accepts the doubtful events with at least the given log odds, likeliest first. One that has lost
// arrivals is fitted again.
func (h *denseSearcher) acceptDoubtful(leastNats float64) {
	for len(h.doubtful) > 0 && !h.s.cancelled() {
		best := 0
		for i := range h.doubtful {
			if h.doubtful[i].nats > h.doubtful[best].nats {
				best = i
			}
		}
		d, stays := &h.doubtful[best], false
		switch {
		case d.nats < leastNats:
			return
		case h.isFull(d.tile):
		case h.allFree(&d.fit):
			h.accept(d.tile, &d.denseFit)
		default:
			d.denseFit, stays = d.tile.fitInRange(d.fit, h.free)
		}
		if !stays {
			h.doubtful = slices.Delete(h.doubtful, best, best+1)
		}
	}
}

func (h *denseSearcher) allFree(f *fit) bool {
	return !slices.ContainsFunc(f.picks, func(p int) bool { return !h.free[p] })
}

// isFull reports whether the tile's part has reached its limit of new events.
func (h *denseSearcher) isFull(t *tile) bool { return h.newEvents[t.partIndex] >= h.limit }

func (h *denseSearcher) accept(t *tile, f *denseFit) {
	h.newEvents[t.partIndex]++
	for _, p := range f.fit.picks {
		h.free[p] = false
	}
	h.s.explain(f.fit.picks)
	h.events = append(h.events, f.found)
}

// withholdCrowded returns the unassigned arrivals of blasts in dense fire, and sets free[i] to false for them. The
// ordinary search would find only chance fits among them.
func (s *scene) withholdCrowded(free []bool) (crowded []int) {
	for p := range free {
		if k := &s.picks[p]; free[p] && k.dense && k.isBlast() {
			crowded, free[p] = append(crowded, p), false
		}
	}
	return crowded
}

// isAmidDenseFire reports whether the event f, which no microphone located, happened among dense events of fs.
func (s *scene) isAmidDenseFire(f *found, fs []found) bool {
	at := &f.fit.state
	return slices.ContainsFunc(fs, func(o found) bool {
		v := &o.fit.state
		return o.dense && math.Abs(v[iTime]-at[iTime]) < densitySlot.Seconds() &&
			num.Norm3(v[iEast]-at[iEast], v[iNorth]-at[iNorth], 0) < s.p.HearingRange/2
	})
}
