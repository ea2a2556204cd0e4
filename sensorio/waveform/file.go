package waveform

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"truceline/sensorio"
	"truceline/sensorio/miniseed"
)

// mediaRecord is the media type of one miniSEED record. It equals seedlink.MediaType.
const mediaRecord = "application/vnd.fdsn.mseed"

// A File is a source that reads the records of a miniSEED file once.
type File struct {
	Path string

	file io.Closer
	r    *miniseed.Reader
}

// Connect opens the file. A second call returns ErrEnd, so that the file is not read twice.
func (f *File) Connect(context.Context) error {
	if f.file != nil {
		return sensorio.ErrEnd
	}
	file, err := os.Open(f.Path)
	if err != nil {
		return fmt.Errorf("open %s: %w", f.Path, err)
	}
	f.file, f.r = file, miniseed.NewReader(file)
	return nil
}

// Read returns the next miniSEED record. If the data is invalid, Read returns the start of that data, which becomes a
// dead letter. The next call then resumes at the following record.
func (f *File) Read(context.Context) (sensorio.Raw, sensorio.Ack, error) {
	if f.r == nil {
		return sensorio.Raw{}, nil, sensorio.ErrNotConnected
	}
	rec, err := f.r.Next()
	if errors.Is(err, io.EOF) {
		return sensorio.Raw{}, nil, sensorio.ErrEnd
	}
	b := rec.Bytes()
	if _, one := errors.AsType[*miniseed.RecordError](err); one {
		b = f.r.Rest()
	} else if err != nil {
		return sensorio.Raw{}, nil, fmt.Errorf("read %s: %w", f.Path, err)
	}
	return sensorio.Raw{Peer: f.Path, MediaType: mediaRecord, Bytes: bytes.Clone(b)}, nil, nil
}

// Close closes the file.
func (f *File) Close() error {
	if f.file == nil {
		return nil
	}
	return f.file.Close()
}
