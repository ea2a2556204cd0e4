package allegation

import (
	"errors"
	"regexp"
	"strings"
	"time"

	"truceline/internal/datetext"
	"truceline/internal/messages"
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
	orders map[byte]DateOrder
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
	r.dates = &dateConventions{orders: map[byte]DateOrder{}, dayOnly: map[string]bool{}}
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
			if readings := yearLast.Read(text, monthNamed); len(readings) == 1 {
				r.dates.orders[separatorOf(text)] |= dateOrders[readings[0].Order]
			}
		}
		r.dates.dayOnly[role] = midnights > 1 && others == 0
	}
	return r.dates
}

// dateForms are the ways to write the date at the start of a cell. A cell has at most one of them.
var dateForms = []datetext.Form{
	datetext.NewForm(`^(\d{4})[-./](\d\d?)[-./](\d{1,4})([T, ].*)?$`, "ymd"),
	datetext.NewForm(`^((?:19|20)\d\d)(\d\d)(\d\d)([T, ].*)?$`, "ymd"),
	datetext.NewForm(`^(\d\d?)\.?[ -](\pL{3,})\.?[ -](\d{4}|\d\d)(?: [рг]\.)?([, ].*)?$`, "dmy"),
	datetext.NewForm(`^(\pL{3,})\.? (\d\d?),? (\d{4})(?: [рг]\.)?([, ].*)?$`, "mdy"),
}

// yearLast is the form whose day and month may be in either order.
var yearLast = datetext.NewForm(`^(\d\d?)[-./](\d\d?)[-./](\d{1,4})([T, ].*)?$`, "dmy mdy")

var dateOrders = map[string]DateOrder{"dmy": DayFirst, "mdy": MonthFirst}

// separatorOf returns the first separator of a date that has the form yearLast.
func separatorOf(date string) byte { return date[strings.IndexAny(date, "-./")] }

// parseDate reads the date at the start of a text.
func (r *Reader) parseDate(text string) (date time.Time, rest string, err error) {
	for _, form := range dateForms {
		if readings := form.Read(text, monthNamed); readings != nil {
			return readings[0].From, readings[0].Rest, nil
		}
	}
	readings, order := yearLast.Read(text, monthNamed), r.Order
	if order == 0 && len(readings) == 2 && !readings[0].From.Equal(readings[1].From) {
		separator := separatorOf(text)
		order = r.conventions().orders[separator]
		if order == DayFirst|MonthFirst || order == 0 && separator == '/' {
			return date, "", errDateOrder
		}
	}
	for _, reading := range readings {
		if order == 0 || order == dateOrders[reading.Order] {
			return reading.From, reading.Rest, nil
		}
	}
	return date, "", errNoTime
}

// monthNamed returns the number of a month from its name or abbreviation in any of the languages, or 0.
func monthNamed(name string) int {
	for _, l := range messages.Languages() {
		w, _ := messages.In(l.Code)
		for i, month := range strings.Split(strings.ToLower(w.Text("months")), ",") {
			if strings.HasPrefix(month, strings.ToLower(name)) {
				return i + 1
			}
		}
	}
	return 0
}
