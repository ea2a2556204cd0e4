package treaty_test

import (
	"encoding/json"
	"errors"
	"math"
	"strings"
	"testing"
	"time"

	"truceline/treaty"
)

// Would catch the refusal of a common way to write a time, a time without an offset that is assumed to be UTC, and an
// error message in Go's layout syntax.
func TestTimeAsPeopleWriteIt(t *testing.T) {
	want := treaty.TimeOf(time.Date(2026, 11, 22, 22, 10, 0, 0, time.UTC))
	for _, s := range []string{"2026-11-22T22:10:00Z", "2026-11-22 22:10:00Z", "2026-11-23 00:10:00.0+02:00"} {
		var got treaty.Time
		if err := got.UnmarshalText([]byte(s)); err != nil || got != want {
			t.Errorf("%s: %s, %v", s, got, err)
		}
	}
	for _, s := range []string{"", "2026-11-22", "2026-11-22 22:10:00", "2026-11-22  22:10:00Z", "22.11.2026 22:10"} {
		if err := new(treaty.Time).UnmarshalText([]byte(s)); !errors.Is(err, treaty.ErrMalformed) || !strings.Contains(err.Error(), "Z for UTC") {
			t.Errorf("%q: %v", s, err)
		}
	}
}

// Would catch a signed time that makes a JSON response unreadable, and a year that overflows Time.
func TestTimeInJSON(t *testing.T) {
	for _, want := range []treaty.Time{math.MinInt64, 0, 1, 1 << 60, math.MaxInt64} {
		var got treaty.Time
		err := json.Unmarshal([]byte(`"`+want.String()+`"`), &got)
		if err != nil || got != want {
			t.Errorf("%s is read as %s, %v", want, got, err)
		}
	}
	for _, text := range []string{`"2600-01-01T00:00:00Z"`, `"noon"`, `12`} {
		if json.Unmarshal([]byte(text), new(treaty.Time)) == nil {
			t.Errorf("%s is accepted", text)
		}
	}
}
