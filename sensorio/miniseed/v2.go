package miniseed

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"time"

	"truceline/treaty"
)

// ErrShort is returned if the input ends inside a record. Parsing may succeed with more bytes.
var ErrShort = errors.New("the miniSEED record is cut off")

// ErrBlank is returned for an empty record, with which recorders fill preallocated space.
var ErrBlank = errors.New("a blank miniSEED record")

const (
	header2 = 48
	// maxBlockettes bounds a record's chain of blockettes (optional header blocks), which limits the work spent on an
	// invalid record. Real data records have at most five.
	maxBlockettes = 32
	minLength2    = 7  // 2^7 = 128 bytes
	maxLength2    = 16 // 2^16 = 65,536 bytes

	// Bits of the activity, I/O and data quality flags (fields 12, 13 and 14 of the fixed header).
	actCalibration   = 0x01
	actTimeCorrected = 0x02
	ioClockLocked    = 0x20
	dqSpikes         = 0x04
	dqGlitches       = 0x08
	dqTimeQuestion   = 0x80
	tick             = 100 * time.Microsecond // the unit of the start time's fraction and of the time correction
	firstYear        = 1900
	lastYear         = 2199
	// blocketteHead is the size of the start of each blockette (optional header block), which holds the blockette's
	// type and the offset of the next blockette.
	blocketteHead    = 4
	blockette100Len  = 12
	blockette1000Len = 8
	blockette1001Len = 8
)

// parse2 reads a version 2 record (SEED manual 2.4, chapter 8, "Fixed Section of Data Header").
func parse2(b []byte) (Record, error) {
	if len(b) < header2 {
		return Record{}, ErrShort
	}
	if !hasSequenceNumber(b) {
		return Record{}, malformed("the record begins with neither a sequence number nor MS 3")
	}
	if len(trimPadding(b[6:header2])) == 0 {
		return Record{}, fmt.Errorf("%w: %w", treaty.ErrMalformed, ErrBlank)
	}
	r := Record{Header: Header{Version: 2, Quality: b[6], TimingQuality: NoQuality}}
	for _, c := range b[:6] {
		if c >= '0' && c <= '9' {
			r.Sequence = 10*r.Sequence + uint32(c-'0')
		}
	}
	if q := r.Quality; q != 'D' && q != 'R' && q != 'Q' && q != 'M' {
		return Record{}, malformed("quality indicator %q is not one of D, R, Q, M", q)
	}
	var err error
	if r.Source, err = SEED(trimPadding(b[18:20]), trimPadding(b[8:13]), trimPadding(b[13:15]),
		trimPadding(b[15:18])); err != nil {
		return Record{}, err
	}
	order := binary.ByteOrder(binary.BigEndian)
	if y := order.Uint16(b[20:]); y < firstYear || y > lastYear {
		order = binary.LittleEndian // the header states no byte order, but its year is plausible in only one order
	}
	if err := r.fixed2(b, order); err != nil {
		return Record{}, err
	}
	return r.body2(b, order)
}

// hasSequenceNumber reports whether b begins with the sequence number of a version 2 record: six digits, spaces or zero
// bytes.
func hasSequenceNumber(b []byte) bool {
	for _, c := range b[:6] {
		if !(c >= '0' && c <= '9' || c == ' ' || c == 0) {
			return false
		}
	}
	return true
}

// fixed2 parses the start time, sample count, rate and flags of a version 2 fixed header.
func (r *Record) fixed2(b []byte, order binary.ByteOrder) error {
	t, err := calendarTime(int(order.Uint16(b[20:])), int(order.Uint16(b[22:])), b[24], b[25], b[26])
	if err != nil {
		return err
	}
	fract := order.Uint16(b[28:])
	if fract > 9999 {
		return malformed("the start's fraction is %d of 10,000", fract)
	}
	r.Start = t + treaty.Time(fract)*treaty.Time(tick)
	r.Samples = int(order.Uint16(b[30:]))
	r.Rate = seedRate(int16(order.Uint16(b[32:])), int16(order.Uint16(b[34:])))
	if b[36]&actTimeCorrected == 0 {
		r.Start += treaty.Time(int32(order.Uint32(b[40:]))) * treaty.Time(tick)
	}
	r.Calibration, r.Glitches = b[36]&actCalibration != 0, b[38]&(dqSpikes|dqGlitches) != 0
	r.ClockLocked = b[37]&ioClockLocked != 0
	r.TimeQuestionable = b[38]&dqTimeQuestion != 0
	return nil
}

