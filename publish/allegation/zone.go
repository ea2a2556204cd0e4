package allegation

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"truceline/internal/localtime"
)

// ErrNoZone is returned for a time whose zone is given neither in the list nor by Reader.Zone.
var ErrNoZone = errors.New("the times state no time zone")

var (
	// zoneNames finds a time zone in a heading. It also finds abbreviations that parseZone refuses as ambiguous.
	zoneNames = regexp.MustCompile(`(?i:\b(?:utc|gmt)(?: ?[-+−] ?\d[\d:]*)?|\b(?:msk|[ec]es?t|zulu|kyiv|kiev|moscow)\b|` +
		`мск|(?:ки[їєе]в|москв|москов)\pL*)|\b(?:Europe|Asia|Africa|America)/\w+|\b[A-Z][SD]T\b|\bZ\b|\+\d[\d:]*`)
	utcOffset = regexp.MustCompile(`^(?:utc|gmt)? ?([-+]) ?(\d\d?)(?::?(\d\d))?$`)
	kyiv      = regexp.MustCompile(`^(?:за |по )?(?:kyiv|kiev|ки[їєе]в)[\pL ]*$`)
	moscow    = regexp.MustCompile(`^(?:за |по )?(?:moscow|msk|мск|моск)[\pL ]*$`)

	abbreviations = map[string]string{
		"z": "+0", "zulu": "+0", "utc": "+0", "gmt": "+0", "cet": "+1", "cest": "+2", "eet": "+2", "eest": "+3",
	}
)

// HeadingZone returns the time zone that is named in the heading of the time column or the date column, or "".
func (c *Columns) HeadingZone() string {
	headings := c.cell(c.Header, "time") + " " + c.cell(c.Header, "date")
	return cmp.Or(zoneNames.FindString(headings), zoneNames.FindString(strings.ReplaceAll(headings, "_", " ")))
}

// zone returns the time zone that a row states, or else the one in the column's heading, or else r.Zone.
func (r *Reader) zone(stated string) (zone localtime.Zone, err error) {
	if cached, ok := r.zones[stated]; ok {
		return cached, nil
	}
	zone = r.Zone
	if name := cmp.Or(stated, r.HeadingZone()); name != "" && !strings.EqualFold(name, "local") {
		zone, err = parseZone(name)
	}
	if err != nil || !zone.Known() {
		return zone, cmp.Or(err, ErrNoZone)
	}
	if r.zones == nil {
		r.zones = map[string]localtime.Zone{}
	}
	r.zones[stated] = zone
	return zone, nil
}

func parseZone(name string) (localtime.Zone, error) {
	lower := strings.ReplaceAll(strings.ToLower(name), "−", "-")
	switch m := utcOffset.FindStringSubmatch(cmp.Or(abbreviations[lower], lower)); {
	case m != nil:
		return localtime.Read(fmt.Sprintf("%s%02d:%02d", m[1], number(m[2]), number(m[3])), "")
	case kyiv.MatchString(lower):
		name = "Europe/Kyiv"
	case moscow.MatchString(lower):
		name = "Europe/Moscow"
	case !strings.Contains(name, "/"):
		return localtime.Zone{}, fmt.Errorf("%q is not a known time or time zone: use 14:30, UTC+3 or Europe/Kyiv", name)
	}
	return localtime.Read("", name)
}
