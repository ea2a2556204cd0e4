// Package localtime converts local times to UTC, by an offset or a named time zone. The zone database is built in.
package localtime

import (
	"errors"
	"fmt"
	"strings"
	"time"
	_ "time/tzdata"
)

// Zone gives the offset of local times from UTC. The zero Zone has an unknown offset.
type Zone struct {
	rules *time.Location
	name  string
}

// Fixed returns a zone with a constant offset.
func Fixed(offset time.Duration) Zone {
	return Zone{rules: time.FixedZone("", int(offset/time.Second))}
}

// Known reports whether z has an offset or a named time zone.
func (z Zone) Known() bool { return z.rules != nil }

// Offset parses an offset from UTC, such as Z, +03:00, +3:00, +0300 or +03.
func Offset(s string) (time.Duration, error) {
	if s == "Z" || s == "UTC" {
		return 0, nil
	}
	padded := s
	if strings.Index(s, ":") == 2 {
		padded = s[:1] + "0" + s[1:]
	}
	for _, form := range []string{"-07:00", "-0700", "-07"} {
		if t, err := time.Parse(form, padded); err == nil {
			_, seconds := t.Zone()
			return time.Duration(seconds) * time.Second, nil
		}
	}
	if _, err := named(s); err == nil {
		return 0, fmt.Errorf("%q is a time zone, not an offset from UTC: write zone: %s instead", s, s)
	}
	return 0, fmt.Errorf("%q is not an offset from UTC: write it as Z or +03:00", s)
}

// named loads a zone of the tz database. It accepts only UTC and names with a region, because names such as "EST" are
// misleading fixed offsets, and "Local" differs between machines.
func named(name string) (*time.Location, error) {
	if name == "UTC" {
		return time.UTC, nil
	}
	if !strings.Contains(name, "/") {
		return nil, fmt.Errorf("%q is not a time zone: write a name with its region, such as Europe/Kyiv", name)
	}
	loc, err := time.LoadLocation(name)
	if err != nil {
		return nil, fmt.Errorf("%q is not a time zone: write a name of the tz database, such as Europe/Kyiv", name)
	}
	return loc, nil
}

// Read returns the Zone that two configuration options select. At most one may be set: `offset`, such as +03:00, or
// `zone`, such as Europe/Kyiv.
func Read(offset, zone string) (z Zone, err error) {
	switch {
	case offset != "" && zone != "":
		return z, fmt.Errorf("offset %s and zone %s are both set: leave out the offset, which the zone knows for every day",
			offset, zone)
	case zone != "":
		loc, err := named(zone)
		if err != nil {
			return z, fmt.Errorf("zone: %w", err)
		}
		return Zone{loc, zone}, nil
	case offset != "":
		d, err := Offset(offset)
		if err != nil {
			return z, fmt.Errorf("offset: %w", err)
		}
		return Fixed(d), nil
	}
	return z, nil
}

// ErrUnclear means that a local time occurs twice or not at all, because the clocks were changed.
var ErrUnclear = errors.New("the clocks were changed")

// Offset returns the offset from UTC of a wall-clock time in z. It ignores the time.Location of its argument. For a
// time that is ambiguous or skipped, it returns ErrUnclear with both possible offsets.
func (z Zone) Offset(local time.Time) (time.Duration, error) {
	if z.rules == nil {
		return 0, errors.New("its offset from UTC is unknown")
	}
	wall := time.Date(local.Year(), local.Month(), local.Day(), local.Hour(), local.Minute(), local.Second(),
		local.Nanosecond(), time.UTC)
	before, after := z.at(wall.Add(-24*time.Hour)), z.at(wall.Add(24*time.Hour))
	first, second := z.at(wall.Add(-before)) == before, z.at(wall.Add(-after)) == after
	switch {
	case first && (before == after || !second):
		return before, nil
	case second && !first:
		return after, nil
	}
	how := "does not exist"
	if first {
		how = "comes twice"
	}
	return 0, fmt.Errorf("%w: %s %s in %s: write its offset from UTC with it, %s or %s", ErrUnclear,
		wall.Format("15:04 on 2 January 2006"), how, z.name,
		Text(before), Text(after))
}

// at returns the zone's offset at an instant.
func (z Zone) at(utc time.Time) time.Duration {
	_, seconds := utc.In(z.rules).Zone()
	return time.Duration(seconds) * time.Second
}

// Text formats an offset as in ISO 8601, such as +03:00.
func Text(offset time.Duration) string {
	return time.Time{}.In(time.FixedZone("", int(offset/time.Second))).Format("-07:00")
}
