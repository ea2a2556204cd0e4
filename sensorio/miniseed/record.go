package miniseed

import (
	"encoding/json"
	"fmt"
	"math"

	"truceline/treaty"
)

// MaxRecord is the longest record taken, bytes: miniSEED 2 allows 2^16; ten minutes of a 100 Hz channel as floats of 64
// bits in miniSEED 3 are 480 kB, so 1 MiB leaves room for the longest packets that digitisers send.
const MaxRecord = 1 << 20

// Encoding is how samples are packed, with the numbers that both versions share.
type Encoding uint8

// The encodings of SEED blockette 1000 and of miniSEED 3: Text is a digitiser's log and has no samples, the others
// have.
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

// capacity is how many samples, or characters, n bytes of the encoding can hold at most; 0 for an encoding that is not
// known.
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

// NoQuality is a TimingQuality that nobody gave.
const NoQuality = -1

// Header is what a record says about its samples.
type Header struct {
	Version uint8 // 2 or 3
	Source  SourceID
	// Start is the time of the first sample, with the header's time correction applied.
	Start treaty.Time
	// Rate is samples per second, 0 for records without a series in time.
	Rate     float64
	Samples  int
	Encoding Encoding

	// TimeQuestionable and ClockLocked are the flags of the same name. TimingQuality is per cent, vendor specific
	// (blockette 1001, FDSN.Time.Quality), or NoQuality.
	TimeQuestionable bool
	ClockLocked      bool
	TimingQuality    int8

	// Quality ('D', 'R', 'Q' or 'M') and Sequence (0 to 999,999) are of version 2 only.
	Quality  byte
	Sequence uint32
	// Publication and Extra are of version 3 only: the publication version, and the extra headers, one JSON object as
	// it stands in the record, nil for none.
	Publication uint8
	Extra       json.RawMessage
}

// Record is one record: its header and its packed samples, a part of the bytes it was read from.
type Record struct {
	Header
	Length int // of the whole record, bytes
	// Warning says what is wrong with a record that can be read all the same; "" for nothing.
	Warning string
	// Calibration and Glitches are the digitiser's flags for calibration signals, and for spikes or glitches.
	Calibration, Glitches bool

	whole   []byte
	payload []byte
	little  bool // byte order of payload
}

// Bytes is the record as it was read.
func (r *Record) Bytes() []byte { return r.whole }

// At is the time of sample i, to the nanosecond.
func (h *Header) At(i int) treaty.Time {
	if i == 0 || !(h.Rate > 0) {
		return h.Start
	}
	return h.Start + treaty.Time(math.Round(float64(i)/h.Rate*1e9))
}

// Next is when the record after this one begins, where nothing is missing in between.
func (h *Header) Next() treaty.Time { return h.At(h.Samples) }

// Samples holds the samples of one record: exactly one of the slices is in use, by the record's encoding.
type Samples struct {
	Ints    []int32   // Int16, Int32, Steim1, Steim2
	Floats  []float32 // Float32
	Doubles []float64 // Float64
}

// Len is the number of samples.
func (s Samples) Len() int { return len(s.Ints) + len(s.Floats) + len(s.Doubles) }

// From is the samples from number i on.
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

// Parse reads the record at the beginning of b without unpacking its samples; what follows it in b is left alone. The
// record refers to b. The error wraps treaty.ErrMalformed or ErrTooLarge, or is ErrShort where b ends inside the
// record.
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
		s.Ints, err = steim(s.Ints, r.payload, r.Samples, r.little, r.Encoding)
	default:
		unpackFixed(s, r.payload, r.Encoding, r.Samples, r.little)
	}
	if err != nil {
		return fmt.Errorf("%s, %s: %w", r.Source, r.Encoding, err)
	}
	return nil
}

// checkPayload reports whether the samples can lie in n bytes.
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

// maxRate bounds sample rates, Hz: one beyond a sample each picosecond is not a rate.
const maxRate = 1e12

func malformed(format string, args ...any) error {
	return fmt.Errorf("%w: miniSEED: %s", treaty.ErrMalformed, fmt.Sprintf(format, args...))
}
