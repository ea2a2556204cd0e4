package judge

import (
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/internal/flight"
	"truceline/attribution/num"
	"truceline/internal/sameshot"
	"truceline/treaty"
)

// farBehind is how far behind the line a blast lists the passages that could have reached it, though nothing was
// followed into it: beyond that, most guns do not reach. Millimetres.
const farBehind = 20_000_000

// strike is the party and the kind of the passage that a blast is joined to.
type strike struct {
	party int
	kind  treaty.FlightKind
}

// asStrike makes a blast the strike of what flew into it, if anything did, and reports whether it did. The ground says
// nothing of whose flight it was, and least that it was theirs who were hit: only the verdict on its passage names a
// party.
func (q *inquiry) asStrike(a *treaty.Assessment, base *outcome, blast *event.Event, e int) bool {
	s := q.scene.air.StrikeOf(blast, q.review.Watch(), e)
	if s == nil || !q.judge.accord.FollowsFlights() {
		return false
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
	var judged *treaty.Passage
	if s.Passage != nil {
		a.Flight.CameFrom, a.Flight.Towards = s.Passage.CameFrom, s.Passage.Towards
		judged = flight.Judged(&s.Passage.Passage, q.docket.Passages)
	}
	if judged != nil {
		a.Flight.Passage, a.Flight.Kind = judged.Verdict, judged.Kind
	}
	// A strike that is assessed again has its own verdict in the docket.
	struck := judged != nil && !judged.Strike.IsZero() && !event.Within(judged.StruckAt, blast.Time, sameshot.SplinterWindow)
	if judged == nil || !judged.Breach || struck {
		base.finding, base.party, base.clause = treaty.Inconclusive, "", nil
		base.reasons[treaty.ReasonOwnerUnknown], a.Likelihood = true, 0
		return true
	}
	q.strike = &strike{q.judge.accord.Party(judged.CameFrom), judged.Kind}
	doubted := q.review.Doubted
	q.review.Doubted = nil // this is the run with all nations
	again := q.weigh(base.shot)
	q.review.Doubted = doubted
	for r := range base.reasons { // into a set: the order does not matter
		again.reasons[r] = again.reasons[r] || blocks(map[treaty.Reason]bool{r: true})
	}
	*base, a.Likelihood = again, num.PPM(again.likelihood)
	return true
}

// decideStrike applies the clauses on strikes to a blast whose places have been read.
func (q *inquiry) decideStrike(c *outcome, t treaty.Time) {
	happened := num.Logistic(c.shot.Proof())
	if c.shot.Proof() < proof {
		happened = 0
	}
	did := flightConduct(treaty.ActStrike, q.strike.kind, q.strike.party, t, q.spots)
	v := q.judge.weighFlight(did, happened, c.someLeftOut, q.docket)
	c.finding, c.party, c.clause, c.likelihood = v.finding, v.party, v.clause, v.likelihood
	if v.reason != 0 {
		c.reasons[v.reason] = true
	}
}

// listCandidates adds to an undecided blast the passages that could have reached it, if no chain joins it to one.
func (q *inquiry) listCandidates(a *treaty.Assessment, blast *event.Event) {
	j := q.judge
	incoming := a.Class == treaty.ClassImpact || a.Class == treaty.ClassExplosion
	switch {
	case a.Finding != treaty.Inconclusive || len(q.docket.Passages) == 0:
		return
	case a.Flight != nil && (a.Flight.Towards != "" || !a.Flight.Passage.IsZero()):
		return
	case a.Flight == nil && a.Class != treaty.ClassDroneStrike:
		if mm, _ := j.accord.FromLine(a.Position, a.Time); !incoming || mm < farBehind {
			return
		}
	}
	holder := j.accord.Parties[0].Code
	if a.Control.B > a.Control.A {
		holder = j.accord.Parties[1].Code
	}
	candidates := flight.Verdicts(q.scene.air.MayHaveStruck(blast, holder, q.docket.Passages))
	if len(candidates) == 0 {
		return
	}
	if a.Flight == nil {
		a.Flight = &treaty.Flight{Act: treaty.ActStrike, Kind: treaty.FlightUnknown}
	}
	a.Flight.Candidates = candidates
	if a.Class == treaty.ClassExplosion {
		a.Class = treaty.ClassImpact
	}
}
