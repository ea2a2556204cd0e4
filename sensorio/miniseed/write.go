package miniseed

import (
	"encoding/binary"
	"fmt"
	"math"
	"time"

	"truceline/treaty"
)

// Format2 holds the options for writing version 2 records.
type Format2 struct {
	// Length is the record length in bytes, a power of 2 from 128 to 65,536. The default is 512, which SeedLink version
	// 3 requires.
	Length int
	// LittleEndian writes the header and the samples in little-endian byte order, which is uncommon.
	LittleEndian bool
}

// Append2 appends one version 2 record with as many samples as fit, and returns their number. It ignores h.Samples,
// h.Version and h.Extra. h.Start must be a whole microsecond, which is the resolution of version 2.
func (f Format2) Append2(dst []byte, h Header, s Samples) ([]byte, int, error) {
	length := f.Length
	if length == 0 {
		length = 512
	}
	exp := 0
	for 1<<exp < length {
		exp++
	}
	if 1<<exp != length || exp < minLength2 || exp > maxLength2 {
		return dst, 0, fmt.Errorf("miniSEED: record length %d is not a power of 2 from 128 to 65,536", length)
	}
	if err := h.check2(); err != nil {
		return dst, 0, err
	}
	at := len(dst)
	dst = append(dst, make([]byte, length)...)
	b := dst[at:]
	begin := 64
	factor, multiplier, exact := h.seedFactors()
	if !exact { // make room for the optional header block (blockette 100) that holds the exact rate
		begin = 128
	}
	if begin >= length {
		return dst[:at], 0, fmt.Errorf("miniSEED: a rate of %v Hz needs blockette 100 and records of 256 bytes or more",
			h.Rate)
	}
	n, _, err := pack(b[begin:min(length, begin+f.maxPayload(h.Encoding))], h.Encoding, s, f.LittleEndian)
	if err != nil {
		return dst[:at], 0, err
	}
	order := binary.ByteOrder(binary.BigEndian)
	if f.LittleEndian {
		order = binary.LittleEndian
	}
	f.putHeader(b, order, h, exp, exact)
	order.PutUint16(b[30:], uint16(n))
	order.PutUint16(b[32:], uint16(factor))
	order.PutUint16(b[34:], uint16(multiplier))
	order.PutUint16(b[44:], uint16(begin))
	return dst, n, nil
}

// maxPayload returns the largest payload in bytes whose number of samples is sure to fit the header's 16-bit count.
func (f Format2) maxPayload(e Encoding) int {
	switch e {
	case Steim1, Steim2:
		return 65_535 / 7 / (frameWords - 1) * frameSize
	}
	return 65_535 * e.width()
}

// putHeader writes the fixed header and up to three blockettes (further header blocks):
//   - Blockette 1000, with the encoding and the record length, is always at offset 48.
//   - Blockette 1001 is at offset 56 if there is a timing quality, or if the start is not a multiple of 100 us. An
//     unknown quality is then written as 0 %.
//   - Blockette 100, with the sample rate, is at offset 64 unless the fixed header holds the rate exactly.
func (f Format2) putHeader(b []byte, order binary.ByteOrder, h Header, exp int, exact bool) {
	copy(b, fmt.Sprintf("%06d%c ", h.Sequence, h.Quality))
	copy(b[8:], fmt.Sprintf("%-5s%-2s%3s%-2s", h.Source.Station, h.Source.Location, h.Source.Channel(),
		h.Source.Network))
	t := time.Unix(0, int64(h.Start)).UTC()
	micro := t.Nanosecond() / 1000
	order.PutUint16(b[20:], uint16(t.Year()))
	order.PutUint16(b[22:], uint16(t.YearDay()))
	b[24], b[25], b[26] = byte(t.Hour()), byte(t.Minute()), byte(t.Second())
	order.PutUint16(b[28:], uint16(micro/100))
	if h.ClockLocked {
		b[37] = ioClockLocked
	}
	if h.TimeQuestionable {
		b[38] = dqTimeQuestion
	}
	b[39] = 1
	order.PutUint16(b[46:], header2)
	order.PutUint16(b[48:], 1000)
	b[52], b[54] = byte(h.Encoding), byte(exp)
	if !f.LittleEndian {
		b[53] = 1
	}
	last := 50 // the position of the field that will point to the next header block
	if h.TimingQuality != NoQuality || micro%100 != 0 {
		b[39]++
		order.PutUint16(b[last:], 56)
		order.PutUint16(b[56:], 1001)
		b[60], b[61] = byte(max(h.TimingQuality, 0)), byte(micro%100)
		last = 58
	}
	if !exact {
		b[39]++
		order.PutUint16(b[last:], 64)
		order.PutUint16(b[64:], 100)
		order.PutUint32(b[68:], math.Float32bits(float32(h.Rate)))
	}
}

