package sound

import (
	"math"

	"truceline/attribution/event"
	"truceline/attribution/num"
	"truceline/treaty"
)

// Evidence arrives window by window, so most of it has been searched before. An incremental search reuses the settled
// events of the previous search, and examines only the remaining arrivals. An event is settled if no new arrival can
// belong to it, or to another event that may have taken some of its arrivals. An arrival is spent if no new event may
// use it. In the diagram, `since` is the time at which the new evidence begins:
//
//	─────── spent ───────┬── sound may be in transit ───┬── new ──►
//	  settled events     │  unassigned arrivals         │
//	                     └ since - longest travel time  └ since

// mayBeNews reports whether k can start a fit. The previous search has already rejected the candidates whose arrivals
// are all stale. In dense fire, though, each new event changes the odds of its neighbours.
func (k *pick) mayBeNews() bool { return !k.stale || k.dense }

// Again returns the events in m by an incremental search. `last` is the result of the previous search, and `since` is
// the time at which the new evidence begins. The previous search must have had every detection dated before that time.
func (j *Finder) Again(m *PreparedEvidence, last []event.Event, since treaty.Time) []event.Event {
	events, _ := j.Search(m, last, since)
	return events
}

// Search is like Again, and also returns the evidence that it could not judge.
func (j *Finder) Search(m *PreparedEvidence, last []event.Event, since treaty.Time) ([]event.Event, Unjudged) {
	b := m.bundle(nil)
	s := b.sceneOf(b.Everybody(), nil)
	s.reuseSettled(last, since)
	events := j.eventsOf(s)
	return events, s.unjudged()
}

// Completion describes a search that completes a list of events.
type Completion struct {
	Certain []event.Event
	// Since is the time from which further events are sought.
	Since  treaty.Time
	Budget *Budget
}

// Complete returns the events in m, given some that are certain. It trusts every nation of m. The result is empty if
// the budget does not suffice.
func (j *Finder) Complete(m *PreparedEvidence, c Completion) []event.Event {
	return j.eventsOf(m.sceneToComplete(c))
}

func (m *PreparedEvidence) sceneToComplete(c Completion) *scene {
	b := m.bundle(nil)
	b.Budget = c.Budget
	s := b.sceneOf(b.Everybody(), nil)
	s.completing = true
	s.reuseSettled(c.Certain, c.Since)
	return s
}

// reuseSettled copies into s.settled the events of the previous search that new evidence cannot change. It marks their
// arrivals in s.spent, so that no new event uses them. It also marks the unassigned arrivals that are too old to belong
// to a new event.
func (s *scene) reuseSettled(last []event.Event, since treaty.Time) {
	for p := range s.picks {
		s.picks[p].stale = !s.completing && s.picks[p].timeS < s.seconds(since)
	}
	if len(last) == 0 && !s.completing || len(s.picks) == 0 {
		return
	}
	eventOf := make(map[treaty.Ref]int, len(s.picks))
	for i := range last {
		s.earlier = append(s.earlier, s.frame.Local(last[i].Position))
		for _, r := range last[i].Members {
			eventOf[r] = i
		}
	}
	heard := make([][]int, len(last)) // for each event of the previous search: its arrivals, as indices into s.picks
	oldest := s.seconds(since) - float64(1.2*s.p.HearingRange)/s.air.speedMps
	s.newSinceS, s.spent = s.seconds(since), make([]bool, len(s.picks))
	for p := range s.picks {
		i, known := eventOf[s.ev[s.picks[p].ev].Ref]
		if known {
			heard[i] = append(heard[i], p)
		}
		s.spent[p] = (!known || last[i].Dense) && s.picks[p].timeS < oldest
	}
	for i := range last {
		e := &last[i]
		if len(heard[i]) > 0 && len(heard[i]) == len(e.Members) &&
			(s.completing || !s.mayChange(e, last, since)) {
			s.settled = append(s.settled, s.restoreFound(e, heard[i]))
			s.markSpent(&s.settled[len(s.settled)-1], oldest)
			continue
		}
		for _, p := range heard[i] {
			s.picks[p].stale = false
		}
		if e.Dense {
			// Its arrivals are free again, but count as little clutter for its neighbours, as in a review. Otherwise
			// the unsettled events of a barrage would mask each other, and the search could lose them all.
			s.explain(heard[i])
		} else if len(heard[i]) > 0 {
			at := s.frame.Local(e.Position)
			s.unsettled = append(s.unsettled, fit{state: [stateDim]float64{at[0], at[1], at[2], s.seconds(e.Time)}})
		}
	}
}

