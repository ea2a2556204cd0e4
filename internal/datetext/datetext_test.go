package datetext

import (
	"strings"
	"testing"
	"time"
)

var either = NewForm(`^(\d+)/(\d+|may)/(\d+)(.*)`, "dmy mdy")

func may(string) int { return 5 }

// Would catch a lost reading, and a date such as 30 February that rolls over into another month or year.
func TestReadings(t *testing.T) {
	for text, want := range map[string]string{
		"3/4/27 noon": "dmy 2027-04-03 noon, mdy 2027-03-04 noon", "13/may/2027": "dmy 2027-05-13",
		"2/29/2028": "mdy 2028-02-29", "30/2/2027": "", "366/1/2027": "", "1/1/1970": "", "noon": "",
	} {
		var got []string
		for _, r := range either.Read(text, may) {
			got = append(got, r.Order+" "+r.From.Format(time.DateOnly)+r.Rest)
		}
		if strings.Join(got, ", ") != want {
			t.Errorf("%s: %q, want %s", text, got, want)
		}
	}
}

// Would catch a day of another length, and a year that overflows a time in nanoseconds.
func FuzzRead(f *testing.F) {
	f.Add("31/12/2200")
	f.Fuzz(func(t *testing.T, text string) {
		for _, r := range either.Read(text, may) {
			if r.Until.Sub(r.From) != 24*time.Hour || !time.Unix(0, r.Until.UnixNano()).Equal(r.Until) {
				t.Errorf("%q: %v", text, r)
			}
		}
	})
}
