package inquiry

import (
	"encoding"
	"strings"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/internal/decimal"
	"truceline/internal/exit"
	"truceline/treaty"
)

func yesFlag() ucli.Flag { return &ucli.BoolFlag{Name: "yes", Usage: "file without asking"} }

// A textList is a repeatable flag whose values may contain commas.
type textList []string

func (l *textList) String() string { return strings.Join(*l, "; ") }

func (l *textList) Set(text string) error {
	*l = append(*l, text)
	return nil
}

// Each function below parses a flag into its argument "into", and leaves that argument unchanged if the flag is not
// set.

// wordFlag parses a flag as an enumeration value, in upper or lower case.
func wordFlag(c *ucli.Context, name string, into encoding.TextUnmarshaler) error {
	word := strings.ReplaceAll(c.String(name), "-", "_")
	if word == "" || into.UnmarshalText([]byte(strings.ToUpper(word))) == nil {
		return nil
	}
	if err := into.UnmarshalText([]byte(strings.ToLower(word))); err != nil {
		return exit.Usagef("--%s: %v", name, err)
	}
	return nil
}

// timeFlag reads a date, or a time with its zone.
func timeFlag(c *ucli.Context, name string, into *treaty.Time) error {
	if !c.IsSet(name) {
		return nil
	}
	for _, layout := range []string{time.RFC3339, "2006-01-02T15:04Z07:00", time.DateOnly} {
		t, err := time.Parse(layout, c.String(name))
		if err == nil && t.Unix() > 0 && treaty.TimeOf(t).Std().Equal(t) {
			*into = treaty.TimeOf(t)
			return nil
		}
	}
	return exit.Usagef("--%s: %q is not a time: write 2031-03-14T21:00Z, 2031-03-14T23:00+02:00 or 2031-03-14",
		name, c.String(name))
}

// placeFlag reads --place LAT,LON.
func placeFlag(c *ucli.Context, into **treaty.Position) error {
	if !c.IsSet("place") {
		return nil
	}
	lat, lon, _ := strings.Cut(c.String("place"), ",")
	latE7, latErr := decimal.ParsePlain(strings.TrimSpace(lat), 7)
	lonE7, lonErr := decimal.ParsePlain(strings.TrimSpace(lon), 7)
	place := treaty.Position{LatE7: latE7, LonE7: lonE7}
	if latErr != nil || lonErr != nil || place.Check() != nil {
		return exit.Usagef("--place: %q is not a latitude and a longitude: write 48.51,37.72", c.String("place"))
	}
	*into = &place
	return nil
}
