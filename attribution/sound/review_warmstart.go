package sound

// A test of a finding without some nations can usually skip the grid search, and start its fit where all nations
// located the shot. A different event could fit better only if nearly as many sensors had detected it. If there are few
// other arrivals, that event must share most of the shot's arrivals. It then lies at the same place or at the mirror
// image, which modesOf tests anyway.

// warmStart fits the scene's arrivals, starting at the best place of o. ok is false if the fit fails, or if enough
// other arrivals remain for a competing event; the caller must then search the grid.
func (s *scene) warmStart(o *Shot) (f found, ok bool) {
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
	at, when := s.frame.Local(o.Places[0].Position), s.seconds(o.Places[0].Time)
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
