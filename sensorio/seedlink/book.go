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

// Book is a file of sequence numbers: for each station the last record that is safe here. It is written at most once in
// saveEvery, so after a crash a few records come again.
type Book struct {
	path string

	mu      sync.Mutex
	last    map[string]uint64 // "3 NET_STA" or "4 NET_STA": the versions number differently
	unsaved int
	saved   time.Time
}

const (
	saveEvery   = 5 * time.Second
	saveRecords = 1000
	maxBook     = 1 << 20
)

// OpenBook reads the book at path; one that is not there yet is empty.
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

// set notes that everything up to seq is safe, and writes the book now and then.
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

// Save writes the book.
func (b *Book) Save() error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.unsaved == 0 {
		return nil
	}
	return b.save()
}

func (b *Book) save() error {
	b.saved = time.Now() // also after a failure: a full disk is not written to a thousand times a second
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
