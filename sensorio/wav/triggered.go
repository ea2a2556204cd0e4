package wav

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"regexp"
	"time"

	"truceline/treaty"
)

const (
	// omittedBlockSize is the unit, in bytes, in which an AudioMoth recorder omits quiet audio from a triggered
	// recording. One marker block of the same size replaces each run of omitted blocks.
	omittedBlockSize = 512
	// markerDigits is the number of samples at the start of a marker block that encode how many blocks of audio were
	// omitted. Each sample is one binary digit, lowest first, with 1 for a one and -1 for a zero.
	markerDigits = 32
	// maxOmitted bounds the duration of quiet audio that a file may omit at one place. It exceeds a recorder's longest
	// recording period.
	maxOmitted = 24 * time.Hour
)

// In a triggered recording, an AudioMoth recorder replaces quiet audio with marker blocks. It writes a T after the time
// in such a file's name, and states the trigger in the file's comment. Only these files are searched for markers,
// because a fade to digital silence can look like a marker.
var (
	triggeredName    = regexp.MustCompile(`(?i)(?:_\d{6}(?:_\d{3})?|^\d{6}|^[\dA-F]{8})T[._ (]`)
	triggeredComment = regexp.MustCompile(`Amplitude threshold was|Frequency trigger`)
)

// enableTriggered makes Read recognize the marker blocks with which a triggered recorder replaces quiet audio. Read
// then reports the amount of omitted audio in omittedFrames. This is unsuitable for live audio, because it requires
// reading ahead.
func (r *Reader) enableTriggered() {
	if r.Channels == 1 && r.Encoding == Int16 && !r.BigEndian {
		r.ahead = bufio.NewReaderSize(r.r, 1<<14)
		r.r = r.ahead
	}
}

// skipMarkers consumes any markers of omitted audio at the current position, and sets omittedFrames. It returns the
// number of bytes that can be read before the next marker, but no more than `want`.
func (r *Reader) skipMarkers(want int64) (int64, error) {
	r.omittedFrames = 0
	for {
		want = min(want, int64(r.ahead.Size()-omittedBlockSize))
		look := want + omittedBlockSize - 1
		if r.left >= 0 {
			want, look = min(want, r.left), min(look, r.left)
		}
		b, _ := r.ahead.Peek(int(look)) // the following Read reports any error
		at, blocks := findMarker(b)
		if at != 0 {
			if at > 0 {
				want = min(want, int64(at))
			}
			return want, nil
		}
		r.omittedFrames += blocks * (omittedBlockSize / 2)
		if r.omittedFrames > int64(maxOmitted/time.Second)*int64(r.Rate) {
			return 0, fmt.Errorf("%w: WAV: it says that over %s of quiet were left out", treaty.ErrMalformed,
				maxOmitted)
		}
		_, _ = r.ahead.Discard(omittedBlockSize)
		if r.left > 0 {
			r.left -= omittedBlockSize
		}
	}
}

// findMarker searches b for the first marker of omitted audio. It returns the marker's offset, or -1 if there is none,
// and the number of audio blocks that the marker replaces. It tries every sample, because a sound editor that rewrites
// the header can shift a marker off its block boundary.
func findMarker(b []byte) (at int, blocks int64) {
	digits := 0 // the number of consecutive samples of 1 or -1 so far
	for i := 0; i+1 < len(b); i += 2 {
		switch int16(binary.LittleEndian.Uint16(b[i:])) {
		case 1, -1:
			digits++
			continue
		case 0:
			at = i - 2*markerDigits
			if digits >= markerDigits && at+omittedBlockSize <= len(b) && zeros(b[i:at+omittedBlockSize]) {
				for k := range markerDigits {
					if b[at+2*k] == 1 {
						blocks |= 1 << k
					}
				}
				// If the samples are all 1 or all -1, they are the end of a fade to silence, not a marker.
				if blocks != 0 && blocks != 1<<markerDigits-1 {
					return at, blocks
				}
				blocks = 0
			}
		}
		digits = 0
	}
	return -1, 0
}

func zeros(b []byte) bool {
	for _, v := range b {
		if v != 0 {
			return false
		}
	}
	return true
}