// check2 returns an error unless a version 2 record can represent the header.
func (h *Header) check2() error {
	if err := h.Source.Check(); err != nil {
		return err
	}
	id := h.Source
	switch {
	case id.Channel() == "" || len(id.Network) > 2 || len(id.Station) > 5 || len(id.Location) > 2:
		return malformed("the codes of %s do not fit version 2: 2, 5, 2 and three times 1 characters", id)
	case h.Quality != 'D' && h.Quality != 'R' && h.Quality != 'Q' && h.Quality != 'M':
		return malformed("quality indicator %q is not one of D, R, Q, M", h.Quality)
	case h.Sequence > 999_999:
		return malformed("sequence number %d, at most 999999", h.Sequence)
	case h.Start%1000 != 0:
		return malformed("the start is not a whole microsecond: version 2 has no finer resolution, so round it")
	case !(h.Rate >= 0 && h.Rate <= maxRate):
		return malformed("rate %v Hz is out of range", h.Rate)
	case h.TimingQuality < NoQuality || h.TimingQuality > 100:
		return malformed("timing quality %d %% is out of range", h.TimingQuality)
	}
	return h.checkYear()
}

func (h *Header) checkYear() error {
	if y := time.Unix(0, int64(h.Start)).UTC().Year(); y < firstYear || y > lastYear {
		return malformed("the start's year is %d, not %d to %d", y, firstYear, lastYear)
	}
	return nil
}

// seedFactors returns the two integers, a factor and a multiplier, in which a version 2 header stores the sample rate.
// It reports whether they represent the rate exactly.
func (h *Header) seedFactors() (factor, multiplier int16, exact bool) {
	if h.Rate == 0 {
		return 0, 0, true
	}
	if h.Rate == math.Trunc(h.Rate) && h.Rate <= math.MaxInt16 {
		return int16(h.Rate), 1, true
	}
	if p := math.Round(1 / h.Rate); p > 1 && p <= math.MaxInt16 && 1/p == h.Rate {
		return int16(-p), 1, true
	}
	return int16(max(1, min(math.Round(h.Rate), math.MaxInt16))), 1, false
}

// Append3 appends one version 3 miniSEED record, and returns the number of samples in it. `room` limits the size of the
// encoded samples in bytes. Append3 ignores h.Samples, h.Version, h.Quality and h.Sequence. The timing quality comes
// only from h.Extra, and the rate is written as given.
func Append3(dst []byte, h Header, s Samples, room int) ([]byte, int, error) {
	if err := h.Source.Check(); err != nil {
		return dst, 0, err
	}
	if err := h.checkYear(); err != nil {
		return dst, 0, err
	}
	sid := h.Source.String()
	head := header3 + len(sid) + len(h.Extra)
	if len(h.Extra) > math.MaxUint16 || room < 0 || head+room > MaxRecord {
		return dst, 0, fmt.Errorf("%w: miniSEED: a record of %d bytes of headers and %d of samples, at most %d and 65,535 of extra headers",
			treaty.ErrTooLarge, head, room, MaxRecord)
	}
	if !(h.Rate >= 0 && h.Rate <= maxRate) {
		return dst, 0, malformed("rate %v Hz is out of range", h.Rate)
	}
	if len(h.Extra) > 0 {
		if err := new(Record).parseExtraHeaders(h.Extra); err != nil {
			return dst, 0, err
		}
	}
	at := len(dst)
	dst = append(dst, make([]byte, head+room)...)
	b := dst[at:]
	n, size, err := pack(b[head:], h.Encoding, s, h.Encoding != Steim1 && h.Encoding != Steim2)
	if err != nil {
		return dst[:at], 0, err
	}
	b = b[:head+size]
	t := time.Unix(0, int64(h.Start)).UTC()
	le := binary.LittleEndian
	b[0], b[1], b[2] = 'M', 'S', 3
	if h.TimeQuestionable {
		b[3] |= flag3TimeQuestionable
	}
	if h.ClockLocked {
		b[3] |= flag3ClockLocked
	}
	le.PutUint32(b[4:], uint32(t.Nanosecond()))
	le.PutUint16(b[8:], uint16(t.Year()))
	le.PutUint16(b[10:], uint16(t.YearDay()))
	b[12], b[13], b[14], b[15] = byte(t.Hour()), byte(t.Minute()), byte(t.Second()), byte(h.Encoding)
	le.PutUint64(b[16:], math.Float64bits(h.Rate))
	le.PutUint32(b[24:], uint32(n))
	b[32], b[33] = h.Publication, byte(len(sid))
	le.PutUint16(b[34:], uint16(len(h.Extra)))
	le.PutUint32(b[36:], uint32(size))
	copy(b[header3:], sid)
	copy(b[header3+len(sid):], h.Extra)
	le.PutUint32(b[28:], crc3(b))
	return dst[:at+len(b)], n, nil
}
