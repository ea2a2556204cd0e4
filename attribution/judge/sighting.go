package judge

import (
	"cmp"
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/num"
	"truceline/attribution/sight"
	"truceline/internal/sameshot"
	"truceline/treaty"
)

// assessSeen judges an act that sensors saw, such as a crossing.
//
// Each nation's track is judged on its own. A finding needs e+2 nations to agree, so two remain if any e are left out.
// The object's owner is decided by a separate count, because the nations that track the object over the line are often
// not those that read its markings.
func (j *Judge) assessSeen(s *Scene, e *event.Event, facts *treaty.LedgerFacts, c *Context) treaty.Assessment {
	a := notConfirmed(e)
	w := j.atlas.Watches.At(e.Position, e.Time)
	ev, seen := countedEvidence(cmp.Or(s.whole, s).Sounds.Evidence(), w), s.seen
	acts, _ := j.movers.Join(seen, func(k treaty.Nation) bool { return w.Counts(k) && s.isPresent(k) })
	g := j.matchingJointAct(e, acts)
	if g == nil {
		return a
	}
	now := g.Event()
	m := g.Middle()
	a.Class, a.Time, a.Position, a.Covariance = now.ClassGuess, m.Time(), now.Position, now.Covariance
	a.Cites = treaty.NewCites(event.Citable(append(slices.Clone(now.Members), now.Corroborating...)))
	a.Control.A = num.PPM(m.Holds[0])
	a.Control.B = min(num.PPM(m.Holds[1]), treaty.Certain-a.Control.A)
	a.Control.Neither = treaty.Certain - a.Control.A - a.Control.B

	why := map[treaty.Reason]bool{}
	for i := range g.Acts {
		if act := &g.Acts[i]; act.Sealed {
			modality := act.Modality()
			// One nation's label must not make a reported gun pass for one that fired (see mayBeIntruders).
			if g.Reported() && sensesFire(modality) {
				modality = treaty.ModalityHuman
			}
			a.Contributors, a.Modalities = append(a.Contributors, act.Nation), append(a.Modalities, modality)
		}
	}
	slices.Sort(a.Contributors)
	slices.Sort(a.Modalities)
	a.Contributors, a.Modalities = slices.Compact(a.Contributors), slices.Compact(a.Modalities)
	need := max(treaty.Resilience(j.movers.Onlookers(ev, m, a.Contributors)), int(j.accord.Policy.Resilience))
	w.Resilience = w.ResilienceOr(need)
	j.checkCorroboration(&a, why, len(now.Nations), w)
	if w.Honest(a.Contributors) < event.Backing || !j.satisfiesWatch(&a, now.Nations, w.Resilience) {
		why[treaty.ReasonNotResilient] = true
	}
	liars := max(w.Resilience, len(a.Contributors)-w.Honest(a.Contributors))
	views := []*sight.JointAct{g}
	if s.whole != nil {
		acts, _ = j.movers.Join(seen, w.Counts)
		views = append(views, slices.DeleteFunc(acts, func(o *sight.JointAct) bool {
			return event.Match(o.Event().Members, a.Cites) == 0
		})...)
	}
	j.accuse(&a, views, liars, facts, why)
	// A patrol cannot tell whether a gun belongs to the party that holds the ground or to an intruder. Under terms that
	// allow air defence only a counted incursion raises that doubt (contested.go).
	if a.Finding == treaty.Breach && g.Reported() && !j.allowsAirDefence() && j.sawIntruder(ev, c, &now, a.Party, w) {
		a.Finding, a.Party, a.Clause = treaty.Inconclusive, "", ""
		why[treaty.ReasonOwnerUnknown] = true
	}
	if a.Finding != treaty.Inconclusive && blocksFinding(why) {
		a.Finding, a.Party, a.Clause = treaty.Inconclusive, "", ""
	}
	if a.Finding != treaty.Inconclusive {
		a.Resilience, a.Confidence = uint32(w.Resilience), seenConfidence(&a)
	}
	a.Reasons = j.listReasons(why)
	return a
}

func (j *Judge) allowsAirDefence() bool {
	excepts := func(c treaty.Clause) bool { return c.Excepts(treaty.ExceptAirDefence) }
	return slices.ContainsFunc(j.accord.Clauses, excepts)
}

// seenConfidence grades a finding on a tracked object by the number of nations and of sensor types that support it.
func seenConfidence(a *treaty.Assessment) treaty.Confidence {
	if len(a.Contributors) >= 5 && len(a.Modalities) >= 2 {
		return treaty.ConfidenceHigh
	}
	return treaty.ConfidenceModerate
}

