package sensor

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math"
	"os"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/sensorio"
	"truceline/sensorio/pcap"
	"truceline/sensorio/sources"
	"truceline/treaty"
)

// sensorFile is a file, folder or pipe with sensor data in a format that nodes read.
type sensorFile struct {
	path    string
	format  string
	folder  bool
	capture bool   // a packet capture: pcap or pcapng
	port    uint16 // in a capture, read only datagrams to this port; 0 reads all
	reading sources.OpenFormat
	at      treaty.Time // the file's modification time, for formats without dates
	total   int64       // size in bytes, for the progress bar; 0 if unknown
	stdin   io.Reader   // for "-" and named pipes
	passed  unusedMessages
	undated error // the reason why a recording's start time is unknown; nil if it is known
}

// formatFlags returns the flags that control how a sensor file is read.
func formatFlags() []ucli.Flag {
	return []ucli.Flag{
		term.Text("format", "auto", "the format's `NAME` (see truceline sensor sources), or auto to detect it"),
		term.Text("options", "", "options of the format, as in node.yaml: {name: value} (`YAML`)"),
		&ucli.UintFlag{Name: "port", Usage: "in a network capture, read only datagrams to port `N`"},
		term.Text("at", "", "where to place a live-fire recording: `LAT,LON` of the surveyed shooter"),
	}
}

// openSensorFile examines a file and selects its format. The name "-" means standard input.
func openSensorFile(c *ucli.Context, name string) (*sensorFile, error) {
	f, head, err := probeFile(c, name)
	if err != nil {
		return nil, err
	}
	return f, f.chooseFormat(c, head)
}

// probeFile determines whether name is a file, folder, pipe or packet capture, and returns its first bytes.
func probeFile(c *ucli.Context, name string) (f *sensorFile, head []byte, err error) {
	f = &sensorFile{path: name}
	if name == "-" {
		head = f.readAhead(c.App.Reader)
	} else {
		info, err := os.Stat(name)
		if err != nil {
			return nil, nil, exit.BadInput(err)
		}
		f.at = treaty.TimeOf(info.ModTime())
		f.folder = info.IsDir()
		if !f.folder && !info.Mode().IsRegular() { // a pipe, which can be read only once
			in, err := os.Open(name)
			if err != nil {
				return nil, nil, exit.BadInput(err)
			}
			head = f.readAhead(in)
		} else if !f.folder {
			f.total = info.Size()
			if head, err = fileHead(name); err != nil {
				return nil, nil, exit.BadInput(err)
			}
		}
	}
	f.capture = pcap.IsCapture(head)
	port := c.Uint("port")
	switch f.port = uint16(port); {
	case port > math.MaxUint16:
		return nil, nil, exit.Usagef("--port %d: want 1 to %d", port, math.MaxUint16)
	case port != 0 && !f.capture:
		return nil, nil, exit.Usagef("--port is for network captures, and %s is not one", name)
	}
	return f, head, nil
}

// readAhead returns the bytes that a pipe delivers first, without consuming them. It does not wait for more, because
// that could block forever.
func (f *sensorFile) readAhead(in io.Reader) (head []byte) {
	br := bufio.NewReaderSize(in, 64<<10)
	_, _ = br.Peek(1) // the next read returns any error again
	head, _ = br.Peek(min(br.Buffered(), sources.SniffBytes))
	f.stdin = br
	return head
}

// chooseFormat sets up the decoder for --format, or for the format detected from `head`, the file's first bytes.
func (f *sensorFile) chooseFormat(c *ucli.Context, head []byte) (err error) {
	list := sources.Builtin()
	switch f.format = c.String("format"); {
	case f.format == "auto" && f.capture:
		if f.format, err = f.formatOfCapture(c); err != nil {
			return err
		}
	case f.format == "auto" && isRecording(head):
		f.format = "waveform"
	case f.format == "auto":
		format, err := list.Detect(f.path, head, f.folder)
		if err != nil {
			return exit.BadInput(err)
		}
		f.format = format.Name
	}
	options := c.String("options")
	if at := c.String("at"); at != "" {
		if f.format != "livefire" || options != "" {
			return exit.Usagef("--at is for live-fire recordings, and without --options")
		}
		options = fmt.Sprintf("{at: %q}", at)
	}
	params := sources.Params{
		Dir: ".", Mode: treaty.ModeReplay, Trust: treaty.TrustManual, Look: c.Command.Name != "replay", File: true,
		Log: slog.New(slog.NewTextHandler(c.App.ErrWriter, nil)),
	}
	if c.Command.Name == "inspect" {
		params.Undated = func(cause error) treaty.Time {
			f.undated = cause
			return undatedStart
		}
	}
	f.reading, err = list.Open(f.format, options, params)
	switch {
	case err != nil:
		return exit.BadInput(err)
	case f.folder && f.reading.Folder == nil:
		return exit.Usagef("%s is a folder: %s wants a file", f.path, f.format)
	case f.capture && f.reading.Folder != nil:
		return exit.Usagef("%s is a network capture: %s is not read from one", f.path, f.format)
	case !f.folder && !f.capture && f.reading.Cut == nil && f.reading.Folder == nil:
		return exit.Usagef("%s is a file: %s comes over a network: record it with tcpdump, and give the capture",
			f.path, f.format)
	case !f.folder && !f.capture && f.reading.Cut == nil:
		return exit.Usagef("%s is a file: %s wants a folder", f.path, f.format)
	}
	return nil
}

