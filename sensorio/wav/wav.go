package wav

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math"

	"truceline/sensorio/textio"
	"truceline/treaty"
)

// An Encoding is the numeric format of one sample.
type Encoding uint8

// The encodings: unsigned bytes, signed integers and IEEE floats.
const (
	Uint8 Encoding = iota + 1
	Int16
	Int24
	Int32
	Float32
	Float64
)

// bytes returns the size of one sample, or 0 for an invalid encoding.
func (e Encoding) bytes() int {
	if int(e) >= len(widths) {
		return 0
	}
	return widths[e]
}

var widths = [...]int{0, 1, 2, 3, 4, 4, 8}

// A Format describes the samples of a recording.
type Format struct {
	Rate     int // samples per second in each channel
	Channels int
	Encoding Encoding
	// BigEndian is for raw PCM; WAV is little endian.
	BigEndian bool
}

const (
	maxRate     = 200_000
	maxChannels = 64
	// maxSkip bounds the bytes of other chunks before the samples, such as comments, cue lists and pictures.
	maxSkip = 16 << 20
	// maxFormat bounds the format chunk: 40 bytes of WAVEFORMATEXTENSIBLE, and room for vendor extensions.
	maxFormat = 128
)

func (f Format) frameSize() int { return f.Channels * f.Encoding.bytes() }

// Validate returns an error unless the format is supported.
func (f Format) Validate() error {
	if f.Rate < 1 || f.Rate > maxRate || f.Channels < 1 || f.Channels > maxChannels || f.Encoding.bytes() == 0 {
		return malformed("%d channels at %d Hz of encoding %d: 1 to %d channels at 1 to %d Hz of a known one",
			f.Channels, f.Rate,
			f.Encoding, maxChannels, maxRate)
	}
	return nil
}

// A Reader reads the frames of a recording. A frame is one sample of each channel.
type Reader struct {
	Format
	r    io.Reader
	left int64 // the remaining bytes of samples, or -1 to read until EOF
	torn bool  // tolerate an incomplete last frame
	buf  []byte
	// Some recorders omit quiet audio, and write a marker in its place. For such a file, `ahead` buffers the input so
	// that the markers can be found. omittedFrames is the number of frames that the recorder omitted just before the
	// frames of the last Read.
	ahead         *bufio.Reader
	omittedFrames int64
	// hasTrigger is set if a comment in the header states that the recorder was triggered by sound, and so omitted
	// quiet audio.
	hasTrigger bool
}

// NewRaw returns a Reader for raw PCM in format f.
func NewRaw(r io.Reader, f Format) (*Reader, error) {
	if err := f.Validate(); err != nil {
		return nil, err
	}
	return &Reader{Format: f, r: r, left: -1}, nil
}

// NewReader reads the header of a WAV file, and returns a Reader for its samples.
func NewReader(r io.Reader) (*Reader, error) {
	var head [12]byte
	if _, err := io.ReadFull(r, head[:]); err != nil {
		return nil, readError("its header", err)
	}
	id, size := string(head[:4]), int64(binary.LittleEndian.Uint32(head[4:]))
	if err := textio.Foreign(head[:]); err != nil {
		return nil, fmt.Errorf("%w: %w", treaty.ErrMalformed, err)
	}
	if id != "RIFF" && id != "RF64" || string(head[8:]) != "WAVE" {
		return nil, malformed("it begins with %q and %q, not RIFF or RF64 and WAVE", id, head[8:])
	}
	// `data` is the size of the samples as stated by the ds64 chunk of an RF64 file (the 64-bit variant of WAV), or -1.
	out, data := &Reader{r: r}, int64(-1)
	at := int64(len(head))
	for skipped, chunks := int64(0), 0; ; chunks++ {
		if chunks == maxChunks {
			return nil, fmt.Errorf("%w: WAV: more than %d chunks before the samples", treaty.ErrTooLarge, maxChunks)
		}
		var chunk [8]byte
		if _, err := io.ReadFull(r, chunk[:]); err != nil {
			return nil, readError("its chunks, before any samples", err)
		}
		n := int64(binary.LittleEndian.Uint32(chunk[4:]))
		at += int64(len(chunk))
		switch name := string(chunk[:4]); name {
		case "data":
			return out, out.begin(n, data, size, at, id == "RF64")
		case "fmt ", "ds64":
			if n > maxFormat || name == "fmt " && out.Rate != 0 || name == "ds64" && (data >= 0 || id != "RF64") {
				return nil, malformed("a second, misplaced or overlong chunk %q of %d bytes", name, n)
			}
			b := make([]byte, n+n%2) // chunks are padded to even lengths
			if _, err := io.ReadFull(r, b); err != nil {
				return nil, readError("chunk "+name, err)
			}
			var err error
			if name == "fmt " {
				out.Format, err = format(b[:n])
			} else {
				size, data, err = parseDS64(b[:n])
			}
			if err != nil {
				return nil, err
			}
		default:
			if skipped += n + n%2; skipped > maxSkip {
				return nil, fmt.Errorf("%w: WAV: more than %d bytes before the samples", treaty.ErrTooLarge, maxSkip)
			}
			var comment bytes.Buffer
			to := io.Discard
			if n <= maxComment {
				to = &comment
			}
			if _, err := io.CopyN(to, r, n+n%2); err != nil {
				return nil, readError("a chunk", err)
			}
			out.hasTrigger = out.hasTrigger || triggeredComment.Match(comment.Bytes())
		}
		at += n + n%2
	}
}

