package allegation

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"truceline/treaty"
)

var (
	clock     = regexp.MustCompile(`^(?i)(\d{1,2})[:.h](\d\d)(?::(\d\d)(?:\.\d+)?)? ?([AP]M)?`)
	rangeDash = regexp.MustCompile(`^ ?[-–—] ?`)
	// isoOffset matches a time with a negative offset, which would otherwise read as a range.
	isoOffset = regexp.MustCompile(`(?:\dT\d\d:\d\d|:\d\d:\d\d(?:\.\d+)?) ?-\d\d:\d\d$`)
)

// number parses s as an integer. It returns 0 if s is not one.
func number(s string) int {
	n, _ := strconv.Atoi(s)
	return n
}

// period returns the first and the last moment that a row may mean.
func (r *Reader) period(f *fields) (from, until treaty.Time, err error) {
	for _, role := range []string{"time", "end-time"} {
		if (f.midnightIsUnknown || r.conventions().dayOnly[role]) && midnight.MatchString(f.text[role]) {
			f.text[role] = strings.TrimSpace(midnight.ReplaceAllString(f.text[role], " $1"))
			f.note("midnight was read as an unknown time, so the whole day was compared")
		}
	}
	start := r.joinDateTime(f.text["date"], f.text["time"])
	from, until, err = r.parsePeriod(start, f)
	endDate, endTime := f.text["end-date"], f.text["end-time"]
	if err != nil || endDate+endTime == "" {
		return from.Add(-f.reportDelay), until, err
	}
	day, _, _ := r.parseDate(start)
	end := r.joinDateTime(cmp.Or(endDate, day.Format(time.DateOnly)), endTime)
	_, until, err = r.parsePeriod(end, f)
	if until < from && endDate == "" && end != endTime { // past midnight
		until = until.Add(24 * time.Hour)
	}
	if err == nil && until < from {
		err = fmt.Errorf("the end %q is before the start %q", end, start)
	}
	return from, until, err
}

// joinDateTime joins a date cell and a time cell. It drops a time of midnight from the date, because databases export
// plain dates that way.
func (r *Reader) joinDateTime(date, timeOfDay string) string {
	if _, _, err := r.parseDate(timeOfDay); err == nil {
		return timeOfDay
	}
	return strings.TrimSpace(midnight.ReplaceAllString(date, "") + " " + cmp.Or(timeOfDay, zoneAfterMidnight(date)))
}

func zoneAfterMidnight(date string) string {
	if m := midnight.FindStringSubmatch(date); m != nil {
		return m[1]
	}
	return ""
}

var errNoTime = errors.New("is not a time: use 2026-12-20 14:30, or a range such as 2026-12-20 14:30-15:00")

// parsePeriod reads a day, optionally with a time or a range of times, and a zone.
func (r *Reader) parsePeriod(text string, f *fields) (from, until treaty.Time, err error) {
	day, rest, err := r.parseDate(text)
	if err != nil {
		return 0, 0, fmt.Errorf("%q %w", text, err)
	}
	first, rest, hasClock := parseClock(strings.TrimLeft(rest, "T, "))
	last := first
	if !hasClock {
		last = 24*time.Hour - time.Second
	} else if rangeDash.MatchString(rest) && !isoOffset.MatchString(text) {
		if end, after, ok := parseClock(rangeDash.ReplaceAllString(rest, "")); ok {
			last, rest = end, after
		}
	}
	if last < first {
		last += 24 * time.Hour
	}
	if rest != "" && rest[0] >= '0' && rest[0] <= '9' {
		return 0, 0, fmt.Errorf("%q %w", text, errNoTime)
	}
	zone, err := r.zone(cmp.Or(strings.Trim(rest, " ()"), f.text["zone"]))
	if err != nil {
		return 0, 0, err
	}
	firstOffset, errFirst := zone.Offset(day.Add(first))
	lastOffset, errLast := zone.Offset(day.Add(last))
	return treaty.TimeOf(day.Add(first - firstOffset)), treaty.TimeOf(day.Add(last - lastOffset)),
		cmp.Or(errFirst, errLast)
}

// parseClock reads the time of day at the start of a text.
func parseClock(text string) (sinceMidnight time.Duration, rest string, ok bool) {
	m := clock.FindStringSubmatch(text)
	if m == nil || number(m[1]) > 24 || number(m[2]) > 59 {
		return 0, text, false
	}
	hour := number(m[1])
	switch strings.ToUpper(m[4]) {
	case "AM":
		hour %= 12
	case "PM":
		hour = hour%12 + 12
	}
	return time.Duration(hour*3600+number(m[2])*60+number(m[3])) * time.Second, text[len(m[0]):], true
}
