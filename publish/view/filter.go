package view

import (
	"errors"
	"fmt"
	"math"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"truceline/publish/events"
	"truceline/publish/index"
	"truceline/treaty"
)

// These aliases let clients use the filter types of the internal package index.
type (
	Filter = index.Filter
	Box    = index.Box
	Near   = index.Near
)

// FilterNames are the parameters that all lists, feeds and commands share.
var FilterNames = []string{"party", "clause", "outcome", "from", "until", "bbox", "near", "basis", "origin"}

// EventFilterNames are the parameters that ParseEventFilter reads.
var EventFilterNames = append([]string{"status", "month", "corrected"}, FilterNames...)

// ListFilterNames are the parameters that ParseFilter reads. "since" is the commands' name for "from".
var ListFilterNames = append([]string{"current", "since"}, FilterNames...)

// ParseFilter parses a filter from a query, and ignores all other parameters.
func ParseFilter(q url.Values) (Filter, error) { return parseFilter(q, ListFilterNames) }

// ParseEventFilter is like ParseFilter, for events.
func ParseEventFilter(q url.Values) (Filter, error) {
	if q.Has("month") && (q.Has("from") || q.Has("until")) {
		return Filter{}, errors.New("give either month, or from and until")
	}
	return parseFilter(q, EventFilterNames)
}

func parseFilter(q url.Values, names []string) (f Filter, err error) {
	var errs []error
	for _, name := range names {
		switch values := q[name]; {
		case len(values) > 1:
			errs = append(errs, fmt.Errorf("%s is given %d times, once is enough", name, len(values)))
		case len(values) == 1:
			if err := setField(&f, name, values[0]); err != nil {
				errs = append(errs, fmt.Errorf("%s is %q: %w", name, values[0], err))
			}
		}
	}
	if f.From != 0 && f.Until != 0 && f.Until <= f.From {
		errs = append(errs, fmt.Errorf("until %s is not after from %s", f.Until, f.From))
	}
	return f, errors.Join(errs...)
}

func setField(f *Filter, name, value string) (err error) {
	switch name {
	case "party":
		f.Party, err = treaty.Party(value), checkNotEmpty(value, "a party's code, such as A")
	case "clause":
		f.Clause, err = treaty.ClauseID(value), checkNotEmpty(value, "a clause's number, such as 1.2")
	case "outcome":
		f.Withdrawn = value == "WITHDRAWN"
		if !f.Withdrawn && f.Outcome.UnmarshalText([]byte(value)) != nil {
			err = fmt.Errorf("use %s, %s, %s or WITHDRAWN", treaty.Breach, treaty.NoBreach, treaty.Inconclusive)
		}
	case "basis":
		f.Basis = new(treaty.Basis)
		if f.Basis.UnmarshalText([]byte(value)) != nil {
			err = errors.New("use measured, presumed or inquiry")
		}
	case "origin":
		f.Origin, err = treaty.Party(value), checkNotEmpty(value, "a party's code or the word outside")
	case "status":
		f.Status = events.Status(value)
		if !slices.Contains(events.Statuses, f.Status) {
			err = fmt.Errorf("use one of %v", events.Statuses)
		}
	case "month":
		f.From, f.Until, err = parseMonth(value)
	case "current":
		f.Current, err = parseSwitch(value)
	case "corrected":
		f.Corrected, err = parseSwitch(value)
	case "from", "since":
		f.From, _, err = parsePeriod(value)
	case "until":
		_, f.Until, err = parsePeriod(value)
	case "bbox":
		f.Box, err = parseBox(value)
	case "near":
		f.Near, err = parseNear(value)
	}
	return err
}

// CheckFilter returns an error if f names a party or clause that the accord lacks. A misspelt party would otherwise
// match nothing, and seem innocent.
func CheckFilter(a *treaty.Accord, f *Filter) (err error) {
	if f.Party != "" {
		err = CheckParty(a, f.Party)
	}
	if f.Origin != "" && f.Origin != events.Outside {
		err = errors.Join(err, CheckParty(a, f.Origin))
	}
	if f.Clause != "" && !slices.ContainsFunc(a.Clauses, func(c treaty.Clause) bool { return c.ID == f.Clause }) {
		err = errors.Join(err, fmt.Errorf("the accord has no clause %q; /v1/network lists them", f.Clause))
	}
	return err
}

