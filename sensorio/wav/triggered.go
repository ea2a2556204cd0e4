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
	// leftOutBlock is the unit in which AudioMoth's triggered recordings leave out quiet, bytes.
	leftOutBlock = 512
	// leftOutDigits samples say how many such blocks one stands for: 1 is a binary one, -1 a zero, the lowest digit
	// first.
	leftOutDigits = 32
	// maxLeftOut is more than a recorder's longest period.
	maxLeftOut = 24 * time.Hour
)

// AudioMoth marks a triggered recording with a T behind the time in its name, and states the trigger in its comment.
// Only such files are searched for omitted silence, because a fade to digital silence can look like the mark.
var (
	triggeredName    = regexp.MustCompile(`(?i)(?:_\d{6}(?:_\d{3})?|^\d{6}|^[\dA-F]{8})T[._ (]`)
	triggeredComment = regexp.MustCompile(`Amplitude threshold was|Frequency trigger`)
)

// triggered makes Read tell the quiet that a triggered recorder has left out, as leftOut. It reads ahead, which live
// sound cannot bear.
func (r *Reader) triggered() {
	if r.Channels == 1 && r.Encoding == Int16 && !r.BigEndian {
		r.ahead = bufio.NewReaderSize(r.r, 1<<14)
		r.r = r.ahead
	}
}

// upToQuiet counts what is left out here, and returns how many of the next bytes there are before more is.
func (r *Reader) upToQuiet(want int64) (int64, error) {
	r.leftOut = 0
	for {
		want = min(want, int64(r.ahead.Size()-leftOutBlock))
		look := want + leftOutBlock - 1
		if r.left >= 0 {
			want, look = min(want, r.left), min(look, r.left)
		}
		b, _ := r.ahead.Peek(int(look)) // who reads it hears of the error
		at, blocks := quietIn(b)
		if at != 0 {
			if at > 0 {
				want = min(want, int64(at))
			}
			return want, nil
		}
		if r.leftOut += blocks * (leftOutBlock / 2); r.leftOut > int64(maxLeftOut/time.Second)*int64(r.Rate) {
			return 0, fmt.Errorf("%w: WAV: it says that over %s of quiet were left out", treaty.ErrMalformed,
				maxLeftOut)
		}
		_, _ = r.ahead.Discard(leftOutBlock)
		if r.left > 0 {
			r.left -= leftOutBlock
		}
	}
}

// quietIn finds the first block that stands for quiet, -1 for none, and how many blocks were left out there. It need
// not begin where the recorder put it: an editor that writes another header moves it.
func quietIn(b []byte) (at int, blocks int64) {
	digits := 0 // samples of 1 or -1 up to here
	for i := 0; i+1 < len(b); i += 2 {
		switch int16(binary.LittleEndian.Uint16(b[i:])) {
		case 1, -1:
			digits++
			continue
		case 0:
			at = i - 2*leftOutDigits
			if digits >= leftOutDigits && at+leftOutBlock <= len(b) && zeros(b[i:at+leftOutBlock]) {
				for k := range leftOutDigits {
					if b[at+2*k] == 1 {
						blocks |= 1 << k
					}
				}
				if blocks != 0 && blocks != 1<<leftOutDigits-1 { // equal digits are the end of a fade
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