// isPlaceholderSize reports whether a size is a placeholder that writers put in a header until they know the real size:
// 0, or nearly the maximum of 31 or 32 bits. The placeholder stays in the file if the writer wrote to a pipe (ffmpeg,
// sox, arecord) or lost power.
func isPlaceholderSize(size int64) bool {
	const about = 8192
	return size == 0 || size >= 1<<32-about && size < 1<<32 || size >= 1<<31-about && size <= 1<<31
}

// begin validates the sizes at the start of the data chunk, and sets the number of bytes to read. Its arguments are:
//   - `n`, the size in the data chunk's header;
//   - `data`, the 64-bit size of the samples from an RF64 file's ds64 chunk;
//   - `size`, the file's size as its RIFF header states it, which excludes the first 8 bytes;
//   - `at`, the current offset in the file.
func (r *Reader) begin(n, data, size, at int64, rf64 bool) error {
	if r.Rate == 0 {
		return malformed("samples before any format")
	}
	if rf64 {
		if data < 0 {
			return malformed("RF64 without its chunk ds64")
		}
		if n == math.MaxUint32 {
			n = data
		}
	}
	more := !isPlaceholderSize(size) && size+8 > at+n+n%2 // other chunks follow the samples, so n must be the real size
	switch {
	case n == 0 && more:
		return malformed("the header says that there are no samples, and that %d bytes follow it: have a sound editor write it again", size+8-at)
	case isPlaceholderSize(n) && !more:
		r.left, r.torn = -1, true
		return nil
	case n > size && !isPlaceholderSize(size):
		return malformed("%d bytes of samples in a file of %d", n, size)
	case n%int64(r.frameSize()) != 0:
		return malformed("%d bytes of samples are not whole frames of %d", n, r.frameSize())
	}
	r.left = n
	return nil
}

// parseDS64 parses the ds64 chunk of an RF64 file, the 64-bit variant of WAV. The chunk holds the sizes of the file and
// of its samples.
func parseDS64(b []byte) (size, data int64, err error) {
	if len(b) < 28 {
		return 0, 0, malformed("chunk ds64 of %d bytes, at least 28", len(b))
	}
	s, d := binary.LittleEndian.Uint64(b), binary.LittleEndian.Uint64(b[8:])
	if s > math.MaxInt64 || d > s {
		return 0, 0, malformed("ds64: %d bytes of samples in a file of %d", d, s)
	}
	return int64(s), int64(d), nil
}

// extensible is the suffix that all GUIDs of sample formats share in an extensible format chunk. A GUID's first two
// bytes hold the ordinary WAV format tag (Microsoft, mmreg.h).
const extensible = "\x00\x00\x00\x00\x10\x00\x80\x00\x00\xaa\x00\x38\x9b\x71"

