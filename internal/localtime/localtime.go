// Package localtime converts local times to UTC, by an offset or a named time zone. The zone database is built in.
package localtime

import (
	"errors"
	"fmt"
	"strings"
	"time"
	_ "time/tzdata"
)

// Zone says how far local times are ahead of UTC. The zero Zone does not know.
type Zone struct {
	rules *time.Location
	name  string
}

// Fixed is the zone of an offset that never changes.
func Fixed(offset time.Duration) Zone {
	return Zone{rules: time.FixedZone("", int(offset/time.Second))}
}

// Known reports whether the zone knows its offset.
func (z Zone) Known() bool { return z.rules != nil }

// Offset reads an offset from UTC: Z, +03:00, +3:00, +0300, +03.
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

// named finds a zone of the tz database. Names such as EST are offsets that mislead, and Local is another one on each
// machine.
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

// Read makes a zone of the options that a configuration has for it, of which one may be set: offset, such as +03:00,
// and zone, such as Europe/Kyiv.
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

// ErrUnclear marks a local time that a zone has twice, or never.
var ErrUnclear = errors.New("the clocks were changed")

// Offset is how far a local time, whose own zone does not count, is ahead of UTC. In the hours in which clocks are
// changed it is an error that says what may have been meant.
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

// at is the offset at a time of UTC.
func (z Zone) at(utc time.Time) time.Duration {
	_, seconds := utc.In(z.rules).Zone()
	return time.Duration(seconds) * time.Second
}

// Text is an offset as ISO 8601 has it.
func Text(offset time.Duration) string {
	return time.Time{}.In(time.FixedZone("", int(offset/time.Second))).Format("-07:00")
}
