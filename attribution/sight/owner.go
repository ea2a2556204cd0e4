package sight

import (
	"cmp"
	"math"
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/num"
	"truceline/treaty"
)

// Only markings (insignia) identify an object's owner, and the sensor that reads them often does not see the forbidden
// act. Each sighting of markings must therefore be associated with the right track: the markings of a permitted drone
// must not be attributed to a forbidden one 2 km away.

// courseAtTime returns the track's course at time t, extrapolated from the nearest plot. ok is false if the track has
// no plot close to t.
func (tr *track) courseAtTime(t treaty.Time) (c course, ok bool) {
	i, _ := slices.BinarySearchFunc(tr.plots, t, func(p plot, t treaty.Time) int { return cmp.Compare(p.t, t) })
	if i == len(tr.plots) || i > 0 && t.Sub(tr.plots[i-1].t) < tr.plots[i].t.Sub(t) {
		i--
	}
	gap, far := t.Sub(tr.plots[i].t), smoothingWindow
	if majorityClass(tr.plots) == treaty.ClassPerson {
		far = walkerLost
	}
	if gap.Abs() > far {
		return c, false
	}
	c = tr.at(i)
	c.x, c.y = c.x+num.Mul(c.vx, seconds(gap)), c.y+num.Mul(c.vy, seconds(gap))
	return c, true
}

// onTrack reports whether the sighting m lies where the track tr was at the time of m. w is the track's sensor. The
// result `followed` is false if the track does not cover that time.
func (m *sighting) onTrack(w *sensor, tr *track) (yes, followed bool) {
	c, ok := tr.courseAtTime(m.t)
	if !ok {
		return false, false
	}
	o := w.frame.Earth(c.x, c.y).Sub(m.place)
	return num.Norm3(o[0], o[1], o[2]) <= sameActRadiusM+num.Mul(marginSigmas, math.Sqrt(c.ee+c.nn+m.varianceM2)), true
}

// markingsApply reports whether the owner's markings in the sighting m belong to the object that committed the act,
// according to the sensor that saw the act. m must lie on the act's track. In addition, that sensor must have read the
// same markings itself, or have tracked no other object at m's position.
func (a *Act) markingsApply(m *sighting) (yes, followed bool) {
	if yes, followed = m.onTrack(a.sensor, a.track); !yes || a.track.owner >= 0 {
		return yes && a.track.owner == m.owner, followed
	}
	for _, tr := range a.sensor.tracks {
		if len(tr.plots) < confirmPlots || !a.track.isDistinctFrom(tr) {
			continue
		}
		if other, _ := m.onTrack(a.sensor, tr); other {
			return false, true
		}
	}
	return true, true
}

// isDistinctFrom reports whether the track o shows a different object than tr, so that markings seen on one do not
// identify the other's owner. That is so if the tracks overlap in time, are both in the air or both on the ground, and
// do not travel together.
func (tr *track) isDistinctFrom(o *track) bool {
	return flies(tr.last().class) == flies(o.last().class) && o.plots[0].t < tr.last().t &&
		tr.plots[0].t < o.last().t && !tr.travelsWith(o)
}

// ownerClue is a sighting of an owner's markings, with the nations' votes on which object bore them. The field `yes`
// counts the nations whose tracks place the markings on the object that committed the act. The field `no` counts the
// nations whose tracks place them elsewhere.
//
// The votes in favour need not outnumber the e possible liars. Few nations track an object for long, so that
// requirement would lose one finding in twenty.
type ownerClue struct {
	sighting
	yes, no int
}

func (g *JointAct) voteOn(m *sighting) ownerClue {
	t := ownerClue{sighting: *m}
	for i := range g.Acts {
		switch meant, followed := g.Acts[i].markingsApply(m); {
		case meant:
			t.yes++
		case followed:
			t.no++
		}
	}
	return t
}

// Owner returns the index of the party that owns the object, or -1 if the owner is unknown. `need` is the number of
// nations that may lie. At least need+2 nations must have seen that party's markings, and at most `need` nations the
// other party's. A sighting of markings counts only if most tracks place it on this object, and at most `need` nations
// place it elsewhere.
func (g *JointAct) Owner(need int) int {
	var by [2][]treaty.Nation
	for i := range g.clues {
		if m := &g.clues[i]; m.Sealed && m.no <= need && !slices.Contains(by[m.owner], m.Nation) {
			by[m.owner] = append(by[m.owner], m.Nation)
		}
	}
	for x := range by {
		if len(by[x]) >= need+event.Backing && len(by[1-x]) <= need {
			return x
		}
	}
	return -1
}

// Contradicting returns how many nations' tracks suggest that the object's markings are false. `owner` is the index of
// the party that the markings name. A track contradicts the markings if it starts on the other party's ground and also
// moves towards the supposed owner's ground.
//
// A drone crosses the line unseen more easily, so for a drone either condition suffices. However, the direction alone
// does not count if the drone was seen to take off.
func (j *Finder) Contradicting(g *JointAct, owner int) (nations int) {
	for i := range g.Acts {
		a := &g.Acts[i]
		first, last := &a.track.plots[0], a.track.last()
		land := j.atlas.At(&a.sensor.frame, first.t)
		inward := land.Depth(last.at, owner)-land.Depth(first.at, owner) >= minAdvanceM
		foreign := a.track.startParty == 1-owner
		if foreign && inward || flies(a.class) && (foreign || inward && !a.track.tookOff()) {
			nations++
		}
	}
	return nations
}
