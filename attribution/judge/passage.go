package judge

import (
	"slices"
	"time"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/internal/flight"
	"truceline/attribution/num"
	"truceline/treaty"
)

// passageTimeMargin is the uncertainty of a passage's time. A passage is INCONCLUSIVE if its finding varies within this
// margin, or if the map changes, which may put its origin on other ground.
const passageTimeMargin = 5 * time.Second

// crossingProbability is the assumed probability that one honest nation's report of a crossing is true.
const crossingProbability = 0.99

// assessPassage judges a flight over the line. A missile or a glide bomb is a BREACH by the party from whose ground it
// came, unless it is an interceptor. Any other flight may be returning home or belong to neither party, so no party is
// accused.
func (j *Judge) assessPassage(s *Scene, e *event.Event, facts *treaty.LedgerFacts, c *Context) Result {
	g := s.air.Find(e)
	if g == nil {
		return Result{Assessment: notConfirmed(e)}
	}
	now := g.Event()
	a := notConfirmed(&now)
	a.Cites = treaty.NewCites(event.Citable(slices.Concat(now.Members, now.Corroborating)))
	a.Contributors, a.Modalities, a.Flight = g.Contributors, g.Modalities, g.Flight()

	why := map[treaty.Reason]bool{}
	j.checkCorroboration(&a, why, len(g.Nations), g.Watch)
	if g.Watch.Honest(g.Contributors) < event.Backing || !j.satisfiesWatch(&a, g.Nations, g.Watch.Resilience) {
		why[treaty.ReasonNotResilient] = true
	}
	j.accusePassage(&a, g, facts, why)
	lacking := c.nationsMissingPlots(&now, 0)
	switch {
	case a.Finding != treaty.Breach:
	case !g.Kind.IsMunition():
		why[treaty.ReasonOwnerUnknown] = true
	case g.Watch.Honest(union(s.air.Intercepts(g), lacking)) > 0 &&
		!j.newExamination(s, &now, facts, c).hitsGround(g, lacking):
		why[treaty.ReasonAirDefence] = true
	}
	if blocksFinding(why) || why[treaty.ReasonOwnerUnknown] || why[treaty.ReasonAirDefence] {
		a.Finding, a.Party, a.Clause, a.Likelihood = treaty.Inconclusive, "", "", 0
	}
	if a.Finding != treaty.Inconclusive {
		a.Resilience, a.Confidence = uint32(g.Watch.Resilience), seenConfidence(&a)
	}
	a.Reasons = j.listReasons(why)
	return Result{Assessment: a, AwaitsLanding: why[treaty.ReasonAirDefence]}
}

// hitsGround reports whether a passage ended in a blast on the ground beyond the line, which rules out an interceptor.
// `lacking` lists the nations whose plots are incomplete.
func (q *examination) hitsGround(g *flight.Passage, lacking []treaty.Nation) bool {
	return slices.ContainsFunc(q.blasts(), func(blast event.Event) bool {
		if blast.Act != 0 || blast.Time < g.Time || !q.scene.air.HitsGround(g, &blast, lacking) {
			return false
		}
		r := q.judge.newExamination(q.scene, &blast, q.facts, q.context)
		heard := r.locate()
		if heard == nil || !heard.MayHaveLanded() || heard.Proof() < minProofNats || !r.holds(g.Towards, heard.Places) {
			return false
		}
		r.prepareLeaveOut(heard)
		sealed, _ := heard.Contributors()
		return r.watch.Honest(sealed) > 0
	})
}

