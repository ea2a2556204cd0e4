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
}

// Run selects the evidence from which a [Review] locates its event.
type Run struct {
	// Keep is true for the nations whose evidence is used. It is indexed like [Review.Nations].
	Keep []bool
	// Base is the shot as located from all nations' evidence. Unless it is nil, the run tests whether a finding on that
	// shot still holds without some nations (see leaveOutRun).
	Base *Shot
	// SoundOnly locates the event from acoustic arrivals alone, without bearings, radar tracks and the like.
	SoundOnly bool
	// SiblingShots also uses the arrivals of other shots from the same place.
	SiblingShots bool
	// WarmStart skips the search of the grid if a fit from the event's place has no competitor. A run with a Base always
	// tries that, from the place of the Base.
	WarmStart bool
}

// Review returns a [Review] that locates e again. e must be an event that a search found in m. The review ignores the
// evidence of the absent nations.
func (m *PreparedEvidence) Review(e *event.Event, absent ...treaty.Nation) *Review {
	return &Review{bundle: m.bundle(e, absent...), event: e}
}

// Nations returns the nations that have evidence.
func (q *Review) Nations() []treaty.Nation { return q.nations }

// Locate locates the event from the evidence of all nations. It returns nil if that does not show the event.
func (q *Review) Locate() *Shot { return q.Find(Run{Keep: q.Everybody()}) }

// Find locates the event from the evidence of one run. It returns nil if that does not show the event.
func (q *Review) Find(r Run) *Shot {
	if q.cancelled() {
		return nil
	}
	gate, rounds := q.soundsNear(r.Keep), 0
	if r.SiblingShots && !q.dense { // in dense fire any delay between two shots fits by chance
		gate, rounds = q.withRounds(r.Keep, gate)
	}
	if r.Base != nil { // in the base run, borrowed arrivals still help to locate the event
		gate = q.withoutBorrowed(gate)
	}
	s := q.sceneOf(r.Keep, gate)
	s.overlaidRounds = rounds
	s.query.arrivalsOnly = r.SoundOnly
	if r.Base != nil {
		s.query.goal = leaveOutRun
	}
	fs := q.fitsIn(s, r)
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
		if !ok || r.SoundOnly {
			return nil
		}
		return s.shot(&f)
	}
	s.locate(best)
	return s.shot(best)
}

// fitsIn returns the fits to the arrivals of s that may be the event.
func (q *Review) fitsIn(s *scene, r Run) []found {
	if !slices.ContainsFunc(s.picks, q.isMember) {
		return nil
	}
	if q.dense && !q.isSmallArms(s) {
		return s.refitDense(q.event)
	}
	start := Place{Time: q.event.Time, Position: q.event.Position}
	if r.Base != nil {
		start = r.Base.Places[0]
	}
	if r.Base != nil || r.WarmStart {
		if f, ok := s.warmStart(&start); ok {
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

// withoutBorrowed returns the given arrivals without those that another event also explains.
func (q *Review) withoutBorrowed(gate []gated) []gated {
	if len(q.event.Borrowed) == 0 {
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
