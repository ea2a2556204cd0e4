package remoteid

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"truceline/sensorio"
	"truceline/sensorio/internal/strictjson"
	"truceline/sensorio/textio"
	"truceline/treaty"
)

// MediaType is the media type of a receiver's output: one JSON object, or several in sequence.
const MediaType = "application/json; profile=remote-id"

const (
	// maxLine bounds a receiver's message in bytes. One JSON object from a DroneScout receiver takes under 2 KiB, and a
	// message may hold several objects.
	maxLine = 16 << 10
	// maxReceptions bounds the JSON objects in one message.
	maxReceptions = 16
)

// Cut returns a Splitter that yields one message for each line of a recording.
func Cut(r io.Reader) sensorio.Splitter {
	return sensorio.NewLineSplitter(r, sensorio.LineSplitter{Limit: maxLine})
}

// A reception holds the messages that one receiver got from one transmitter at one time.
type reception struct {
	receiver string
	at       treaty.Time
	mac      string
	mode     treaty.Mode // 0 if no mode is stated
	messages []Message
}

// line is Truceline's own JSON format for receivers. The radio fields rssi, channel and type are allowed but not
// decoded. Any other field is an error, because a misspelt "mode" would turn a test into a real detection.
type line struct {
	Receiver string          `json:"receiver"`
	Received treaty.Time     `json:"received"`
	MAC      string          `json:"mac"`
	Mode     treaty.Mode     `json:"mode"`
	Messages string          `json:"messages"` // hexadecimal
	RSSI     json.RawMessage `json:"rssi"`
	Channel  json.RawMessage `json:"channel"`
	Type     json.RawMessage `json:"type"`
}

// readReceptions parses a receiver's message. It returns the valid receptions together with the errors of the rest.
func readReceptions(b []byte) (out []reception, err error) {
	if len(b) > maxLine {
		return nil, fmt.Errorf("%w: a message of over %d bytes", treaty.ErrTooLarge, maxLine)
	}
	b, err = textio.DecodeMessage(b, "")
	if err != nil {
		return nil, fmt.Errorf("a Remote ID receiver's JSON: %w", err)
	}
	values, err := strictjson.Split(b, maxReceptions)
	if err != nil {
		return nil, fmt.Errorf("%w: a Remote ID receiver's JSON (whole objects, each on one line): %w",
			treaty.ErrMalformed, err)
	}
	var errs []error
	for _, v := range values {
		var kind struct {
			Protocol json.RawMessage `json:"protocol"`
		}
		if err := json.Unmarshal(v, &kind); err != nil {
			errs = append(errs, fmt.Errorf("%w: %w", treaty.ErrMalformed, err))
			continue
		}
		read := readLine
		if kind.Protocol != nil {
			read = readDroneScout
		}
		h, err := read(v)
		if err != nil {
			errs = append(errs, err)
		}
		if len(h.messages) > 0 {
			out = append(out, h)
		}
	}
	return out, errors.Join(errs...)
}

func readLine(b []byte) (h reception, err error) {
	var l line
	d := json.NewDecoder(bytes.NewReader(b))
	d.DisallowUnknownFields()
	if err := d.Decode(&l); err != nil {
		return h, fmt.Errorf("%w: a line of a Remote ID receiver: %w", treaty.ErrMalformed, err)
	}
	if l.Receiver == "" || l.Received == 0 || l.Messages == "" {
		return h, fmt.Errorf("%w: a line of a Remote ID receiver needs receiver, received and messages",
			treaty.ErrMalformed)
	}
	raw, err := hex.DecodeString(l.Messages)
	if err != nil {
		return h, fmt.Errorf("%w: messages: write the bytes in hexadecimal: %w", treaty.ErrMalformed, err)
	}
	h = reception{receiver: l.Receiver, at: l.Received, mac: l.MAC, mode: l.Mode}
	h.messages, err = Parse(raw)
	return h, err
}
