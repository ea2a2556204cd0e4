package judge

import (
	"slices"
	"strings"

	"truceline/attribution/event"
	"truceline/treaty"
)

// Two kinds of terms depend on where a round went: a clause that protects a site (protected.go), and the notice of an
// exercise or a demolition, which does not cover fire across the line. The judge first proves what it can of the
// landing, each part without any e nations, and then judges the shot on that premise.

// followRound returns the outcome of a shot in view of its landing. `base` is the outcome with all nations, for which
// nothing is known of the round.
func (q *examination) followRound(base outcome, shot *event.Event) outcome {
	hasNotices := len(q.facts.Filings)+len(q.facts.Carried) > 0
	// Radars may track a round whose launch sounds like no heavy weapon's.
	hasRound := isHeavy(&base) || len(base.shot.Tracks()) > 0
	if !hasRound || !hasNotices && q.judge.rules.Sites().IsEmpty() {
		return base
	}
	missed, open := q.sitesInReach()
	suppose := func(crossed treaty.Crossing, hit treaty.ZoneSet) outcome {
		return q.judgeShot(base.shot, premise{landing: treaty.Landing{Crossed: crossed, Hit: hit, Missed: missed}})
	}
	var none treaty.ZoneSet
	if !missed.IsEmpty() {
		base = suppose(0, none)
	}
	unexcused := base
	if hasNotices {
		unexcused = suppose(treaty.CrossingTracked, none)
	}
	announced := !sameCharge(base, unexcused)
	if !open.IsEmpty() && sameCharge(unexcused, suppose(treaty.CrossingTracked, open)) {
		open = none
	}
	if !announced && open.IsEmpty() {
		return base
	}

	suspect := unexcused
	suspect.party = q.judge.accord.Holder(base.control)
	crossed := q.crossing(&suspect, shot)
	hit := q.sitesHit(&suspect, crossed, open)
	c := suppose(crossed, hit)
	q.awaitsLanding = crossed != treaty.CrossingTracked || !sameCharge(c, suppose(crossed, open))
	switch {
	// No amendment changes only a clause, so a finding that the landing may still change must not be signed.
	case q.context.Early && q.awaitsLanding:
		c.doubt(treaty.ReasonBelowLikelihood)
	// The notice casts doubt on the landing itself, and so also on a ban on the weapon's presence that needs one.
	case announced && crossed == treaty.CrossingHeard && !sameCharge(unexcused, suppose(crossed, none)),
		announced && crossed == 0 && c.finding == treaty.NoBreach && q.mayHaveCrossed(&suspect):
		c.doubt(treaty.ReasonException)
	}
	return c
}

// sameCharge also compares the excuses, because the breach of a graver clause hides that a notice covers the shot.
func sameCharge(a, b outcome) bool {
	return a.finding == b.finding && a.party == b.party && a.clause == b.clause && a.excused == b.excused
}

// doubt makes the outcome INCONCLUSIVE.
func (c *outcome) doubt(why treaty.Reason) {
	c.finding, c.party, c.clause, c.reasons[why] = treaty.Inconclusive, "", nil, true
}

// crossing returns the proof that a party's round crossed the line, or 0. It is the proof that fireRules demand.
func (q *examination) crossing(c *outcome, shot *event.Event) treaty.Crossing {
	switch f := q.suspect(c, shot); {
	case c.party == "":
	case roundWasTracked(f) != nil:
		return treaty.CrossingTracked
	case c.finding == treaty.Breach && !q.context.Early && roundWasHeardToLand(f) != nil:
		return treaty.CrossingHeard
	}
	return 0
}

// mayHaveCrossed reports whether any evidence, even a single nation's, leads from a party's shot across the line.
func (q *examination) mayHaveCrossed(c *outcome) bool {
	switch {
	case c.party == "":
		return false
	case len(c.shot.TrackersOverLine(false)) > 0 || len(q.landingTrackers(c)) > 0:
		return true
	}
	impacts := q.impacts(func(e *event.Event) bool {
		return e.Impact && (q.isInReach(e, true) || q.isInReach(e, false)) && !q.isOthersBlast(e)
	})
	isLanding := func(e *event.Event) bool { return q.isLanding(landing{e, c.party, false}) }
	return !q.trackedToOwnGround(c) && slices.ContainsFunc(impacts, isLanding)
}

// explainRound says what the examination has found of the shot's round, or returns "" if nothing depended on it.
func (q *examination) explainRound() string {
	sentences := []string{"", q.explainSites()}
	if q.round != nil {
		sentences[0] = q.round.String()
	}
	return strings.Join(slices.DeleteFunc(sentences, func(s string) bool { return s == "" }), " ")
}
