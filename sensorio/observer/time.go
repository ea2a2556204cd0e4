package observer

import (
	"errors"
	"fmt"
	"math"
	"regexp"
	"strings"
	"time"

	"truceline/internal/localtime"
	"truceline/treaty"
)

// day parses a date. It accepts only layouts in which the day cannot be mistaken for the month.
func day(s string) (time.Time, error) {
	for _, form := range []string{
		"2006-01-02", "02.01.2006", "2.1.2006", "2006/01/02", "2 January 2006", "2 Jan 2006", "2-Jan-2006",
		"January 2, 2006", "Jan 2, 2006",
	} {
		t, err := time.Parse(form, s)
		if err == nil && (t.Year() < 1971 || t.Year() > 2100) { // far years would overflow treaty.Time
			return t, fmt.Errorf("%q: the year is not 1971 to 2100", s)
		}
		if err == nil {
			return t, nil
		}
	}
	return time.Time{}, fmt.Errorf("%q is not a date, or its day may be its month: write it as 2018-09-07 or 07.09.2018",
		s)
}

// clock parses a time of day. `width` is the resolution of the text: a minute or a second.
func clock(s string) (at, width time.Duration, err error) {
	if len(s) == 3 && strings.Trim(s, "0123456789") == "" {
		s = "0" + s // spreadsheets drop the leading zero of 0925
	}
	for _, f := range []struct {
		form  string
		width time.Duration
	}{
		{"15:04", time.Minute},
		{"15:04:05", time.Second},
		{"1504", time.Minute},
		{"3:04 PM", time.Minute},
		{"3:04:05 PM", time.Second},
	} {
		if t, err := time.Parse(f.form, strings.ToUpper(s)); err == nil {
			return t.Sub(t.Truncate(24 * time.Hour)), f.width, nil
		}
	}
	if strings.HasPrefix(s, "24") {
		return 0, 0, fmt.Errorf("%q is not a time: "+
			"after midnight, use the next day's date and a time such as 00:30", s)
	}
	return 0, 0, fmt.Errorf("%q is not a time: write it as 10:25, 10:25:30 or 10:25-11:00", s)
}

var (
	narrow = strings.NewReplacer(" - ", "-", " – ", "-")
	dashes = strings.NewReplacer("\u00a0", " ", " to ", "–", "—", "–", "−", "-")
)

// splitDateTime splits a cell that holds both a date and a time. iso reports whether they are joined by "T" as in ISO
// 8601, in which case the time cannot be an interval.
func splitDateTime(s string) (date, hours string, iso bool) {
	s = strings.TrimSpace(narrow.Replace(s))
	end := strings.IndexByte(s, ':')
	if end < 0 {
		end = len(s)
	}
	at := strings.LastIndexAny(s[:end], " T")
	return strings.TrimRight(s[:max(at, 0)], " ,"), s[at+1:], at > 0 && s[at] == 'T'
}

// midnight matches the dummy time that programs append to a plain date.
var midnight = regexp.MustCompile(`^00:00(:00(\.0+)?)?(Z|[+-]\d\d(:?\d\d)?)?$`)

// moment returns the date and the time of day of a row. It allows for programs that add a date to a time cell, or the
// time 00:00 to a date cell. It returns an error if the row has two different dates or times.
func (r row) moment() (date, hours string, iso bool, err error) {
	for _, column := range []string{"date", "time", "datetime"} {
		d, h, t := splitDateTime(r[column])
		switch {
		case isDay(r[column]), column == "date" && !isDay(d):
			d, h, t = r[column], "", false
		case column == "time" && !isDay(d):
			d, h, t = "", r[column], false
		case column == "date" && midnight.MatchString(h):
			h = ""
		}
		if d != "" && date != "" && !sameDay(d, date) {
			return date, hours, iso, fmt.Errorf("the row has two days, %s and in the %s %s: take one of them out",
				date, column, d)
		}
		if h != "" && hours != "" && !sameHours(h, hours) {
			return date, hours, iso, fmt.Errorf("the row has two times, %s and in the %s %s: take one of them out",
				hours, column, h)
		}
		if date == "" {
			date = d
		}
		if hours == "" {
			hours, iso = h, t
		}
	}
	return date, hours, iso, nil
}

func isDay(s string) bool {
	_, err := day(s)
	return err == nil
}

func sameDay(a, b string) bool {
	one, err1 := day(a)
	other, err2 := day(b)
	return err1 == nil && err2 == nil && one.Equal(other)
}

func sameHours(a, b string) bool {
	one, _, err1 := clock(a)
	other, _, err2 := clock(b)
	return a == b || err1 == nil && err2 == nil && one == other
}

// A span is a parsed time of day, or an interval of times. `offset` is its UTC offset, or "" if the text states none.
type span struct {
	begin, width time.Duration
	end          time.Duration // the end of an interval, as written
	interval     bool
	offset       string
	local        string // the original text without the offset
}

