package judge

import (
	"cmp"
	"math"
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/internal/gunfire"
	"truceline/attribution/num"
	"truceline/attribution/sight"
	"truceline/internal/sameshot"
	"truceline/treaty"
)

// Classifiers sometimes all mishear a blast, and in a barrage that is bound to happen. The other blasts at the same
// place then show what it was: shells land where other shells land, and a weapon fires again from its position.

const (
	// Blasts within samePlaceM of each other are at one place: a weapon's position, or a target.
	samePlaceM = 500
	// neighbourhoodM is a gun's range, plus the distance at which its impact is audible.
	neighbourhoodM = 50_000
)

// neighbour is the blast of a heavy weapon or its projectile, within event.LandingWait of the examined event. Liars
// cannot have invented it, or decided its class.
type neighbour struct {
	*event.Event
	at            ground.Vec   // its place, as onEllipsoid returns it
	holder        treaty.Party // the party that holds its place; empty if that is in doubt
	fired, landed bool         // it sounded like a launch, or like an impact; neither if the classifiers disagree
}

// neighbourhood is a list of neighbours, sorted by time.
type neighbourhood []neighbour

// blasts returns the events within event.LandingWait of the examined event. If q.context.Events is nil, it searches the
// nearby evidence. It caches the result.
func (q *examination) blasts() []event.Event {
	if q.searched != nil {
		return q.searched
	}
	if q.context.Events != nil {
		q.searched = slices.DeleteFunc(slices.Clone(q.context.Events), func(e event.Event) bool {
			return !event.Within(e.Time, q.event.Time, event.LandingWait)
		})
		return q.searched
	}
	near := slices.DeleteFunc(slices.Clone(q.scene.Sounds.Evidence()), func(e *event.Evidence) bool {
		d := e.Detection
		return d.Status == nil && !event.Within(d.Time.Value, q.event.Time, event.LandingWait) ||
			groundDistanceM(d.Pose.Position, q.event.Position) > neighbourhoodM
	})
	q.searched = q.judge.shots.Events(q.judge.shots.Prepare(near))
	return q.searched
}

// neighbours returns the blasts around the examined event, without the event itself.
func (q *examination) neighbours() (near neighbourhood) {
	own, events, here := treaty.NewCites(q.event.Members), q.blasts(), onEllipsoid(q.event.Position)
	for i := range events {
		e := &events[i]
		if e.Act != 0 || !soundsHeavy(e) {
			continue
		}
		if v := onEllipsoid(e.Position).Sub(here); num.Norm3(v[0], v[1], v[2]) > neighbourhoodM ||
			event.Match(e.Members, own) >= sameshot.MinOverlap {
			continue
		}
		if b := q.memo.neighbours.get(e, q.classify); b.Event != nil {
			b.Event = e
			near = append(near, b)
		}
	}
	near = q.withOmitted(near)
	slices.SortStableFunc(near, func(a, b neighbour) int { return cmp.Compare(a.Time, b.Time) })
	return near
}

func soundsHeavy(e *event.Event) bool {
	return e.ClassGuess == treaty.ClassLaunch || e.ClassGuess.IsHeavyWeapon()
}

// classify returns the blast as a neighbour. It returns the zero value for the strike of a drone or missile, and for a
// blast that liars could have invented.
func (q *examination) classify(e *event.Event) neighbour {
	j := q.judge
	watch := j.watchOf(e)
	liars := len(e.Nations) - watch.Honest(e.Nations)
	heard, fired, landed := q.scene.Sounds.Testimony(e, liars)
	if !heard {
		// A weapon beyond earshot is located from the tracks of its rounds.
		if fired = !e.Impact && watch.Honest(e.Nations) > 0 && locatedByTracks(e); !fired {
			return neighbour{}
		}
	}
	if !fired && q.scene.air.StrikeOf(e, watch) != nil {
		return neighbour{}
	}
	return neighbour{e, onEllipsoid(e.Position), q.holderOf(e), fired, landed}
}

// holderOf returns the party that holds the place of a blast, unless that is in doubt. Projecting the whole line costs
// more than the rest of `classify`, so the blasts within one tenth of a degree share a map.
func (q *examination) holderOf(e *event.Event) treaty.Party {
	const tileE7 = 1_000_000
	j, maps := q.judge, &cmp.Or(q.whole, q).memo.maps
	at := e.Position
	corner := treaty.Position{LatE7: at.LatE7 - at.LatE7%tileE7, LonE7: at.LonE7 - at.LonE7%tileE7}
	frame, c := ground.NewFrame(corner), e.PlaceCovariance()
	land := maps.Get(mapTile{corner, len(j.atlas.Redrawn.Between(math.MinInt64, e.Time))},
		func(*ground.Map) bool { return true }, func() *ground.Map { return j.atlas.At(&frame, e.Time) })
	cov := [3][3]float64{{float64(c.EE) / 1e6, float64(c.EN) / 1e6}, {float64(c.EN) / 1e6, float64(c.NN) / 1e6}}
	return j.accord.Holder(ground.Control(land.Spread(nil, frame.Local(at), &cov, 1)))
}

// beside returns the other blasts at the place of a blast.
func (near neighbourhood) beside(blast *event.Event) (others neighbourhood) {
	at := onEllipsoid(blast.Position)
	for _, b := range near {
		if v := b.at.Sub(at); b.Event != blast && v.Dot(v) <= num.Sq(samePlaceM) {
			others = append(others, b)
		}
	}
	return others
}

