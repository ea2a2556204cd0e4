package remoteid

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"truceline/internal/strictjson"
	"truceline/sensorio"
	"truceline/sensorio/textio"
	"truceline/treaty"
)

// MediaType marks what a receiver hands on: one JSON object, or a few behind each other.
const MediaType = "application/json; profile=remote-id"

const (
	// maxLine bounds one message of a receiver in bytes: a DroneScout's takes under 2 KiB, and some come together.
	maxLine = 16 << 10
	// maxHeard bounds the objects of one message.
	maxHeard = 16
)

// Cut cuts a recording into its lines.
func Cut(r io.Reader) sensorio.Cutter {
	return sensorio.NewLineCutter(r, sensorio.LineCutter{Limit: maxLine})
}

// heard is what a receiver heard of one transmitter at one time.
type heard struct {
	receiver string
	at       treaty.Time
	mac      string
	mode     treaty.Mode // 0: nothing is said of it
	messages []Message
}

// line is our own form. What a receiver adds about the radio is kept in the raw log; any other name is an error, as a
// misspelt mode would make a test real.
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

// read reads all that a message of a receiver says. What can be read is returned beside the error about the rest.
func read(b []byte) (out []heard, err error) {
	if len(b) > maxLine {
		return nil, fmt.Errorf("%w: a message of over %d bytes", treaty.ErrTooLarge, maxLine)
	}
	b, err = textio.Decode(b, "")
	if err != nil {
		return nil, fmt.Errorf("a Remote ID receiver's JSON: %w", err)
	}
	values, err := strictjson.Split(b, maxHeard)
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

func readLine(b []byte) (h heard, err error) {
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
	h = heard{receiver: l.Receiver, at: l.Received, mac: l.MAC, mode: l.Mode}
	h.messages, err = Parse(raw)
	return h, err
}