// hoursOf parses a time of day or an interval. `off` is the UTC offset that applies if the text has none, or "" if that
// offset is unknown.
func hoursOf(hours, off string, iso bool) (s span, err error) {
	hours = dashes.Replace(hours)
	for _, end := range []string{"Z", "UTC"} {
		if rest, ok := strings.CutSuffix(hours, end); ok {
			hours, s.offset = strings.TrimSpace(rest), "Z"
		}
	}
	if at := strings.LastIndex(hours, "+"); at > 0 {
		hours, s.offset = strings.TrimSpace(hours[:at]), hours[at:]
	}
	// A hyphen usually separates the two ends of an interval. In an ISO 8601 time, or after a complete interval, it can
	// only begin a negative UTC offset.
	if at := strings.LastIndex(hours, "-"); at > 0 && (iso || strings.ContainsAny(hours[:at], "-–")) {
		hours, s.offset = strings.TrimSpace(hours[:at]), hours[at:]
	}
	s.local = strings.TrimSpace(strings.ReplaceAll(hours, "–", "-"))
	first, second, interval := strings.Cut(strings.Replace(hours, "–", "-", 1), "-")
	first, second = strings.TrimSpace(first), strings.TrimSpace(second)
	if s.begin, s.width, err = clock(first); err != nil || !interval {
		return s, err
	}
	end, last, err := clock(second)
	if err != nil {
		return s, err
	}
	if strings.Contains(hours, "-") {
		west, err := isOffset(s.begin, end, "-"+second, off)
		if err != nil {
			return s, fmt.Errorf("%q %w", hours, err)
		}
		if west {
			s.offset, s.local = "-"+second, first
			return s, nil
		}
	}
	if end < s.begin {
		end += 24 * time.Hour // the interval spans midnight
	}
	s.interval, s.end, s.width = true, end, end-s.begin+last
	return s, nil
}

// isOffset distinguishes a time with a negative UTC offset, such as 10:25-05:00, from an interval, such as 10:25-11:00.
// It assumes that no interval exceeds 12 hours, and that observers east of Greenwich write no negative offsets. It
// returns an error if both readings remain possible.
func isOffset(begin, end time.Duration, second, off string) (bool, error) {
	west, err := localtime.Offset(second)
	if err != nil || west < -12*time.Hour || west%(30*time.Minute) != 0 || west == 0 {
		return false, nil
	}
	over := end <= begin
	if over && begin-end < 12*time.Hour {
		return true, nil
	}
	here, err := localtime.Offset(off)
	switch {
	// Read the text as an interval if the observer is east of Greenwich, or if no UTC offset is known. In the second
	// case, eventTime later refuses the time for lack of an offset.
	case off == "" || err != nil || here > 0:
		return false, nil
	case here == 0 && !over, here < 0 && (west-here).Abs() > 2*time.Hour:
		return false, nil
	}
	return false, errors.New("may be an interval, or one time with its offset from UTC: write 22:00 to 03:00, or put -03:00 into a column offset")
}

// zoneOf returns the time zone of a row's time. It uses the UTC offset written with the time, or the row's cell in the
// column "offset", or else the configuration. It returns an error if the time and the column both state an offset, and
// the two differ.
func (c Decoder) zoneOf(stated, column string) (localtime.Zone, error) {
	if stated == "" || column == "" {
		if stated+column == "" {
			return localtime.Read(c.Offset, c.Zone)
		}
		if strings.Contains(column, "/") { // the column may also name a zone, such as Europe/Kyiv
			return localtime.Read("", column)
		}
		return localtime.Read(stated+column, "")
	}
	one, err1 := localtime.Offset(stated)
	other, err2 := localtime.Offset(column)
	if err := errors.Join(err1, err2); err != nil || one == other {
		return localtime.Fixed(one), err
	}
	return localtime.Zone{},
		fmt.Errorf("the time has the offset %s, and the column offset %s: take the wrong one out", stated, column)
}

// eventTime converts a date and s, which is a time of day or an interval, to a time with its uncertainty. It also
// returns the UTC offset used. `watch` is the standard deviation of the error of the observer's watch.
//
// An event must precede its report, so any part of s after the report's arrival is cut off. If s starts after the
// arrival by less than the watch's error, the event is dated at the arrival.
func eventTime(
	date string, s span, zone localtime.Zone, watch time.Duration, received treaty.Time,
) (q treaty.TimeQuantity, ahead time.Duration, err error) {
	base, err := day(date)
	if err != nil {
		return q, 0, err
	}
	if !zone.Known() {
		return q, 0,
			errors.New("local time without its offset from UTC: write 10:25+03:00, or set offset or zone in the configuration")
	}
	if ahead, err = zone.Offset(base.Add(s.begin)); err != nil {
		return q, 0, err
	}
	if s.interval {
		until, err := zone.Offset(base.Add(s.end))
		if err != nil {
			return q, 0, err
		}
		s.width += ahead - until
	}
	begin := treaty.TimeOf(base.Add(s.begin - ahead))
	q.Value = begin + treaty.Time(s.width/2)
	if since := received.Sub(begin); received != 0 && since < s.width && since > -watch {
		s.width = max(since, 0)
		q.Value = min(begin, received) + treaty.Time(s.width/2)
	}
	q.SigmaNs = max(1, int64(math.Round(math.Hypot(uniformSigma(float64(s.width)), float64(watch)))))
	return q, ahead, nil
}