// body2 parses a version 2 record's chain of blockettes (optional header blocks), and locates the payload. It follows
// the chain's offsets rather than the header's count of blockettes, which some digitisers write wrongly in otherwise
// valid records.
func (r *Record) body2(b []byte, order binary.ByteOrder) (Record, error) {
	begin, at := int(order.Uint16(b[44:])), int(order.Uint16(b[46:]))
	end, count := header2, 0
	for ; at != 0; count++ {
		if count == maxBlockettes {
			return Record{}, malformed("more than %d blockettes", maxBlockettes)
		}
		if at < end {
			return Record{}, malformed("a blockette at %d lies inside what is before it", at)
		}
		if at+blocketteHead > len(b) {
			return Record{}, ErrShort
		}
		n, err := r.blockette(b[at:], order)
		if err != nil {
			return Record{}, err
		}
		end = at + n
		at = int(order.Uint16(b[at+2:]))
		if r.Samples > 0 && end > begin {
			return Record{}, malformed("the data begin at %d, inside a blockette", begin)
		}
	}
	if count != int(b[39]) {
		r.Warning = fmt.Sprintf("the header counts %d blockettes, there are %d", b[39], count)
	}
	switch {
	case r.Length == 0:
		return Record{}, malformed("no blockette 1000: SEED, but not miniSEED")
	case end > r.Length:
		return Record{}, malformed("the blockettes end at %d of %d", end, r.Length)
	case r.Samples > 0 && (begin < header2 || begin >= r.Length):
		return Record{}, malformed("the data begin at %d of %d", begin, r.Length)
	case len(b) < r.Length:
		return Record{}, ErrShort
	}
	if r.Samples > 0 {
		r.payload = b[begin:r.Length]
	}
	return *r, r.checkPayload(len(r.payload))
}

// blockette parses the blockette (optional header block) at the start of b, and returns its length. For an unknown type
// it returns only the length of the blockette's own header.
func (r *Record) blockette(b []byte, order binary.ByteOrder) (int, error) {
	kind, n := order.Uint16(b), 0
	switch kind {
	case 100:
		n = blockette100Len
	case 1000:
		n = blockette1000Len
	case 1001:
		n = blockette1001Len
	default: // the length of an unknown type is not needed: its first bytes give the offset of the next block
		return blocketteHead, nil
	}
	if len(b) < n {
		return 0, ErrShort
	}
	switch kind {
	case 100:
		v := float64(math.Float32frombits(order.Uint32(b[4:])))
		if !(v >= 0 && v <= maxRate) {
			return 0, malformed("blockette 100 says %v samples a second", v)
		}
		r.Rate = v
	case 1000:
		if r.Length != 0 {
			return 0, malformed("two blockettes 1000")
		}
		if b[6] < minLength2 || b[6] > maxLength2 || b[5] > 1 {
			return 0, malformed("blockette 1000: length 2^%d, word order %d", b[6], b[5])
		}
		r.Encoding, r.little, r.Length = Encoding(b[4]), b[5] == 0, 1<<b[6]
	case 1001:
		if b[4] > 100 {
			return 0, malformed("blockette 1001 says %d %% timing quality", b[4])
		}
		r.TimingQuality = int8(b[4])
		r.Start += treaty.Time(int8(b[5])) * treaty.Time(time.Microsecond)
	}
	return n, nil
}

// trimPadding returns b as a string without trailing spaces and zero bytes.
func trimPadding(b []byte) string {
	n := len(b)
	for n > 0 && (b[n-1] == ' ' || b[n-1] == 0) {
		n--
	}
	return string(b[:n])
}

// calendarTime converts a year, day of the year, hour, minute and second to a time. treaty.Time has no leap seconds, so
// second 60 becomes the first second of the next minute.
func calendarTime(year, day int, hour, minute, second uint8) (treaty.Time, error) {
	if year < firstYear || year > lastYear || day < 1 || day > 366 || hour > 23 || minute > 59 || second > 60 {
		return 0, malformed("start %d, day %d, %02d:%02d:%02d is not a time", year, day, hour, minute, second)
	}
	t := time.Date(year, time.January, day, int(hour), int(minute), int(second), 0, time.UTC)
	if day == 366 && time.Date(year, time.December, 31, 0, 0, 0, 0, time.UTC).YearDay() != 366 {
		return 0, malformed("%d has no day 366", year)
	}
	return treaty.TimeOf(t), nil
}

// seedRate returns the sample rate that a version 2 header encodes as two integers, a factor and a multiplier (fields
// 10 and 11). A negative integer stands for a division.
func seedRate(factor, multiplier int16) float64 {
	f, m := float64(factor), float64(multiplier)
	switch {
	case factor == 0 || multiplier == 0:
		return 0
	case factor > 0 && multiplier > 0:
		return f * m
	case factor > 0:
		return -f / m
	case multiplier > 0:
		return -m / f
	}
	return 1 / (f * m)
}
