package report

import (
	"fmt"
	"slices"
	"strings"

	"truceline/internal/messages"
	"truceline/internal/wgs84"
	"truceline/publish/gazetteer"
	"truceline/publish/maps/svgmap"
	"truceline/treaty"
)

// PlaceName says where a position is, such as "3 km south-west of Novopokrovka". Far from any town it returns the
// coordinates. If `places` is nil, it uses the built-in names.
func PlaceName(w *messages.Catalogue, places *gazetteer.List, at treaty.Position) string {
	return placeName(w, places.Near(at.Degrees()), at)
}

// where is like PlaceName, but has the preposition that a sentence needs. Its frames leave the town's name undeclined.
func where(w *messages.Catalogue, places *gazetteer.List, at treaty.Position) string {
	if p := places.Near(at.Degrees()); p != nil {
		return besideTown(w, "place.at.", p)
	}
	return w.Text("place.at.position", messages.Args{"place": Place(at)})
}

// PlaceNames returns PlaceName in all languages, and the nearest town.
func PlaceNames(places *gazetteer.List, at treaty.Position) (names map[string]string, town *gazetteer.Town) {
	p := places.Near(at.Degrees())
	names = map[string]string{}
	for _, l := range messages.Languages() {
		w, _ := messages.In(l.Code)
		names[l.Code] = placeName(w, p, at)
	}
	if p != nil {
		town = p.Town
	}
	return names, town
}

func placeName(w *messages.Catalogue, p *gazetteer.Place, at treaty.Position) string {
	if p == nil {
		return Place(at)
	}
	return besideTown(w, "place.", p)
}

// besideTown words a place with the messages whose keys have the given prefix.
func besideTown(w *messages.Catalogue, prefix string, p *gazetteer.Place) string {
	args := messages.Args{"km": p.Km, "direction": w.Text("compass." + p.Direction), "town": p.Town.NameIn(w.Code)}
	if p.Km == 0 {
		return w.Text(prefix+"near", args)
	}
	return w.Text(prefix+"from", args)
}

// briefPlaceName is like PlaceName, but omits the distance and direction within the surroundings of a town.
func briefPlaceName(w *messages.Catalogue, places *gazetteer.List, at treaty.Position) string {
	const surroundingsKm = 5
	p := places.Near(at.Degrees())
	if p != nil && p.Km <= surroundingsKm {
		return w.Text("place.near", messages.Args{"town": p.Town.NameIn(w.Code)})
	}
	return placeName(w, p, at)
}

// FullPlaceName is PlaceName with the raion (district) and the code of the settlement, since half of all settlements
// share their name with another.
func FullPlaceName(w *messages.Catalogue, places *gazetteer.List, at treaty.Position) string {
	p := places.Near(at.Degrees())
	name := placeName(w, p, at)
	if p == nil || p.Town.Raion == "" {
		return name
	}
	return w.Text("place.raion", messages.Args{"place": name, "raion": p.Town.RaionIn(w.Code), "code": p.Town.Code})
}

// NamesakeName names the settlement at a position, with its raion and the nearest town. Two settlements of one name
// can lie in one raion.
func NamesakeName(w *messages.Catalogue, places *gazetteer.List, at treaty.Position) string {
	const townPeople, reachDegrees = 5000, 0.6
	lat, lon := at.Degrees()
	own := places.Near(lat, lon)
	if own == nil {
		return Place(at)
	}
	name := own.Town.NameIn(w.Code)
	if t := own.Town; t.Raion != "" {
		name = w.Text("place.raion", messages.Args{"place": name, "raion": t.RaionIn(w.Code), "code": t.Code})
	}
	towns := places.Within(lat-reachDegrees, lon-reachDegrees, lat+reachDegrees, lon+reachDegrees)
	towns = slices.DeleteFunc(slices.Clone(towns), func(t *gazetteer.Town) bool {
		return t.People < townPeople || t == own.Town
	})
	if len(towns) == 0 {
		return name
	}
	km := func(t *gazetteer.Town) int { return int(wgs84.Apart(at, svgmap.Degrees(t.Lat, t.Lon))/1000 + 0.5) }
	nearest := slices.MinFunc(towns, func(a, b *gazetteer.Town) int { return km(a) - km(b) })
	return w.Text("place.namesake", messages.Args{"place": name, "km": km(nearest), "town": nearest.NameIn(w.Code)})
}

// OnLine returns `place`, the name of a verdict's place, followed by the verdict's stretch and its distance from the
// line.
func OnLine(w *messages.Catalogue, a *treaty.Accord, v *treaty.Verdict, place string) string {
	mm, ok := a.FromLine(v.Position, v.Time)
	if !ok {
		return place
	}
	args := messages.Args{"place": place, "km": Kilometres(w, float64(mm)/1e6)}
	if s := a.StretchOf(v.Position, v.Time); s >= 0 {
		args["stretch"] = a.StretchName(w.Code, a.Stretches[s].ID)
		return w.Text("place.stretch", args)
	}
	return w.Text("place.line", args)
}

// AsOrigin marks the name of a verdict's place as the weapon's, if its clause protects a site. Readers would otherwise
// take the place for the site.
func AsOrigin(w *messages.Catalogue, a *treaty.Accord, v *treaty.Verdict, place string) string {
	if v.Basis != treaty.BasisMeasured || a.SitesOf(v.Clause).IsEmpty() {
		return place
	}
	return strings.TrimSuffix(w.Text("story.fire", messages.Args{"place": place}), ".")
}

// Kilometres formats a distance to a tenth of a kilometre, without the unit.
func Kilometres(w *messages.Catalogue, km float64) string { return decimal(w, fmt.Sprintf("%.1f", km)) }

// decimal writes a number with the decimal comma of the languages that have one.
func decimal(w *messages.Catalogue, n string) string {
	if w.Text("csv.separator") == ";" {
		return strings.Replace(n, ".", ",", 1)
	}
	return n
}

// percent formats a likelihood, truncated to tenths of a percent as in the summary that the nations sign.
func percent(w *messages.Catalogue, p treaty.PPM) string {
	return decimal(w, fmt.Sprintf("%d.%d", p/10_000, p/1_000%10)) + "\u00a0%"
}

// Place formats a position alike in all languages, so that readers can paste it into a map. It truncates the
// coordinates instead of rounding them, as the verdict's signed summary does.
func Place(p treaty.Position) string {
	half := func(e7 int64, plus, minus string) string {
		if e7 < 0 {
			e7, plus = -e7, minus
		}
		return fmt.Sprintf("%d.%05d %s", e7/1e7, e7/100%1e5, plus)
	}
	return half(p.LatE7, "N", "S") + " " + half(p.LonE7, "E", "W")
}
