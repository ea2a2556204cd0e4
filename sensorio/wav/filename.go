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
	// A date and a time of day as recorders write them into names: 20260512_081500, 2026-05-12T08-15-00.250.
	timeInName = regexp.MustCompile(`(?:^|\D)(\d{4})-?(\d\d)-?(\d\d)[T_ -]?(\d\d)[-:]?(\d\d)[-:]?(\d\d)(?:[.,](\d{1,9}))?(?:\D|$)`)
	// 2026-05-12 8.15.00 PM, 20260512_081500pm. AM before a digit names a recorder.
	twelveHours = regexp.MustCompile(
		`(?i)(\d{4}-?\d\d-?\d\d)(?:[T_ -]| at )?(\d\d?)[-:._]?(\d\d)[-:._]?(\d\d(?:[.,]\d{1,9})?)[ _\x{a0}\x{202f}-]?([AP])\.?M([^a-z\d]|$)`)
	// 20260512_081500_250
	numberBehind = regexp.MustCompile(`^_(\d{3})(?:\D|$)`)
)

// localTime finds the time of day and date in a name as it stands there, without regard to its offset, and what follows
// it.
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
	ok = s.set("20060102150405", digits, fraction) // else digits that are not a time
	rest = name[end:]
	if m := numberBehind.FindStringSubmatch(rest); m != nil && fraction == "" {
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
	hour, _ := strconv.Atoi(m[2]) // digits
	if hour < 1 || hour > 12 {
		return name
	}
	if hour %= 12; strings.EqualFold(m[5], "P") {
		hour += 12
	}
	return strings.Replace(name, m[0], fmt.Sprintf("%s_%02d%s%s%s", m[1], hour, m[3], m[4], m[6]), 1)
}

// stampInName finds the time in a file's name, with the offset from UTC that the name states.
func stampInName(name string) (s stamp, ok bool, err error) {
	s, rest, ok := localTime(name)
	if !ok {
		return s, false, nil
	}
	s.offset, err = offsetInName(name, rest)
	return s, true, err
}

// TimeInName finds the time in a file's name, which is that of the first sample with the recorders that write one. An
// offset from UTC that the name states counts, whoever else gives one; for a name that states none, offset is what
// local times are ahead of UTC, nil where nobody said it. ok is false for names without a time.
func TimeInName(name string, offset *time.Duration) (t treaty.Time, ok bool, err error) {
	s, ok, err := stampInName(name)
	if !ok || err != nil {
		return 0, ok, err
	}
	var zone localtime.Zone
	if offset != nil {
		zone = localtime.Fixed(*offset)
	}
	t, err = s.utc(name, zone)
	return t, true, err
}

// came is the name itself where its time is start in a local time: whole quarters of an hour away, as all local times
// are.
func came(name string, start treaty.Time) treaty.Original {
	s, _, ok := localTime(name)
	apart := s.local.Sub(start.Std())
	offset := apart.Round(15 * time.Minute)
	if !ok || offset == 0 || !isOffset(offset) || (apart-offset).Abs() > 2*time.Second {
		return treaty.Original{}
	}
	return treaty.Original{Field: "time", Value: name, Datum: localtime.Text(offset)}
}

// ParseEncoding reads the form of raw samples as sox and ffmpeg write it: s16le, f32be, u8.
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
	return 0, false, fmt.Errorf("encoding %q: use u8, or s16, s24, s32, f32, f64 with le or be behind it, such as s16le", s)
}
