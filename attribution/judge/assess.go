package judge

import (
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/internal/flight"
	"truceline/attribution/num"
	"truceline/attribution/sight"
	"truceline/attribution/sound"
	"truceline/internal/sameshot"
	"truceline/treaty"
)

// Method names this code and its default parameters in every assessment.
const Method = "truceline/attribution/37"

// noBreachBelow is how unlikely a breach must be for NO_BREACH.
const noBreachBelow = 0.05

// Judge decides: on whose ground an event was, which clause it breaks and whether that stands, under one accord. It is
// immutable.
type Judge struct {
	accord *treaty.Accord
	rules  *treaty.Rules
	atlas  *ground.Atlas
	shots  *sound.Finder
	movers *sight.Finder

	flights *flight.Finder
}

// New needs the accord's rules and map, and what finds events.
func New(a *treaty.Accord, rules *treaty.Rules, atlas *ground.Atlas, shots *sound.Finder, movers *sight.Finder) *Judge {
	return &Judge{a, rules, atlas, shots, movers, flight.New(a, atlas)}
}

// Assess judges one event that was found in some evidence.
func (j *Judge) Assess(m *sound.PreparedEvidence, e event.Event, docket *treaty.Docket) treaty.Assessment {
	return j.AssessIn(j.Prepare(m), &e, docket)
}

// assessSound judges a blast. It finds the event again among the arrivals near e, once with all nations and once
// without every set of those that may lie.
func (j *Judge) assessSound(s *Scene, e *event.Event, docket *treaty.Docket, c *Context) Result {
	q := j.inquire(s, e, docket, c)
	a := q.assess(e)
	if a.Finding != treaty.Breach {
		return Result{a, q.awaitsLanding}
	}
	// Sensors with spoofed clocks date one shot twice, and so do radars that disagree on its flight.
	for _, twin := range slices.Concat(q.review.Twins(q.review.Doubted), q.sameRound(e)) {
		if j.inquire(s, &twin, docket, c).assess(&twin).Finding == treaty.Breach {
			a.Finding, a.Party, a.Clause, a.Confidence = treaty.Inconclusive, "", "", treaty.ConfidenceLow
			a.Reasons = append(a.Reasons, treaty.ReasonPoorFit)
			slices.Sort(a.Reasons)
			break
		}
	}
	return Result{a, q.awaitsLanding}
}

// assess judges the inquiry's blast by itself.
func (q *inquiry) assess(e *event.Event) treaty.Assessment {
	j, ev := q.judge, q.scene.Sounds.Evidence()
	base := q.proveByLanding(q.hear(q.review.Everybody()))
	a := notConfirmed(e)
	if !a.Class.Valid() {
		a.Class = treaty.ClassUndetermined
	}
	if base.shot == nil {
		if j.allExcluded(ev, e) {
			a.Reasons = []treaty.Reason{treaty.ReasonExcluded}
		}
		return a
	}
	out := base.shot.Event()
	a.Class, a.Time, a.Position, a.Covariance = base.class, out.Time, out.Position, out.Covariance
	a.Control = base.odds
	a.Likelihood = num.PPM(base.likelihood)
	a.Cites = treaty.NewCites(event.Citable(append(slices.Clone(out.Members), out.Corroborating...)))
	a.Contributors, a.Modalities = base.shot.Contributors()
	if isFragment(e, &out) {
		base.reasons[treaty.ReasonPoorFit] = true
	}

	q.doubt(base.shot)
	if base.finding == treaty.Breach && !slices.Contains(a.Modalities, treaty.ModalityAcoustic) && len(q.tracers(&base)) > 0 {
		a.Modalities = slices.Sorted(slices.Values(append(a.Modalities, treaty.ModalityAcoustic)))
	}
	j.corroboration(&a, base.reasons, len(out.Nations), q.watch)
	if !j.satisfiesWatch(&a, q.nations, q.watch.Resilience) {
		base.reasons[treaty.ReasonNotResilient] = true
	}
	// Those who shoot at a drone do not blow up with it.
	if base.class != treaty.ClassSmallArms && !q.asStrike(&a, &base, &out) {
		hits := j.movers.Dived(counting(q.scene.dronesNear(&out), q.watch), &out)
		if len(hits) >= q.watch.Resilience+event.Backing {
			base.makeDroneStrike(&a, hits)
		}
	}
	q.leaveOut(&a, &base)
	fire := q.strike == nil
	if a.Finding == treaty.Breach && fire && q.echoes(&base, q.watch.Resilience) && q.watch.Honest(q.tracers(&base)) == 0 {
		base.reasons[treaty.ReasonMirrorSolution] = true
		a.Finding = treaty.Inconclusive
	}
	if blocks(base.reasons) {
		a.Finding = treaty.Inconclusive
	}
	if a.Finding == treaty.Breach && fire {
		q.judgeFire(&a, &base, &out)
	}
	if a.Finding != treaty.Breach {
		a.Party, a.Clause = "", ""
	}
	if out.Quiet > len(out.Members) {
		base.reasons[treaty.ReasonQuietCoverage] = true
	}
	if len(out.Members) < sound.MinArrivals+1 {
		base.reasons[treaty.ReasonLowCoverage] = true
	}
	a.Reasons, a.Confidence = j.listReasons(base.reasons), confidence(&a, &out)
	return a
}

