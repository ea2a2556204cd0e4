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

// Cut finds in a file of miniSEED what a Source would, for those who look at files: cfg.Records is not asked. Channels
// that nobody configured, text and blank records are passed over, and a file of nothing else is refused.
func Cut(r io.Reader, cfg Config) (sensorio.Cutter, error) {
	count := &counter{Reader: r}
	cfg.Records = &File{Path: "the file", file: io.NopCloser(nil), r: miniseed.NewReader(count)}
	s, err := New(cfg)
	if err != nil {
		return nil, err
	}
	if err := s.begin(); err != nil {
		return nil, err
	}
	s.held.restart(context.Background())
	return &cutter{s: s, read: count, others: map[string]bool{}}, nil
}

type cutter struct {
	s      *Source
	read   *counter
	others map[string]bool // channels that nobody configured
	heard  bool            // one that is
}

// counter counts the bytes that were read.
type counter struct {
	io.Reader
	n int64
}

func (c *counter) Read(b []byte) (int, error) {
	n, err := c.Reader.Read(b)
	c.n += int64(n)
	return n, err
}

// fewChannels are as many as somebody reads.
const fewChannels = 20

// Next returns the next onset, gap, or record that cannot be used.
func (c *cutter) Next() (sensorio.Piece, error) {
	for {
		raw, ack, err := c.s.Read(context.Background())
		if errors.Is(err, sensorio.ErrEnd) {
			if len(c.others) > 0 && !c.came() {
				return sensorio.Piece{}, fmt.Errorf("%w: none of its channels is configured: it has %s",
					treaty.ErrMalformed,
					strings.Join(slices.Sorted(maps.Keys(c.others)), ", "))
			}
			return sensorio.Piece{}, io.EOF
		}
		if err != nil {
			return sensorio.Piece{}, err
		}
		if ack != nil {
			if err := ack(context.Background(), nil); err != nil { // nothing is sent again from a file
				return sensorio.Piece{}, err
			}
		}
		if raw.MediaType == MediaType || !c.passes(raw.Bytes) {
			c.heard = true
			return sensorio.Piece{Bytes: raw.Bytes, Read: c.read.n}, nil
		}
	}
}

// passes reports whether a record is nobody's mistake.
func (c *cutter) passes(b []byte) bool {
	rec, err := miniseed.Parse(b)
	if err != nil {
		return errors.Is(err, miniseed.ErrBlank)
	}
	if c.s.streams[rec.Source] != nil && rec.Encoding != miniseed.Text {
		return false
	}
	if rec.Encoding != miniseed.Text && len(c.others) < fewChannels {
		c.others[rec.Source.String()] = true
	}
	return true
}

// came reports whether a configured channel has had a record.
func (c *cutter) came() bool {
	for _, all := range c.s.streams {
		for _, st := range all {
			c.heard = c.heard || st.end != 0
		}
	}
	return c.heard
}
