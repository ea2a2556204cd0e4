package index

import (
	"math"
	"strings"

	"truceline/treaty"
)

// Filter selects verdicts. A zero field matches every verdict.
type Filter struct {
	Party   treaty.Party
	Clause  treaty.ClauseID // includes its subclauses
	Outcome treaty.Finding
	// Withdrawn selects withdrawals. The ledger records them as INCONCLUSIVE, but that Outcome excludes them.
	Withdrawn bool
	// The time of the act must be in [From, Until).
	From, Until treaty.Time
	Box         *Box
	Near        *Near
}

// Box is a bounding box in degrees. It crosses the antimeridian if West is greater than East.
type Box struct{ West, South, East, North float64 }

// Near is the circle of radius Km around a point.
type Near struct{ Lat, Lon, Km float64 }

// Matches reports whether f selects v.
func (f *Filter) Matches(v *treaty.Verdict) bool { return f.matchesRow(new(rowOf(v))) }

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

// contains uses the haversine formula, whose error is at most 0.6 %.
func (n *Near) contains(lat, lon float64) bool {
	const radiusKm, radian = 6371.009, math.Pi / 180
	if math.Abs(lat-n.Lat)*radian*radiusKm > n.Km {
		return false
	}
	sinLat, sinLon := math.Sin((lat-n.Lat)*radian/2), math.Sin((lon-n.Lon)*radian/2)
	h := sinLat*sinLat + math.Cos(lat*radian)*math.Cos(n.Lat*radian)*sinLon*sinLon
	return 2*radiusKm*math.Asin(math.Sqrt(min(1, h))) <= n.Km
}
