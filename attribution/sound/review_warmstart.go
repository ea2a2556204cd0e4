package sound

// Most shots are heard by many, and nearly all of what they heard agrees. Then whoever is left out, the others need not
// search for it: they start where it was found. Another event would take its place only if nearly as many of their
// sensors could have heard that. Where there are few other arrivals, it would share so many with the shot that it is at
// the same place, or at its mirror image, which modesOf looks for in any case.

// agreed is a shot that was found, fitted to what the scene's nations heard, if that leaves no room for another.
func (s *scene) agreed(o *Shot) (f found, ok bool) {
	if len(s.picks) <= MinArrivals {
		return f, false
	}
	c := s.largestCluster()
	g := s.newGrid(c, reviewCells)
	g.size, g.half = lineUp, lineUp
	free := make([]bool, len(s.picks))
	for p := range free {
		free[p] = true
	}
	at, when := s.frame.Local(o.Places[0].Position), s.seconds(o.Places[0].Time)
	set, _ := g.gather(at[0], at[1], when, free)
	t, ok := s.refine(&g, at[0], at[1], when, set, free)
	return found{fit: t.fit, score: t.score, rank: t.rank, cluster: c},
		ok && len(t.fit.picks)-1-s.heardMore(&t.fit) > MinArrivals
}

// largestCluster is the one with most arrivals.
func (s *scene) largestCluster() (c *cluster) {
	cs := s.clusters()
	for i := range cs {
		if c == nil || s.arrivals(&cs[i]) > s.arrivals(c) {
			c = &cs[i]
		}
	}
	return c
}

// heardMore is how many sensors have an arrival that is not of a fit.
func (s *scene) heardMore(f *fit) (n int) {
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

// arrivals is how many a cluster has.
func (s *scene) arrivals(c *cluster) (n int) {
	for _, i := range c.sensors {
		n += len(s.sensors[i].picks)
	}
	return n
}
