package treaty

// exceptionAt checks whether an exception covers an act by the party with index x at the place s. It considers the
// exceptions of a clause and its ancestors, which `chain` lists. The result `allowed` means that an exception certainly
// allows the act. The result `claimed` means that an exception is claimed but unproven, or that a notice of the act may
// still arrive.
func (r *Rules) exceptionAt(
	chain []resolvedClause, s *Spot, x int, c *Conduct, d *LedgerFacts, notices []CountedNotice,
) (allowed, claimed bool) {
	t := c.Time
	for i := range chain {
		p := &chain[i]
		allowed = allowed || r.inBindingZone(p.exceptIn, s, x, t)
		for k := range p.Exceptions {
			e := &p.Exceptions[k]
			if len(e.Zones) > 0 && !r.inBindingZone(p.exceptions[k], s, x, t) {
				continue
			}
			fits := matchSure
			switch e.Kind {
			case ExceptObserverFly:
				fits = c.mayBeObservers(r.accord.Policy)
			case ExceptExercise:
				fits = c.mayBeExercise()
			}
			switch notice := r.matchNotices(e, s, x, c, notices); {
			case e.Kind == ExceptAirDefence:
				allowed = allowed || c.AirDefence
			case fits == matchNone:
			case notice == matchNone:
				claimed = claimed || d.Through < e.due(t) // a notice may still arrive in time
			case e.Kind.Allows() && min(fits, notice) == matchSure:
				allowed = true
			default:
				claimed = true
			}
		}
	}
	return allowed, claimed
}

// mayBeExercise returns how certainly the act c could be training or a demolition, neither of which crosses the line.
func (c *Conduct) mayBeExercise() match {
	switch c.Landing.Crossed {
	case CrossingTracked:
		return matchNone
	case CrossingHeard:
		return matchMaybe
	}
	return matchSure
}

// due returns the ledger time by which enough nations must have filed a notice for it to excuse an act at t.
func (e *Exception) due(t Time) Time {
	if e.AheadNs > 0 {
		return t - Time(e.AheadNs)
	}
	return t + Time(e.AfterNs)
}

// matchNotices returns how certainly any of the notices excuses the act c under the exception e, if the party with
// index x committed the act at the place s.
func (r *Rules) matchNotices(e *Exception, s *Spot, x int, c *Conduct, notices []CountedNotice) (best match) {
	for i := range notices {
		n := &notices[i].Notice
		if n.Kind == ExceptExercise && c.Landing.Crossed == CrossingHeard && !r.accord.IsNarrow(n) {
			continue
		}
		ofParty := n.Party == "" || n.Party == r.accord.Parties[x].Code
		if n.Kind == e.Kind && notices[i].Since <= e.due(c.Time) && ofParty && (n.Zone == "" || r.inZone(n.Zone, s, c.Time)) {
			best = max(best, n.describes(c, r.accord.Policy))
		}
	}
	return best
}

func (r *Rules) inZone(id string, s *Spot, t Time) bool {
	for i := range r.accord.Zones {
		if z := &r.accord.Zones[i]; z.ID == id {
			return z.contains(i, s, t)
		}
	}
	return false // a notice may name a zone that does not exist
}
