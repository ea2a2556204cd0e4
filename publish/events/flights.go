package events

import (
	"time"

	"truceline/treaty"
)

// Nodes link a strike to a crossing of the line only if the crossing came at most trackedFor before the strike. The two
// speeds bound the distance that a drone or another munition can fly between its crossing and its strike.
const (
	trackedFor    = 180 * time.Second
	droneSpeed    = 70 // m/s
	munitionSpeed = 1000
	positionSlack = 500 // metres
)

// joinFlights makes one event of each strike and its crossing.
func (g *groups) joinFlights() { g.pairFlights((*Member).joinable, g.merge) }

// pairFlights joins each strike to the crossing of the line that the strike's verdict cites. If a strike was decided
// before its crossing, its verdict states an origin but cites no crossing. Such a strike is joined only if exactly one
// crossing fits it, not counting the crossings that belong to other strikes.
func (g *groups) pairFlights(eligible func(*Member) bool, merge func(strike, crossing int) bool) {
	taken := map[int]bool{}
	var uncited []int
	for i, m := range g.members {
		if m.Role != RoleStrike || !eligible(m) || m.sensed.Flight == nil {
			continue
		}
		switch crossing, cited := g.at[m.sensed.Flight.Passage]; {
		case cited && g.members[crossing].Role == RoleCrossing && eligible(g.members[crossing]):
			merge(i, crossing)
			taken[crossing] = true
		case m.sensed.Flight.Passage.IsZero():
			uncited = append(uncited, i)
		}
	}
	for _, i := range uncited {
		strike, fits := g.members[i].sensed, []int(nil)
		for j := i - 1; j >= 0 && strike.Time.Sub(g.members[j].Verdict.Time) <= trackedFor; j-- {
			if m := g.members[j]; m.Role == RoleCrossing && eligible(m) && !taken[j] && mayReach(m.sensed, strike) {
				fits = append(fits, j)
			}
		}
		if len(fits) == 1 {
			taken[fits[0]] = merge(i, fits[0])
		}
	}
}

func mayReach(crossing, strike *treaty.Verdict) bool {
	a, b := crossing.Flight, strike.Flight
	speed := int64(munitionSpeed)
	if a.Kind.Class() == treaty.ClassUAV {
		speed = droneSpeed
	}
	reach := positionSlack + speed*int64(strike.Time.Sub(crossing.Time)/time.Second)
	return a.CameFrom == b.CameFrom && a.Towards == b.Towards && a.Kind.IsMunition() == b.Kind.IsMunition() &&
		within(crossing.Position, strike.Position, reach)
}

func within(a, b treaty.Position, metres int64) bool {
	plane := treaty.PlaneAt(a)
	north, east := plane.Offset(b)
	north, east = north/100, east/100
	return north*north+east*east <= metres*metres
}
