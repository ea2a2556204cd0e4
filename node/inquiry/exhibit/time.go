package exhibit

import (
	"fmt"
	"regexp"
	"strings"
	"time"

	"truceline/treaty"
)

// Local time is between 12 hours behind UTC and 14 hours ahead.
const (
	maxBehindUTC = 12 * time.Hour
	maxAheadUTC  = 14 * time.Hour
)

// A timestamp is a time as a file gives it. Without a zone, its clock reading is stored as if it were UTC.
type timestamp struct {
	clock          treaty.Time
	zoned, dayOnly bool
}

// leadingDate matches the dates of ISO 8601, EXIF and GDAL.
var leadingDate = regexp.MustCompile(`^(\d{4})[-:/](\d\d)[-:/](\d\d)[T ]?`)

func parseTimestamp(s string) (timestamp, error) {
	text := leadingDate.ReplaceAllString(strings.ToUpper(strings.TrimSpace(s)), "$1-$2-${3}T")
	text = strings.Replace(strings.ReplaceAll(text, " ", ""), "UTC", "Z", 1)
	for _, clock := range []string{"15:04:05", "15:04", ""} {
		for _, zone := range []string{"Z07:00", "Z0700", "Z07", ""} {
			t, err := time.Parse("2006-01-02T"+clock+zone, text)
			if err == nil && t.Year() > 1971 && t.Year() < 2200 {
				return timestamp{treaty.TimeOf(t), zone != "", clock == ""}, nil
			}
		}
	}
	return timestamp{}, fmt.Errorf("%.40q is not a time such as 2026-03-01T14:30+02:00", s)
}

// addTime extends d.From and d.Until to include every instant that t may mean.
func (d *Description) addTime(t timestamp) {
	from, until := t.clock, t.clock
	if t.dayOnly {
		until = until.Add(24 * time.Hour)
	}
	if !t.zoned {
		from, until = from.Add(-maxAheadUTC), until.Add(maxBehindUTC)
		d.TimeUncertain = "the file gives no time zone"
	}
	if d.From == 0 || from < d.From {
		d.From = from
	}
	d.Until = max(d.Until, until)
}
