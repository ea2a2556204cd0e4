package wav

import (
	"bytes"
	"io"
	"strings"
	"testing"

	"truceline/internal/localtime"
)

// Would catch a fraction of a second that is ignored, and a time in whole seconds that is treated as exact.
func TestStartOf(t *testing.T) {
	moth := func(at string) []byte {
		return chunk("LIST", []byte("INFOICMT\x00\x01\x00\x00Recorded at "+at+" by AudioMoth 24F3"))
	}
	guano := func(at string) []byte { return chunk("guan", []byte("GUANO|Version: 1.0\nTimestamp: "+at+"\n")) }
	bext := func(samples uint64) []byte { // the sample rate is 8 kHz
		b := append(make([]byte, 320), "2026-05-1208:15:07"...)
		return chunk("bext", append(le.AppendUint64(b, samples), make([]byte, 256)...))
	}
	for name, c := range map[string]struct {
		comment []byte
		want    string
	}{
		"20260512_081500.WAV":          {nil, "2026-05-12T05:15:00Z 500ms"},
		"20260512_081500.250.wav":      {nil, "2026-05-12T05:15:00.25Z 500µs"},
		"20260512_081500_250.wav":      {nil, "2026-05-12T05:15:00Z 500ms"}, // 250 may be a recording's number
		"20260512_081507.WAV":          {moth("08:15:07.640 12/05/2026 (UTC)"), "2026-05-12T08:15:07.64Z 500µs"},
		"20260512_081508.WAV":          {moth("08:15:08 12/05/2026 (UTC+2)"), "2026-05-12T06:15:08Z 0s"},
		"20260512_081509_900.WAV":      {moth("08:15:09.900 12/05/2026 (UTC)"), "2026-05-12T08:15:09.9Z 500µs"},
		"20260512_081510_900.WAV":      {moth("08:15:10 12/05/2026 (UTC)"), "2026-05-12T08:15:10.9Z 500µs"},
		"SMU1_20260512_081500.wav":     {guano("2026-05-12T08:15:00.125"), "2026-05-12T05:15:00.125Z 500µs"},
		"SMU2_20260512_081500.wav":     {guano("2026-05-12T08:15:00+02:00"), "2026-05-12T06:15:00Z 500ms"},
		"20260512T081500+0200_REC.wav": {guano("2026-05-12T06:15:00.125"), "2026-05-12T06:15:00.125Z 500µs"},
		// The recorder's clock is set to UTC.
		"ZOOM0001.WAV":              {guano("2026-05-12 08:15:00.5"), "2026-05-12T05:15:00.5Z 50ms"},
		"20261025_033000.wav":       {nil, "comes twice in Europe/Kyiv"},
		"20260329_033000.wav":       {nil, "does not exist in Europe/Kyiv"},
		"20260329_033000_+0300.wav": {nil, "2026-03-29T00:30:00Z 500ms"},
		"20260512_081600.wav":       {guano("2026-05-12 08:15:00"), "set start"},
		"20260512_071500.wav":       {guano("2026-05-12 08:15:00"), "set start"},
		// The name and the metadata disagree, so the start is ambiguous.
		"20260512T071500+0200_REC.wav":       {guano("2026-05-12T08:15:00+02:00"), "set start"},
		"20260512T071500+0200_REC again.wav": {guano("2026-05-12T08:15:00.5+03:00"), "2026-05-12T05:15:00.5Z 50ms"},
		"ZOOM0003.WAV":                       {bext(8*3600*8000 + 907*8000 + 5120), "2026-05-12T05:15:07.64Z 500ns"},
		"20260512_081507_F3.WAV":             {bext(8*3600*8000 + 907*8000 + 5120), "2026-05-12T05:15:07.64Z 500ns"},
		"20260512_071507 export.wav":         {bext(0), "2026-05-12T04:15:07Z 500ms"},
		"20260512_081507 part 2.wav":         {bext(10 * 3600 * 8000), "its TimeReference 10:00:00"},
		"short hour.wav":                     {guano("2026-05-12 08:15:00-4:00"), "2026-05-12T12:15:00Z 500ms"},
		"no minutes.wav":                     {guano("2026-05-12T08:15:00+02"), "2026-05-12T06:15:00Z 500ms"},
		"20260512_081500 odd.wav":            {guano("2026-05-12 08:15:00+2:7"), "not an offset from UTC"},
		"20260512_081500+5:30.wav":           {nil, "2026-05-12T02:45:00Z 500ms"},
		"20260512_081500+2700.wav":           {nil, "does not exist"},
		"2026-05-12 8.15.00 PM.wav":          {nil, "2026-05-12T17:15:00Z 500ms"},
		"20260512_121500am.wav":              {nil, "2026-05-11T21:15:00Z 500ms"},
		"20260512_121500_AM07.wav":           {nil, "2026-05-12T09:15:00Z 500ms"},
		"export.wav":                         {bext(0), ""},
		"ZOOM0002.WAV":                       {nil, ""},
	} {
		kyiv, err := localtime.Read("", "Europe/Kyiv")
		if err != nil {
			t.Fatal(err)
		}
		var file io.ReadSeeker
		if c.comment != nil {
			file = bytes.NewReader(riff(pcm(1, 1, 8000, 16), c.comment, chunk("data", make([]byte, 8))))
		}
		at, ok, err := StartOf(name, file, kyiv)
		got := ""
		if ok {
			got = at.At.String() + " " + at.Sigma.String()
		}
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%s, %q: %s, want %s", name, c.comment, got, c.want)
		}
	}
}
