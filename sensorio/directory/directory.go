// Package directory is a source that reads the files that other programs put into a folder. docs/integrators/README.md
// says which files it takes.
//
// Acknowledged messages are recorded in a journal on disk, so a restart or a rewritten file yields only new messages.
// After a power cut, up to maxUnsynced messages are read again, and the intake drops them as duplicates. The journal
// holds only the newest maxKnown messages. If reading is interrupted in a file with more messages than that, the file
// is read again from its start. The source changes the folder only if it is configured to move processed files.
package directory

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"truceline/internal/durable"
	"truceline/sensorio"
	"truceline/sensorio/rawlog"
	"truceline/treaty"
)

// MaxFiles bounds the number of files in the folder. Beyond it, the source fails until files are removed.
const MaxFiles = 20_000

// A Source polls a folder, and never ends. One goroutine calls Read, and another calls the Ack functions that Read
// returns. mu guards the state that they share.
type Source struct {
	cfg        Config
	previous   map[string]fileState // the listing of the previous poll
	bad        map[string]fileState // unreadable files, which are skipped until they change
	unopenable map[string]fileState // files whose failure to open has been logged
	cur        *reading
	todo       []string
	listing    map[string]fileState
	polled     bool // the folder has been listed since Connect

	mu      sync.Mutex
	journal *journal
	open    map[string]*reading // files with messages that are not acknowledged, or not read to the end
	failed  error               // why a message or the journal could not be stored; cleared by Connect
}

// fileState is a file's size and modification time, by which changes are detected.
type fileState struct {
	size, mod int64
}

// reading is the state of a file that is being read, or that still has unacknowledged messages.
type reading struct {
	name            string
	state           fileState
	file            *os.File
	cut             sensorio.Splitter
	waiting         int // messages without an acknowledgement
	taken           int
	known           int // messages skipped because the journal has them
	eof, incomplete bool
}

// New returns a Source for cfg. It does not access the folder before Connect.
func New(cfg Config) *Source {
	if cfg.Poll == 0 {
		cfg.Poll = 10 * time.Second
	}
	if cfg.Match == "" {
		cfg.Match = "*"
	}
	return &Source{cfg: cfg}
}

// Connect checks that the folder is readable, and opens the journal.
func (s *Source) Connect(context.Context) error {
	if _, err := os.ReadDir(s.cfg.Dir); err != nil {
		return fmt.Errorf("list the folder: %w", err)
	}
	if err := s.Close(); err != nil {
		return err
	}
	m, err := openJournal(s.cfg.Memory)
	if err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.journal, s.failed, s.open = m, nil, map[string]*reading{}
	s.previous, s.bad, s.unopenable = map[string]fileState{}, map[string]fileState{}, map[string]fileState{}
	s.todo, s.polled = nil, false
	return nil
}

// Read returns the next message of the current file. It blocks until there is a file with a new message.
func (s *Source) Read(ctx context.Context) (sensorio.Raw, sensorio.Ack, error) {
	for {
		if err := s.health(); err != nil {
			return sensorio.Raw{}, nil, err
		}
		if s.cur == nil {
			if err := s.next(ctx); err != nil {
				return sensorio.Raw{}, nil, err
			}
			continue
		}
		r := s.cur
		p, err := r.cut.Next()
		if errors.Is(err, io.EOF) {
			s.cur = nil
			s.ended(r)
			continue
		}
		raw := sensorio.Raw{
			Peer: filepath.Join(s.cfg.Dir, r.name), MediaType: cmp.Or(p.MediaType, s.cfg.MediaType),
			Bytes: p.Bytes,
		}
		if err != nil {
			s.markUnreadable(r, err)
			raw = sensorio.Unread(raw.Peer, err)
		}
		key := keyOf(raw.Bytes)
		if s.admit(r, key) {
			return raw, func(_ context.Context, err error) error { return s.acknowledge(r, key, err) }, nil
		}
	}
}

// admit reports whether a message of the file r is new, that is, not yet in the journal of processed messages. It
// counts a new message as waiting for its acknowledgement.
func (s *Source) admit(r *reading, key key) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.journal.has(key) {
		r.known++
		return false
	}
	r.waiting++
	r.taken++
	return true
}

func (s *Source) health() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.failed
}

// acknowledge records a stored message in the journal. After the last message of a file, it also records the file as
// processed.
func (s *Source) acknowledge(r *reading, key key, err error) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.open[r.name] != r {
		return nil // this file was opened before the last Connect, and will be read again
	}
	switch {
	case errors.Is(err, rawlog.ErrTooLarge): // the message can never be stored, so record it as processed
		s.cfg.Log.Error("a message is larger than any may be, and is left out", slog.String("file", r.name))
	case err != nil:
		r.incomplete, s.failed = true, fmt.Errorf("a message of %s was not kept: %w", r.name, err)
		return s.failed
	}
	r.waiting--
	return s.settle(r, s.journal.add(key))
}

// markUnreadable stops reading a file after an error. The file is skipped until it changes.
func (s *Source) markUnreadable(r *reading, why error) {
	s.cfg.Log.Error("a file cannot be read; it is read again when it changes", slog.String("file", r.name),
		slog.Any("error", why))
	s.bad[r.name], r.cut = r.state, noMore{}
	s.mu.Lock()
	defer s.mu.Unlock()
	r.incomplete = true
}

// noMore is an empty Splitter. It replaces the splitter of an unreadable file.
type noMore struct{}

func (noMore) Next() (sensorio.Piece, error) { return sensorio.Piece{}, io.EOF }

