package seedlink

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"sync"
	"time"

	"truceline/internal/durable"
)

// A Book is a file that holds, for each seismic station, the sequence number of the last miniSEED record that is
// durably stored. A new connection resumes from there. The file is saved only periodically, so after a crash the server
// resends a few records.
type Book struct {
	path string

	mu sync.Mutex
	// keyed by protocol version and station, such as "4 NET_STA": each version has its own sequence numbers
	last    map[string]uint64
	unsaved int
	saved   time.Time
}

const (
	saveEvery   = 5 * time.Second
	saveRecords = 1000
	maxBook     = 1 << 20
)

// OpenBook reads the file of sequence numbers at path. A missing file yields an empty Book.
func OpenBook(path string) (*Book, error) {
	b := &Book{path: path, last: map[string]uint64{}}
	text, err := durable.ReadFile(path, maxBook)
	if errors.Is(err, fs.ErrNotExist) {
		return b, nil
	}
	if err != nil {
		return nil, fmt.Errorf("seedlink: sequence numbers: %w", err)
	}
	if err := json.Unmarshal(text, &b.last); err != nil {
		return nil, fmt.Errorf("seedlink: sequence numbers in %s: %w; remove the file to begin again", path, err)
	}
	if b.last == nil {
		b.last = map[string]uint64{}
	}
	return b, nil
}

func (b *Book) get(key string) (uint64, bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	seq, ok := b.last[key]
	return seq, ok
}

// set notes that a station's miniSEED records are stored up to the sequence number seq. It rewrites the file if the
// number of unsaved updates has reached saveRecords, or if the time since the last write has reached saveEvery.
func (b *Book) set(key string, seq uint64) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.last[key] = seq
	b.unsaved++
	if b.unsaved >= saveRecords || time.Since(b.saved) >= saveEvery {
		return b.save()
	}
	return nil
}

// Save writes the book to disk if it has changed.
func (b *Book) Save() error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.unsaved == 0 {
		return nil
	}
	return b.save()
}

func (b *Book) save() error {
	b.saved = time.Now() // set even if the write fails, to delay the retry on a full disk
	text, err := json.MarshalIndent(b.last, "", " ")
	if err != nil {
		return err
	}
	if err := durable.WriteFile(b.path, append(text, '\n'), 0o600); err != nil {
		return fmt.Errorf("seedlink: sequence numbers: %w", err)
	}
	b.unsaved = 0
	return nil
}
