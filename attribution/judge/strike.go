package judge

import (
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/internal/flight"
	"truceline/attribution/num"
	"truceline/internal/sameshot"
	"truceline/treaty"
)

// strike describes the flight that ended in a blast: the party from whose ground it came, and its kind.
type strike struct {
	party treaty.Party
	kind  treaty.FlightKind
}

func (p premise) isStrike() bool { return p.strike != strike{} }

// asStrike reports whether a tracked flight ended in the blast, and if so judges the blast as that flight's strike. The
// holder of the ground is the likely victim, so only the flight's origin can identify a party.
func (q *examination) asStrike(a *treaty.Assessment, base *outcome, blast *event.Event) bool {
	if !q.judge.accord.FollowsFlights() {
		return false
	}
	s := q.scene.air.StrikeOf(blast, q.watch)
	if whole := q.scene.whole; s == nil && whole != nil && whole.air.StrikeOf(blast, q.watch) != nil {
		base.finding, base.reasons[treaty.ReasonAirDefence] = treaty.Inconclusive, true
		return true
	}
	if s == nil {
		return false
	}
	// A flight ended here, but the blast sounded like outgoing fire. Either a gun shot the drone down, or the sensors
	// misclassified the strike.
	if !base.shot.MayHaveLanded() {
		base.finding, base.reasons[treaty.ReasonAirDefence] = treaty.Inconclusive, true
		return true
	}
	// Other fire explains the blast too, and the object may have come down without exploding.
	if q.continuesFire(blast) {
		base.finding, base.reasons[treaty.ReasonClassAmbiguous] = treaty.Inconclusive, true
		return true
	}
	a.Flight = &treaty.Flight{Act: treaty.ActStrike, Kind: s.Kind, Path: s.Path}
	a.Class = treaty.ClassImpact
	if s.Kind.Class() == treaty.ClassUAV {
		a.Class = treaty.ClassDroneStrike
	}
	a.Cites = treaty.NewCites(event.Citable(slices.AppendSeq(slices.Clone(s.LastPlots), a.Cites.All())))
	for _, r := range []treaty.Reason{treaty.ReasonClassAmbiguous, treaty.ReasonBelowLikelihood, treaty.ReasonNotFire} {
		delete(base.reasons, r)
	}
	if s.Passage == nil || !q.joinPassage(a.Flight, s.Passage, blast.Time) {
		base.finding, base.party, base.clause = treaty.Inconclusive, "", nil
		base.reasons[treaty.ReasonOwnerUnknown], a.Likelihood = true, 0
		return true
	}
	again := q.judgeShot(base.shot, premise{strike: strike{a.Flight.CameFrom, a.Flight.Kind}})
	for r := range base.reasons { // map order does not matter, because the result is a set
		again.reasons[r] = again.reasons[r] || blocksFinding(map[treaty.Reason]bool{r: true})
	}
	*base, a.Likelihood = again, num.PPM(again.likelihood)
	return true
}

// joinPassage records in f that a strike at time t came from the passage g. It reports whether the party from whose
// ground the flight came can be accused. For a missile or a glide bomb, the passage itself must have been judged a
// breach. No party is accused if the blast was the crash of an aircraft or the explosion of an interceptor.
func (q *examination) joinPassage(f *treaty.Flight, g *flight.Passage, t treaty.Time) bool {
	f.CameFrom, f.Towards = g.CameFrom, g.Towards
	judged := new(treaty.Passage)
	if known := flight.Judged(&g.Passage, q.facts.Passages); known != nil {
		judged, f.Passage, f.Kind = known, known.Verdict, known.Kind
	}
	// A passage can end in only one strike, so check whether the ledger already has one for it. A recorded strike at
	// about time t does not count: it is this same strike, which is being assessed again.
	struck := !judged.Strike.IsZero() && !event.Within(judged.StruckAt, t, sameshot.RefitWindow)
	switch {
	case struck || f.CameFrom == "":
		return false
	case f.Kind.IsMunition():
		return judged.Breach
	}
	return f.Kind != treaty.FlightAircraft && g.Watch.Honest(g.Contributors) >= event.Backing &&
		g.Watch.Honest(q.scene.air.Intercepts(g)) == 0
}

// decideStrike judges a blast under the clauses that forbid strikes. q.spots must hold the map's samples at the blast.
func (q *examination) decideStrike(c *outcome, t treaty.Time) {
	j, happened := q.judge, num.Logistic(c.shot.Proof())
	if c.shot.Proof() < minProofNats || !c.shot.MayHaveLanded() {
		happened = 0
	}
	party := j.accord.Party(c.strike.party)
	did := flightConduct(treaty.ActStrike, c.strike.kind, party, t, q.spots)
	did.Region = regionOf(c.shot.Places)
	charges, presumed := j.rules.Weigh(did, q.facts), !c.strike.kind.IsMunition()
	if presumed {
		charges = slices.DeleteFunc(charges, func(ch treaty.Charge) bool {
			return !j.accord.BlamesOrigin(ch.Clause.ID)
		})
	}
	v := j.weighFlight(charges, party, happened, c.someLeftOut)
	c.finding, c.party, c.clause, c.likelihood = v.finding, v.party, v.clause, v.likelihood
	if presumed && v.reason == treaty.ReasonOutsideZones {
		v.reason = treaty.ReasonOwnerUnknown
	}
	if v.reason != 0 {
		c.reasons[v.reason] = true
	}
}
