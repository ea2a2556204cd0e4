package tally

import (
	"math/bits"
	"slices"

	"truceline/consensus/tally/internal/verdicts"
	"truceline/internal/sameshot"
	"truceline/treaty"
)

// aboutSameEvent reports whether the cited detections describe the same event as k, which is an incident with its
// amendments. They must include more than half of the detections of k's first incident, so that a chain of amendments
// cannot drift to another event.
//
// If k's current verdict is a BREACH, the cited detections must also share that BREACH's evidence. The first test alone
// is too weak, because a single nation chose the first incident's detections, and may have chosen a vague report that
// fits any event within minutes.
//
// That nation may also have cited junk, which no correction can share. So under rules 6 a quorum's finding identifies
// the event: a BREACH by its evidence alone, and a NO_BREACH, whose citations are not stored, also by the time t and the
// position p of its act.
func (s *State) aboutSameEvent(k *eventCase, cites treaty.Cites, t treaty.Time, p treaty.Position) bool {
	if c := k.latestFinding(); c != nil && s.net.Accord.Policy.CorrectsJunk() {
		if c.Outcome == treaty.Breach {
			return s.sharesGrounds(k, cites)
		}
		g := withFinding(c.Attestations, treaty.NoBreach, "")
		if len(g) > 0 && (&verdicts.ClosedAct{Time: medianTime(g), Position: medianPosition(g)}).Matches(t, p) {
			return true
		}
	}
	return k.sharesFirstCites(cites) && s.sharesGrounds(k, cites)
}

// latestFinding returns the incident whose BREACH or NO_BREACH is in force for k or, under rules 6, was withdrawn last.
// It returns nil if there is none.
func (k *eventCase) latestFinding() *incident {
	for _, c := range slices.Backward(k.Incidents) {
		withdrawn := k.Outcome == treaty.Inconclusive && len(k.Withdrawn) > 0
		if c.decided() && c.Outcome != treaty.Inconclusive && (c.Verdict == k.Current || withdrawn) {
			return c
		}
	}
	return nil
}

// sharesGrounds reports whether the cited detections share the evidence of the latest finding of k (an incident and
// its amendments), if that is a BREACH. Otherwise it returns true.
//
// The cited detections must come from more than half of the nations that gave independent evidence for the BREACH. A
// detection counts only if f+1 of the BREACH's attesters cited it. Nations are counted instead of detections, because a
// Byzantine nation can seal many reports that fit two events. Byzantine nations cannot reach that majority alone: a
// finding must hold with any e nations left out, so most of its contributors are honest.
func (s *State) sharesGrounds(k *eventCase, cites treaty.Cites) bool {
	c := k.latestFinding()
	if c == nil || c.Outcome != treaty.Breach {
		return k.Outcome != treaty.Breach // an inquiry's BREACH has no detections
	}
	grounds, shared := s.countVotes(c.Attestations).independent, set(0)
	for r := range cites.All() {
		e := s.seals[r.Seal]
		if e == nil || !grounds.has(e.nation) || shared.has(e.nation) {
			continue
		}
		for _, cit := range e.citations[r.Index] {
			if cit.incident == c && bits.OnesCount64(uint64(cit.breachBy)) > s.net.F {
				shared.add(e.nation)
			}
		}
	}
	return 2*bits.OnesCount64(uint64(shared)) > bits.OnesCount64(uint64(grounds))
}

// sharesFirstCites reports whether the cited detections include more than half of the detections of k's first incident.
// That is the original incident, which the others in k amend.
func (k *eventCase) sharesFirstCites(cites treaty.Cites) bool {
	first := k.Incidents[0].Body.Cites
	shared := 0
	for _, x := range first {
		i, found := slices.BinarySearchFunc(cites, x.Seal, func(c treaty.SealCite, id treaty.Hash) int {
			return treaty.CompareHash(c.Seal, id)
		})
		if !found {
			continue
		}
		for _, d := range x.Indexes {
			if _, found := slices.BinarySearch(cites[i].Indexes, d); found {
				shared++
			}
		}
	}
	return shared >= sameshot.Majority(first.Len())
}