// format parses a format chunk of the type WAVEFORMATEX or WAVEFORMATEXTENSIBLE. It rejects the latter if the samples
// have padding bits.
func format(b []byte) (Format, error) {
	if len(b) < 16 {
		return Format{}, malformed("a format of %d bytes, at least 16", len(b))
	}
	le := binary.LittleEndian
	tag, bits := le.Uint16(b), le.Uint16(b[14:])
	if tag == 0xfffe {
		if len(b) < 40 || string(b[26:40]) != extensible || le.Uint16(b[18:]) != bits {
			return Format{}, malformed("an extensible format of a kind that is not read here")
		}
		tag = le.Uint16(b[24:])
	}
	encodings := map[[2]uint16]Encoding{
		{1, 8}: Uint8, {1, 16}: Int16, {1, 24}: Int24, {1, 32}: Int32, {3, 32}: Float32,
		{3, 64}: Float64,
	}
	e, ok := encodings[[2]uint16{tag, bits}]
	if !ok {
		return Format{}, malformed("format %d with %d bits: PCM (1) of 8, 16, 24 or 32 and floats (3) of 32 or 64 are read", tag, bits)
	}
	rate := le.Uint32(b[4:])
	if rate > maxRate {
		return Format{}, malformed("a rate of %d Hz, at most %d", rate, maxRate)
	}
	f := Format{Rate: int(rate), Channels: int(le.Uint16(b[2:])), Encoding: e}
	if err := f.Validate(); err != nil {
		return Format{}, err
	}
	if int(le.Uint16(b[12:])) != f.frameSize() || int64(le.Uint32(b[8:])) != int64(f.Rate)*int64(f.frameSize()) {
		return Format{}, malformed("block size %d or byte rate %d do not fit %d channels", le.Uint16(b[12:]),
			le.Uint32(b[8:]), f.Channels)
	}
	return f, nil
}

// Read reads frames into dst, which has one slice of equal length for each channel, and returns their number. It
// returns io.EOF at the end. For a truncated file it returns the remaining frames and an error that wraps
// io.ErrUnexpectedEOF.
func (r *Reader) Read(dst [][]float64) (int, error) {
	if len(dst) != r.Channels {
		return 0, fmt.Errorf("wav: %d channels asked of %d", len(dst), r.Channels)
	}
	want := int64(len(dst[0])) * int64(r.frameSize())
	if r.left >= 0 {
		want = min(want, r.left)
	}
	if r.ahead != nil {
		var err error
		if want, err = r.skipMarkers(want); err != nil {
			return 0, err
		}
	}
	if want == 0 {
		return 0, io.EOF
	}
	if int64(cap(r.buf)) < want {
		r.buf = make([]byte, want)
	}
	b := r.buf[:want]
	n, err := io.ReadFull(r.r, b)
	if err == io.ErrUnexpectedEOF && r.left < 0 && (r.torn || n%r.frameSize() == 0) {
		err = nil // the next Read returns io.EOF
	}
	if err == io.EOF && r.left > 0 {
		err = io.ErrUnexpectedEOF
	}
	if r.left > 0 {
		r.left -= int64(n)
	}
	frames := n / r.frameSize()
	r.unpack(dst, b[:frames*r.frameSize()])
	if err != nil && !errors.Is(err, io.EOF) {
		err = readError("its samples", err)
	}
	return frames, err
}

// last returns the encoded frames of the last Read. The next Read overwrites them.
func (r *Reader) last(frames int64) []byte { return r.buf[:frames*int64(r.frameSize())] }

// unpack decodes the whole frames in b into dst, with one slice for each channel and samples as fractions of full
// scale.
func (r *Reader) unpack(dst [][]float64, b []byte) {
	order := binary.ByteOrder(binary.LittleEndian)
	if r.BigEndian {
		order = binary.BigEndian
	}
	w := r.Encoding.bytes()
	for i := 0; len(b) > 0; i++ {
		for c := range dst {
			s := b[:w]
			b = b[w:]
			var v float64
			switch r.Encoding {
			case Uint8:
				v = (float64(s[0]) - 128) / 128
			case Int16:
				v = float64(int16(order.Uint16(s))) / (1 << 15)
			case Int24:
				lo, hi := s[0], s[2]
				if r.BigEndian {
					lo, hi = hi, lo
				}
				v = float64(int32(hi)<<24|int32(s[1])<<16|int32(lo)<<8) / (1 << 31)
			case Int32:
				v = float64(int32(order.Uint32(s))) / (1 << 31)
			case Float32:
				v = float64(math.Float32frombits(order.Uint32(s)))
			case Float64:
				v = math.Float64frombits(order.Uint64(s))
			}
			dst[c][i] = v
		}
	}
}

func malformed(format string, args ...any) error {
	return fmt.Errorf("%w: WAV: %s", treaty.ErrMalformed, fmt.Sprintf(format, args...))
}

func readError(where string, err error) error {
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return fmt.Errorf("%w: WAV: the file ends in %s: %w", treaty.ErrMalformed, where, io.ErrUnexpectedEOF)
	}
	return fmt.Errorf("WAV: %s: %w", where, err)
}
