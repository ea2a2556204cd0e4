package judge

import (
	"slices"

	"truceline/attribution/ground"
	"truceline/attribution/sound"
	"truceline/treaty"
)

// mayBeEcho reports whether base.shot may be only the echo of another shot, fired from ground that the accused party
// does not hold.
func (q *examination) mayBeEcho(base *outcome, e int) bool {
	return slices.ContainsFunc(q.review.EchoOf(base.shot, e), func(o *sound.Shot) bool {
		return !q.holds(base.party, o.Places)
	})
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
