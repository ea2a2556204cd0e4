package index

import (
	"math"
	"slices"
	"strings"

	"truceline/internal/events"
	"truceline/treaty"
)

// Filter selects verdicts or events. A zero field matches all.
type Filter struct {
	Party   treaty.Party
	Clause  treaty.ClauseID // includes its subclauses
	Outcome treaty.Finding
	// Withdrawn selects withdrawals. The ledger stores a withdrawal as an INCONCLUSIVE verdict, but a filter with the
	// Outcome INCONCLUSIVE does not match it.
	Withdrawn bool
	// The time of the act must be in [From, Until).
	From, Until treaty.Time
	Box         *Box
	Near        *Near
	Basis       *treaty.Basis
	Origin      treaty.Party  // see events.OriginOf
	Status      events.Status // applies to events only
	// Current omits the verdicts that are not in force. Only Index.Matching can apply it.
	Current bool
}

// Box is a bounding box in degrees. It crosses the antimeridian if West is greater than East.
type Box struct{ West, South, East, North float64 }

// Near is the circle of radius Km around a point.
type Near struct{ Lat, Lon, Km float64 }

// Matches reports whether f selects v.
func (f *Filter) Matches(v *treaty.Verdict) bool {
	return f.matchesRow(new(rowOf(v))) && f.matchesEntry(v)
}

// matchesEntry tests the fields that a verdictRow lacks.
func (f *Filter) matchesEntry(v *treaty.Verdict) bool {
	return (f.Basis == nil || v.Basis == *f.Basis && !v.Withdrawn) && (f.Origin == "" || events.OriginOf(v) == f.Origin)
}

// MatchesEvent reports whether f selects e. The period must contain the event's start. The place and the clause must
// each match one of its verdicts. The other fields must match its lead verdict, the one that represents the event.
func (f *Filter) MatchesEvent(e *events.Event) bool {
	anyVerdict := func(part Filter) bool {
		return slices.ContainsFunc(e.Members, func(m events.Member) bool { return part.Matches(m.Verdict) })
	}
	rest, lead := *f, rowOf(e.LeadVerdict())
	rest.Clause, rest.Box, rest.Near, lead.time = "", nil, nil, e.Time
	return (f.Status == "" || f.Status == e.Status) && rest.matchesRow(&lead) && f.matchesEntry(e.LeadVerdict()) &&
		anyVerdict(Filter{Clause: f.Clause}) && anyVerdict(Filter{Box: f.Box, Near: f.Near})
}

// MatchedEvent reports whether f selects e, or did before one of its verdicts was superseded. A feed must keep such an
// event, or its subscribers would not learn of the change.
func (f *Filter) MatchedEvent(e *events.Event) bool {
	if f.MatchesEvent(e) {
		return true
	}
	period, rest := Filter{From: f.From, Until: f.Until}, *f
	rest.From, rest.Until, rest.Box, rest.Near = 0, 0, nil, nil
	place := Filter{Box: f.Box, Near: f.Near}
	for v, status := range e.Formerly {
		if (f.Status == "" || f.Status == status) && rest.Matches(v) && period.MatchesEvent(e) &&
			(place.Matches(v) || place.MatchesEvent(e)) {
			return true
		}
	}
	return false
}

func (f *Filter) matchesRow(r *verdictRow) bool {
	switch {
	case f.Outcome != 0 && (r.outcome != f.Outcome || r.withdrawal),
		f.Withdrawn && !r.withdrawal,
		f.Party != "" && r.party != f.Party,
		f.From != 0 && r.time < f.From,
		f.Until != 0 && r.time >= f.Until,
		f.Clause != "" && !includesClause(f.Clause, r.clause):
		return false
	}
	lat, lon := float64(r.latE7)/1e7, float64(r.lonE7)/1e7
	return (f.Box == nil || f.Box.contains(lat, lon)) && (f.Near == nil || f.Near.contains(lat, lon))
}

// includesClause reports whether other is clause or one of its subclauses, as 1.2 is of 1.
func includesClause(clause, other treaty.ClauseID) bool {
	rest, ok := strings.CutPrefix(string(other), string(clause))
	return ok && (rest == "" || rest[0] == '.')
}

func (b *Box) contains(lat, lon float64) bool {
	if lat < b.South || lat > b.North {
		return false
	}
	if b.West <= b.East {
		return lon >= b.West && lon <= b.East
	}
	return lon >= b.West || lon <= b.East
}

// contains reports whether a point is in the circle. It uses the haversine formula, whose error is at most 0.6 %.
func (n *Near) contains(lat, lon float64) bool {
	const radiusKm, radian = 6371.009, math.Pi / 180
	if math.Abs(lat-n.Lat)*radian*radiusKm > n.Km {
		return false
	}
	sinLat, sinLon := math.Sin((lat-n.Lat)*radian/2), math.Sin((lon-n.Lon)*radian/2)
	h := sinLat*sinLat + math.Cos(lat*radian)*math.Cos(n.Lat*radian)*sinLon*sinLon
	return 2*radiusKm*math.Asin(math.Sqrt(min(1, h))) <= n.Km
}