// CheckParty returns an error unless p is a party to the accord.
func CheckParty(a *treaty.Accord, p treaty.Party) error {
	if a.Party(p) < 0 {
		return fmt.Errorf("the accord has no party %q; /v1/network lists them", p)
	}
	return nil
}

func parseSwitch(s string) (bool, error) {
	if s != "true" && s != "false" {
		return false, errors.New("use true or false")
	}
	return s == "true", nil
}

func checkNotEmpty(s, want string) error {
	if s == "" {
		return errors.New("give " + want + ", or leave it out")
	}
	return nil
}

func parseBox(s string) (*Box, error) {
	n, err := parseNumbers(s, "WEST,SOUTH,EAST,NORTH in degrees", 180, 90, 180, 90)
	if err != nil {
		return nil, err
	}
	if n[1] > n[3] {
		return nil, errors.New("the south must not be above the north: write WEST,SOUTH,EAST,NORTH")
	}
	return &Box{West: n[0], South: n[1], East: n[2], North: n[3]}, nil
}

func parseNear(s string) (*Near, error) {
	n, err := parseNumbers(s, "LATITUDE,LONGITUDE,KILOMETRES", 90, 180, 20_100)
	if err != nil {
		return nil, err
	}
	if n[2] <= 0 {
		return nil, errors.New("the distance must be above 0 km")
	}
	return &Near{Lat: n[0], Lon: n[1], Km: n[2]}, nil
}

// parsePeriod parses a date as the whole day [start, end), or a timestamp as an instant with start equal to end.
func parsePeriod(s string) (start, end treaty.Time, err error) {
	if day, err := time.Parse(time.DateOnly, s); err == nil {
		start, end = treaty.TimeOf(day), treaty.TimeOf(day.AddDate(0, 0, 1))
		return start, end, checkYear(day)
	}
	for _, layout := range []string{time.RFC3339Nano, "2006-01-02T15:04Z07:00"} {
		if at, err := time.Parse(layout, s); err == nil {
			return treaty.TimeOf(at), treaty.TimeOf(at), checkYear(at)
		}
	}
	if strings.Contains(s, " ") {
		return 0, 0, errors.New("there is a space in it: in an address, write a + as %2B")
	}
	return 0, 0, errors.New("write a day as 2026-12-20, or a moment as 2026-12-20T03:00:00Z (UTC)")
}

func parseMonth(s string) (start, end treaty.Time, err error) {
	first, err := time.Parse("2006-01", s)
	if err != nil {
		return 0, 0, errors.New("write a month as 2026-12")
	}
	return treaty.TimeOf(first), treaty.TimeOf(first.AddDate(0, 1, 0)), checkYear(first)
}

// checkYear rejects times that could overflow a count of nanoseconds.
func checkYear(t time.Time) error {
	if y := t.Year(); y < 1971 || y > 2200 {
		return errors.New("the year must be 1971 to 2200")
	}
	return nil
}

// parseNumbers parses comma-separated decimals, whose magnitudes must not exceed the bounds.
func parseNumbers(s, syntax string, bounds ...float64) (numbers []float64, err error) {
	parts := strings.Split(s, ",")
	if len(parts) != len(bounds) {
		return nil, fmt.Errorf("%d numbers, not %d: write %s, each with a decimal point", len(parts), len(bounds), syntax)
	}
	for i, p := range parts {
		n, err := strconv.ParseFloat(strings.TrimSpace(p), 64)
		if err != nil || !(math.Abs(n) <= bounds[i]) {
			return nil, fmt.Errorf("%q is not a number from %g to %g: write %s", p, -bounds[i], bounds[i], syntax)
		}
		numbers = append(numbers, n)
	}
	return numbers, nil
}
