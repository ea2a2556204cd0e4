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

// journal is an append-only file that lists the messages and files that a source has processed. It has two kinds of
// line:
//
//	m <32 hexadecimal digits>          a message is in the raw log: the first half of its SHA-256
//	f <size> <time in ns> <"name">     a file with this size and modification time is processed
//
// A last line torn by a power cut is dropped. The file is compacted when most of it is obsolete.
type journal struct {
	path  string
	f     *os.File
	known map[key]bool
	// order holds the keys of the `known` map, oldest first. The entries before the index `head` are obsolete.
	order    []key
	head     int
	files    map[string]fileState
	size     int // size of the journal's file, in bytes
	unsynced int // number of messages in buf
	buf      []byte
}

type key [16]byte

func keyOf(message []byte) (k key) {
	sum := sha256.Sum256(message)
	copy(k[:], sum[:])
	return k
}

const (
	// maxKnown bounds the messages that the journal remembers. This is enough for some months of satellite fire
	// detections, and takes 10 MiB on disk and 25 MiB of memory.
	maxKnown = 1 << 18
	// maxUnsynced bounds the messages that the source may read again after a power cut. It equals the most messages
	// that the intake appends to the raw log at once.
	maxUnsynced = 256
	// maxJournalBytes bounds the journal's file at twice the size of a full journal. A full journal has lines for
	// maxKnown messages, and for MaxFiles file names of 255 bytes that all need escaping.
	maxJournalBytes = 2 * (maxKnown*35 + MaxFiles*1100)
)

func openJournal(path string) (*journal, error) {
	m := &journal{path: path, known: map[key]bool{}, files: map[string]fileState{}}
	b, err := durable.ReadFile(path, maxJournalBytes)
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

func (m *journal) line(text string) error {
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
		var l fileState
		var name string
		if n, err := fmt.Sscanf(rest, "%d %d %q", &l.size, &l.mod, &name); n != 3 || err != nil {
			return fmt.Errorf("%q is not a file", rest)
		}
		m.files[name] = l
		return nil
	}
	return fmt.Errorf("it begins with %q", kind)
}

func (m *journal) remember(k key) {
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

func (m *journal) has(k key) bool { return m.known[k] }

func (m *journal) isDone(name string, l fileState) bool {
	d, ok := m.files[name]
	return ok && d == l
}

// add records a message as processed. The entry is durable only after the next sync.
func (m *journal) add(k key) error {
	m.remember(k)
	m.buf = append(hex.AppendEncode(append(m.buf, "m "...), k[:]), '\n')
	if m.unsynced++; m.unsynced < maxUnsynced {
		return nil
	}
	return m.sync()
}

// done records a file as processed, and syncs the journal.
func (m *journal) done(name string, l fileState) error {
	m.files[name] = l
	m.buf = append(m.buf, fileLine(name, l)...)
	return m.sync()
}

func fileLine(name string, l fileState) string {
	return fmt.Sprintf("f %d %d %s\n", l.size, l.mod, strconv.QuoteToASCII(name))
}

// forget removes from the journal every file that is missing from the given listing of the folder. The journal's lines
// for those files remain on disk until the journal is next compacted.
func (m *journal) forget(there map[string]fileState) {
	for name := range m.files {
		if _, ok := there[name]; !ok {
			delete(m.files, name)
		}
	}
}

// sync writes the buffered lines, and returns once they are durable.
func (m *journal) sync() error {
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
	m.buf, m.unsynced = m.buf[:0], 0
	if m.size > maxJournalBytes-(1<<20) {
		if err := m.f.Close(); err != nil {
			return err
		}
		return m.rewrite()
	}
	return nil
}

// rewrite atomically replaces the file with a compacted one.
func (m *journal) rewrite() error {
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

func (m *journal) reopen() (err error) {
	m.f, err = os.OpenFile(m.path, os.O_WRONLY|os.O_APPEND, 0o600)
	return err
}

func (m *journal) close() error { return errors.Join(m.sync(), m.f.Close()) }
