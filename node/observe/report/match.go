package report

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"truceline/internal/gazetteer"
	"truceline/internal/svgmap"
	"truceline/treaty"
)

// Allegation is a violation that somebody alleges.
type Allegation struct {
	From, Until treaty.Time
	Places      []treaty.Position // several if a name is ambiguous
	Kind        string            // of KindOf; "": any
	Accused     treaty.Party      // "": anybody
}

// Result is the answer to an allegation.
type Result string

// The results.
const (
	Confirmed  Result = "confirmed"
	OtherParty Result = "attributed to the other party"
	Undecided  Result = "seen but undecided" // also what was found to be no breach
	NotFound   Result = "not found"
)

// Answer is a result and the verdict behind it.
type Answer struct {
	Result Result
	Judged         // zero if nothing was found
	Km     float64 // from the alleged place
	// InRange is a breach by the accused with such a weapon at that time, farther away but within the weapon's range.
	// Verdicts place a gun, and allegations mostly the impact, but nothing proves that this gun hit that place.
	InRange treaty.Hash
}

// The default tolerances of Match.
const (
	MatchKm   = 5
	MatchTime = 15 * time.Minute
)

var rangeKm = map[string]float64{"artillery": 30, "mortar": 8}

// Match answers an allegation from verdicts that stand, in order of time. A verdict matches if it lies within km, plus
// its own uncertainty, of a place, and within slack of the time.
func Match(a *Allegation, standing []Judged, km float64, slack time.Duration) Answer {
	order := []Result{Confirmed, OtherParty, Undecided, NotFound}
	best, inRange := Answer{Result: NotFound}, treaty.Hash{}
	i, _ := slices.BinarySearchFunc(standing, a.From.Add(-slack), func(j Judged, t treaty.Time) int {
		return cmp.Compare(j.Verdict.Time, t)
	})
	for ; i < len(standing) && standing[i].Verdict.Time <= a.Until.Add(slack); i++ {
		v := standing[i].Verdict
		x := Answer{Result: Undecided, Judged: standing[i], Km: math.Inf(1)}
		for _, p := range a.Places {
			x.Km = min(x.Km, kmBetween(p, v.Position))
		}
		sameKind := a.Kind == "" || a.Kind == KindOf(v.Class)
		switch {
		case !sameKind && KindOf(v.Class) != "other":
			continue
		case v.Outcome != treaty.Breach || !sameKind: // a blast of unknown kind confirms no particular weapon
		case a.Accused == "" || a.Accused == v.Party:
			x.Result = Confirmed
		default:
			x.Result = OtherParty
		}
		switch {
		case x.Km <= km+min(float64(v.UncertaintyM)/1000, km):
			if cmp.Or(slices.Index(order, x.Result)-slices.Index(order, best.Result), cmp.Compare(x.Km, best.Km)) < 0 {
				best = x
			}
		case x.Result == Confirmed && x.Km <= rangeKm[KindOf(v.Class)]:
			inRange = x.ID
		}
	}
	if best.Result != Confirmed {
		best.InRange = inRange
	}
	return best
}

func kmBetween(a, b treaty.Position) float64 {
	north, east := float64(a.LatE7-b.LatE7), float64(a.LonE7-b.LonE7)*math.Cos(float64(a.LatE7)/1e7*math.Pi/180)
	return math.Sqrt(north*north+east*east) / 1e7 * 111_195 / 1000
}

// CoveredHours returns in how many hours of a day the alleged fire would have been found there. It returns false for
// places and kinds of which the nations claim nothing.
func CoveredHours(accord *treaty.Accord, a *Allegation, classes []CoveredClass) (hours int, ok bool) {
	const reachMm = 15_000_000 // microphones hear no farther
	end := treaty.DayOf(a.From).Add(treaty.CoverageDay - 1)
	i := slices.IndexFunc(classes, func(c CoveredClass) bool { return KindOf(c.Class) == cmp.Or(a.Kind, "artillery") })
	if i < 0 {
		return 0, false
	}
	along, _ := accord.Along(a.Places[0], end)
	away, ok := accord.FromLine(a.Places[0], end)
	if piece := int(along / treaty.CoveragePieceMm); ok && away <= reachMm && len(classes[i].Hours) > 0 {
		return classes[i].Hours[min(piece, len(classes[i].Hours)-1)], true
	}
	return 0, false
}

// PlacesNamed returns the settlements of a name, the nearest to the line first. If some lie within 30 km of the line,
// it returns only those.
func PlacesNamed(a *treaty.Accord, places *gazetteer.List, name string, at treaty.Time) (found []treaty.Position, err error) {
	away := map[treaty.Position]int64{}
	for _, t := range places.Named(name) {
		p := svgmap.Degrees(t.Lat, t.Lon)
		if mm, _ := a.FromLine(p, max(at, a.Founded)); kmBetween(p, a.Lines[0].Vertices[0]) < 3000 {
			found, away[p] = append(found, p), mm
		}
	}
	if len(found) == 0 {
		return nil, fmt.Errorf("no settlement is named %q: use its Ukrainian or Latin name, or latitude and longitude", name)
	}
	slices.SortFunc(found, func(x, y treaty.Position) int { return cmp.Compare(away[x], away[y]) })
	return slices.DeleteFunc(found, func(p treaty.Position) bool { return away[p] > max(30_000_000, away[found[0]]) }), nil
}
