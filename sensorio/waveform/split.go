package waveform

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"truceline/sensorio"
	"truceline/sensorio/miniseed"
	"truceline/treaty"
)

// Cut returns a Splitter that yields the messages that a Source would produce from a miniSEED file. It ignores
// cfg.Records. It skips unconfigured channels, text records and blank records, but returns an error if the file has
// only unconfigured channels.
func Cut(r io.Reader, cfg Config) (sensorio.Splitter, error) {
	count := &countingReader{Reader: r}
	cfg.Records = &File{Path: "the file", file: io.NopCloser(nil), r: miniseed.NewReader(count)}
	s, err := New(cfg)
	if err != nil {
		return nil, err
	}
	if err := s.begin(); err != nil {
		return nil, err
	}
	s.acks.restart(context.Background())
	return &splitter{s: s, read: count, unconfigured: map[string]bool{}}, nil
}

type splitter struct {
	s             *Source
	read          *countingReader
	unconfigured  map[string]bool // the names of the skipped channels
	sawConfigured bool            // the file has data of a configured channel
}

// A countingReader counts the bytes read through it.
type countingReader struct {
	io.Reader
	n int64
}

func (c *countingReader) Read(b []byte) (int, error) {
	n, err := c.Reader.Read(b)
	c.n += int64(n)
	return n, err
}

// maxListedChannels bounds the unconfigured channels that an error lists.
const maxListedChannels = 20

// Next returns the next message: a wave arrival, a gap, a status, or a miniSEED record that cannot be used.
func (c *splitter) Next() (sensorio.Piece, error) {
	for {
		raw, ack, err := c.s.Read(context.Background())
		if errors.Is(err, sensorio.ErrEnd) {
			if len(c.unconfigured) > 0 && !c.sawConfiguredChannel() {
				return sensorio.Piece{}, fmt.Errorf("%w: none of its channels is configured: it has %s",
					treaty.ErrMalformed,
					strings.Join(slices.Sorted(maps.Keys(c.unconfigured)), ", "))
			}
			return sensorio.Piece{}, io.EOF
		}
		if err != nil {
			return sensorio.Piece{}, err
		}
		if ack != nil {
			if err := ack(context.Background(), nil); err != nil { // acknowledge at once: a file cannot resend
				return sensorio.Piece{}, err
			}
		}
		if raw.MediaType == MediaType || !c.skips(raw.Bytes) {
			c.sawConfigured = true
			return sensorio.Piece{Bytes: raw.Bytes, Read: c.read.n}, nil
		}
	}
}

// skips reports whether b is a record that can be skipped without an error: blank, text, or of an unconfigured channel.
func (c *splitter) skips(b []byte) bool {
	rec, err := miniseed.Parse(b)
	if err != nil {
		return errors.Is(err, miniseed.ErrBlank)
	}
	if c.s.streams[rec.Source] != nil && rec.Encoding != miniseed.Text {
		return false
	}
	if rec.Encoding != miniseed.Text && len(c.unconfigured) < maxListedChannels {
		c.unconfigured[rec.Source.String()] = true
	}
	return true
}

// sawConfiguredChannel reports whether the file has had a record of a configured channel.
func (c *splitter) sawConfiguredChannel() bool {
	for _, all := range c.s.streams {
		for _, st := range all {
			c.sawConfigured = c.sawConfigured || st.end != 0
		}
	}
	return c.sawConfigured
}