// ended closes a file that has been read to its end.
func (s *Source) ended(r *reading) {
	if err := r.file.Close(); err != nil {
		s.markUnreadable(r, err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	r.eof = true
	_ = s.settle(r, nil) // settle stores the error in s.failed
}

// settle records a file in the journal once it is fully read and acknowledged. The caller holds s.mu.
func (s *Source) settle(r *reading, err error) error {
	if err == nil && r.eof && r.waiting == 0 {
		delete(s.open, r.name)
		if !r.incomplete {
			err = s.journal.done(r.name, r.state)
			if r.taken+r.known == 0 && r.state.size > 0 {
				s.cfg.Log.Warn("nothing was found in a file that is not empty: "+
					"is the format right? It is read again when it changes", slog.String("file", r.name))
			} else {
				s.cfg.Log.Info("a file is done", slog.String("file", r.name), slog.Int("messages", r.taken),
					slog.Int("known", r.known))
			}
		}
	}
	if err != nil {
		s.failed = fmt.Errorf("store the list of processed files: %w", err)
	}
	return err
}

// next opens the next file to read, and first polls the folder until there is such a file. It leaves s.cur nil if the
// file cannot be read now.
func (s *Source) next(ctx context.Context) error {
	for len(s.todo) == 0 {
		if s.polled {
			t := time.NewTimer(s.cfg.Poll)
			select {
			case <-t.C:
			case <-ctx.Done():
				t.Stop()
				return ctx.Err()
			}
		}
		s.polled = true
		if err := s.health(); err != nil {
			return err
		}
		if err := s.poll(); err != nil {
			return err
		}
	}
	name := s.todo[0]
	s.todo = s.todo[1:]
	f, err := os.Open(filepath.Join(s.cfg.Dir, name))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		if s.unopenable[name] != s.listing[name] {
			s.cfg.Log.Error("a file cannot be opened; it is retried at each poll", slog.String("file", name),
				slog.Any("error", err))
			s.unopenable[name] = s.listing[name]
		}
		return nil
	}
	info, err := f.Stat()
	if err != nil || !info.Mode().IsRegular() || stateOf(info) != s.listing[name] {
		return f.Close() // the file changed after the poll; the next poll finds it
	}
	s.cur = &reading{
		name: name, state: s.listing[name], file: f,
		cut: s.cfg.Cut(named{io.LimitReader(f, info.Size()), f.Name()}),
	}
	s.mu.Lock()
	s.open[name] = s.cur
	s.mu.Unlock()
	return nil
}

// named is a reader with the name of its file.
type named struct {
	io.Reader
	name string
}

func (n named) Name() string { return n.name }

func stateOf(i fs.FileInfo) fileState { return fileState{i.Size(), i.ModTime().UnixNano()} }

// poll lists the folder, moves processed files, and queues the new files that are complete, oldest first.
func (s *Source) poll() error {
	list, err := os.ReadDir(s.cfg.Dir)
	if err != nil {
		return fmt.Errorf("list the folder: %w", err)
	}
	if len(list) > MaxFiles {
		return fmt.Errorf("%w: %s holds %d files, at most %d: move some away", treaty.ErrTooLarge, s.cfg.Dir, len(list),
			MaxFiles)
	}
	s.listing = map[string]fileState{}
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.journal.sync(); err != nil {
		return fmt.Errorf("store the list of processed files: %w", err)
	}
	for _, e := range list {
		name := e.Name()
		if match, err := filepath.Match(s.cfg.Match, name); err != nil || !match || !e.Type().IsRegular() || unfinished(name) {
			continue
		}
		info, err := e.Info()
		if err != nil {
			continue // removed since the listing
		}
		now := stateOf(info)
		s.listing[name] = now
		switch {
		case s.open[name] != nil, s.bad[name] == now:
		case s.journal.isDone(name, now):
			s.move(name)
		case s.cfg.Renamed || s.previous[name] == now:
			s.todo = append(s.todo, name)
		}
	}
	slices.SortFunc(s.todo, func(a, b string) int {
		if x, y := s.listing[a].mod, s.listing[b].mod; x != y {
			return int(min(1, max(-1, x-y)))
		}
		return strings.Compare(a, b)
	})
	s.journal.forget(s.listing)
	s.previous = s.listing
	return nil
}

// unfinished reports whether name is a conventional name for a hidden or partly written file.
func unfinished(name string) bool {
	return strings.HasPrefix(name, ".") || strings.HasSuffix(name, ".tmp") || strings.HasSuffix(name, ".part")
}

// move moves a processed file to MoveTo, if that is set. It never overwrites an existing file.
func (s *Source) move(name string) {
	if s.cfg.MoveTo == "" {
		return
	}
	to := filepath.Join(s.cfg.MoveTo, name)
	if _, err := os.Lstat(to); !errors.Is(err, fs.ErrNotExist) {
		s.cfg.Log.Warn("a processed file is not moved: the target exists", slog.String("file", name))
		return
	}
	err := os.Rename(filepath.Join(s.cfg.Dir, name), to)
	if err == nil {
		err = errors.Join(durable.SyncDir(s.cfg.MoveTo), durable.SyncDir(s.cfg.Dir))
	}
	if err != nil {
		s.cfg.Log.Warn("a processed file cannot be moved", slog.String("file", name), slog.Any("error", err))
		return
	}
	delete(s.listing, name)
}

// Close closes the current file and the journal.
func (s *Source) Close() error {
	var errs []error
	if s.cur != nil {
		errs = append(errs, s.cur.file.Close())
		s.cur = nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.open = nil
	if s.journal != nil {
		errs = append(errs, s.journal.close())
		s.journal = nil
	}
	return errors.Join(errs...)
}
