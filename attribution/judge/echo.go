package judge

import (
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/sound"
	"truceline/treaty"
)

// mayBeEcho reports whether base.shot may be only the echo of another shot, fired from ground that the accused party
// does not hold.
func (q *examination) mayBeEcho(base *outcome, e int) bool {
	var known []*event.Event
	if q.context.Events != nil { // otherwise finding the other blasts would cost more than it saves
		for _, b := range q.neighbours() {
			known = append(known, b.Event)
		}
	}
	return slices.ContainsFunc(q.review.EchoOf(base.shot, e, known), func(o *sound.Shot) bool {
		return !q.holds(base.party, o.Places) && !q.isOwnShell(o)
	})
}

// isOwnShell reports whether the supposed source of an echo is an impact, and the examined event one of several
// launches at its place. In a barrage, a gun often fires just as an earlier round lands.
func (q *examination) isOwnShell(source *sound.Shot) bool {
	if !source.Landed() {
		return false
	}
	near := q.neighbours()
	fired, landed := near.count(q.event)
	sourceFired, sourceLanded := near.count(new(source.Event()))
	return fired > landed && sourceLanded > sourceFired+1 // the count includes the source itself
}

// holds reports whether the party controls the given places with at least the accord's MinFactor probability.
func (q *examination) holds(party treaty.Party, places []sound.Place) bool {
	odds := ground.Control(q.readMap(nil, places, places[0].Time))
	sure := odds.A
	if party == q.judge.accord.Parties[1].Code {
		sure = odds.B
	}
	return sure >= q.judge.accord.Policy.MinFactor
}
