package index

import (
	"math"
	"strings"

	"truceline/publish/events"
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
	Origin      treaty.Party // see events.OriginOf
	// These apply to events only. An event must last until Reaches. Former also selects an event that matched before one
	// of its verdicts was superseded: a feed must keep it, or its subscribers would not learn of the change.
	Status  events.Status
	Reaches treaty.Time
	Former  bool
	// Corrected is like Former, but counts only the breaches that have fallen. OnlyCorrected omits the events without any.
	Corrected, OnlyCorrected bool
	// Current omits the verdicts that are not in force. Only Index.Matching can apply it.
	Current bool
}

// Box is a bounding box in degrees. It crosses the antimeridian if West is greater than East.
type Box struct{ West, South, East, North float64 }

// Near is the circle of radius Km around a point.
type Near struct{ Lat, Lon, Km float64 }

// Matches reports whether f selects v.
func (f *Filter) Matches(v *treaty.Verdict) bool { return f.matchesRow(new(rowOf(v))) }

// IsPeriodOnly reports whether f selects by time alone.
func (f *Filter) IsPeriodOnly() bool {
	return *f == Filter{From: f.From, Until: f.Until, Reaches: f.Reaches, Former: f.Former, Corrected: f.Corrected}
}

func (f *Filter) matchesFinding(v *finding) bool {
	return f.hasOutcome(v.Outcome, v.Withdrawn, v.Party) && (f.Status == "" || f.Status == v.Status) &&
		(f.Basis == nil || v.Basis == *f.Basis && !v.Withdrawn) && (f.Origin == "" || v.Origin == f.Origin)
}

func (f *Filter) matchesRow(r *verdictRow) bool {
	return f.inPeriod(r.time) && f.hasFinding(r) && f.inPlace(r.latE7, r.lonE7)
}

// hasFinding tests a verdict's finding and clause.
func (f *Filter) hasFinding(r *verdictRow) bool {
	found := r.finding
	found.Status = f.Status // only events have one
	return f.matchesFinding(&found) && f.hasClause(r.clause)
}

func (f *Filter) hasOutcome(outcome treaty.Finding, withdrawn bool, party treaty.Party) bool {
	return (f.Outcome == 0 || outcome == f.Outcome && !withdrawn) && (!f.Withdrawn || withdrawn) &&
		(f.Party == "" || party == f.Party)
}

func (f *Filter) inPeriod(t treaty.Time) bool {
	return (f.From == 0 || t >= f.From) && (f.Until == 0 || t < f.Until)
}

func (f *Filter) hasClause(c treaty.ClauseID) bool {
	return f.Clause == "" || includesClause(f.Clause, c)
}

func (f *Filter) inPlace(latE7, lonE7 int32) bool {
	lat, lon := float64(latE7)/1e7, float64(lonE7)/1e7
	return (f.Box == nil || f.Box.contains(lat, lon)) && (f.Near == nil || f.Near.contains(lat, lon))
}

// mayReach reports whether f's area may contain a place whose latitude and longitude are within some degrees of a
// position.
func (f *Filter) mayReach(latE7, lonE7 int32, degrees float64) bool {
	lat, lon := float64(latE7)/1e7, float64(lonE7)/1e7
	if n := f.Near; n != nil {
		return (&Near{n.Lat, n.Lon, n.Km + 2*degrees*radian*radiusKm}).contains(lat, lon)
	}
	return f.Box.contains(f.Box.South, lon) || min(math.Abs(lon-f.Box.West), math.Abs(lon-f.Box.East)) <= degrees
}

// latitudes returns the southern and northern limits of f's area.
func (f *Filter) latitudes() (south, north float64) {
	if n := f.Near; n != nil {
		return max(-90, n.Lat-n.Km/radiusKm/radian), min(90, n.Lat+n.Km/radiusKm/radian)
	}
	return f.Box.South, f.Box.North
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

const radiusKm, radian = 6371.009, math.Pi / 180

// contains reports whether a point is in the circle. It uses the haversine formula, whose error is at most 0.6 %.
func (n *Near) contains(lat, lon float64) bool {
	if math.Abs(lat-n.Lat)*radian*radiusKm > n.Km {
		return false
	}
	sinLat, sinLon := math.Sin((lat-n.Lat)*radian/2), math.Sin((lon-n.Lon)*radian/2)
	h := sinLat*sinLat + math.Cos(lat*radian)*math.Cos(n.Lat*radian)*sinLon*sinLon
	return 2*radiusKm*math.Asin(math.Sqrt(min(1, h))) <= n.Km
}
