package waveform

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"

	"truceline/sensorio"
	"truceline/sensorio/miniseed"
	"truceline/sensorio/ndjson"
	"truceline/treaty"
)

// MediaType is the media type of this package's messages: a detection with the miniSEED records (blocks of samples)
// around it.
const MediaType = "application/json; profile=waveform"

// A message is one wave arrival, gap or status, as it is stored in the raw log.
type message struct {
	// Detection is the detection in Truceline's canonical JSON form (package ndjson).
	Detection json.RawMessage `json:"detection"`
	// Records holds the miniSEED records around the detection as evidence, oldest first.
	Records [][]byte `json:"records"`
}

// maxEvidence bounds the total size of the miniSEED records in one message, in bytes. It allows 128 records of 512
// bytes, which even in base64 stay far below the raw log's limit for a message.
const maxEvidence = 64 << 10

// Decoder decodes this package's messages. If a Source cannot use a miniSEED record, it passes that record on
// unchanged. For such a record the Decoder returns an error that gives the reason.
type Decoder struct{}

// Name returns the decoder's name and version.
func (Decoder) Name() string { return "waveform/1" }

// Decode returns the detection in a message.
func (Decoder) Decode(r sensorio.Raw) ([]treaty.Detection, error) {
	if r.MediaType != MediaType || !bytes.HasPrefix(r.Bytes, []byte("{")) { // no miniSEED record begins with a brace
		return nil, strayRecordError(r.Bytes)
	}
	var m message
	if err := json.Unmarshal(r.Bytes, &m); err != nil {
		return nil, fmt.Errorf("%w: %w", treaty.ErrMalformed, err)
	}
	d, err := ndjson.Decode(m.Detection)
	if err != nil {
		return nil, err
	}
	for _, b := range m.Records {
		if _, err := miniseed.Parse(b); err != nil {
			return nil, fmt.Errorf("a record that was kept with the detection: %w", err)
		}
	}
	d.Raw = treaty.HashOf(r.Bytes)
	return []treaty.Detection{d}, nil
}

// strayRecordError returns the reason why a Source could not use the miniSEED record b: the record is invalid, or its
// channel is not configured.
func strayRecordError(b []byte) error {
	r, err := miniseed.Parse(b)
	if err != nil {
		return errors.Join(treaty.ErrMalformed, err)
	}
	if err := r.Decode(new(miniseed.Samples)); err != nil {
		return err
	}
	return fmt.Errorf("%w: channel %s at %v Hz is not configured here with that rate at %s: list it, and have the inventory say where it stood then",
		treaty.ErrMalformed, r.Source, r.Rate, r.Start)
}
