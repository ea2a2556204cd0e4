package sound

import (
	"math"

	"truceline/attribution/event"
	"truceline/attribution/num"
	"truceline/treaty"
)

// Evidence comes window by window, and most of what there is has been searched before. A search that knows what was
// found then looks at the rest:
//
//	─────── spent ───────┬── a sound may be under way ──┬── new ──►
//	  settled events     │  what is left of the others  │
//	                     └ since less the longest way   └ since
//
// An event is settled if nothing new can be of it, nor of another that may have taken some of its arrivals.

// Again finds the events in some evidence, of which everything was there when last was found, but for what is dated
// since or later.
func (j *Finder) Again(m *PreparedEvidence, last []event.Event, since treaty.Time) []event.Event {
	events, _ := j.Search(m, last, since)
	return events
}

// Search is like Again, and also returns the evidence that it could not judge.
func (j *Finder) Search(m *PreparedEvidence, last []event.Event, since treaty.Time) ([]event.Event, Unjudged) {
	b := m.bundle(nil)
	s := b.sceneOf(b.Everybody(), nil)
	s.takeOver(last, since)
	events := j.eventsOf(s)
	return events, s.unjudged()
}

// takeOver takes over those of the last events that stay as they are, and marks the arrivals that are theirs, or too
// old to be of any other.
func (s *scene) takeOver(last []event.Event, since treaty.Time) {
	if len(last) == 0 || len(s.picks) == 0 {
		return
	}
	of := map[treaty.Ref]int{}
	for i := range last {
		for _, r := range last[i].Members {
			of[r] = i
		}
	}
	heard := make([][]int, len(last)) // into picks
	oldest := s.seconds(since) - float64(1.2*s.p.HearingRange)/s.air.c
	s.spent = make([]bool, len(s.picks))
	for p := range s.picks {
		i, known := of[s.ev[s.picks[p].ev].Ref]
		if known {
			heard[i] = append(heard[i], p)
		}
		s.spent[p] = !known && s.picks[p].t < oldest
	}
	for i := range last {
		if e := &last[i]; len(heard[i]) > 0 && len(heard[i]) == len(e.Members) && !s.mayChange(e, last, since) {
			s.settled = append(s.settled, s.foundBefore(e, heard[i]))
			s.spend(&s.settled[len(s.settled)-1].fit, oldest)
		}
	}
}

// unspent reports whether a pick may belong to an event that is still to be found.
func (s *scene) unspent(p int) bool { return s.spent == nil || !s.spent[p] }

// mayChange reports whether something new may be of an event, or of one whose arrivals could be mistaken for its own.
func (s *scene) mayChange(e *event.Event, last []event.Event, since treaty.Time) bool {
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

// foundBefore is an event of an earlier search as this one has them.
func (s *scene) foundBefore(e *event.Event, picks []int) found {
	at := s.frame.Local(e.Position)
	m := mode{weight: 1, v: [nBase]float64{at[0], at[1], at[2], s.seconds(e.Time), 0, s.air.wind[0], s.air.wind[1]}}
	c := e.PlaceCovariance()
	en := float64(c.EN) / 1e6
	m.cov = s.turned([3][3]float64{
		{float64(c.EE) / 1e6, en, 0},
		{en, float64(c.NN) / 1e6, 0},
		{0, 0, num.Sq(float64(e.TimeSigma) / 1e9)},
	}, e.Position, -1)
	return found{
		fit: fit{v: m.v, cov: m.cov, picks: picks, misfit: e.Misfit}, score: e.Score, rank: e.Score, impact: e.Impact,
		revised: true, modes: []mode{m}, before: e,
	}
}

// spend marks a settled event's arrivals, and what else came with it, of those that are not too old in any case.
func (s *scene) spend(f *fit, oldest float64) {
	for _, p := range f.picks {
		s.spent[p] = true
	}
	if f.v[nT]+float64(1.2*s.p.HearingRange)/s.air.c < oldest {
		return
	}
	for i := range s.sensors {
		sn := &s.sensors[i]
		if len(sn.picks) == 0 || math.Abs(sn.at[0]-f.v[nX]) > float64(1.2*s.p.HearingRange) {
			continue
		}
		h := s.hearing(f, sn)
		for _, p := range sn.picks {
			s.spent[p] = s.spent[p] || h.own(s, &s.picks[p])
		}
	}
}
