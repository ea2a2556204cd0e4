package allegation

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"truceline/internal/gazetteer"
	"truceline/internal/localtime"
	"truceline/internal/words"
	"truceline/node/observe/report"
	"truceline/sensorio/observer"
	"truceline/treaty"
)

// Reader turns the rows of a table into allegations.
type Reader struct {
	*Table
	Accord *treaty.Accord
	Places *gazetteer.List // nil: the built-in names
	Zone   localtime.Zone  // of times that state no offset

	named map[string][]treaty.Position
}

// ErrNoZone is the error of a time without an offset, if the reader has no zone.
var ErrNoZone = errors.New("the times state no time zone")

// Allegation reads a row.
func (r *Reader) Allegation(row []string) (a *report.Allegation, err error) {
	a = new(report.Allegation)
	if a.From, a.Until, err = r.span(r.cell(row, "date") + " " + r.cell(row, "time")); err != nil {
		return nil, err
	}
	if a.Places, err = r.places(row, a.From); err != nil {
		return nil, err
	}
	if a.Kind, err = kindOf(r.cell(row, "kind")); err != nil {
		return nil, err
	}
	a.Accused, err = r.party(r.cell(row, "party"))
	return a, err
}

var (
	dayAndRest = regexp.MustCompile(`^(\d{1,4})([-./])(\d{1,2})[-./](\d{1,4})(?:[T, ]+(.*))?$`)
	hours      = regexp.MustCompile(`^(\d{1,2})[:.h](\d\d)(?::(\d\d)(?:\.\d+)?)?\s*([AP]M)?` +
		`(?:\s*(?:–|—|- |-)\s*(\d{1,2})[:.h](\d\d))?\s*(UTC|GMT|Z)?\s*([-+]\d{1,2}(?::?\d\d)?)?$`)
)

func number(s string) int {
	n, _ := strconv.Atoi(s) // digits, or empty
	return n
}

// span reads a day, alone or with a time or a range of times.
func (r *Reader) span(text string) (from, until treaty.Time, err error) {
	text = strings.ToUpper(strings.TrimSpace(text))
	wrong := fmt.Errorf("%q is not a time: use 2026-12-20 14:30, or a range such as 2026-12-20 14:30-15:00", text)
	d := dayAndRest.FindStringSubmatch(text)
	if d == nil {
		return 0, 0, wrong
	}
	year, month, day := number(d[1]), number(d[3]), number(d[4])
	if len(d[1]) < 4 {
		if year, day = day, year; d[2] == "/" && month > 12 {
			month, day = day, month
		} else if d[2] == "/" && day <= 12 && day != month {
			return 0, 0, fmt.Errorf("%q can have the day or the month first: use 2026-12-20", text)
		}
	}
	if year < 100 {
		year += 2000
	}
	begin := time.Date(year, time.Month(month), day, 0, 0, 0, 0, time.UTC)
	if begin.Day() != day || int(begin.Month()) != month || year < 1971 || year > 2200 {
		return 0, 0, wrong
	}
	end, zone := begin.Add(24*time.Hour-time.Second), r.zone()
	if d[5] != "" {
		h := hours.FindStringSubmatch(strings.ReplaceAll(d[5], "H", "h"))
		if h == nil || number(h[1]) > 24 || number(h[2]) > 59 || number(h[5]) > 24 || number(h[6]) > 59 {
			return 0, 0, wrong
		}
		if begin, end, zone, err = clockOn(begin, h, zone); err != nil {
			return 0, 0, err
		}
	}
	if !zone.Known() {
		return 0, 0, ErrNoZone
	}
	ahead, err := zone.Offset(begin)
	return treaty.TimeOf(begin.Add(-ahead)), treaty.TimeOf(end.Add(-ahead)), err
}

