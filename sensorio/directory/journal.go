package directory

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"

	"truceline/internal/durable"
)

// memory is what a source has done, in a file of lines that is only appended to:
//
//	m <32 hexadecimal digits>          a message is in the raw log: the first half of its SHA-256
//	f <size> <time in ns> <"name">     a file is done, as it was then
//
// A last line that is torn by a power cut is cut off. The file is written again when most of it is out of date.
type memory struct {
	path  string
	f     *os.File
	known map[key]bool
	order []key // oldest first, from head on
	head  int
	files map[string]look
	size  int // of the file
	wait  int // messages written and not synced
	buf   []byte
}

type key [16]byte

func keyOf(message []byte) (k key) {
	sum := sha256.Sum256(message)
	copy(k[:], sum[:])
	return k
}

const (
	// maxKnown bounds the messages that are remembered: some months of hot spots, 10 MiB of file and 25 MiB of memory.
	maxKnown = 1 << 18
	// maxUnsynced bounds the messages that a power cut may make the source read again: what one append to the raw log
	// holds.
	maxUnsynced = 256
	// maxMemory bounds the file, and half of it is what maxKnown messages and MaxFiles names of 255 escaped bytes take.
	maxMemory = 2 * (maxKnown*35 + MaxFiles*1100)
)

func openMemory(path string) (*memory, error) {
	m := &memory{path: path, known: map[key]bool{}, files: map[string]look{}}
	b, err := durable.ReadFile(path, maxMemory)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("the list of processed files: %w", err)
	}
	whole := bytes.LastIndexByte(b, '\n') + 1
	n := 0
	for line := range bytes.Lines(b[:whole]) {
		n++
		if err := m.line(string(line[:len(line)-1])); err != nil {
			return nil, fmt.Errorf("the list of processed files: %s, line %d: %w: the list is corrupt; "+
				"if you remove it, all files are read again", path, n, err)
		}
	}
	if m.size = whole; whole < len(b) || whole == 0 || n > 2*(len(m.known)+len(m.files))+1000 {
		return m, m.rewrite()
	}
	return m, m.reopen()
}

func (m *memory) line(text string) error {
	kind, rest, _ := strings.Cut(text, " ")
	switch kind {
	case "m":
		var k key
		if n, err := hex.Decode(k[:], []byte(rest)[:min(len(rest), 32)]); err != nil || n != len(k) || len(rest) != 32 {
			return fmt.Errorf("%q is not a digest", rest)
		}
		m.remember(k)
		return nil
	case "f":
		var l look
		var name string
		if n, err := fmt.Sscanf(rest, "%d %d %q", &l.size, &l.mod, &name); n != 3 || err != nil {
			return fmt.Errorf("%q is not a file", rest)
		}
		m.files[name] = l
		return nil
	}
	return fmt.Errorf("it begins with %q", kind)
}

func (m *memory) remember(k key) {
	if m.known[k] {
		return
	}
	if len(m.known) == maxKnown {
		delete(m.known, m.order[m.head])
		if m.head++; m.head > maxKnown {
			m.order, m.head = append([]key(nil), m.order[m.head:]...), 0
		}
	}
	m.known[k] = true
	m.order = append(m.order, k)
}

func (m *memory) has(k key) bool { return m.known[k] }

func (m *memory) isDone(name string, l look) bool {
	d, ok := m.files[name]
	return ok && d == l
}

// add remembers a message; it is on disk by the next sync.
func (m *memory) add(k key) error {
	m.remember(k)
	m.buf = append(hex.AppendEncode(append(m.buf, "m "...), k[:]), '\n')
	if m.wait++; m.wait < maxUnsynced {
		return nil
	}
	return m.sync()
}

// done remembers a file, synced.
func (m *memory) done(name string, l look) error {
	m.files[name] = l
	m.buf = append(m.buf, fileLine(name, l)...)
	return m.sync()
}

func fileLine(name string, l look) string {
	return fmt.Sprintf("f %d %d %s\n", l.size, l.mod, strconv.QuoteToASCII(name))
}

// forget drops files that are gone; their lines stay until the file is written again.
func (m *memory) forget(there map[string]look) {
	for name := range m.files {
		if _, ok := there[name]; !ok {
			delete(m.files, name)
		}
	}
}

// sync writes what waits, and returns when it survives a power cut.
func (m *memory) sync() error {
	if len(m.buf) == 0 {
		return nil
	}
	if _, err := m.f.Write(m.buf); err != nil {
		return err
	}
	if err := m.f.Sync(); err != nil {
		return err
	}
	m.size += len(m.buf)
	m.buf, m.wait = m.buf[:0], 0
	if m.size > maxMemory-(1<<20) {
		if err := m.f.Close(); err != nil {
			return err
		}
		return m.rewrite()
	}
	return nil
}

// rewrite writes the file again, as a whole or not at all.
func (m *memory) rewrite() error {
	var b []byte
	for _, k := range m.order[m.head:] {
		b = append(hex.AppendEncode(append(b, "m "...), k[:]), '\n')
	}
	for _, name := range slices.Sorted(maps.Keys(m.files)) {
		b = append(b, fileLine(name, m.files[name])...)
	}
	m.size = len(b)
	if err := durable.WriteFile(m.path, b, 0o600); err != nil {
		return err
	}
	return m.reopen()
}

func (m *memory) reopen() (err error) {
	m.f, err = os.OpenFile(m.path, os.O_WRONLY|os.O_APPEND, 0o600)
	return err
}

func (m *memory) close() error { return errors.Join(m.sync(), m.f.Close()) }
