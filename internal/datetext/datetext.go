// Package datetext reads dates as people write them. It returns every reading of an ambiguous date, and the caller
// chooses among them. Fixed layouts need only time.Parse.
package datetext

import (
	"regexp"
	"strconv"
	"strings"
	"time"
)

// Form is one way to write a date.
type Form struct {
	Pattern *regexp.Regexp
	orders  string
}

// NewForm compiles a form. `orders` has a word for each reading, such as "dmy mdy". Its letters say which of the
// pattern's groups are the year, the month and the day. A further group is the rest of the text.
func NewForm(pattern, orders string) Form { return Form{regexp.MustCompile(pattern), orders} }

// Reading is a day, a month or a year that a text may mean. Its bounds are given as if they were UTC.
type Reading struct {
	Order       string
	From, Until time.Time
	Rest        string
}

// Read returns the readings of the first match in a text that exist in the calendar, from 1971 to 2200. A year below
// 100 counts from 2000. `monthNamed` returns the number of a month's name, or 0.
func (f Form) Read(text string, monthNamed func(string) int) (readings []Reading) {
	match := f.Pattern.FindStringSubmatch(text)
	if match == nil {
		return nil
	}
	for order := range strings.FieldsSeq(f.orders) {
		value := map[rune]int{'m': 1, 'd': 1}
		for i, unit := range order {
			n, err := strconv.Atoi(match[1+i])
			if err != nil {
				n = monthNamed(match[1+i])
			}
			value[unit] = n
		}
		if value['y'] < 100 {
			value['y'] += 2000
		}
		from := time.Date(value['y'], time.Month(value['m']), value['d'], 0, 0, 0, 0, time.UTC)
		if int(from.Month()) == value['m'] && from.Day() == value['d'] && from.Year() >= 1971 && from.Year() <= 2200 {
			ends := []time.Time{from.AddDate(1, 0, 0), from.AddDate(0, 1, 0), from.AddDate(0, 0, 1)}
			readings = append(readings, Reading{order, from, ends[len(order)-1], strings.Join(match[1+len(order):], "")})
		}
	}
	return readings
}
