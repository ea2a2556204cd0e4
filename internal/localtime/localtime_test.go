package localtime

import (
	"errors"
	"strings"
	"testing"
	"time"
)

// Would catch a time that is an hour off after a change of the clocks, and a guess for a local time that occurs twice
// or not at all.
func TestOffset(t *testing.T) {
	for at, want := range map[string]string{
		"Europe/Kyiv 2026-03-28T10:25":         "+02:00",
		"Europe/Kyiv 2026-03-29T02:59":         "+02:00",
		"Europe/Kyiv 2026-03-29T03:30":         "does not exist in Europe/Kyiv: write its offset from UTC with it, +02:00 or +03:00",
		"Europe/Kyiv 2026-03-29T04:00":         "+03:00",
		"Europe/Kyiv 2026-10-25T02:59":         "+03:00",
		"Europe/Kyiv 2026-10-25T03:00":         "03:00 on 25 October 2026 comes twice in Europe/Kyiv: write its offset from UTC with it, +03:00 or +02:00",
		"Europe/Kyiv 2026-10-25T03:59":         "comes twice",
		"Europe/Kyiv 2026-10-25T04:00":         "+02:00",
		"Australia/Lord_Howe 2026-04-05T01:45": "comes twice", // clocks change by half an hour
		"Australia/Lord_Howe 2026-04-05T02:00": "+10:30",
		"America/St_Johns 2026-07-01T00:00":    "-02:30",
		"Asia/Kolkata 2026-07-01T00:00":        "+05:30",
	} {
		name, text, _ := strings.Cut(at, " ")
		z, err := Read("", name)
		if err != nil {
			t.Fatal(err)
		}
		local, err := time.Parse("2006-01-02T15:04", text)
		if err != nil {
			t.Fatal(err)
		}
		got, err := z.Offset(local)
		if err == nil && Text(got) != want || err != nil && (!errors.Is(err, ErrUnclear) ||
			!strings.Contains(err.Error(), want)) {
			t.Errorf("%s: %s, %v, want %s", at, Text(got), err, want)
		}
	}
}

// Would catch contradictory options that are accepted, and a zone name whose meaning differs between machines.
func TestRead(t *testing.T) {
	for options, want := range map[[2]string]string{
		{"", ""}: "", {"Z", ""}: "", {"+0300", ""}: "", {"+03", ""}: "", {"+3", ""}: "not an offset", {
			"",
			"Europe/Kyiv",
		}: "",
		{"+02:00", "Europe/Kyiv"}: "both set", {"Europe/Kyiv", ""}: "zone: Europe/Kyiv", {"CET", ""}: "not an offset",
		{"", "Local"}: "not a time zone", {"", "EST"}: "not a time zone", {"", "Europe/Kiew"}: "not a time zone", {
			"",
			"../etc/passwd",
		}: "not a time zone",
	} {
		z, err := Read(options[0], options[1])
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", options, err, want)
		}
		if known := options[0]+options[1] != "" && err == nil; z.Known() != known {
			t.Errorf("%q: known is %v", options, z.Known())
		}
	}
}
