package sound

import (
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/num"
	"truceline/internal/sameshot"
	"truceline/treaty"
)

// reviewCells limits the cells of the search grid when one known event is located again.
const reviewCells = 1500

// Review locates one known event again, from the evidence of any subset of the nations.
type Review struct {
	*bundle
	event      *event.Event
	candidates []gateCandidate // cached result of gateCandidates
	gate       []gated         // cached result of soundsNear
	air        air             // the weather (speed of sound and wind) for which `gate` was computed

	// Doubted is the shot as located from all nations' evidence. The judge sets it once it has a finding. From then on,
	// each call of Find tests whether the finding still holds without some nations (see leaveOutRun).
	Doubted *Shot
	// ByEar makes Find locate the event from acoustic arrivals alone, without bearings, radar tracks and the like.
	ByEar bool
	// Rounds makes Find also use the arrivals of other shots from the same place.
	Rounds bool
	// Known lists other blasts that liars cannot have invented. EchoOf ignores the arrivals that they explain.
	Known []*event.Event
}

// Review returns a [Review] that locates e again. e must be an event that a search found in m. The review ignores the
// evidence of the absent nations.
func (m *PreparedEvidence) Review(e *event.Event, absent ...treaty.Nation) *Review {
	return &Review{bundle: m.bundle(e, absent...), event: e}
}

// Nations returns the nations that have evidence. The mask that [Review.Find] takes is indexed like this list.
func (q *Review) Nations() []treaty.Nation { return q.nations }

// Find locates the event from the evidence of the nations for which keep[i] is true. It returns nil if their evidence
// does not show the event.
func (q *Review) Find(keep []bool) *Shot {
	if q.finder.Cancelled() {
		return nil
	}
	gate, rounds := q.soundsNear(keep), 0
	if q.Rounds && !q.dense { // in dense fire any delay between two shots fits by chance
		gate, rounds = q.withRounds(keep, gate)
	}
	s := q.sceneOf(keep, q.withoutBorrowed(gate))
	s.overlaidRounds = rounds
	s.query.arrivalsOnly = q.ByEar
	if q.Doubted != nil {
		s.query.goal = leaveOutRun
	}
	fs := q.fitsIn(s)
	bestShared := 0
	var best *found
	for i := range fs {
		shared := 0
		for _, p := range fs[i].fit.picks {
			if q.isMember(s.picks[p]) {
				shared++
			}
		}
		if shared > bestShared && !q.isElsewhere(s, &fs[i].fit) {
			bestShared, best = shared, &fs[i]
		}
	}
	if best == nil {
		f, ok := s.refindUnheard(q.event)
		if !ok || q.ByEar {
			return nil
		}
		return s.shot(&f)
	}
	s.locate(best)
	return s.shot(best)
}

// fitsIn returns the fits to the arrivals of s that may be the event.
func (q *Review) fitsIn(s *scene) []found {
	if !slices.ContainsFunc(s.picks, q.isMember) {
		return nil
	}
	if q.dense && !q.isSmallArms(s) {
		return s.refitDense(q.event)
	}
	if q.Doubted != nil {
		if f, ok := s.warmStart(q.Doubted); ok {
			return []found{f}
		}
	}
	return s.searchAll(reviewCells, 4)
}

// isMember reports whether the search assigned the arrival to the event.
func (q *Review) isMember(k pick) bool {
	_, ok := slices.BinarySearchFunc(q.event.Members, q.ev[k.ev].Ref, treaty.Ref.Compare)
	return ok
}

// isSmallArms reports whether most of the event's arrivals in s are cracks, which no blast can imitate.
func (q *Review) isSmallArms(s *scene) bool {
	balance := 0
	for _, k := range s.picks {
		switch {
		case !q.isMember(k):
		case k.isBlast():
			balance--
		default:
			balance++
		}
	}
	return balance > 0
}

// isElsewhere reports whether the fit f lies far from an event that was located by sight lines. An acoustic array's
// detection is both a bearing and an arrival, so such an event may share it with a chance fit of the shot's distant
// sound. That fit must not replace the place that radars measured.
func (q *Review) isElsewhere(s *scene, f *fit) bool {
	at, c := s.frame.Local(q.event.Position), q.event.PlaceCovariance()
	return num.Norm3(f.state[iEast]-at[0], f.state[iNorth]-at[1], 0) > sameshot.PlaceRadius(float64(c.EE+c.NN)/1e6) &&
		slices.ContainsFunc(q.sightEvidence, func(i int) bool {
			_, member := slices.BinarySearchFunc(q.event.Members, q.ev[i].Ref, treaty.Ref.Compare)
			return member && !event.Heard(q.ev[i].Detection)
		})
}

// withoutBorrowed returns the given arrivals without those that another event also explains. It removes such arrivals
// only while a finding is tested with some nations left out. The first fit, with all nations, keeps them, because they
// still help to locate the event.
func (q *Review) withoutBorrowed(gate []gated) []gated {
	if q.Doubted == nil || len(q.event.Borrowed) == 0 {
		return gate
	}
	return slices.DeleteFunc(slices.Clone(gate), func(g gated) bool {
		return slices.Contains(q.event.Borrowed, q.ev[q.sounds[g.sound].ev].Ref)
	})
}

// Earshot returns the number of nations that have a microphone within hearing range of the event, whether or not they
// heard it. A nation that invents an event cannot falsify this number, because it does not choose where the other
// nations' sensors stand.
func (q *Review) Earshot() (n int) { return q.earshot }

// Influential returns the nations that may have affected o, sorted. They include every nation whose evidence was
// examined, even if the final fit does not use it, and those that only reported the weather.
func (q *Review) Influential(o *Shot) []treaty.Nation {
	all := slices.Clone(o.s.nations)
	for n := range q.medians {
		if v := &q.medians[n]; v.hasTemp || v.hasWind {
			all = append(all, q.nations[n])
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}
