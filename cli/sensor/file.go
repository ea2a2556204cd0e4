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

	"truceline/cli/term"
	"truceline/sensorio"
	"truceline/sensorio/pcap"
	"truceline/sensorio/sources"
	"truceline/treaty"
)

// sensorFile is an input file of one of the formats that nodes read.
type sensorFile struct {
	path    string
	format  string
	folder  bool
	capture bool   // of a network: pcap or pcapng
	port    uint16 // of a capture, only what was sent there; 0: all
	reading sources.OpenFormat
	at      treaty.Time // when the file was written, for formats whose times have no date
	total   int64       // bytes, for progress; 0: not known
	stdin   io.Reader   // for "-" and named pipes
	passed  unusedMessages
	undated error // why the start of a recording is not known
}

// formatFlags choose how a file is read.
func formatFlags() []ucli.Flag {
	return []ucli.Flag{
		term.Text("format", "auto", "the format's `NAME` (see truceline sensor sources), or auto to detect it"),
		term.Text("options", "", "options of the format, as in node.yaml: {name: value} (`YAML`)"),
		&ucli.UintFlag{Name: "port", Usage: "in a network capture, read only datagrams to port `N`"},
		term.Text("at", "", "where to place a live-fire recording: `LAT,LON` of the surveyed shooter"),
	}
}

// openSensorFile finds out how a file is read; "-" is standard input.
func openSensorFile(c *ucli.Context, name string) (*sensorFile, error) {
	f, head, err := lookAtFile(c, name)
	if err != nil {
		return nil, err
	}
	return f, f.chooseFormat(c, head)
}

// lookAtFile finds out what a file is, and what it begins with.
func lookAtFile(c *ucli.Context, name string) (f *sensorFile, head []byte, err error) {
	f = &sensorFile{path: name}
	if name == "-" {
		head = f.readAhead(c.App.Reader)
	} else {
		info, err := os.Stat(name)
		if err != nil {
			return nil, nil, term.BadInput(err)
		}
		f.at = treaty.TimeOf(info.ModTime())
		f.folder = info.IsDir()
		if !f.folder && !info.Mode().IsRegular() { // a pipe: what was read once does not come again
			in, err := os.Open(name)
			if err != nil {
				return nil, nil, term.BadInput(err)
			}
			head = f.readAhead(in)
		} else if !f.folder {
			f.total = info.Size()
			if head, err = fileHead(name); err != nil {
				return nil, nil, term.BadInput(err)
			}
		}
	}
	f.capture = pcap.IsCapture(head)
	port := c.Uint("port")
	switch f.port = uint16(port); {
	case port > math.MaxUint16:
		return nil, nil, term.Usagef("--port %d: want 1 to %d", port, math.MaxUint16)
	case port != 0 && !f.capture:
		return nil, nil, term.Usagef("--port is for network captures, and %s is not one", name)
	}
	return f, head, nil
}

// readAhead looks at what comes first out of a pipe; waiting for more could be for ever.
func (f *sensorFile) readAhead(in io.Reader) (head []byte) {
	br := bufio.NewReaderSize(in, 64<<10)
	_, _ = br.Peek(1) // a reader's error comes again
	head, _ = br.Peek(min(br.Buffered(), sources.SniffBytes))
	f.stdin = br
	return head
}

// chooseFormat sets up what the flags say, or the file.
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
			return term.BadInput(err)
		}
		f.format = format.Name
	}
	options := c.String("options")
	if at := c.String("at"); at != "" {
		if f.format != "livefire" || options != "" {
			return term.Usagef("--at is for live-fire recordings, and without --options")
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
		return term.BadInput(err)
	case f.folder && f.reading.Folder == nil:
		return term.Usagef("%s is a folder: %s wants a file", f.path, f.format)
	case f.capture && f.reading.Folder != nil:
		return term.Usagef("%s is a network capture: %s is not read from one", f.path, f.format)
	case !f.folder && !f.capture && f.reading.Cut == nil && f.reading.Folder == nil:
		return term.Usagef("%s is a file: %s comes over a network: record it with tcpdump, and give the capture",
			f.path, f.format)
	case !f.folder && !f.capture && f.reading.Cut == nil:
		return term.Usagef("%s is a file: %s wants a folder", f.path, f.format)
	}
	return nil
}

// fileHead is what a file begins with.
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

// open opens what is not a folder; standard input cannot be read again.
func (f *sensorFile) open() (io.ReadCloser, error) {
	if f.stdin != nil {
		return io.NopCloser(f.stdin), nil
	}
	file, err := os.Open(f.path)
	if err != nil {
		return nil, term.BadInput(err)
	}
	return file, nil
}

// cut cuts what is not a folder.
func (f *sensorFile) cut(r io.Reader) sensorio.Cutter {
	if f.capture {
		return pcap.Cut(r, f.port)
	}
	return f.reading.Cut(r)
}

// item is one detection of a file, or what is wrong at that place.
type item struct {
	line int   // from 1, or the packet of a capture; 0 for forms without lines
	read int64 // bytes read so far
	d    *treaty.Detection
	err  error
}

// A file none of whose first messages can be read is of another format, or misses an option: the rest would say the
// same. So would the rest of one in which that goes on for ten times as many.
const triedMessages = 10_000

var errNoneReadable = errors.New("too many consecutive messages are unreadable, so the rest was skipped")

// each calls do for every detection and every problem, in the file's order. It returns what keeps the file from being
// read.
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
	var cut sensorio.Cutter
	switch {
	case f.folder:
		var err error
		if cut, err = f.reading.Folder(f.path); err != nil {
			return term.BadInput(err)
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
		if next, err = joined(cut, f.reading.Wrap); err != nil {
			return term.BadInput(err)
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
			return term.BadInput(fmt.Errorf("read %s: %w", f.path, err))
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
		return f.reading.Decoder.Decode(raw) // Read would refuse a detection without a position
	}
	return sensorio.Read(f.reading.Decoder, raw)
}

// datagrams are a capture's as a source, for formats whose messages need what came before.
type datagrams struct {
	cut  sensorio.Cutter
	last sensorio.Piece
}

func (d *datagrams) Connect(context.Context) error { return nil }
func (d *datagrams) Close() error                  { return nil }

func (d *datagrams) Read(context.Context) (sensorio.Raw, sensorio.Ack, error) {
	var err error
	d.last, err = d.cut.Next()
	return sensorio.Raw{Recv: d.last.Time, Bytes: d.last.Bytes}, nil, err
}

// joined cuts a capture as wrap does with what a node receives. A message stands where its last datagram does.
func joined(
	cut sensorio.Cutter, wrap func(sensorio.Source) (sensorio.Source, error),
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
