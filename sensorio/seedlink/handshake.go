package seedlink

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"net"
	"strings"
	"time"

	"truceline/treaty"
)

// maxReply bounds a line from the server, in bytes.
const maxReply = 4096

// A handshaker sends SeedLink commands and reads their replies.
type handshaker struct {
	conn net.Conn
	r    *bufio.Reader
}

// line reads one line from the server.
func (h handshaker) line() (string, error) {
	var b []byte
	for {
		part, err := h.r.ReadSlice('\n')
		if b = append(b, part...); len(b) > maxReply {
			return "", fmt.Errorf("%w: a line of more than %d bytes", treaty.ErrTooLarge, maxReply)
		}
		if err == nil {
			return string(bytes.TrimRight(b, "\r\n")), nil
		}
		if !errors.Is(err, bufio.ErrBufferFull) {
			return "", err
		}
	}
}

func (h handshaker) send(format string, args ...any) error {
	_, err := fmt.Fprintf(h.conn, format+"\r\n", args...)
	return err
}

// A refusal is a reply other than OK. The connection remains usable for further commands.
type refusal struct{ answer, command string }

func (r refusal) Error() string {
	return fmt.Sprintf("the server answers %q to %q", r.answer, r.command)
}

// ask sends a command, and returns a refusal unless the server replies OK.
func (h handshaker) ask(format string, args ...any) error {
	if err := h.send(format, args...); err != nil {
		return err
	}
	reply, err := h.line()
	if err != nil {
		return err
	}
	if reply != "OK" {
		return refusal{reply, fmt.Sprintf(format, args...)}
	}
	return nil
}

// hello negotiates the protocol version and returns it. `want` is the required version, or 0 for the highest version
// that the server supports.
func (h handshaker) hello(want int) (int, error) {
	if err := h.send("HELLO"); err != nil {
		return 0, err
	}
	first, err := h.line()
	if err != nil {
		return 0, err
	}
	if _, err := h.line(); err != nil { // the second line names the server's operator
		return 0, err
	}
	if !strings.HasPrefix(strings.ToUpper(first), "SEEDLINK") {
		return 0, fmt.Errorf("%w: the greeting is %q, not a SeedLink server's", treaty.ErrMalformed, first)
	}
	_, capabilities, _ := strings.Cut(first, " :: ")
	speaks, four := 3, ""
	for _, c := range strings.Fields(capabilities) {
		if v, ok := strings.CutPrefix(c, "SLPROTO:4."); ok {
			speaks, four = 4, "4."+v
		}
	}
	switch {
	case want == 4 && speaks < 4:
		return 0, fmt.Errorf("version 4 is wanted; the server says %q", first)
	case want == 3 || speaks == 3:
		return 3, nil
	}
	if err := h.ask("SLPROTO 4.0"); err != nil {
		return 0, fmt.Errorf("version %s: %w", four, err)
	}
	// USERAGENT is optional, so ignore a refusal. A broken connection fails the next command.
	_ = h.ask("USERAGENT truceline/1")
	return 4, nil
}

// requestStation requests a station's data. If `have` is true, the data resumes at the sequence number `last`. The
// request names that number itself, not the next one: servers differ in whether they include the named miniSEED record,
// and a duplicate is better than a loss.
func (h handshaker) requestStation(version int, s Station, last uint64, have bool, from treaty.Time) error {
	if version == 3 {
		return h.requestStationV3(s, last, have, from)
	}
	if err := h.ask("STATION %s", s.ID()); err != nil {
		return err
	}
	if err := h.selectChannels(s.Select, Selector.formatV4); err != nil {
		return err
	}
	switch {
	case have:
		return h.ask("DATA %d", last)
	case from > 0:
		return h.ask("DATA ALL %s", time.Unix(0, int64(from)).UTC().Format("2006-01-02T15:04:05.000000Z"))
	}
	return h.ask("DATA")
}

// selectChannels sends SELECT for each selector of the current station. It tolerates refusals of single selectors. It
// returns an error if all are refused, because the server would then send every channel.
func (h handshaker) selectChannels(list []Selector, text func(Selector) string) error {
	var errs []error
	for _, x := range list {
		err := h.ask("SELECT %s", text(x))
		if _, refused := errors.AsType[refusal](err); err != nil && !refused {
			return err
		} else if refused {
			errs = append(errs, err)
		}
	}
	if len(errs) < len(list) {
		return nil
	}
	return errors.Join(errs...)
}

func (h handshaker) requestStationV3(s Station, last uint64, have bool, from treaty.Time) error {
	if err := h.ask("STATION %s %s", s.Code, s.Network); err != nil {
		return err
	}
	if err := h.selectChannels(s.Select, Selector.formatV3); err != nil {
		return err
	}
	switch {
	case have:
		return h.ask("DATA %06X", last)
	case from > 0:
		return h.ask("TIME %s", time.Unix(0, int64(from)).UTC().Format("2006,01,02,15,04,05"))
	}
	return h.ask("DATA")
}