// accusePassage applies the clauses to a passage as if it were the flight of the party from whose ground it came.
func (j *Judge) accusePassage(
	a *treaty.Assessment, g *flight.Passage, facts *treaty.LedgerFacts, why map[treaty.Reason]bool,
) {
	party := j.accord.Party(g.CameFrom)
	from, until := g.Time.Add(-passageTimeMargin), g.Time.Add(passageTimeMargin)
	switch {
	case party < 0:
		why[treaty.ReasonOwnerUnknown] = true
		return
	case len(j.atlas.Redrawn.Between(from, until)) > 0:
		why[treaty.ReasonNearThreshold] = true
		return
	}
	frame := ground.NewFrame(g.Position)
	variance := float64(a.Covariance.EE) / 1e6
	spots := j.atlas.At(&frame, g.Time).Spread(nil, ground.Vec{}, &[3][3]float64{{variance}, {0, variance}}, 1)
	a.Control = ground.Control(spots)
	doubt := 1.0
	for range g.Watch.Honest(g.Contributors) {
		doubt = num.Mul(doubt, 1-crossingProbability)
	}
	at := func(t treaty.Time) flightFinding {
		did := flightConduct(treaty.ActPassage, g.Kind, party, t, spots)
		did.Region = regionAround(a)
		return j.weighFlight(j.rules.Weigh(did, facts), party, 1-doubt, false)
	}
	v := at(g.Time)
	same := func(t treaty.Time) bool {
		o := at(t)
		return o.finding == v.finding && o.clause == v.clause
	}
	if variesWithin(j.changeTimes(facts), from, until, same) {
		why[treaty.ReasonNearThreshold] = true
		return
	}
	a.Finding, a.Party, a.Likelihood = v.finding, v.party, num.PPM(v.likelihood)
	if v.clause != nil {
		a.Clause = v.clause.ID
	}
	if v.reason != 0 {
		why[v.reason] = true
	}
}

// flightConduct describes a party's passage or strike as input for the accord's rules.
func flightConduct(
	act treaty.Act, kind treaty.FlightKind, party int, t treaty.Time, spots []ground.Spot,
) *treaty.Conduct {
	c := &treaty.Conduct{Act: act, Time: t, Weapons: []treaty.Hypothesis{{Class: kind.Class(), Odds: treaty.Whole}}}
	c.Owner[party] = treaty.Whole
	for i := range spots {
		c.Places = append(c.Places, spots[i].Treaty())
	}
	return c
}

// flightFinding is the result of applying the clauses to a passage or a strike.
type flightFinding struct {
	finding    treaty.Finding
	party      treaty.Party
	clause     *treaty.Clause
	likelihood float64
	reason     treaty.Reason // why no party is accused; 0 for a BREACH
}

// weighFlight returns the finding for a passage or a strike. `happened` is the probability that the event is real. A
// BREACH names the most specific subclause that is broken. The thresholds are the same as in [Judge.decide].
func (j *Judge) weighFlight(charges []treaty.Charge, party int, happened float64, someLeftOut bool) flightFinding {
	p := j.accord.Policy
	least := (p.MinLikelihood + p.Guard).Float()
	if someLeftOut {
		least = (p.MinFactor + p.Guard).Float()
	}
	v := flightFinding{finding: treaty.Inconclusive, reason: treaty.ReasonOutsideZones}
	depth, allowed := 0, 0.0
	for _, ch := range charges {
		if ch.Inapplicable != 0 || ch.Class == 0 || ch.Area == 0 {
			continue
		}
		like := num.Mul(happened, ch.Place[party].Float())
		allowed = max(allowed, num.Mul(happened, ch.Exempt.Float()))
		switch {
		case like >= least && (ch.Depth > depth || ch.Depth == depth && ch.Clause.Severity > v.clause.Severity):
			depth, v = ch.Depth, flightFinding{treaty.Breach, j.accord.Parties[party].Code, ch.Clause, like, 0}
		case v.finding == treaty.Breach || v.reason == treaty.ReasonException:
		case ch.Exempt > 0 || ch.Claimed > 0:
			v.reason = treaty.ReasonException
		default:
			v.reason = treaty.ReasonBelowLikelihood
		}
	}
	if v.finding != treaty.Breach && allowed >= least {
		v.finding, v.likelihood = treaty.NoBreach, allowed
	}
	return v
}
