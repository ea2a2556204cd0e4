package briefing

import (
	"cmp"
	"fmt"
	"math"

	"truceline/publish/gazetteer"
	"truceline/treaty"
)

// builtInTowns is nil, which selects the gazetteer's built-in list.
var builtInTowns *gazetteer.List

// localName returns the Ukrainian name on Ukrainian and Russian pages, and the Latin name otherwise. It ignores the
// gazetteer's other names.
func (p *page) localName(latin string, local gazetteer.Names) string {
	if p.Language == "uk" || p.Language == "ru" {
		return cmp.Or(local["uk"], latin)
	}
	return latin
}

// radiusKm estimates a town's radius, at 8,000 people per square kilometre.
func radiusKm(t *gazetteer.Town) float64 { return math.Sqrt(float64(t.People) / 8000 / math.Pi) }

// nearestTown returns the town whose edge is nearest, or nil. It also returns the position's offset from that town.
func nearestTown(at treaty.Position) (town *gazetteer.Town, eastKm, northKm float64) {
	const kmPerDegree = 111.2
	lat, lon := at.Degrees()
	cosLat := max(math.Cos(lat*math.Pi/180), 0.01)
	for _, leastKm := range []float64{30, 100} {
		span := leastKm / kmPerDegree
		for _, t := range builtInTowns.Within(lat-span, lon-span/cosLat, lat+span, lon+span/cosLat) {
			east, north := (lon-t.Lon)*cosLat*kmPerDegree, (lat-t.Lat)*kmPerDegree
			if km := math.Hypot(east, north) - radiusKm(t); km < leastKm {
				leastKm, town, eastKm, northKm = km, t, east, north
			}
		}
		if town != nil {
			break
		}
	}
	return town, eastKm, northKm
}

// shortPlace names a position by the nearest town.
func (p *page) shortPlace(at treaty.Position) string {
	t, east, north := nearestTown(at)
	if t == nil {
		return coordinates(at)
	}
	town := p.localName(t.Name, t.Local)
	name := p.Text("place.near", "town", town)
	if km := math.Hypot(east, north); km >= max(1.5, radiusKm(t)) {
		name = p.Text("place.from", "km", int(math.Round(km)), "direction", p.compass(east, north), "town", town)
	}
	return name
}

// place is like shortPlace, but adds the town's raion (district).
func (p *page) place(at treaty.Position) string {
	name := p.shortPlace(at)
	t, _, _ := nearestTown(at)
	if t == nil || t.Raion == "" {
		return name
	}
	return p.Text("place.raion", "place", name, "raion", p.localName(t.Raion, t.LocalRaion), "code", t.Code)
}

func (p *page) compass(east, north float64) string {
	octant := int(math.Round(math.Atan2(east, north)*4/math.Pi)) + 8
	return p.Text("compass." + [...]string{"N", "NE", "E", "SE", "S", "SW", "W", "NW"}[octant%8])
}

func coordinates(at treaty.Position) string {
	format := func(e7 int64, hemisphere, opposite string) string {
		if e7 < 0 {
			e7, hemisphere = -e7, opposite
		}
		return fmt.Sprintf("%d.%05d %s", e7/1e7, e7/100%1e5, hemisphere)
	}
	return format(at.LatE7, "N", "S") + " " + format(at.LonE7, "E", "W")
}
