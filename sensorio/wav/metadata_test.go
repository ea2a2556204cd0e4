package wav

import (
	"bytes"
	"io"
	"testing"

	"truceline/treaty"
)

// Would catch a UTC offset in the metadata that is ignored, which would misdate a shot by hours.
func TestRecorded(t *testing.T) {
	samples, format := chunk("data", make([]byte, 7)), pcm(1, 1, 8000, 8)
	for name, c := range map[string]struct {
		file []byte
		want string
	}{
		"AudioMoth": {
			riff(format, chunk("LIST",
				[]byte("INFOICMT\x00\x01\x00\x00Recorded at 08:15:00 12/05/2026 (UTC+2) by AudioMoth 24F3")), samples),
			"2026-05-12T06:15:00Z",
		},
		"half hour": {riff(format, chunk("LIST", []byte("Recorded at 08:15:00 12/05/2026 (UTC-3:30) by AudioMoth")),
			samples), "2026-05-12T11:45:00Z"},
		"in UTC": {riff(format, chunk("LIST", []byte("Recorded at 08:15:00.250 12/05/2026 (UTC) by AudioMoth")),
			samples), "2026-05-12T08:15:00.25Z"},
		"GUANO": {riff(format, samples, chunk("guan",
			[]byte("GUANO|Version: 1.0\nTimestamp: 2026-05-12T08:15:00.5+02:00\n"))), "2026-05-12T06:15:00.5Z"},
		"wamd": {
			riff(format, samples, chunk("wamd", []byte("\x05\x00\x19\x00\x00\x002026-05-12 08:15:00-05:00"))),
			"2026-05-12T13:15:00Z",
		},
		"ICRD": {
			riff(format, chunk("LIST", []byte("INFOICRD\x18\x00\x00\x002026-05-12T08:15:00+0200")), samples),
			"2026-05-12T06:15:00Z",
		},

		"local time": {riff(format, samples, chunk("guan", []byte("Timestamp: 2026-05-12T08:15:00\n"))), ""},
		"no time":    {riff(format, chunk("LIST", []byte("Recorded at 28:15:00 12/05/2026 (UTC+2)")), samples), ""},
		"none":       {riff(format, samples), ""},
		"no WAV":     {[]byte("Recorded at 08:15:00 12/05/2026 (UTC+2)"), ""},
	} {
		at, ok := Recorded(bytes.NewReader(c.file))
		if ok != (c.want != "") || ok && at.String() != c.want {
			t.Errorf("%s: %s, %v, not %s", name, at, ok, c.want)
		}
	}
}

// Recorded returns the start time in a WAV file's metadata, which may precede or follow the samples. ok is false if the
// file is not WAV, or has no start time with a UTC offset.
func Recorded(r io.ReadSeeker) (at treaty.Time, ok bool) {
	s, ok := stampInFile(r)
	if !ok || s.offset == nil || s.err != nil {
		return 0, false
	}
	return treaty.TimeOf(s.local.Add(-*s.offset)), true
}
