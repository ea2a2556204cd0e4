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

// A Book is a file that holds, for each station, the sequence number of the last record that is durably stored. It is
// saved only periodically, so after a crash the server resends a few records.
type Book struct {
	path string

	mu      sync.Mutex
	last    map[string]uint64 // keyed by "3 NET_STA" or "4 NET_STA": each protocol version has its own numbers
	unsaved int
	saved   time.Time
}

const (
	saveEvery   = 5 * time.Second
	saveRecords = 1000
	maxBook     = 1 << 20
)

// OpenBook reads the book at path. A missing file yields an empty book.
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

// set records that all records up to seq are stored. It saves the book after saveRecords updates or saveEvery.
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