// poorMisfit is the misfit above which arrivals agree on their place only roughly.
const poorMisfit = 3

// isFragment reports whether an event beside a surer one is most likely made of that one's sounds and echoes: it fits
// poorly, or the assessment has left it for a shot of other arrivals.
func isFragment(e, found *event.Event) bool {
	left := event.Match(e.Members, treaty.NewCites(found.Members)) < sameshot.MinOverlap
	return len(e.OfOthers) > 0 && (left || found.Misfit > poorMisfit)
}

// blocks reports whether a reason forbids any finding.
func blocks(r map[treaty.Reason]bool) bool {
	return r[treaty.ReasonSingleNation] || r[treaty.ReasonNotIndependent] || r[treaty.ReasonOneModality] ||
		r[treaty.ReasonNotResilient] || r[treaty.ReasonPoorFit]
}

// confidence grades the grounds: how many nations, how many ways of sensing, and how well they agree.
func confidence(a *treaty.Assessment, e *event.Event) treaty.Confidence {
	switch {
	case a.Finding == treaty.Inconclusive || len(a.Contributors) < 3 || e.Misfit > poorMisfit:
		return treaty.ConfidenceLow
	case len(a.Contributors) >= 5 && (len(a.Modalities) >= 2 || len(e.Members) >= 8) && e.Misfit < 2 &&
		e.Quiet <= len(e.Members):
		return treaty.ConfidenceHigh
	}
	return treaty.ConfidenceModerate
}

// allExcluded reports whether all of an event's members are of a mode that does not count.
func (j *Judge) allExcluded(ev []*event.Evidence, e *event.Event) bool {
	for i := range ev {
		if _, ok := slices.BinarySearchFunc(e.Members, ev[i].Ref, treaty.Ref.Compare); ok && event.IsWitness(j.accord, ev[i].Detection) {
			return false
		}
	}
	return true
}

// corroboration says what is wanting in the number and kind of witnesses.
func (j *Judge) corroboration(a *treaty.Assessment, why map[treaty.Reason]bool, heardBy int, w treaty.Watch) {
	n, honest := len(a.Contributors), w.Honest(a.Contributors)
	if heardBy < 2 {
		why[treaty.ReasonSingleNation] = true
	}
	if n < heardBy && honest == 0 || n == 0 {
		why[treaty.ReasonNotIndependent] = true
	}
	if honest == 0 || n < 2 {
		why[treaty.ReasonSingleNation] = why[treaty.ReasonSingleNation] || n < 2
		why[treaty.ReasonNotResilient] = true
	}
	if len(a.Modalities) < 2 && n < int(j.accord.Policy.OneModalityNations) {
		why[treaty.ReasonOneModality] = true
	}
}

// makeDroneStrike makes a finding one of a drone strike. The ground says nothing of whose drone it was, and least that
// it was theirs who were hit.
func (c *outcome) makeDroneStrike(a *treaty.Assessment, hits []treaty.Ref) {
	c.class, c.finding, c.party, c.clause = treaty.ClassDroneStrike, treaty.Inconclusive, "", nil
	c.reasons[treaty.ReasonOwnerUnknown] = true
	a.Class = c.class
	a.Cites = treaty.NewCites(event.Citable(slices.AppendSeq(hits, a.Cites.All())))
}
