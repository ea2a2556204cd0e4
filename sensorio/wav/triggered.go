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
	// omittedBlockSize is the unit, in bytes, in which an AudioMoth's triggered recording omits quiet audio. A marker
	// block of the same size replaces each omitted run.
	omittedBlockSize = 512
	// markerDigits is the number of samples at the start of a marker that encode the number of omitted blocks. They are
	// binary digits, lowest first, with 1 for a one and -1 for a zero.
	markerDigits = 32
	// maxOmitted bounds one omitted run. It exceeds a recorder's longest recording period.
	maxOmitted = 24 * time.Hour
)

// AudioMoth marks a triggered recording with a T after the time in its name, and states the trigger in its comment.
// Only such files are searched for markers, because a fade to digital silence can look like one.
var (
	triggeredName    = regexp.MustCompile(`(?i)(?:_\d{6}(?:_\d{3})?|^\d{6}|^[\dA-F]{8})T[._ (]`)
	triggeredComment = regexp.MustCompile(`Amplitude threshold was|Frequency trigger`)
)

// enableTriggered makes Read recognize markers, and report the omitted audio in omittedFrames. It is unsuitable for
// live audio, because it reads ahead.
func (r *Reader) enableTriggered() {
	if r.Channels == 1 && r.Encoding == Int16 && !r.BigEndian {
		r.ahead = bufio.NewReaderSize(r.r, 1<<14)
		r.r = r.ahead
	}
}

// skipMarkers consumes any markers at the current position, and sets omittedFrames. It returns the number of bytes, at
// most want, that can be read before the next marker.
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

// findMarker returns the offset of the first marker in b, or -1, and the number of blocks that it replaces. It tries
// every sample, because an editor that rewrites the header can shift a marker off its block boundary.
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
				if blocks != 0 && blocks != 1<<markerDigits-1 { // all-equal digits are the tail of a fade, not a marker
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
