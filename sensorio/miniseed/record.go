package miniseed

import (
	"encoding/json"
	"fmt"
	"math"

	"truceline/treaty"
)

// MaxRecord bounds a record in bytes. miniSEED 2 allows 2^16. In miniSEED 3, ten minutes of 64-bit floats at 100 Hz
// take 480 kB, so 1 MiB covers the longest records that digitisers send.
const MaxRecord = 1 << 20

// An Encoding is the format of a record's samples. Both versions of miniSEED use the same numbers.
type Encoding uint8

// The encodings of samples, numbered as in the record's header. Steim1 and Steim2 are compressed as differences. A Text
// record holds a digitiser's log instead of samples.
const (
	Text    Encoding = 0
	Int16   Encoding = 1
	Int32   Encoding = 3
	Float32 Encoding = 4
	Float64 Encoding = 5
	Steim1  Encoding = 10
	Steim2  Encoding = 11
)

func (e Encoding) String() string {
	switch e {
	case Text:
		return "text"
	case Int16:
		return "int16"
	case Int32:
		return "int32"
	case Float32:
		return "float32"
	case Float64:
		return "float64"
	case Steim1:
		return "steim1"
	case Steim2:
		return "steim2"
	}
	return fmt.Sprintf("encoding %d", uint8(e))
}

// capacity returns the most samples, or characters, that n bytes of the encoding can hold. It returns 0 for an
// unsupported encoding.
func (e Encoding) capacity(n int) int {
	switch e {
	case Text:
		return n
	case Int16:
		return n / 2
	case Int32, Float32:
		return n / 4
	case Float64:
		return n / 8
	case Steim1:
		return steimCapacity(n, 4)
	case Steim2:
		return steimCapacity(n, 7)
	}
	return 0
}

// NoQuality is the TimingQuality of a record that states none.
const NoQuality = -1

// A Header holds a record's metadata.
type Header struct {
	Version uint8 // 2 or 3
	Source  SourceID
	// Start is the time of the first sample, with the header's time correction applied.
	Start treaty.Time
	// Rate is the number of samples per second, or 0 if the record is not a time series.
	Rate     float64
	Samples  int
	Encoding Encoding

	// TimeQuestionable and ClockLocked are the standard's flags of those names. TimingQuality is a vendor-specific
	// percentage, or NoQuality. A version 2 record stores that percentage in an optional header block (blockette 1001),
	// and a version 3 record in the extra header FDSN.Time.Quality.
	TimeQuestionable bool
	ClockLocked      bool
	TimingQuality    int8

	// Quality ('D', 'R', 'Q' or 'M') and Sequence (0 to 999,999) exist only in version 2.
	Quality  byte
	Sequence uint32
	// Publication and Extra exist only in version 3. Publication is the revision number that a data centre gives the
	// data. Extra is the unparsed JSON object of the extra headers, or nil.
	Publication uint8
	Extra       json.RawMessage
}

// A Record is one miniSEED record: a header with its packed samples. It refers to the bytes from which it was parsed.
type Record struct {
	Header
	Length int // the size of the whole record in bytes
	// Warning describes a defect that does not prevent reading the record, or is empty.
	Warning string
	// Calibration and Glitches are the digitiser's flags for calibration signals, and for spikes or glitches.
	Calibration, Glitches bool

	whole   []byte
	payload []byte
	little  bool // payload is little-endian
}

// Bytes returns the encoded record.
func (r *Record) Bytes() []byte { return r.whole }

// At returns the time of sample i, rounded to the nanosecond.
func (h *Header) At(i int) treaty.Time {
	if i == 0 || !(h.Rate > 0) {
		return h.Start
	}
	return h.Start + treaty.Time(math.Round(float64(i)/h.Rate*1e9))
}

// Next returns the time at which the following record begins if there is no gap.
func (h *Header) Next() treaty.Time { return h.At(h.Samples) }

// Samples holds the samples of one record. Exactly one of the slices is in use, depending on the record's encoding.
type Samples struct {
	Ints    []int32   // Int16, Int32, Steim1, Steim2
	Floats  []float32 // Float32
	Doubles []float64 // Float64
}

// Len returns the number of samples.
func (s Samples) Len() int { return len(s.Ints) + len(s.Floats) + len(s.Doubles) }

// From returns the samples from index i on.
func (s Samples) From(i int) Samples {
	return Samples{tail(s.Ints, i), tail(s.Floats, i), tail(s.Doubles, i)}
}

func tail[T any](s []T, i int) []T {
	if len(s) == 0 {
		return nil
	}
	return s[i:]
}

// AppendFloats appends the samples as float64 to dst.
func (s Samples) AppendFloats(dst []float64) []float64 {
	for _, v := range s.Ints {
		dst = append(dst, float64(v))
	}
	for _, v := range s.Floats {
		dst = append(dst, float64(v))
	}
	return append(dst, s.Doubles...)
}

// Parse parses the record at the start of b, without unpacking its samples, and ignores any bytes after it. The record
// refers to b. The error is ErrShort if b ends inside the record, and otherwise wraps treaty.ErrMalformed or
// treaty.ErrTooLarge.
func Parse(b []byte) (Record, error) {
	parse := parse2
	if len(b) >= 3 && b[0] == 'M' && b[1] == 'S' && b[2] == 3 {
		parse = parse3
	}
	r, err := parse(b)
	if err != nil {
		return Record{}, err
	}
	r.whole = b[:r.Length:r.Length]
	return r, nil
}

// Decode unpacks the samples into s, whose slices it reuses.
func (r *Record) Decode(s *Samples) error {
	s.Ints, s.Floats, s.Doubles = s.Ints[:0], s.Floats[:0], s.Doubles[:0]
	var err error
	switch r.Encoding {
	case Text:
		err = malformed("text has no samples")
	case Steim1, Steim2:
		s.Ints, err = unpackSteim(s.Ints, r.payload, r.Samples, r.little, r.Encoding)
	default:
		unpackFixed(s, r.payload, r.Encoding, r.Samples, r.little)
	}
	if err != nil {
		return fmt.Errorf("%s, %s: %w", r.Source, r.Encoding, err)
	}
	return nil
}

// checkPayload returns an error unless the header's number of samples fits in n bytes of a supported encoding.
func (h *Header) checkPayload(n int) error {
	if h.Samples == 0 {
		return nil
	}
	limit := h.Encoding.capacity(n)
	if limit == 0 && !h.Encoding.known() {
		return malformed("%s is not read here: int16, int32, float32, float64, steim1 and steim2 are", h.Encoding)
	}
	if h.Samples > limit {
		return malformed("%d samples cannot lie in %d bytes of %s", h.Samples, n, h.Encoding)
	}
	return nil
}

func (e Encoding) known() bool {
	return e == Text || e == Int16 || e == Int32 || e == Float32 || e == Float64 || e == Steim1 || e == Steim2
}

// maxRate bounds sample rates, in Hz. More than one sample per picosecond indicates a corrupt header.
const maxRate = 1e12

func malformed(format string, args ...any) error {
	return fmt.Errorf("%w: miniSEED: %s", treaty.ErrMalformed, fmt.Sprintf(format, args...))
}
