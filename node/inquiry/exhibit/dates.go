package exhibit

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"truceline/internal/datetext"
	"truceline/treaty"
)

// A period encloses everything that some dates may mean. Its clock readings are stored as if they were UTC.
type period struct{ from, until treaty.Time }

func (p *period) add(other period) {
	if other.from != 0 {
		p.from, p.until = min(cmp.Or(p.from, other.from), other.from), max(p.until, other.until)
	}
}

const (
	monthNames   = "jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec"
	monthPattern = `(` + monthNames + `)[a-z]*\.?`
	yearPattern  = `((?:19|20)\d\d)`
	shortYear    = `((?:19|20)?\d\d)`
)

// dateForms lists the ways to write a date, the most precise first. Both readings of an ambiguous form count.
var dateForms = []datetext.Form{
	dateForm(yearPattern+`[-/.:_](\d\d?)[-/.:_](\d\d?)`, "ymd"),
	dateForm(`(20\d\d)([01]\d)([0-3]\d)`, "ymd"),
	dateForm(`(\d\d?)\. ?(\d\d?)\. ?`+shortYear, "dmy"),
	dateForm(`(\d\d?)[-/](\d\d?)[-/]`+shortYear, "dmy mdy"),
	dateForm(monthPattern+` (\d\d?)(?:st|nd|rd|th)?,? `+yearPattern, "mdy"),
	dateForm(`(\d\d?)(?:st|nd|rd|th|\.|\d{4}z)?[- ]?`+monthPattern+`[-, ]*`+shortYear, "dmy"),
	dateForm(monthPattern+`[-, ]+`+yearPattern, "my"),
}

func monthNamed(name string) int { return 1 + slices.Index(strings.Split(monthNames, "|"), name) }

func dateForm(pattern, orders string) datetext.Form {
	return datetext.NewForm(`(?:^|[^\d.])`+pattern+`(?:$|[^\d:]|:\D)`, orders)
}

var (
	// bareYear begins at 2001, because earlier numbers are mostly designations, as in "PzH 2000".
	bareYear = datetext.NewForm(`(?:^|\D)(200[1-9]|20[1-9]\d)(?:$|\D)`, "y")
	// measure matches the numbers that only look like a year: distances, angles, times of day and coordinates.
	measure = regexp.MustCompile(`\d{4} ?(?:m|м|met(?:re|er)s|ft|mils?|h|hrs|hours|z|utc)(?:$|\PL)|` +
		`(?:[2-9]\d|1[3-9])[.,]\d{4}`)
	clockOnly = whole(`(?i)\d\d?:\d\d(?::\d\d)? ?(?:z|utc|[ap]m)?`)
	// epochMillis matches a date as ArcGIS writes it in GeoJSON.
	epochMillis = whole(`[1-3]\d{12}`)
)

// datesIn returns the period of all dates in a text, or zero. A number such as 2023 counts only if `years` is set.
func datesIn(text string, years bool) (p period) {
	if years && epochMillis.MatchString(text) {
		t := treaty.TimeOf(time.UnixMilli(int64(parseNumber(text))))
		return period{t, t}
	}
	if text = dateCandidates(strings.ToLower(text)); text == "" {
		return p
	}
	take := func(form datetext.Form) {
		for before := ""; before != text; { // a match consumes the separator that the next date needs
			before = text
			text = form.Pattern.ReplaceAllStringFunc(text, func(match string) string {
				for _, date := range form.Read(match, monthNamed) {
					if date.From.Year() > 1971 { // as in parseTimestamp
						p.add(period{treaty.TimeOf(date.From), treaty.TimeOf(date.Until)})
						match = " "
					}
				}
				return match
			})
		}
	}
	for _, form := range dateForms {
		take(form)
	}
	if years {
		text = measure.ReplaceAllString(text, " ")
		take(bareYear)
	}
	return p
}

// dateCandidates keeps the words of a text that may belong to a date, because the patterns are too slow for megabytes
// of prose.
func dateCandidates(text string) string {
	const reach = 2 // a date has up to three words
	var kept strings.Builder
	words, next := strings.Fields(text), 0
	for i, word := range words {
		digits := len(word) - len(strings.Map(dropDigit, word))
		afterMonth := i > 0 && (strings.HasSuffix(words[i-1], ".") ||
			len(words[i-1]) >= 3 && strings.Contains(monthNames, words[i-1][:3]))
		if digits >= 3 && len(word) > 3 || digits == 2 && afterMonth {
			if next < i-reach {
				kept.WriteString("; ")
			}
			for next = max(next, i-reach); next < min(len(words), i+2); next++ { // the next word may be a unit
				kept.WriteString(words[next] + " ")
			}
		}
	}
	return kept.String()
}

func dropDigit(r rune) rune {
	if r >= '0' && r <= '9' {
		return -1
	}
	return r
}

// inUTC widens a period that may be either in UTC or in the civil time of a place.
func (p period) inUTC(at treaty.Position) (from, until treaty.Time) {
	if p.from == 0 {
		return 0, 0
	}
	const civilBehind, civilAhead = time.Hour, 3 * time.Hour // of solar time
	solar := time.Duration(at.LonE7/15e7) * time.Hour
	return p.from.Add(-max(0, solar+civilAhead)), p.until.Add(max(0, civilBehind-solar))
}

// readDates sets an object's time, and the period of all other dates that the file gives for it.
func (d *Description) readDates(f *feature, o *Object) {
	dates := d.readTime(f, o)
	dates.add(datesIn(f.values[fieldName]+"; "+f.values[fieldNote]+"; "+f.values[fieldWeapon], true))
	for _, a := range f.asides {
		isDate := f.names.column(a.Name).dated
		if !isDate && parseNumber(a.Value) >= 0 { // a serial number or a measurement
			continue
		}
		if p := datesIn(a.Value, isDate || strings.Contains(a.Value, " ")); p.from != 0 {
			dates.add(p)
			f.dates = append(f.dates, a.Name+": "+a.Value)
		}
	}
	for _, name := range f.groups {
		if p := datesIn(name, true); p.from != 0 && f.values[fieldTime] == "" {
			dates.add(p)
			f.dates = append(f.dates, "in "+name)
		}
	}
	o.From, o.Until = dates.inUTC(o.Position)
}

// readTime reads the column of times. It sets o.Time for an exact time, and returns the period of any other.
func (d *Description) readTime(f *feature, o *Object) period {
	text := f.values[fieldTime]
	if text == "" {
		return period{}
	}
	p := datesIn(text, true)
	if days := parseNumber(text); days > 40_000 && days < 70_000 { // a spreadsheet's serial date
		day := time.Date(1899, 12, 30+int(days), 0, 0, 0, 0, time.UTC).Format(time.DateOnly)
		p, text = datesIn(day, true), day
	}
	switch t, err := parseTimestamp(text); {
	case err == nil:
		t.zoned = t.zoned || f.units[fieldTime] == "utc"
		if d.addTime(t); t.zoned && !t.dayOnly {
			o.Time = t.clock
			return period{}
		}
	case p.from != 0:
		d.addTime(timestamp{clock: p.from})
		d.addTime(timestamp{clock: p.until})
		d.TimeUncertain = "the file gives a date or a period, not a time such as 2026-03-01T14:30+02:00"
	default:
		if d.problemf("%s: %v", f.where, err); !clockOnly.MatchString(text) {
			f.doubts = append(f.doubts, "date not understood: "+text)
		}
		return p
	}
	f.dates = append(f.dates, "dated "+text)
	return p
}
