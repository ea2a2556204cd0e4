package miniseed

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"math"
	"unicode/utf8"

	"truceline/treaty"
)

const (
	header3 = 40

	flag3Calibration      = 0x01
	flag3TimeQuestionable = 0x02
	flag3ClockLocked      = 0x04
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// crc3 returns the CRC-32C of a version 3 record, computed with zeros in the CRC field.
func crc3(b []byte) uint32 {
	c := crc32.Update(0, castagnoli, b[:28])
	c = crc32.Update(c, castagnoli, make([]byte, 4))
	return crc32.Update(c, castagnoli, b[32:])
}

// parse3 parses a version 3 record (FDSN miniSEED 3, "Record layout and fields"). All numbers are little-endian, except
// in Steim-compressed samples.
func parse3(b []byte) (Record, error) {
	if len(b) < header3 {
		return Record{}, ErrShort
	}
	le := binary.LittleEndian
	sid, extra, data := int(b[33]), int(le.Uint16(b[34:])), int64(le.Uint32(b[36:]))
	length := int64(header3+sid+extra) + data
	if length > MaxRecord {
		return Record{}, fmt.Errorf("%w: miniSEED record of %d bytes, at most %d", treaty.ErrTooLarge, length,
			MaxRecord)
	}
	if int64(len(b)) < length {
		return Record{}, ErrShort
	}
	b = b[:length]
	if got, want := crc3(b), le.Uint32(b[28:]); got != want {
		return Record{}, malformed("CRC-32C is %08x, the record says %08x", got, want)
	}
	samples := le.Uint32(b[24:])
	if samples > MaxRecord*2 { // even the densest encoding holds only 1.64 samples per byte
		return Record{}, malformed("%d samples in a record of %d bytes", samples, length)
	}
	r := Record{
		Header: Header{
			Version: 3, Samples: int(samples), Encoding: Encoding(b[15]), TimingQuality: NoQuality, Publication: b[32],
			TimeQuestionable: b[3]&flag3TimeQuestionable != 0, ClockLocked: b[3]&flag3ClockLocked != 0,
		},
		Length: int(length),
	}
	start, err := calendarTime(int(le.Uint16(b[8:])), int(le.Uint16(b[10:])), b[12], b[13], b[14])
	if err != nil {
		return Record{}, err
	}
	ns := le.Uint32(b[4:])
	if ns > 999_999_999 {
		return Record{}, malformed("the start's fraction is %d ns", ns)
	}
	r.Start = start + treaty.Time(ns)
	rate := math.Float64frombits(le.Uint64(b[16:]))
	if rate < 0 { // a negative value is a sample period in seconds
		rate = -1 / rate
	}
	if !(rate >= 0 && rate <= maxRate) {
		return Record{}, malformed("sample rate %v is out of range", rate)
	}
	r.Rate = rate
	if r.Source, err = ParseSourceID(string(b[header3 : header3+sid])); err != nil {
		return Record{}, err
	}
	r.Calibration = b[3]&flag3Calibration != 0
	if extra > 0 {
		if err := r.parseExtraHeaders(b[header3+sid : header3+sid+extra]); err != nil {
			return Record{}, err
		}
	}
	r.payload = b[header3+sid+extra:]
	r.little = r.Encoding != Steim1 && r.Encoding != Steim2
	return r, r.checkPayload(len(r.payload))
}

// parseExtraHeaders validates the JSON of the extra headers, and reads the timing quality and the flags from it.
func (r *Record) parseExtraHeaders(b []byte) error {
	var v struct {
		FDSN struct {
			Flags struct{ Spikes, Glitches bool }
			Time  struct {
				Quality *float64
			}
		}
	}
	if b[0] != '{' || !utf8.Valid(b) {
		return malformed("the extra headers are not one JSON object in UTF-8")
	}
	if err := json.Unmarshal(b, &v); err != nil {
		return malformed("extra headers: %v", err)
	}
	if q := v.FDSN.Time.Quality; q != nil {
		if !(*q >= 0 && *q <= 100) {
			return malformed("FDSN.Time.Quality is %v %%", *q)
		}
		r.TimingQuality = int8(*q)
	}
	r.Extra, r.Glitches = b, v.FDSN.Flags.Spikes || v.FDSN.Flags.Glitches
	return nil
}
