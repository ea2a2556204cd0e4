package sensorthings

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"

	"truceline/sensorio"
	"truceline/sensorio/textio"
	"truceline/treaty"
)

// A page is a service's response to a query for Observations (OGC 18-088, 9.3.1).
type page struct {
	Next  string            `json:"@iot.nextLink"`
	Value []json.RawMessage `json:"value"`
}

// pageBegins matches the start of a page, a service's response to a query: a JSON object whose first nested value is a
// list named "value".
var pageBegins = regexp.MustCompile(`^\s*\{[^{}\[\]]*"value"\s*:\s*\[`)

const headBytes = 4096

func isPage(text []byte) bool { return pageBegins.Match(text[:min(len(text), headBytes)]) }

// Cut returns a Splitter that yields one message for each Observation (one measurement) in a recording. The recording
// holds one Observation per line, a sequence of pretty-printed Observations, or a service's response to a query.
func Cut(r io.Reader) sensorio.Splitter {
	br := bufio.NewReaderSize(textio.NewReader(r), headBytes)
	// Detect the layout from the first read alone, because waiting for more could block forever. A read error is
	// ignored here, because later reads return it again.
	_, _ = br.Peek(1)
	head, _ := br.Peek(br.Buffered())
	line, next, _ := bytes.Cut(bytes.TrimLeft(head, " \t\r\n"), []byte{'\n'})
	multiline := bytes.HasPrefix(line, []byte{'{'}) && bytes.HasPrefix(bytes.TrimLeft(next, " \t\r\n"), []byte{'"'})
	if !isPage(head) && !multiline {
		return sensorio.NewLineSplitter(br, sensorio.LineSplitter{Limit: MaxObservation})
	}
	c := &valueSplitter{in: &limitedReader{r: br}, beforeList: isPage(head)}
	c.d = json.NewDecoder(c.in)
	return c
}

// A limitedReader reads at most `left` more bytes, and then fails with ErrTooLarge. Its user resets that allowance for
// each JSON value.
type limitedReader struct {
	r    io.Reader
	left int
}

func (a *limitedReader) Read(p []byte) (int, error) {
	if a.left <= 0 {
		return 0, fmt.Errorf("%w: an Observation of over %d bytes", treaty.ErrTooLarge, MaxObservation)
	}
	n, err := a.r.Read(p[:min(len(p), a.left)])
	a.left -= n
	return n, err
}

// A valueSplitter reads Observations from a page (a service's response to a query), or from a sequence of JSON values
// that span several lines.
type valueSplitter struct {
	in *limitedReader
	d  *json.Decoder
	// For a page (a response to a query), beforeList is true until the opening bracket of its list of Observations has
	// been read. From then on inList is true.
	beforeList, inList bool
	next               string // the URL of the response's next page (@iot.nextLink)
	done               bool
}

// Next returns the next Observation (one measurement). The decoder needs to know its Datastream (series of
// measurements), but a service's response may name the Datastream only in the URL of the next page. If that URL names a
// Datastream, Next wraps the Observation in a response of its own that repeats the URL.
func (c *valueSplitter) Next() (sensorio.Piece, error) {
	var o json.RawMessage
	var err error
	if !c.done {
		o, err = c.value()
	}
	if c.done {
		return sensorio.Piece{}, io.EOF
	}
	if err != nil { // use %v, because a wrapped io.EOF would look like a clean end of the file
		return sensorio.Piece{}, fmt.Errorf("%w: Observations: at byte %d: %v: save the page again",
			treaty.ErrMalformed, c.d.InputOffset(), err)
	}
	if addressIn(c.next) != "" {
		if o, err = json.Marshal(page{c.next, []json.RawMessage{o}}); err != nil {
			return sensorio.Piece{}, err
		}
	}
	return sensorio.Piece{Bytes: o, Read: c.d.InputOffset()}, nil
}

// value returns the JSON text of the next Observation.
func (c *valueSplitter) value() (o json.RawMessage, err error) {
	c.in.left = MaxObservation + headBytes
	if c.beforeList {
		if err := c.openPage(); err != nil {
			return nil, err
		}
	}
	if c.inList && !c.d.More() {
		_, err := c.d.Token() // consume the end of the list; this fails if the file is truncated
		c.done = err == nil
		return nil, err
	}
	err = c.d.Decode(&o)
	c.done = errors.Is(err, io.EOF) && !c.inList
	return o, err
}

// openPage consumes a service's response up to its first Observation.
func (c *valueSplitter) openPage() error {
	c.beforeList, c.inList = false, true
	if _, err := c.d.Token(); err != nil {
		return err
	}
	for {
		name, err := c.d.Token()
		if err != nil {
			return err
		}
		var v json.RawMessage
		switch name {
		case "value":
			_, err = c.d.Token()
			return err
		case "@iot.nextLink":
			err = c.d.Decode(&c.next)
		default:
			err = c.d.Decode(&v)
		}
		if err != nil {
			return err
		}
	}
}
