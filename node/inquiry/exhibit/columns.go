package exhibit

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"unicode"
)

// A field is the meaning of a column or an attribute.
type field int

const (
	fieldUnknown field = iota
	fieldID
	fieldName
	fieldNote
	fieldStatus
	fieldConfidence // also any column whose name contains a word for confidence (see namesConfidence)
	fieldLat
	fieldLon
	fieldPlace
	fieldTime
	fieldClass
	fieldWeapon
	fieldCalibre
	fieldAzimuth
	fieldError
	fieldUnit
	fieldCount
)

// angleUnit matches a unit in a normalized text.
const angleUnit = `(deg|degrees?|(?:nato)?(?:mils?)?(?:6[04]00)?(?:mils?)?)`

// fieldNames holds, for each field, a pattern for the normalized column names. The first capture group, if there is
// one, is the unit.
var fieldNames = [fieldCount]*regexp.Regexp{
	fieldID:   whole(`f?id|no|(?:site|crater)(?:id|no)?`),
	fieldName: whole(`name|label|title|назва|название|nom|nazwa`),
	fieldNote: whole(`description|descriptio|(?:note|remark|comment)s?|опис|описание|примітк[аи]|примечани[ея]|` +
		`коментар|комментарий|remarques?|commentaire|beschreibung|bemerkung|opis|uwagi`),
	fieldStatus: whole(`status|state|condition|assessment|статус|стан|состояние|état|statut|zustand|stan`),
	// Some words are cut off, because a Shapefile truncates column names to ten characters. The capture group matches
	// the names of yes-or-no columns, such as "confirmed", in which 1 means yes.
	fieldConfidence: whole(`probabilit|reliabilit|рівеньвпевненості|уровеньуверенности|` +
		`(?:is)?(confirmed|verified|certain|підтверджено|подтверждено)`),
	fieldLat:     whole(`(?:lat|latitude|y|широта|breite|szerokość)(?:deg|dd)?`),
	fieldLon:     whole(`(?:lon|long|lng|longitude|x|довгота|долгота|länge|długość)(?:deg|dd)?`),
	fieldPlace:   whole(`wkt|wktgeom|geometry|mgrs|position|coordinates|координат[иы]`),
	fieldTime:    whole(`(?:time|date|datetime|timestamp|acquired|дата|час|время|datum)(utc)?`),
	fieldClass:   whole(`class|type|category|object|equipment|клас|класс|тип|classe|klasse|typ`),
	fieldWeapon:  whole(`weapon(?:type)?|model|system|зброя|оружие|модель|arme|waffe|broń`),
	fieldCalibre: whole(`(?:calibre|caliber|kaliber|кал[іи]бр)(?:mm|мм)?`),
	fieldAzimuth: whole(`(?:back)?(?:azimuth|az|bearing)` + angleUnit),
	fieldError:   whole(`(?:back)?(?:azimuth|az|bearing)?(?:error|err|sigma|uncertainty)` + angleUnit),
	fieldUnit:    whole(`(?:azimuth|angle)?units?`),
}

func whole(pattern string) *regexp.Regexp { return regexp.MustCompile(`^(?:` + pattern + `)$`) }

// normalize keeps the letters and digits of a name, in lower case.
func normalize(name string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, strings.ReplaceAll(name, "°", "deg"))
}

type column struct {
	field field
	unit  string
	// negative is true for an otherwise unknown column whose name expresses doubt, such as "decoy".
	negative bool
	// dated is true for an otherwise unknown column whose name suggests a date, such as "ImageYear".
	dated bool
}

// columnNames caches columnOf, because every feature of a layer repeats the names.
type columnNames map[string]column

func (n columnNames) column(name string) column {
	c, ok := n[name]
	if !ok {
		c = columnOf(name)
		n[name] = c
	}
	return c
}

var (
	camelCase = regexp.MustCompile(`(\p{Ll})(\p{Lu})`)
	dateName  = regexp.MustCompile(`date|time|year|seen|observed|acq|begin|^end$|when|dtg|дата|рік|год|datum|jahr|` +
		`année|^rok|^data`)
)

func columnOf(name string) column {
	normalized := normalize(name)
	for f := fieldUnknown + 1; f < fieldCount; f++ {
		if match := fieldNames[f].FindStringSubmatch(normalized); match != nil {
			return column{field: f, unit: strings.Join(match[1:], "")}
		}
	}
	if namesConfidence(camelCase.ReplaceAllString(name, "$1 $2")) {
		return column{field: fieldConfidence}
	}
	return column{
		negative: hasReservation(normalized) && !strings.Contains(normalized, "uncertainty"),
		dated:    dateName.MatchString(normalized),
	}
}

// parseNumber accepts a decimal point or comma, and returns NaN for anything else.
func parseNumber(s string) float64 {
	v, err := strconv.ParseFloat(strings.Replace(strings.TrimSpace(s), ",", ".", 1), 64)
	if err != nil || math.IsInf(v, 0) {
		return math.NaN()
	}
	return v
}

var (
	// dashedMils matches an angle in the notation with 6,000 mils to a circle, where 15-00 is a right angle.
	dashedMils  = whole(`(\d{1,2})-(\d\d)`)
	groupedMils = regexp.MustCompile(`^([1-6])[., '\x{a0}\x{202f}](\d{3})\b`)
	angleText   = whole(`[±+]? ?([\d.,]+)(.*)`)
	knownUnit   = whole(angleUnit)

	errWhichMils = errors.New("a circle has 6000 or 6400 mils: name the column back_azimuth_mils6000 or _mils6400")
)

// fullCircle returns the number of angle units in a circle: 360, 6000 or 6400. It uses the first of the given
// normalized unit names that is unambiguous. If all names are empty, it assumes degrees.
func fullCircle(units ...string) (float64, error) {
	var undecided error
	for _, unit := range units {
		switch {
		case unit == "":
		case !knownUnit.MatchString(unit):
			return 0, fmt.Errorf("unknown unit %.20q: use deg, mils6000 or mils6400", unit)
		case strings.Contains(unit, "6000"):
			return 6000, nil
		case strings.Contains(unit, "6400") || strings.Contains(unit, "nato"):
			return 6400, nil
		case strings.HasPrefix(unit, "deg"):
			return 360, undecided
		default:
			undecided = errWhichMils
		}
	}
	return 360, undecided
}

// parseAngle returns an angle in degrees, and the unit that it was given in. A unit in the text takes precedence over
// those in `units`.
func parseAngle(text string, units ...string) (degrees float64, unit string, err error) {
	if m := dashedMils.FindStringSubmatch(text); m != nil {
		text, units = m[1]+m[2]+" mils", append(units, "6000")
	}
	ungrouped := angleText.FindStringSubmatch(groupedMils.ReplaceAllString(text, "$1$2"))
	if ungrouped == nil {
		return 0, "", fmt.Errorf("%.20q is not an angle", text)
	}
	circle, err := fullCircle(append([]string{normalize(ungrouped[2])}, units...)...)
	value, unit := parseNumber(ungrouped[1]), fmt.Sprint(circle)
	if circle == 360 { // in degrees, the point in "1.500" is a decimal point and not a thousands separator
		value, unit = parseNumber(angleText.FindStringSubmatch(text)[1]), "deg"
	}
	if err == nil && value <= circle {
		return value * 360 / circle, unit, nil
	}
	return 0, "", cmp.Or(err, fmt.Errorf("%.20q is not between 0 and %g", text, circle))
}