// fileHead returns the first bytes of a file, for format detection.
func fileHead(name string) ([]byte, error) {
	file, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	head := make([]byte, sources.SniffBytes)
	n, err := io.ReadFull(file, head)
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		err = nil
	}
	return head[:n], err
}

// open opens the file or pipe. A pipe can be read only once.
func (f *sensorFile) open() (io.ReadCloser, error) {
	if f.stdin != nil {
		return io.NopCloser(f.stdin), nil
	}
	file, err := os.Open(f.path)
	if err != nil {
		return nil, exit.BadInput(err)
	}
	return file, nil
}

// cut returns a Splitter that splits the content of a file or pipe into messages.
func (f *sensorFile) cut(r io.Reader) sensorio.Splitter {
	if f.capture {
		return pcap.Cut(r, f.port)
	}
	return f.reading.Cut(r)
}

// item is one detection read from a file, or the error at that position.
type item struct {
	line int   // line, or packet of a capture, from 1; 0 if the format has no lines
	read int64 // bytes read so far
	d    *treaty.Detection
	err  error
}

// triedMessages limits unreadable messages. If a file begins with this many, reading stops, because the format or an
// option must be wrong. Once a message has been read successfully, reading stops only after ten times as many
// unreadable messages in a row.
const triedMessages = 10_000

var errNoneReadable = errors.New("too many consecutive messages are unreadable, so the rest was skipped")

// each calls `do` for every detection and every problem, in file order. It returns the error from `do`, or an error
// that prevents further reading.
func (f *sensorFile) each(do func(item) error) error {
	bad, most := 0, triedMessages
	err := f.all(func(it item) error {
		if bad++; it.err == nil {
			bad, most = 0, 10*triedMessages
		}
		if err := do(it); err != nil || bad < most {
			return err
		}
		return errNoneReadable
	})
	if errors.Is(err, errNoneReadable) {
		return do(item{err: errNoneReadable})
	}
	return err
}

func (f *sensorFile) all(do func(item) error) error {
	var cut sensorio.Splitter
	switch {
	case f.folder:
		var err error
		if cut, err = f.reading.Folder(f.path); err != nil {
			return exit.BadInput(err)
		}
	default:
		in, err := f.open()
		if err != nil {
			return err
		}
		defer in.Close()
		cut = f.cut(in)
	}
	next := func() (sensorio.Piece, error) { return cut.Next() }
	if f.capture && f.reading.Wrap != nil {
		var err error
		if next, err = reassemble(cut, f.reading.Wrap); err != nil {
			return exit.BadInput(err)
		}
	}
	for {
		p, err := next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if bad, one := errors.AsType[*pcap.PacketError](err); one {
			if err := do(item{line: bad.Number, read: p.Read, err: errors.Unwrap(bad)}); err != nil {
				return err
			}
			continue
		}
		if err != nil {
			return exit.BadInput(fmt.Errorf("read %s: %w", f.path, err))
		}
		raw := sensorio.Raw{
			SourceID: "file", Peer: f.path, Recv: f.at,
			MediaType: cmp.Or(p.MediaType, f.reading.MediaType), Bytes: p.Bytes,
		}
		if p.Time != 0 {
			raw.Recv = p.Time
		}
		ds, err := f.decode(raw)
		if len(ds) > 0 {
			f.passed.parts.Add(sensorio.Unused(f.reading.Decoder, raw)...)
		}
		if err == nil && len(ds) == 0 {
			if why := sensorio.PassedOver(f.reading.Decoder, raw); why != "" {
				f.passed.add(why)
			}
		}
		for i := range ds {
			if err := do(item{line: p.Line, read: p.Read, d: &ds[i]}); err != nil {
				return err
			}
		}
		if err != nil {
			if err := do(item{line: p.Line, read: p.Read, err: err}); err != nil {
				return err
			}
		}
	}
}

func (f *sensorFile) decode(raw sensorio.Raw) ([]treaty.Detection, error) {
	if f.unplacedSound() {
		// Call the decoder directly, because sensorio.Read would refuse a detection without a position.
		return f.reading.Decoder.Decode(raw)
	}
	return sensorio.Read(f.reading.Decoder, raw)
}

// datagrams adapts a capture to sensorio.Source, for formats that reassemble messages from several datagrams.
type datagrams struct {
	cut  sensorio.Splitter
	last sensorio.Piece
}

func (d *datagrams) Connect(context.Context) error { return nil }
func (d *datagrams) Close() error                  { return nil }

func (d *datagrams) Read(context.Context) (sensorio.Raw, sensorio.Ack, error) {
	var err error
	d.last, err = d.cut.Next()
	return sensorio.Raw{Recv: d.last.Time, Bytes: d.last.Bytes}, nil, err
}

// reassemble returns a function that reads a packet capture's messages. `wrap` reassembles each message from its
// datagrams, as on a node. Each message gets the position in the capture, and the time, of its last datagram.
func reassemble(
	cut sensorio.Splitter, wrap func(sensorio.Source) (sensorio.Source, error),
) (func() (sensorio.Piece, error), error) {
	in := &datagrams{cut: cut}
	s, err := wrap(in)
	return func() (sensorio.Piece, error) {
		raw, _, err := s.Read(context.Background())
		p := in.last
		p.Bytes, p.MediaType = raw.Bytes, raw.MediaType
		return p, err
	}, err
}
