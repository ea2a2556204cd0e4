package sound

import (
	"slices"

	"truceline/attribution/event"
)

// When a finding is tested with some nations left out, the grid search can usually be skipped. The fit starts instead
// at the place that all nations together found. A grid search would matter only if it found a different event that fits
// better, and such an event needs nearly as many arrivals as the shot. If few arrivals lie outside the shot's fit, that
// event must share most of the shot's arrivals. It then lies at the same place or at the shot's mirror image across the
// sensors, which scene.modesOf tests anyway.

// warmStart fits the scene's arrivals, starting at the given place. ok is false if the fit fails, or if enough
// other arrivals remain for a competing event; the caller must then search the grid.
func (s *scene) warmStart(start *Place) (f found, ok bool) {
	if len(s.picks) <= MinArrivals {
		return f, false
	}
	c := s.largestCluster()
	g := s.newGrid(c, reviewCells)
	g.cellM, g.halfDiagonalM = pinpointM, pinpointM
	free := make([]bool, len(s.picks))
	for p := range free {
		free[p] = true
	}
	at, when := s.frame.Local(start.Position), s.seconds(start.Time)
	set, _ := g.gather(at[0], at[1], when, free)
	t, ok := s.refine(&g, at[0], at[1], when, set, free)
	return found{fit: t.fit, score: t.score, rank: t.rank, cluster: c},
		ok && len(t.fit.picks)-1-s.sensorsWithOtherArrivals(&t.fit) > MinArrivals
}

// largestCluster returns the cluster with the most arrivals.
func (s *scene) largestCluster() (c *cluster) {
	cs := s.clusters()
	for i := range cs {
		if c == nil || s.countArrivals(&cs[i]) > s.countArrivals(c) {
			c = &cs[i]
		}
	}
	return c
}

// sensorsWithOtherArrivals returns the number of sensors that have an arrival that f does not use.
func (s *scene) sensorsWithOtherArrivals(f *fit) (n int) {
	of := make([]int, len(s.sensors))
	for _, p := range f.picks {
		of[s.picks[p].sensor] = 1
	}
	for i := range s.sensors {
		if len(s.sensors[i].picks) > of[i] {
			n++
		}
	}
	return n
}

// countArrivals returns the number of arrivals at the sensors of c.
func (s *scene) countArrivals(c *cluster) (n int) {
	for _, i := range c.sensors {
		n += len(s.sensors[i].picks)
	}
	return n
}

// refitDense locates an event in dense fire again, starting at the place that the search found. A grid search of the
// gate would only find chance fits there. The result is empty if the fit fails.
func (s *scene) refitDense(e *event.Event) []found {
	c := &cluster{reachM: s.largestCluster().reachM}
	for i := range s.sensors {
		c.sensors = append(c.sensors, i)
	}
	at, when := s.frame.Local(e.Position), s.seconds(e.Time)
	t := newTile(s.newDenseGrid(c), c, at[0], at[1], s.resilienceAt(&fit{state: [stateDim]float64{at[0], at[1]}}))
	free := slices.Repeat([]bool{true}, len(s.picks))
	set, _ := t.gather(at[0], at[1], when, free)
	near, ok := t.fitNearest(at[0], at[1], when, set)
	if !ok {
		return nil
	}
	f, ok := t.fitInRange(near, free)
	if !ok {
		return nil
	}
	return []found{f.found}
}
