package wav

import (
	"fmt"
	"regexp"
	"strconv"
	"time"
)

// number matches the hours and optional minutes of a UTC offset in a file name. Windows forbids colons in names, so
// other separators are allowed. A longer number, or one with a fraction, is a coordinate or a counter and does not
// match.
const number = `(\d\d)(?:[:_-]?(\d\d))?(?:[^\d.]|\.\D|$)`

var (
	// An offset directly after the time: 20260512T081500+0200_REC (Frontier Labs), 20260512_081500-05:00.
	offsetAfterTime = regexp.MustCompile(`^[ _(\[]*([+-])` + number)
	// An offset with a one-digit hour: 20260512_081500+3, 20260512_081500-5:00.
	shortHour = regexp.MustCompile(`^[ _(\[]*(?:(\+)(\d)(?:[:_-]?(\d\d))?|(-)(\d):(\d\d))(?:[^\d.]|\.\D|$)`)
	// Z for UTC: 20260512_081500Z.
	zulu = regexp.MustCompile(`^[ _-]?[Zz](?:[^A-Za-z\d]|$)`)
	// The word UTC or GMT anywhere: 2026-05-12-08-15-00-UTC, 20260512_081500(UTC-5), UTC+2_site-3_20260512_081500.
	utcWord = regexp.MustCompile(`(?i)(?:^|[^a-z])(?:UTC|GMT)(?:([+-])(\d\d?)(?:[:_-]?(\d\d))?)?(?:[^a-z\d]|$)`)
	// A positive offset later in the name: 20260512_081500_REC_+0200.
	laterOffset = regexp.MustCompile(`[^\d.]([+])(\d\d):?(\d\d)(?:[^\d.]|\.\D|$)`)
	// The abbreviation of a time zone: 20260512_081500_EEST.
	zoneName = regexp.MustCompile(`(?i)^[ _([-]*(WES?T|BST|IST|CES?T|EES?T|MSK|TRT|[ACEMP][SD]T|AE[SD]T)(?:[^a-z]|$)`)
	// A minus and two digits, which may be an offset or a recording's number: 20260512_081500-01.
	counter = regexp.MustCompile(`^[ _(\[]*-\d\d(?:[^\d:]|$)`)
)

// offsetInName returns the UTC offset that a file name states, or nil if it states none. `rest` is the part of the name
// after its time. An ambiguous offset is an error, because a mistake of one hour could attribute a shot to the wrong
// artillery unit.
func offsetInName(name, rest string) (*time.Duration, error) {
	if m := offsetAfterTime.FindStringSubmatch(rest); m != nil {
		if d := offsetOf(m[1], m[2], m[3]); d != nil {
			if counter.MatchString(rest) {
				return nil, fmt.Errorf("the name %q may state an offset from UTC, or count recordings: write it as -05:00 or -0500, or set start", name)
			}
			return d, nil
		}
		if m[1] == "+" {
			return nil, fmt.Errorf("the name %q states an offset from UTC that does not exist: set start", name)
		}
	}
	if m := shortHour.FindStringSubmatch(rest); m != nil {
		if d := offsetOf(m[1]+m[4], m[2]+m[5], m[3]+m[6]); d != nil {
			return d, nil
		}
		return nil, fmt.Errorf("the name %q states an offset from UTC that does not exist: set start", name)
	}
	if zulu.MatchString(rest) {
		return new(time.Duration), nil
	}
	if m := utcWord.FindStringSubmatch(name); m != nil {
		if d := offsetOf(m[1], m[2], m[3]); d != nil {
			return d, nil
		}
		return nil, fmt.Errorf("the name %q states an offset from UTC that does not exist: set start", name)
	}
	if m := laterOffset.FindStringSubmatch(rest); m != nil {
		if d := offsetOf(m[1], m[2], m[3]); d != nil {
			return d, nil
		}
	}
	if m := zoneName.FindStringSubmatch(rest); m != nil {
		return nil, fmt.Errorf("the name %q states the time zone %s, which several countries have or change: write its offset, such as +0300, or set start", name, m[1])
	}
	return nil, nil
}

// offsetOf returns the offset with the given sign, hours and minutes, each of which may be empty. It returns nil if no
// country uses such an offset.
func offsetOf(sign, hours, minutes string) *time.Duration {
	h, _ := strconv.Atoi("0" + hours) // the patterns match only digits
	m, _ := strconv.Atoi("0" + minutes)
	d := time.Duration(h)*time.Hour + time.Duration(m)*time.Minute
	if sign == "-" {
		d = -d
	}
	if !isOffset(d) || m > 59 {
		return nil
	}
	return &d
}

// isOffset reports whether d is a plausible UTC offset: a multiple of 15 minutes from -12:00 to +14:00.
func isOffset(d time.Duration) bool {
	return d >= -12*time.Hour && d <= 14*time.Hour && d%(15*time.Minute) == 0
}
