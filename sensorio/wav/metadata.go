package wav

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"regexp"
	"time"
)

const (
	// maxChunks and maxComment bound the search for metadata. Real recorders write only a few short chunks.
	maxChunks  = 1000
	maxComment = 64 << 10
)

// Patterns for the start time that recorders write into a file's metadata.
var (
	// The comment that AudioMoth recorders write in the LIST chunk: Recorded at 08:15:00.250 12/05/2026 (UTC+2) by
	// AudioMoth ...
	recordedAt = regexp.MustCompile(`Recorded at (\d\d:\d\d:\d\d)(?:\.(\d+))? (\d\d/\d\d/\d{4}) \(UTC([^)]{0,12})\)`)
	// The timestamp in the "guan" chunk (GUANO, a metadata format of wildlife recorders), or in the "wamd" chunk of
	// recorders from Wildlife Acoustics.
	guanoTimestamp = regexp.MustCompile(`(?s)(?:Timestamp: *|\x05\x00....)(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d:\d\d)(?:\.(\d+))?([ -~]{0,16})`)
	// The creation date (ICRD) in the LIST chunk. Sound editors also write that date, so it is accepted only if it has
	// a UTC offset.
	created = regexp.MustCompile(`(?s)ICRD....(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d:\d\d)(?:\.(\d+))?( ?(?:[Z+-]|UTC|GMT)[ -~]{0,12})`)
	// The UTC offset that may follow a time.
	trailingOffset = regexp.MustCompile(`^ ?\(?(?:UTC|GMT|Z|(?:UTC|GMT)?([+-])(\d\d?)(?::?(\d\d))?(?::00)?)(?:[ ),;]|$)`)
	mayBeOffset    = regexp.MustCompile(`^ ?\(?(?:[+-]|UTC|GMT)`)
	// The Broadcast Wave standard (EBU Tech 3285) allows a hyphen, underscore, colon, space or full stop between the
	// numbers of a date or time.
	separators = regexp.MustCompile(`[-_: .]`)
)

// stampInFile returns the start time in a WAV file's metadata, and reports whether there is one.
func stampInFile(r io.ReadSeeker) (s stamp, ok bool) {
	var head [12]byte
	if _, err := io.ReadFull(r, head[:]); err != nil || string(head[8:]) != "WAVE" {
		return s, false
	}
	var rate int64
	var broadcast []byte
	for range maxChunks {
		if _, err := io.ReadFull(r, head[:8]); err != nil {
			break
		}
		n := int64(binary.LittleEndian.Uint32(head[4:]))
		n += n % 2
		switch kind := string(head[:4]); kind {
		case "LIST", "guan", "wamd", "bext", "fmt ":
			b := make([]byte, min(n, maxComment))
			got, _ := io.ReadFull(r, b) // a truncated chunk may still contain the time
			b = b[:got]
			if s, ok := stampIn(b); ok {
				return s, true
			}
			if kind == "fmt " && got >= 8 {
				rate = int64(binary.LittleEndian.Uint32(b[4:]))
			}
			if kind == "bext" {
				broadcast = b
			}
			n -= int64(got)
		}
		if _, err := r.Seek(n, io.SeekCurrent); err != nil {
			break
		}
	}
	return timecode(broadcast, rate)
}

// timecode returns the time of the first sample from a Broadcast Wave chunk ("bext", EBU Tech 3285). The chunk states
// that time twice: as an origination time in whole seconds, and as a count of samples since midnight (TimeReference).
// ok is true only if the two agree. If they disagree, they come from a sound editor, which writes the time of export in
// the first and a position within its project in the second.
func timecode(b []byte, rate int64) (s stamp, ok bool) {
	const date, samples, end = 320, 338, 346
	if len(b) < end || rate == 0 || !s.set("20060102150405", separators.ReplaceAllString(string(b[date:samples]), ""), "") {
		return s, false
	}
	count := binary.LittleEndian.Uint64(b[samples:])
	if count >= uint64(rate)*24*60*60 {
		return s, false
	}
	since := time.Duration(count/uint64(rate))*time.Second + time.Duration(count%uint64(rate)*1e9/uint64(rate))
	exact := s.local.Truncate(24 * time.Hour).Add(since)
	if exact.Sub(s.local).Abs() > 2*time.Second {
		if count > 0 {
			s.timeReference = exact
		}
		return s, false
	}
	s.local, s.unit = exact, time.Microsecond
	return s, true
}

// stampIn searches the bytes of a metadata chunk for a start time.
func stampIn(b []byte) (s stamp, ok bool) {
	text := func(m [][]byte) (out []string) {
		for _, part := range m {
			out = append(out, string(part))
		}
		return out
	}
	if m := text(recordedAt.FindSubmatch(b)); m != nil {
		s.byAudioMoth = bytes.Contains(b, []byte("by AudioMoth")) || bytes.Contains(b, []byte("during deployment"))
		s.setOffset("UTC" + m[4])
		return s, s.set("15:04:05 02/01/2006", m[1]+" "+m[3], m[2])
	}
	m := text(guanoTimestamp.FindSubmatch(b))
	if m == nil {
		m = text(created.FindSubmatch(b))
	}
	if m == nil || !s.set(time.DateTime, m[1]+" "+m[2], m[3]) {
		return s, false
	}
	s.setOffset(m[4])
	return s, true
}

// setOffset parses the UTC offset in the text that follows a time. An unreadable offset is recorded as an error,
// because falling back to the configured zone could be hours off.
func (s *stamp) setOffset(text string) {
	if m := trailingOffset.FindStringSubmatch(text); m != nil {
		s.offset = offsetOf(m[1], m[2], m[3])
	}
	if s.offset == nil && (mayBeOffset.MatchString(text) || zoneName.MatchString(text)) {
		s.err = fmt.Errorf("its recorder wrote %q, which is not an offset from UTC: set start", text)
	}
}
