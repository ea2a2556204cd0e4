package wav

import (
	"fmt"
	"regexp"
	"strconv"
	"time"
)

// How names state an offset from UTC. A colon cannot stand in names on Windows, so others stand for it. A number that
// goes on, or has a fraction, is a coordinate or a counter.
const number = `(\d\d)(?:[:_-]?(\d\d))?(?:[^\d.]|\.\D|$)`

var (
	// 20260512T081500+0200_REC (Frontier Labs), 20260512_081500-05:00
	behindTime = regexp.MustCompile(`^[ _(\[]*([+-])` + number)
	// 20260512_081500+3, 20260512_081500-5:00
	shortHour = regexp.MustCompile(`^[ _(\[]*(?:(\+)(\d)(?:[:_-]?(\d\d))?|(-)(\d):(\d\d))(?:[^\d.]|\.\D|$)`)
	// 20260512_081500Z
	zulu = regexp.MustCompile(`^[ _-]?[Zz](?:[^A-Za-z\d]|$)`)
	// 2026-05-12-08-15-00-UTC, 20260512_081500(UTC-5), UTC+2_site-3_20260512_081500
	byWord = regexp.MustCompile(`(?i)(?:^|[^a-z])(?:UTC|GMT)(?:([+-])(\d\d?)(?:[:_-]?(\d\d))?)?(?:[^a-z\d]|$)`)
	// 20260512_081500_REC_+0200
	furtherOn = regexp.MustCompile(`[^\d.]([+])(\d\d):?(\d\d)(?:[^\d.]|\.\D|$)`)
	// 20260512_081500_EEST
	zoneName = regexp.MustCompile(`(?i)^[ _([-]*(WES?T|BST|IST|CES?T|EES?T|MSK|TRT|[ACEMP][SD]T|AE[SD]T)(?:[^a-z]|$)`)
	// a minus with two digits may count recordings as well: 20260512_081500-01
	counter = regexp.MustCompile(`^[ _(\[]*-\d\d(?:[^\d:]|$)`)
)

// offsetInName is the offset that a name states, rest being what follows its time; nil: it states none. What may be one
// and may be something else is an error: an hour's mistake ascribes a shot to another battery.
func offsetInName(name, rest string) (*time.Duration, error) {
	if m := behindTime.FindStringSubmatch(rest); m != nil {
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
	if m := byWord.FindStringSubmatch(name); m != nil {
		if d := offsetOf(m[1], m[2], m[3]); d != nil {
			return d, nil
		}
		return nil, fmt.Errorf("the name %q states an offset from UTC that does not exist: set start", name)
	}
	if m := furtherOn.FindStringSubmatch(rest); m != nil {
		if d := offsetOf(m[1], m[2], m[3]); d != nil {
			return d, nil
		}
	}
	if m := zoneName.FindStringSubmatch(rest); m != nil {
		return nil, fmt.Errorf("the name %q states the time zone %s, which several countries have or change: write its offset, such as +0300, or set start", name, m[1])
	}
	return nil, nil
}

// offsetOf is an offset of its sign, hours and minutes, which may be empty; nil for one that no country has.
func offsetOf(sign, hours, minutes string) *time.Duration {
	h, _ := strconv.Atoi("0" + hours) // digits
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

// isOffset reports whether clocks somewhere are d ahead of UTC: whole quarters of an hour, from -12:00 to +14:00.
func isOffset(d time.Duration) bool {
	return d >= -12*time.Hour && d <= 14*time.Hour && d%(15*time.Minute) == 0
}