// clockOn applies a match of hours to a day. "14:30-15:00" is a range; a negative offset must follow UTC or seconds.
func clockOn(day time.Time, h []string, zone localtime.Zone) (begin, end time.Time, _ localtime.Zone, err error) {
	hour := number(h[1])
	if h[4] != "" {
		hour = hour%12 + map[string]int{"PM": 12}[h[4]]
	}
	clock := func(hour int, minute string) time.Time {
		return day.Add(time.Duration(hour)*time.Hour + time.Duration(number(minute))*time.Minute)
	}
	begin = clock(hour, h[2]).Add(time.Duration(number(h[3])) * time.Second)
	end, offset := begin, h[8]
	switch {
	case h[5] != "" && h[3] != "":
		offset = "-" + h[5] + ":" + h[6]
	case h[5] != "":
		if end = clock(number(h[5]), h[6]); end.Before(begin) {
			end = end.Add(24 * time.Hour)
		}
	}
	if offset != "" || h[7] != "" {
		var ahead time.Duration
		ahead, err = localtime.Offset(cmp.Or(offset, "Z"))
		zone = localtime.Fixed(ahead)
	}
	return begin, end, zone, err
}

// zone returns the reader's zone, or UTC if the heading of the time says so.
func (r *Reader) zone() localtime.Zone {
	heading := strings.ToUpper(r.cell(r.Header, "time") + r.cell(r.Header, "date"))
	if !r.Zone.Known() && strings.Contains(heading, "UTC") && !strings.ContainsAny(heading, "0123456789") {
		return localtime.Fixed(0)
	}
	return r.Zone
}

func (r *Reader) places(row []string, at treaty.Time) ([]treaty.Position, error) {
	if lat, lon := r.cell(row, "lat"), r.cell(row, "lon"); lat != "" || lon != "" {
		p, err := observer.ParsePlace(strings.ReplaceAll(lat, ",", ".") + "," + strings.ReplaceAll(lon, ",", "."))
		return []treaty.Position{p}, err
	}
	name := r.cell(row, "place")
	if strings.ContainsAny(name, "0123456789") {
		p, err := observer.ParsePlace(name)
		return []treaty.Position{p}, err
	}
	if found := r.named[name]; found != nil {
		return found, nil
	}
	found, err := report.PlacesNamed(r.Accord, r.Places, settlement.ReplaceAllString(name, ""), at)
	if r.named == nil {
		r.named = map[string][]treaty.Position{}
	}
	r.named[name] = found
	return found, err
}

// settlement matches the words that lists put around a settlement's name.
var settlement = regexp.MustCompile(`(?i)^(?:near |(?:н\. ?п|с|м|г|п|пос|смт|пгт)\. ?|смт |пгт )|\s*[,(].*$`)

// stems are the beginnings of words for each kind of weapon. The first kind with a match counts.
var stems = [][2]string{
	{"drone", "dron fpv uav uas shahed loiter бпла дрон безпілот беспилот шахед drohne bezzałog"},
	{"mortar", "mortar міномет миномет миномёт mortier mörser moździerz"},
	{"artillery", "artil artyl howitzer shelling mlrs grad rocket tank арт гаубиц рсзв рсзо танк obusier haubit czołg"},
	{"missile", "missile bomb glide air ракет каб бомб аві ави rakete rakiet"},
	{"small_arms", "small rifle machine sniper стрілец стрелк кулемет пулемет пулемёт légère handwaffe strzeleck"},
	{"", "other any unknown інше невідом прочее неизвест autre sonstige inne"},
}

func kindOf(text string) (string, error) {
	said := wordsOf(text)
	for _, s := range stems {
		for stem := range strings.FieldsSeq(s[1]) {
			if slices.ContainsFunc(said, func(w string) bool { return strings.HasPrefix(w, stem) }) {
				return s[0], nil
			}
		}
	}
	if len(said) == 0 {
		return "", nil
	}
	return "", fmt.Errorf("%q is not a known kind: use drone, missile, artillery, mortar or small arms, or leave it empty", text)
}

func (r *Reader) party(text string) (treaty.Party, error) {
	for _, p := range r.Accord.Parties {
		names := []string{string(p.Code), p.Name, fmt.Sprintf("%s (%s)", p.Name, p.Code)}
		for _, l := range words.Languages() {
			names = append(names, r.Accord.PartyName(l.Code, p.Code))
		}
		if slices.ContainsFunc(names, func(name string) bool { return strings.EqualFold(name, text) }) {
			return p.Code, nil
		}
	}
	if text == "" {
		return "", nil
	}
	a, b := r.Accord.Parties[0], r.Accord.Parties[1]
	return "", fmt.Errorf("%q is not a party of the accord: use %s (%s) or %s (%s)", text, a.Code, a.Name, b.Code, b.Name)
}
