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

// Method identifies this version of the algorithm and its default parameters. Every assessment records it.
const Method = "truceline/attribution/54"

// noBreachBelow is the probability of a breach below which the finding is NO_BREACH.
const noBreachBelow = 0.05

// Judge assesses events under one accord. It is immutable.
type Judge struct {
	accord *treaty.Accord
	rules  *treaty.Rules
	atlas  *ground.Atlas
	shots  *sound.Finder
	movers *sight.Finder

	flights *flight.Finder
}

// New returns a Judge that uses the accord's rules and map, and the given event finders.
func New(a *treaty.Accord, rules *treaty.Rules, atlas *ground.Atlas, shots *sound.Finder, movers *sight.Finder) *Judge {
	return &Judge{a, rules, atlas, shots, movers, flight.New(a, atlas)}
}

// WithFinder returns a copy of j that searches for shots with the given finder.
func (j *Judge) WithFinder(shots *sound.Finder) *Judge {
	c := *j
	c.shots = shots
	return &c
}

// Assess judges an event that a search found in the evidence m.
func (j *Judge) Assess(m *sound.PreparedEvidence, e event.Event, facts *treaty.LedgerFacts) treaty.Assessment {
	return j.AssessIn(j.Prepare(m), &e, facts)
}

// assessSound judges a blast. It locates the event again from the sounds detected near e: first with the evidence of
// all nations, and then repeatedly with some nations left out.
func (j *Judge) assessSound(s *Scene, e *event.Event, facts *treaty.LedgerFacts, c *Context) Result {
	q := j.newExamination(s, e, facts, c)
	a := q.assess(e)
	if a.Finding != treaty.Breach || c.hopeful {
		return Result{a, q.awaitsLanding, q.explainRound()}
	}
	// Spoofed clocks, or radars that disagree on a trajectory, can turn one shot into two events. If a possible
	// duplicate of the event e is a breach, e must not count as a second breach.
	if q.anyIsBreach(slices.Concat(q.review.Twins(q.located), q.sameRound(e))) || q.isExcusedByAll(&a) {
		a.Finding, a.Party, a.Clause, a.Confidence = treaty.Inconclusive, "", "", treaty.ConfidenceLow
		a.Reasons = append(a.Reasons, treaty.ReasonPoorFit)
		slices.Sort(a.Reasons)
	}
	return Result{a, q.awaitsLanding, q.explainRound()}
}

// anyIsBreach reports whether one of the blasts is a breach when it is judged on its own.
func (q *examination) anyIsBreach(blasts []event.Event) bool {
	return slices.ContainsFunc(blasts, func(e event.Event) bool {
		return q.judge.newExamination(q.scene, &e, q.facts, q.context).assess(&e).Finding == treaty.Breach
	})
}

