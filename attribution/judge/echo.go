package judge

import (
	"slices"

	"truceline/attribution/ground"
	"truceline/attribution/sound"
	"truceline/treaty"
)

// echoes reports whether an event may be the echo of a shot on ground that is not the accused's.
func (q *inquiry) echoes(base *outcome, e int) bool {
	return slices.ContainsFunc(q.review.EchoOf(base.shot, e), func(o *sound.Shot) bool {
		return !q.holds(base.party, o.Places)
	})
}

// holds reports whether a party surely holds the ground at an event's places.
func (q *inquiry) holds(party treaty.Party, places []sound.Place) bool {
	odds := ground.Control(q.readMap(nil, places, places[0].Time))
	sure := odds.A
	if party == q.judge.accord.Parties[1].Code {
		sure = odds.B
	}
	return sure >= q.judge.accord.Policy.MinFactor
}