// count returns the numbers of launches and of impacts at the place of a blast, without the blast itself.
func (near neighbourhood) count(blast *event.Event) (launches, impacts int) {
	for _, b := range near.beside(blast) {
		switch {
		case b.fired:
			launches++
		case b.landed:
			impacts++
		}
	}
	return launches, impacts
}

// isFromHowitzer reports whether a shot's weapon has fired several other rounds, and most sounded like a howitzer's.
func (q *examination) isFromHowitzer(shot *event.Event) bool {
	rounds := q.neighbours().beside(shot).where(func(b neighbour) bool {
		return b.fired && mayBeOneWeapon(shot, b.Event)
	})
	howitzer := rounds.where(func(b neighbour) bool { return b.ClassGuess == treaty.ClassArtillery })
	return len(howitzer) > 1 && len(howitzer) >= sameshot.Majority(len(rounds))
}

// mayBeOneWeapon reports whether the locations of two blasts agree within their errors.
func mayBeOneWeapon(a, b *event.Event) bool {
	ca, cb := a.PlaceCovariance(), b.PlaceCovariance()
	sigmaM := math.Sqrt(float64(max(ca.EE, ca.NN))+float64(max(cb.EE, cb.NN))) / 1000
	return gunfire.IsOneWeapon(groundDistanceM(a.Position, b.Position), sigmaM)
}

// split divides the blasts into those that were impacts, and those that may have been launches. The other blasts at a
// place outweigh the sound of a single one.
func (near neighbourhood) split() (launches, impacts neighbourhood) {
	for _, b := range near {
		if fired, landed := near.count(b.Event); landed > fired || landed == fired && b.landed {
			impacts = append(impacts, b)
		} else {
			launches = append(launches, b)
		}
	}
	return launches, impacts
}

// where returns the blasts that satisfy the predicate.
func (near neighbourhood) where(is func(neighbour) bool) neighbourhood {
	return slices.DeleteFunc(slices.Clone(near), func(b neighbour) bool { return !is(b) })
}

// isShelled reports whether the place of a supposed shot is a target: an honest nation tracked a projectile to it, or
// it has more impacts than other launches. In the second case a weapon may be under fire there, and proves itself by
// several rounds with one time of flight.
func (q *examination) isShelled(base *outcome, shot *event.Event) bool {
	if q.watch.Honest(q.trackersAt(shot, trackEnd)) > 0 {
		return true
	}
	// Finding the neighbours may need a search, which is useless if no microphone reported another impact.
	if q.context.Events == nil && !slices.ContainsFunc(q.scene.Sounds.Evidence(), func(x *event.Evidence) bool {
		return sight.EndSaid(x.Detection) == sight.Landing && !slices.Contains(shot.Members, x.Ref) &&
			event.Within(x.Detection.Time.Value, shot.Time, event.LandingWait)
	}) {
		return false
	}
	fired, landed := q.neighbours().count(shot)
	return landed > fired && (q.context.Early || !q.roundLanded(base, shot) || !q.round.Steady)
}

// continuesFire reports whether a blast may be the next round of earlier fire: several shells have landed at its place,
// or a weapon has fired from its exact position. Later blasts do not count, because a strike can set off ammunition.
func (q *examination) continuesFire(blast *event.Event) bool {
	isEarlier := func(e event.Event) bool {
		return e.Time < blast.Time && groundDistanceM(e.Position, blast.Position) <= samePlaceM+1 &&
			event.Match(e.Members, treaty.NewCites(q.event.Members)) < sameshot.MinOverlap
	}
	// Classifying the neighbours is costly.
	if !slices.ContainsFunc(q.blasts(), isEarlier) &&
		(q.whole == nil || !slices.ContainsFunc(q.whole.blasts(), isEarlier)) {
		return false
	}
	earlier := q.neighbours().beside(blast).where(func(b neighbour) bool { return b.Time < blast.Time })
	launches, impacts := earlier.split()
	return len(impacts) > 1 ||
		slices.ContainsFunc(launches, func(b neighbour) bool { return mayBeOneWeapon(blast, b.Event) })
}

// trackersAt returns the nations whose radars tracked a projectile from or to the place of a blast, within
// event.LandingWait of the examined event. `end` selects the end of the track.
func (q *examination) trackersAt(
	blast *event.Event, end func(*treaty.Trajectory) *treaty.Location,
) (by []treaty.Nation) {
	for _, x := range q.scene.tracks {
		at := end(x.Detection.Trajectory)
		if at == nil || slices.Contains(by, x.Nation) ||
			!event.Within(x.Detection.Time.Value, q.event.Time, event.LandingWait) {
			continue
		}
		sigmaM := math.Sqrt(float64(max(at.Covariance.EE, at.Covariance.NN))) / 1000
		if groundDistanceM(at.Position, blast.Position) <= min(maxLandingMissM, samePlaceM+num.Mul(2, sigmaM)) {
			by = append(by, x.Nation)
		}
	}
	return by
}

func trackStart(t *treaty.Trajectory) *treaty.Location { return t.Launch }
func trackEnd(t *treaty.Trajectory) *treaty.Location   { return t.Impact }
