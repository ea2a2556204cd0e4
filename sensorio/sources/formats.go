package sources

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"strings"

	"truceline/sensorio"
	"truceline/sensorio/livefire"
	"truceline/sensorio/textio"
	"truceline/treaty"
)

// firstLine returns the first non-empty line of head, in lower case.
func firstLine(head []byte) string {
	head = bytes.TrimLeft(textio.Convert(head), " \t\r\n")
	line, _, _ := bytes.Cut(head, []byte{'\n'})
	return string(bytes.ToLower(bytes.TrimSpace(line)))
}

func hasAll(s string, words ...string) bool {
	for _, w := range words {
		if !strings.Contains(s, w) {
			return false
		}
	}
	return true
}

func sniffNDJSON(head []byte) bool {
	line := firstLine(head)
	return strings.HasPrefix(line, "{") && hasAll(line, `"sensor"`) && !hasAll(line, `"featurecollection"`)
}

func sniffWAV(head []byte) bool {
	return len(head) >= 12 && (string(head[:4]) == "RIFF" || string(head[:4]) == "RF64") && string(head[8:12]) == "WAVE"
}

const mediaCBOR = "application/cbor"

// CBOR decodes detections in their one canonical encoding (treaty.Encode): a message is one detection.
type CBOR struct{}

// Name returns the decoder's name and version.
func (CBOR) Name() string { return "cbor/1" }

// Decode reads one detection.
func (CBOR) Decode(r sensorio.Raw) ([]treaty.Detection, error) {
	var d treaty.Detection
	if err := treaty.Decode(r.Bytes, treaty.MaxDetection, &d); err != nil {
		return nil, err
	}
	if err := d.Check(); err != nil {
		return nil, err
	}
	return []treaty.Detection{d}, nil
}

// cborSplitter cuts a stream of frames, each a 4-byte big-endian length followed by one message.
type cborSplitter struct {
	r    io.Reader
	most uint32 // maximum size of a message, in bytes
	read int64
}

// CutCBOR returns a Splitter for length-prefixed CBOR detections. A length over treaty.MaxDetection ends the stream,
// because the next frame cannot be found.
func CutCBOR(r io.Reader) sensorio.Splitter { return &cborSplitter{r: r, most: treaty.MaxDetection} }

// Next returns the next frame.
func (c *cborSplitter) Next() (sensorio.Piece, error) {
	var head [4]byte
	if _, err := io.ReadFull(c.r, head[:]); err != nil {
		if errors.Is(err, io.ErrUnexpectedEOF) {
			return sensorio.Piece{}, fmt.Errorf("%w: the last frame is torn", treaty.ErrMalformed)
		}
		return sensorio.Piece{}, err
	}
	n := binary.BigEndian.Uint32(head[:])
	if n == 0 || n > c.most {
		return sensorio.Piece{}, fmt.Errorf("%w: at byte %d a frame of %d bytes, must be 1 to %d", treaty.ErrMalformed,
			c.read, n, c.most)
	}
	b := make([]byte, n)
	if _, err := io.ReadFull(c.r, b); err != nil {
		return sensorio.Piece{}, fmt.Errorf("%w: the last frame is torn: %w", treaty.ErrMalformed, err)
	}
	c.read += int64(len(head) + len(b))
	return sensorio.Piece{Bytes: b, Read: c.read}, nil
}

// livefireOptions set the position at which a recording is replayed.
type livefireOptions struct {
	// The position of the surveyed shooter, as `"LAT,LON"`.
	At string `yaml:"at"`
}

// Validate reports all problems.
func (o *livefireOptions) Validate() error {
	_, err := o.place()
	return err
}

func (o *livefireOptions) place() (treaty.Position, error) {
	var lat, lon float64
	if n, err := fmt.Sscanf(o.At, "%g,%g", &lat, &lon); n != 2 || err != nil || !(lat >= -90 && lat <= 90 && lon >= -180 && lon <= 180) {
		return treaty.Position{}, fmt.Errorf("at %q: want latitude,longitude in degrees, such as 48.001,38.0", o.At)
	}
	return treaty.Position{LatE7: int64(lat * 1e7), LonE7: int64(lon * 1e7)}, nil
}

func newLivefire(o Options, _ Params) (OpenFormat, error) {
	at, err := o.(*livefireOptions).place()
	if err != nil {
		return OpenFormat{}, err
	}
	return OpenFormat{
		Decoder: livefire.Decoder{}, MediaType: livefire.MediaType,
		Folder: func(path string) (sensorio.Splitter, error) { return livefire.CutFolder(path, at) },
	}, nil
}