// assess judges the blast e on its own, without checking whether it duplicates another event.
func (q *examination) assess(e *event.Event) treaty.Assessment {
	j := q.judge
	base := q.proveByLanding(q.judgeShot(q.locate(), premise{}))
	a := notConfirmed(e)
	if !a.Class.Valid() {
		a.Class = treaty.ClassUndetermined
	}
	if base.shot == nil {
		if q.allExcluded(e) {
			a.Reasons = []treaty.Reason{treaty.ReasonExcluded}
		}
		return a
	}
	out := base.shot.Event()
	q.prepareLeaveOut(base.shot)
	base = q.followRound(base, &out)
	a.Class, a.Time, a.Position, a.Covariance = base.class, out.Time, out.Position, out.Covariance
	a.Control = base.control
	a.Likelihood = num.PPM(base.likelihood)
	a.Cites = treaty.NewCites(event.Citable(append(slices.Clone(out.Members), out.Corroborating...)))
	a.Contributors, a.Modalities = base.shot.Contributors()
	if isFragment(e, &out) {
		base.reasons[treaty.ReasonPoorFit] = true
	}

	if base.finding == treaty.Breach && !slices.Contains(a.Modalities, treaty.ModalityAcoustic) &&
		len(q.landingTrackers(&base)) > 0 {
		a.Modalities = slices.Sorted(slices.Values(append(a.Modalities, treaty.ModalityAcoustic)))
	}
	j.checkCorroboration(&a, base.reasons, len(out.Nations), q.watch)
	if !j.satisfiesWatch(&a, q.nations, q.watch.Resilience) {
		base.reasons[treaty.ReasonNotResilient] = true
	}
	// A blast near a drone may be the drone's own explosion. Small-arms fire is exempt from this test, because it
	// cannot be such an explosion: it is fire aimed at the drone.
	if base.class != treaty.ClassSmallArms && !q.asStrike(&a, &base, &out) {
		hits := j.movers.Dived(countedEvidence(q.scene.dronesNear(&out), q.watch), &out)
		if len(hits) >= q.watch.Resilience+event.Backing {
			base.makeDroneStrike(&a, hits)
		}
	}
	// A second search has no use for any finding but a BREACH.
	if q.scene.whole != nil && (base.finding != treaty.Breach || blocksFinding(base.reasons)) {
		base.finding = treaty.Inconclusive
	}
	q.leaveOut(&a, &base)
	fire, accused := a.Finding == treaty.Breach && !base.isStrike(), base
	if blocksFinding(base.reasons) {
		a.Finding = treaty.Inconclusive
	}
	if a.Finding == treaty.Breach && fire {
		q.judgeFire(&a, &base, &out)
	}
	// The search for an echo's source is costly, and can wait if the shot will be assessed again anyway.
	postponed := q.context.hopeful || q.context.Early && q.awaitsLanding && a.Finding == treaty.Inconclusive
	if fire && !postponed && q.mayBeEcho(&accused, q.watch.Resilience) &&
		q.watch.Honest(q.landingTrackers(&accused)) == 0 {
		base.reasons[treaty.ReasonMirrorSolution], base.reasons[treaty.ReasonAirDefence] = true, false
		a.Finding = treaty.Inconclusive
	}
	if a.Finding != treaty.Breach {
		a.Party, a.Clause = "", ""
	}
	q.citeImpact(&a, &out)
	// Sounds that fit places kilometres apart may come from beyond hearing range, where even that region is too small.
	if a.Finding == treaty.Inconclusive && base.shot.Heard() && isVague(a.Covariance) {
		base.reasons[treaty.ReasonPoorFit] = true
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

// isVague reports whether a position has a standard deviation above 1 km.
func isVague(c treaty.Covariance) bool { return max(c.EE, c.NN) > 1e12 }

// poorMisfit is the reduced chi-squared above which the sounds' arrival times fit a shot's position poorly.
const poorMisfit = 3

// isFragment reports whether the event e is probably not a shot of its own, but made of the sounds and echoes of a
// stronger event nearby. `found` is the result of locating e again. Two conditions must hold. First, some sounds that
// fit e belong to a stronger event. Second, the new result fits poorly, is vague, or shares few of e's detections.
func isFragment(e, found *event.Event) bool {
	left := event.Match(e.Members, treaty.NewCites(found.Members)) < sameshot.MinOverlap
	return (e.Dense || len(e.OfOthers) > 0) && (left || found.Misfit > poorMisfit || isVague(found.Covariance))
}

// blocksFinding reports whether the set r has a reason that forces INCONCLUSIVE.
func blocksFinding(r map[treaty.Reason]bool) bool {
	return r[treaty.ReasonSingleNation] || r[treaty.ReasonNotIndependent] || r[treaty.ReasonOneModality] ||
		r[treaty.ReasonNotResilient] || r[treaty.ReasonPoorFit]
}

// confidence grades a finding by the number of nations and of sensor types that support it, and by the quality of the
// fit.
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

// allExcluded reports whether the accord rejects all of e's detections as evidence of fire, for example because they
// are simulated.
func (q *examination) allExcluded(e *event.Event) bool {
	return !slices.ContainsFunc(q.scene.Sounds.Lookup(e.Members), func(x *event.Evidence) bool {
		return event.IsWitness(q.judge.accord, x.Detection)
	})
}

// checkCorroboration checks that enough nations and sensor types support the assessment. For each shortfall, it adds a
// reason to the set `why`. heardBy is the number of nations that detected the event, including those that sealed their
// evidence late enough to have copied it.
func (j *Judge) checkCorroboration(a *treaty.Assessment, why map[treaty.Reason]bool, heardBy int, w treaty.WatcherSet) {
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

// makeDroneStrike reclassifies the blast as a drone strike by an unknown party. The holder of the ground is the likely
// victim, so the place does not identify the drone's owner.
func (c *outcome) makeDroneStrike(a *treaty.Assessment, hits []treaty.Ref) {
	c.class, c.finding, c.party, c.clause = treaty.ClassDroneStrike, treaty.Inconclusive, "", nil
	c.reasons[treaty.ReasonOwnerUnknown] = true
	a.Class = c.class
	a.Cites = treaty.NewCites(event.Citable(slices.AppendSeq(hits, a.Cites.All())))
}
