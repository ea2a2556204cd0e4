package judge

import (
	"cmp"
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/sound"
	"truceline/treaty"
)

// maxLandings bounds the blasts that are examined as the landing of one shot.
const maxLandings = 8

// enemyOf returns the other party.
func (j *Judge) enemyOf(party treaty.Party) treaty.Party {
	return j.accord.Parties[1-j.accord.Party(party)].Code
}

// impacts returns the blasts that satisfy the given predicate, highest score first. It returns at most maxLandings.
func (q *examination) impacts(fit func(*event.Event) bool) (impacts []*event.Event) {
	events := q.blasts()
	for i := range events {
		if e := &events[i]; e.Act == 0 && fit(e) {
			impacts = append(impacts, e)
		}
	}
	slices.SortStableFunc(impacts, func(a, b *event.Event) int { return cmp.Compare(b.Score, a.Score) })
	return impacts[:min(len(impacts), maxLandings)]
}

// landing is a blast that may be the impact of a projectile that the given party fired.
type landing struct {
	blast *event.Event
	party treaty.Party
	// predicted is set if a radar track leads to the blast. The blast then counts even if it was not classified as an
	// impact, because all nations' classifiers can make the same mistake.
	predicted bool
}

// isLanding reports whether the blast is an impact on the ground of the firing party's opponent. The answer must also
// hold with the possible liars left out. The strike of a drone or missile does not count. Results are cached.
func (q *examination) isLanding(l landing) bool {
	cache := &q.memo.landedOn
	if l.predicted {
		cache = &q.memo.trackedOn
	}
	holder := cache.get(l.blast, func(e *event.Event) treaty.Party { return q.landedOn(e, l.predicted) })
	return holder == q.judge.enemyOf(l.party)
}

// landedOn returns the party on whose ground the blast is proven to be an impact, or "".
func (q *examination) landedOn(blast *event.Event, predicted bool) treaty.Party {
	r := q.judge.newExamination(q.scene, blast, q.facts, q.context)
	base := r.locate()
	if base == nil {
		return ""
	}
	holder := q.judge.accord.Holder(ground.Control(r.readMap(nil, base.Places, base.Places[0].Time)))
	landed := func(o *sound.Shot) bool {
		return o != nil && (o.Landed() || predicted && o.Heard()) && o.Proof() >= minProofNats && base.SamePlace(o) &&
			r.holds(holder, o.Places)
	}
	// A blast that is no heavy weapon's may be a quarry, thunder or a grenade.
	if classes := base.Classes(); holder == "" || classes.Heavy() <= noBreachBelow || !landed(base) {
		return ""
	}
	r.prepareLeaveOut(base)
	sealed, _ := base.Contributors()
	if r.watch.Honest(sealed) == 0 || q.scene.air.MayBeStrike(blast, r.watch) {
		return ""
	}
	_, held := passesLeaveOut(r, func(of subset) (struct{}, bool) {
		return struct{}{}, landed(r.review.Find(r.runOf(of)))
	})
	if !held {
		return ""
	}
	return holder
}
