package sensorthings

import (
	"fmt"
	"slices"
	"strings"
)

// unit is the unitOfMeasurement that a series of measurements declares (standard OGC 18-088, table 9). Its fields are
// free text.
type unit struct {
	Symbol     any `json:"symbol"`
	Definition any `json:"definition"`
	Name       any `json:"name"`
}

// units lists the accepted spellings of each quantity's unit, in the form that normalizeUnit returns. They come from
// common usage and from two standard vocabularies of units, UCUM and QUDT.
var units = map[Quantity][]string{
	"temp_c": {"degc", "c", "cel", "celsius", "degreecelsius", "degreescelsius", "degreecentigrade", "centigrade", "℃"},
	"temp_k": {"k", "kelvin", "degreekelvin"},
	"wind_m_s": {
		"m/s", "ms-1", "m.s-1", "m·s-1", "ms^-1", "mps", "m/sec", "m-per-sec", "meterpersecond", "metrepersecond",
		"meterspersecond",
		"metrespersecond",
	},
	"wind_km_h": {
		"km/h", "kmh", "kmh-1", "km.h-1", "kph", "kmph", "km/hr", "kilom-per-hr", "kilometerperhour",
		"kilometreperhour", "kilometersperhour",
		"kilometresperhour",
	},
	"wind_kn":    {"kn", "kni", "kt", "kts", "knot", "knots"},
	windFrom:     degrees,
	"level_db":   {"db", "dba", "db(a)", "dbc", "db(c)", "dbz", "db(z)", "dbspl", "decibel", "decibels", "db(spl)"},
	"confidence": {"1", "one", "unitless", "unity", "none", "dimensionless", "-", "unit"},

	"back_azimuth_deg": degrees, "azimuth_deg": degrees,
}

var degrees = []string{"deg", "degree", "degrees", "arcdegree", "degreeangle", "degreesangle", "degt", "degn"}

// unsupportedUnits lists well-known units that no supported quantity uses.
var unsupportedUnits = []string{
	"degf", "f", "fahrenheit", "degreefahrenheit", "degreesfahrenheit", "mph", "mi/h", "mii/h", "mileperhour",
	"milesperhour", "ft/s", "rad",
	"radian", "radians", "mil", "mils", "gon", "%", "percent", "pa", "pascal",
}

// normalizeUnit reduces the spelling of a unit to lower case, without a URL, prefix, spaces or brackets.
func normalizeUnit(text string) string {
	text = strings.ToLower(text)
	if strings.HasPrefix(text, "http") {
		text = text[strings.LastIndexAny(text, "/#:")+1:]
	}
	text = strings.TrimPrefix(strings.TrimPrefix(text, "ucum:"), "unit:")
	return strings.NewReplacer("°", "deg", "º", "deg", " ", "", "_", "", "[", "", "]", "").Replace(text)
}

// check returns an error if u, the unit that the service declares, contradicts the configured quantity q. `known` lists
// additional accepted spellings. If the service declares no unit, the check passes.
func (u unit) check(q Quantity, known []string) error {
	if units[q] == nil {
		return nil
	}
	stated := ""
	for _, v := range []any{u.Symbol, u.Definition, u.Name} {
		text, _ := v.(string)
		if text = strings.TrimSpace(text); text == "" {
			continue
		}
		if slices.Contains(units[q], normalizeUnit(text)) || slices.Contains(known, text) {
			return nil
		}
		if stated == "" {
			stated = text
		}
	}
	if stated == "" {
		return nil
	}
	of := func(q Quantity) string { of, _, _ := strings.Cut(string(q), "_"); return of } // such as "wind" or "temp"
	for other, words := range units {
		if other != windFrom && slices.Contains(words, normalizeUnit(stated)) && of(other) == of(q) {
			return fmt.Errorf("result: the Datastream says that it is in %q, and the configuration %s: write %s there",
				stated, q, other)
		}
	}
	err := fmt.Errorf("result: the Datastream says that it is in %.40q, and the configuration %s: "+
		"have the service convert it", stated, q)
	if slices.Contains(unsupportedUnits, normalizeUnit(stated)) {
		return err
	}
	return fmt.Errorf("%w, or if they are the same write units: [%.40q] there", err, stated)
}
