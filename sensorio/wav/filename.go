package wav

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"truceline/internal/localtime"
	"truceline/treaty"
)

var (
	// A date and time as recorders write them in file names: 20260512_081500, 2026-05-12T08-15-00.250.
	timeInName = regexp.MustCompile(`(?:^|\D)(\d{4})-?(\d\d)-?(\d\d)[T_ -]?(\d\d)[-:]?(\d\d)[-:]?(\d\d)(?:[.,](\d{1,9}))?(?:\D|$)`)
	// A time on the 12-hour clock: 2026-05-12 8.15.00 PM, 20260512_081500pm. "AM" followed by a digit does not match,
	// because that is a recorder's name.
	twelveHours = regexp.MustCompile(
		`(?i)(\d{4}-?\d\d-?\d\d)(?:[T_ -]| at )?(\d\d?)[-:._]?(\d\d)[-:._]?(\d\d(?:[.,]\d{1,9})?)[ _\x{a0}\x{202f}-]?([AP])\.?M([^a-z\d]|$)`)
	// Three digits after the time, as in 20260512_081500_250.
	trailingNumber = regexp.MustCompile(`^_(\d{3})(?:\D|$)`)
)

// localTime returns the date and time in a file name, ignoring any UTC offset, and the rest of the name after them.
func localTime(name string) (s stamp, rest string, ok bool) {
	name = in24Hours(name)
	m := timeInName.FindStringSubmatchIndex(name)
	if m == nil {
		return s, "", false
	}
	digits, fraction, end := "", "", m[13]
	for i := 2; i < 14; i += 2 {
		digits += name[m[i]:m[i+1]]
	}
	if m[14] >= 0 {
		fraction, end = name[m[14]:m[15]], m[15]
	}
	ok = s.set("20060102150405", digits, fraction) // false if the digits are not a valid time
	rest = name[end:]
	if m := trailingNumber.FindStringSubmatch(rest); m != nil && fraction == "" {
		s.number, _ = strconv.Atoi(m[1])
	}
	return s, rest, ok
}

// in24Hours returns a name with its time on the 24-hour clock.
func in24Hours(name string) string {
	m := twelveHours.FindStringSubmatch(name)
	if m == nil {
		return name
	}
	hour, _ := strconv.Atoi(m[2]) // the pattern matches only digits
	if hour < 1 || hour > 12 {
		return name
	}
	if hour %= 12; strings.EqualFold(m[5], "P") {
		hour += 12
	}
	return strings.Replace(name, m[0], fmt.Sprintf("%s_%02d%s%s%s", m[1], hour, m[3], m[4], m[6]), 1)
}

// stampInName returns the time in a file name, with the UTC offset that the name states, if any.
func stampInName(name string) (s stamp, ok bool, err error) {
	s, rest, ok := localTime(name)
	if !ok {
		return s, false, nil
	}
	s.offset, err = offsetInName(name, rest)
	return s, true, err
}

// localTimeOriginal returns the file name as a treaty.Original, for audits, if the recording's start was converted from
// a local time in that name. Such a conversion is assumed if the name's time differs from `start` by a valid UTC offset
// other than 0. Otherwise the result is the zero value.
func localTimeOriginal(name string, start treaty.Time) treaty.Original {
	s, _, ok := localTime(name)
	apart := s.local.Sub(start.Std())
	offset := apart.Round(15 * time.Minute)
	if !ok || offset == 0 || !isOffset(offset) || (apart-offset).Abs() > 2*time.Second {
		return treaty.Original{}
	}
	return treaty.Original{Field: "time", Value: name, Datum: localtime.Text(offset)}
}

// ParseEncoding parses a raw sample format in the notation of sox and ffmpeg, such as s16le, f32be or u8.
func ParseEncoding(s string) (e Encoding, bigEndian bool, err error) {
	base, big := strings.CutSuffix(s, "be")
	if !big {
		base = strings.TrimSuffix(s, "le")
	}
	for i, name := range []string{"u8", "s16", "s24", "s32", "f32", "f64"} {
		if base == name && (base == s) == (name == "u8") {
			return Encoding(i + 1), big, nil
		}
	}
	return 0, false, fmt.Errorf("encoding %q: use u8, or s16, s24, s32, f32, f64 followed by le or be, such as s16le", s)
}