// openOrigins returns the origin times that an incremental search must sweep for the cluster c: those of its unsettled
// events, and of any event that a new arrival may belong to.
func (s *scene) openOrigins(c *cluster) *interval {
	from := s.newSinceS - float64(1.3*c.reachM)/s.air.speedMps
	for i := range s.unsettled {
		if f := &s.unsettled[i]; c.contains(f) {
			from = min(from, f.state[iTime]-originSlackS)
		}
	}
	return &interval{from, s.picks[len(s.picks)-1].timeS}
}

// unspent reports whether the arrival with index p may still be assigned to a new event.
func (s *scene) unspent(p int) bool { return s.spent == nil || !s.spent[p] }

// mayChange reports whether new evidence may change the event e. The new evidence begins at the time `since`, and
// `last` holds all events of the previous search. e may change if a new arrival may belong to it, or to a nearby event
// whose arrivals could be confused with those of e.
func (s *scene) mayChange(e *event.Event, last []event.Event, since treaty.Time) bool {
	if e.Dense { // some neighbour is always unfinished, and takes only its own arrivals
		return e.LatestArrival >= since
	}
	at := s.frame.Local(e.Position)
	for i := range last {
		o := &last[i]
		if o.LatestArrival < since || o.Time > e.LatestArrival || o.LatestArrival < e.Time {
			continue
		}
		if distance(at, s.frame.Local(o.Position)) < float64(2*s.p.HearingRange) {
			return true
		}
	}
	return e.LatestArrival >= since
}

// restoreFound converts an event of the previous search to the scene's coordinates.
func (s *scene) restoreFound(e *event.Event, picks []int) found {
	at := s.frame.Local(e.Position)
	m := mode{weight: 1, state: [stateDim]float64{
		at[0], at[1], at[2], s.seconds(e.Time), 0, s.air.windMps[0],
		s.air.windMps[1],
	}}
	c := e.PlaceCovariance()
	en := float64(c.EN) / 1e6
	m.cov = s.rotateCovariance([3][3]float64{
		{float64(c.EE) / 1e6, en, 0},
		{en, float64(c.NN) / 1e6, 0},
		{0, 0, num.Sq(float64(e.TimeSigma) / 1e9)},
	}, e.Position, -1)
	return found{
		fit: fit{state: m.state, cov: m.cov, picks: picks, misfit: e.Misfit}, score: e.Score, rank: e.Score,
		impact: e.Impact, dense: e.Dense, revised: true, modes: []mode{m}, previous: e,
	}
}

// markSpent marks the arrivals of the reused event f, and their reverberation, so that no new event uses them. The
// caller has already marked the unassigned arrivals before the time `oldest`. So markSpent skips the reverberation if
// all of it precedes that time. In dense fire it skips the reverberation too, which would hold other events' arrivals.
func (s *scene) markSpent(e *found, oldest float64) {
	f := &e.fit
	for _, p := range f.picks {
		s.spent[p] = true
	}
	if e.dense || f.state[iTime]+float64(1.2*s.p.HearingRange)/s.air.speedMps < oldest {
		return
	}
	for i := range s.sensors {
		sn := &s.sensors[i]
		if len(sn.picks) == 0 || math.Abs(sn.at[0]-f.state[iEast]) > float64(1.2*s.p.HearingRange) {
			continue
		}
		h := s.expectArrival(f, sn)
		for _, p := range sn.picks {
			s.spent[p] = s.spent[p] || h.claims(s, &s.picks[p])
		}
	}
}
