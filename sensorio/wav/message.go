package wav

import (
	"encoding/binary"
	"encoding/json"
	"fmt"

	"truceline/sensorio"
	"truceline/sensorio/ndjson"
	"truceline/treaty"
)

// MediaType is the media type of this package's messages: a detection with an audio excerpt.
const MediaType = "application/json; profile=sound"

// A message is one impulsive sound, gap or status, as stored in the raw log. It holds the detection in Truceline's
// canonical JSON form (package ndjson), and a playable WAV excerpt of the detection's channel.
type message struct {
	Detection json.RawMessage `json:"detection"`
	Sound     []byte          `json:"sound"`
}

func encode(d *treaty.Detection, sound []byte) ([]byte, error) {
	line, err := ndjson.Encode(d)
	if err != nil {
		return nil, err
	}
	return json.Marshal(message{line, sound})
}

// Decoder decodes the messages that Cut produces.
type Decoder struct{}

// Name returns the decoder's name and version.
func (Decoder) Name() string { return "sound/1" }

// Decode returns the detection in a message.
func (Decoder) Decode(r sensorio.Raw) ([]treaty.Detection, error) {
	var m message
	if err := json.Unmarshal(r.Bytes, &m); err != nil {
		return nil, fmt.Errorf("%w: %w", treaty.ErrMalformed, err)
	}
	d, err := ndjson.Decode(m.Detection)
	if err != nil {
		return nil, err
	}
	d.Raw = treaty.HashOf(r.Bytes)
	return []treaty.Detection{d}, nil
}

// header returns the header of a mono WAV file.
func header(rate int, e Encoding, samples int) []byte {
	w, tag := e.bytes(), 1
	if e >= Float32 {
		tag = 3
	}
	size := samples * w
	le := binary.LittleEndian
	b := le.AppendUint32([]byte("RIFF"), uint32(36+size))
	b = le.AppendUint32(append(b, "WAVEfmt "...), 16)
	b = le.AppendUint16(le.AppendUint16(b, uint16(tag)), 1)
	b = le.AppendUint32(le.AppendUint32(b, uint32(rate)), uint32(rate*w))
	b = le.AppendUint16(le.AppendUint16(b, uint16(w)), uint16(8*w))
	return le.AppendUint32(append(b, "data"...), uint32(size))
}