// matchingJointAct returns the forbidden act, among the given ones, that shares the most detections with the event e.
// It returns nil if none shares at least the fraction sameshot.MinOverlap.
func (j *Judge) matchingJointAct(e *event.Event, groups []*sight.JointAct) *sight.JointAct {
	cites := treaty.NewCites(e.Members)
	var best *sight.JointAct
	most := sameshot.MinOverlap
	for _, g := range groups {
		now := g.Event()
		if m := event.Match(now.Members, cites); now.Act == e.Act && (m > most || m == most && best == nil) {
			best, most = g, m
		}
	}
	return best
}

// accuse sets the assessment's finding for the forbidden act g. The finding is a BREACH of the most specific subclause
// on which enough nations agree, or NO_BREACH if they agree that an exception applies. `need` is the number of nations
// that may lie. views[0] is g. In a second search the further views are the same act as all nations saw it, and can
// only excuse.
func (j *Judge) accuse(
	a *treaty.Assessment, views []*sight.JointAct, need int, facts *treaty.LedgerFacts, why map[treaty.Reason]bool,
) {
	p, g := j.accord.Policy, views[0]
	owner, stands := g.Owner(need), g.Acts[0].What == treaty.ActPresence
	// Markings can be faked. Ignore them if the tracks show the object coming from the side opposite to its supposed
	// owner's.
	contradicted := func(v *sight.JointAct) bool { return !v.Reported() && j.movers.Contradicting(v, owner) > need }
	if owner >= 0 && !stands && slices.ContainsFunc(views, contradicted) {
		owner = -1
	}
	// A clause charges the holder of the ground with a parked weapon. Only the holder's markings show that the weapon
	// is not an invader's, which may have come over the line unseen. Patrols cannot report markings, so a gun that
	// they report is charged to the holder without them.
	isReportedGun := g.Reported() && a.Class != treaty.ClassTank
	if owner < 0 && !isReportedGun || owner >= 0 && stands && g.Middle().Holds[owner] < 0.5 {
		why[treaty.ReasonOwnerUnknown] = true
		return
	}
	var all [][]treaty.Charge
	for i := range g.Acts {
		if act := &g.Acts[i]; act.Sealed {
			c := act.Conduct
			c.Region, c.Owner = regionAround(a), [2]treaty.PPB{}
			if owner >= 0 {
				c.Owner[owner] = treaty.Whole
			}
			all = append(all, j.rules.Weigh(&c, facts))
		}
	}
	agreed := func(k int, says func(ch *treaty.Charge) treaty.PPB) float64 {
		var ps []float64
		for i := range all {
			ps = append(ps, min(all[i][k].Class, says(&all[i][k])).Float())
		}
		return j.jointProbability(ps, need)
	}
	allowed, claimed := 0.0, 0.0
	var worst *treaty.Charge
	for k := range j.accord.Clauses {
		for x := range j.accord.Parties {
			like := agreed(k, func(ch *treaty.Charge) treaty.PPB { return ch.Place[x] })
			if like < (p.MinLikelihood + p.Guard).Float() {
				continue
			}
			ch := &all[0][k]
			if worst == nil || cmp.Or(cmp.Compare(ch.Depth, worst.Depth),
				cmp.Compare(ch.Clause.Severity, worst.Clause.Severity)) > 0 {
				worst = ch
				a.Finding, a.Party, a.Clause, a.Likelihood = treaty.Breach, j.accord.Parties[x].Code, ch.Clause.ID,
					num.PPM(like)
			}
		}
		allowed = max(allowed, agreed(k, func(ch *treaty.Charge) treaty.PPB { return ch.Exempt }))
		claimed = max(claimed, agreed(k, func(ch *treaty.Charge) treaty.PPB { return ch.Claimed }))
	}
	switch {
	case worst != nil:
	case allowed >= (p.MinLikelihood + p.Guard).Float():
		a.Finding, a.Likelihood = treaty.NoBreach, num.PPM(allowed)
		why[treaty.ReasonException] = true
	case claimed > 0:
		why[treaty.ReasonException] = true
	default:
		why[treaty.ReasonBelowLikelihood] = true
	}
}

// jointProbability combines the nations' probabilities ps into one. `need` is the number of nations that may lie. To
// allow for them, it first discards the `need` highest probabilities. It returns 0 unless at least two of the remaining
// probabilities reach the accord's threshold.
func (j *Judge) jointProbability(ps []float64, need int) float64 {
	slices.Sort(ps)
	ps = ps[:max(0, len(ps)-need)]
	least, doubt, n := (j.accord.Policy.MinFactor + j.accord.Policy.Guard).Float(), 1.0, 0
	for _, p := range ps {
		if p >= least {
			doubt = num.Mul(doubt, 1-p)
			n++
		}
	}
	if n < event.Backing {
		return 0
	}
	return 1 - doubt
}
