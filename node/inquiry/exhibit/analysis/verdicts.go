package analysis

import (
	"bytes"
	"cmp"
	"slices"
	"time"

	"truceline/attribution/num"
	"truceline/node/inquiry/exhibit"
	"truceline/treaty"
)

const (
	nearbyM       = 10_000
	nearbyTime    = time.Hour
	longestFlight = 12 * time.Hour
	// timeTolerance allows for the errors in the times of a crossing and a blast.
	timeTolerance = 30 * time.Second
	maxEvents     = 100
)

// An Event summarizes a verdict, with its distance from the place under inquiry.
type Event struct {
	Verdict   treaty.Hash       `json:"verdict"`
	Outcome   treaty.Finding    `json:"outcome"`
	Party     treaty.Party      `json:"party,omitempty"`
	Class     treaty.EventClass `json:"class"`
	CameFrom  treaty.Party      `json:"came_from,omitempty"`
	Time      treaty.Time       `json:"time"`
	Position  treaty.Position   `json:"position"`
	DistanceM int64             `json:"distance_m"` // from the centre of the area under inquiry
}

// events returns the verdicts that rest on sensors and for which `match` returns true. The verdict nearest to the area
// under inquiry comes first.
func (in *Input) events(match func(*treaty.Verdict) bool) (events []Event) {
	for _, v := range in.Verdicts {
		if v.Basis == treaty.BasisInquiry || v.Withdrawn || !match(v.Verdict) {
			continue
		}
		e := Event{
			Verdict: v.ID, Outcome: v.Outcome, Party: v.Party, Class: v.Class, Time: v.Time, Position: v.Position,
			DistanceM: num.Round(exhibit.Distance(in.Subject.Area.Centre, v.Position)),
		}
		if v.Flight != nil {
			e.CameFrom = v.Flight.CameFrom
		}
		events = append(events, e)
	}
	slices.SortFunc(events, func(a, b Event) int {
		return cmp.Or(cmp.Compare(a.DistanceM, b.DistanceM), bytes.Compare(a.Verdict[:], b.Verdict[:]))
	})
	return events
}

func (in *Input) nearby() (nearest []Event, count int) {
	events := in.events(func(v *treaty.Verdict) bool {
		return in.Subject.Gap(v.Time, v.Time).Abs() <= nearbyTime && in.Subject.Distance(v.Position) <= nearbyM
	})
	return events[:min(len(events), maxEvents)], len(events)
}

// Crossings counts the passages over the line that could have reached the area under inquiry.
type Crossings struct {
	// Tracked is false if the nodes do not look for passages under the accord.
	Tracked bool `json:"tracked"`
	// ByOrigin has an entry for each party, and a third entry for passages from the sea and third states.
	ByOrigin [3]Origin `json:"by_origin"`
	// StruckElsewhere counts the passages that could have reached the area under inquiry, but that the sensors followed
	// to a blast elsewhere. They are not included in ByOrigin.
	StruckElsewhere int     `json:"struck_elsewhere"`
	Nearest         []Event `json:"nearest,omitempty"`
}

// An Origin is the number of passages from one party's ground.
type Origin struct {
	Party treaty.Party `json:"party,omitempty"`
	Count int          `json:"count"`
}

// performance holds the limits of each kind of flying object. They are generous, because wrongly excluding one party's
// crossing would make the other party look like the only candidate.
var performance = []struct {
	kind      treaty.FlightKind
	speed     float64 // m/s
	endurance time.Duration
	rangeM    float64
}{
	{treaty.FlightSmallDrone, 50, 2 * time.Hour, 100e3},
	{treaty.FlightWingedDrone, 200, longestFlight, 2500e3},
	{treaty.FlightMissile, 3500, 4 * time.Hour, 3000e3},
	{treaty.FlightGlideBomb, 700, 30 * time.Minute, 200e3},
	{treaty.FlightAircraft, 700, longestFlight, 3000e3},
}

// inReach reports whether the crossing in v could have reached the subject in time. It ignores the heading, since a
// drone or a cruise missile can turn back.
func (s Subject) inReach(v *treaty.Verdict) bool {
	distance := s.Distance(v.Position)
	shortest, longest := s.From.Sub(v.Time), s.Until.Sub(v.Time)+timeTolerance
	for _, p := range performance {
		reach := min(p.rangeM, num.Mul(p.speed, min(longest, p.endurance).Seconds()))
		if v.Flight.Kind.MayBe(p.kind) && shortest <= p.endurance && distance <= reach {
			return true
		}
	}
	return false
}

func (in *Input) crossings() Crossings {
	accord, s := in.Net.Accord, in.Subject
	c := Crossings{Tracked: accord.FollowsFlights()}
	c.ByOrigin[0].Party, c.ByOrigin[1].Party = accord.Parties[0].Code, accord.Parties[1].Code
	struckElsewhere := map[treaty.Hash]bool{}
	for _, v := range in.Verdicts {
		if v.Flight != nil && v.Flight.Act == treaty.ActStrike && !v.Withdrawn && s.Distance(v.Position) > nearbyM {
			struckElsewhere[v.Flight.Passage] = true
		}
	}
	for _, e := range in.events(func(v *treaty.Verdict) bool {
		return v.Flight != nil && v.Flight.Act == treaty.ActPassage && s.inReach(v)
	}) {
		if struckElsewhere[e.Verdict] {
			c.StruckElsewhere++
			continue
		}
		side := accord.Party(e.CameFrom)
		if side < 0 {
			side = 2
		}
		c.ByOrigin[side].Count++
		if len(c.Nearest) < maxEvents {
			c.Nearest = append(c.Nearest, e)
		}
	}
	return c
}
