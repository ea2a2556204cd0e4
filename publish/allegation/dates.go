package allegation

import (
	"errors"
	"regexp"
)

// DateOrder is the order of day and month in a date such as 05/12/2026.
type DateOrder uint8

// The date orders, as bits. A list with dates in both orders has both bits set.
const (
	DayFirst DateOrder = 1 << iota
	MonthFirst
)

var timeRoles = []string{"date", "time", "end-date", "end-time"}

// dateConventions are a list's date conventions, which can be inferred only from all its rows together.
type dateConventions struct {
	// orders maps each date separator to the order of day and month that the list's unambiguous dates show. The order
	// may differ between separators, because a spreadsheet program rewrites only the dates that it understands, and
	// gives them its own separator.
	orders map[string]DateOrder
	// dayOnly marks the time columns in which every row has midnight, and which therefore give only a day.
	dayOnly map[string]bool
}

var (
	// midnight matches the time 00:00 that databases append to a date, and any time zone after it.
	midnight = regexp.MustCompile(`(?i)(?:^|[T ]|, )(?:0?0:00(?::00(?:\.0+)?)?|12:00(?::00(?:\.0+)?)? ?AM)` +
		` ?(Z|UTC|\+\d\d(?::?\d\d)?)?$`)

	errDateOrder = errors.New("can have the day or the month first, and the list's other dates do not decide: " +
		"use 2026-12-20, or --dates day-first or month-first")
)

// conventions returns the list's date conventions, which it infers on the first call.
func (r *Reader) conventions() *dateConventions {
	if r.dates != nil {
		return r.dates
	}
	r.dates = &dateConventions{orders: map[string]DateOrder{}, dayOnly: map[string]bool{}}
	for _, role := range timeRoles {
		midnights, others := 0, 0
		for _, row := range r.Rows {
			text := r.cell(row.Cells, role)
			if text == "" || row.Err != nil {
				continue
			}
			if others == 0 && midnight.MatchString(text) {
				midnights++
			} else {
				others++
			}
			if m := numericDate.FindStringSubmatch(text); m != nil && len(m[1]) <= 2 {
				r.dates.orders[m[2]] |= orderOf(number(m[1]), number(m[3]))
			}
		}
		r.dates.dayOnly[role] = midnights > 1 && others == 0
	}
	return r.dates
}

// orderOf returns the order of day and month that a date's first two numbers prove, or 0 if they prove neither order.
func orderOf(first, second int) DateOrder {
	switch {
	case first > 12 && first <= 31 && second <= 12:
		return DayFirst
	case second > 12 && second <= 31 && first <= 12:
		return MonthFirst
	}
	return 0
}

// dayAndMonth interprets the first two numbers of a date whose year is last.
func (r *Reader) dayAndMonth(first, second int, separator string) (day, month int, err error) {
	order := r.Order
	if order == 0 {
		order = orderOf(first, second)
	}
	if order == 0 {
		order = r.conventions().orders[separator]
	}
	switch {
	case order == MonthFirst:
		return second, first, nil
	case order == DayFirst, first == second, order == 0 && separator != "/":
		return first, second, nil
	}
	return 0, 0, errDateOrder
}
