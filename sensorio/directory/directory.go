// Package directory is a source that reads the files that other programs put into a folder. docs/integrators/README.md
// says which files it takes.
//
// Acknowledged messages are recorded on disk, so a restart or a rewritten file brings only new messages. After a power
// cut, up to maxUnsynced messages are read again, and the intake drops them as duplicates. The record holds the newest
// maxKnown messages; a longer file that was interrupted is read again from its start. The folder is changed only if
// processed files are to be moved.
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

// Config is what a Source needs.
type Config struct {
	// Dir is the folder; it must exist when the source connects.
	Dir string
	// Match is a pattern of names, as in filepath.Match; empty: all.
	Match string
	// Poll is how often the folder is looked at; 0: 10 s.
	Poll time.Duration
	// Renamed: files appear by a rename and are whole at once; otherwise they must stay the same from one look to the
	// next.
	Renamed bool
	// MoveTo is a folder on the same disk for files that are done; empty: they stay where they are.
	MoveTo string
	// Memory is the file in which is kept what is done. Its folder must exist.
	Memory string
	// Cut cuts a file into messages. Its reader has a Name, the file's path.
	Cut       func(io.Reader) sensorio.Cutter
	MediaType string
	Log       *slog.Logger
}

// MaxFiles bounds the files of a folder: beyond it the source says so and waits for somebody to clear it.
const MaxFiles = 20_000

// Source reads a folder for ever. Read is called by one goroutine and acknowledgements come from another; mu guards
// what both touch.
type Source struct {
	cfg  Config
	seen map[string]look // at the last look
	bad  map[string]look // files that cannot be read as they are
	shut map[string]look // files that could not be opened, and that is logged
	cur  *reading
	todo []string
	now  map[string]look
	last bool // a look has been made since Connect

	mu     sync.Mutex
	memory *memory
	open   map[string]*reading // files with messages that are not acknowledged, or not read to the end
	failed error               // the memory cannot be written, or a message was refused: connect again
}

// look is what a folder says about a file.
type look struct {
	size, mod int64
}

// reading is one file on its way.
type reading struct {
	name       string
	look       look
	file       *os.File
	cut        sensorio.Cutter
	waiting    int // messages without an acknowledgement
	taken      int
	known      int // messages that had come before
	eof, again bool
}

// New makes a source that has not looked yet.
func New(cfg Config) *Source {
	if cfg.Poll == 0 {
		cfg.Poll = 10 * time.Second
	}
	if cfg.Match == "" {
		cfg.Match = "*"
	}
	return &Source{cfg: cfg}
}

// Connect reads the memory and looks whether the folder is there.
func (s *Source) Connect(context.Context) error {
	if _, err := os.ReadDir(s.cfg.Dir); err != nil {
		return fmt.Errorf("look into the folder: %w", err)
	}
	if err := s.Close(); err != nil {
		return err
	}
	m, err := openMemory(s.cfg.Memory)
	if err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.memory, s.failed, s.open = m, nil, map[string]*reading{}
	s.seen, s.bad, s.shut, s.todo, s.last = map[string]look{}, map[string]look{}, map[string]look{}, nil, false
	return nil
}

// Read returns the next message of the file that is read, or waits for a file.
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
			s.spoiled(r, err)
			raw = sensorio.Unread(raw.Peer, err)
		}
		key := keyOf(raw.Bytes)
		if s.begins(r, key) {
			return raw, func(_ context.Context, err error) error { return s.acknowledge(r, key, err) }, nil
		}
	}
}

// begins notes a message on its way; false: it came before.
func (s *Source) begins(r *reading, key key) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.memory.has(key) {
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

// acknowledge remembers a message that the raw log keeps, and the file when it was the last.
func (s *Source) acknowledge(r *reading, key key, err error) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.open[r.name] != r {
		return nil // of before the last Connect: the file is read again
	}
	switch {
	case errors.Is(err, rawlog.ErrTooLarge): // never to be kept: reading it again would be in vain
		s.cfg.Log.Error("a message is larger than any may be, and is left out", slog.String("file", r.name))
	case err != nil:
		r.again, s.failed = true, fmt.Errorf("a message of %s was not kept: %w", r.name, err)
		return s.failed
	}
	r.waiting--
	return s.settle(r, s.memory.add(key))
}

// spoiled notes that a file cannot be read on: what was cut off is its last message.
func (s *Source) spoiled(r *reading, why error) {
	s.cfg.Log.Error("a file cannot be read; it is read again when it changes", slog.String("file", r.name),
		slog.Any("error", why))
	s.bad[r.name], r.cut = r.look, noMore{}
	s.mu.Lock()
	defer s.mu.Unlock()
	r.again = true
}

// noMore is what is left of a file that cannot be read on.
type noMore struct{}

func (noMore) Next() (sensorio.Piece, error) { return sensorio.Piece{}, io.EOF }

// ended closes a file that is read to its end.
func (s *Source) ended(r *reading) {
	if err := r.file.Close(); err != nil {
		s.spoiled(r, err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	r.eof = true
	_ = s.settle(r, nil) // it is in s.failed
}

// settle remembers a file as done when nothing of it is open. mu is held.
func (s *Source) settle(r *reading, err error) error {
	if err == nil && r.eof && r.waiting == 0 {
		delete(s.open, r.name)
		if !r.again {
			err = s.memory.done(r.name, r.look)
			if r.taken+r.known == 0 && r.look.size > 0 {
				s.cfg.Log.Warn("nothing was found in a file that is not empty: "+
					"is the format right? It is read again when it changes", slog.String("file", r.name))
			} else {
				s.cfg.Log.Info("a file is done", slog.String("file", r.name), slog.Int("messages", r.taken),
					slog.Int("known", r.known))
			}
		}
	}
	if err != nil {
		s.failed = fmt.Errorf("remember the list of processed files: %w", err)
	}
	return err
}

// next opens the next file, looking and waiting until there is one.
func (s *Source) next(ctx context.Context) error {
	for len(s.todo) == 0 {
		if s.last {
			t := time.NewTimer(s.cfg.Poll)
			select {
			case <-t.C:
			case <-ctx.Done():
				t.Stop()
				return ctx.Err()
			}
		}
		s.last = true
		if err := s.health(); err != nil {
			return err
		}
		if err := s.look(); err != nil {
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
		if s.shut[name] != s.now[name] {
			s.cfg.Log.Error("a file cannot be opened; it is retried at each poll", slog.String("file", name),
				slog.Any("error", err))
			s.shut[name] = s.now[name]
		}
		return nil
	}
	info, err := f.Stat()
	if err != nil || !info.Mode().IsRegular() || lookOf(info) != s.now[name] {
		return f.Close() // changed since the look: the next one sees it
	}
	s.cur = &reading{
		name: name, look: s.now[name], file: f,
		cut: s.cfg.Cut(named{io.LimitReader(f, info.Size()), f.Name()}),
	}
	s.mu.Lock()
	s.open[name] = s.cur
	s.mu.Unlock()
	return nil
}

// named is a file as far as it is whole.
type named struct {
	io.Reader
	name string
}

func (n named) Name() string { return n.name }

func lookOf(i fs.FileInfo) look { return look{i.Size(), i.ModTime().UnixNano()} }

// look lists the folder, moves what is done and finds what is new and whole.
func (s *Source) look() error {
	list, err := os.ReadDir(s.cfg.Dir)
	if err != nil {
		return fmt.Errorf("look into the folder: %w", err)
	}
	if len(list) > MaxFiles {
		return fmt.Errorf("%w: %s holds %d files, at most %d: move some away", treaty.ErrTooLarge, s.cfg.Dir, len(list),
			MaxFiles)
	}
	s.now = map[string]look{}
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.memory.sync(); err != nil {
		return fmt.Errorf("remember the list of processed files: %w", err)
	}
	for _, e := range list {
		name := e.Name()
		if match, err := filepath.Match(s.cfg.Match, name); err != nil || !match || !e.Type().IsRegular() || unfinished(name) {
			continue
		}
		info, err := e.Info()
		if err != nil {
			continue // gone since
		}
		now := lookOf(info)
		s.now[name] = now
		switch {
		case s.open[name] != nil, s.bad[name] == now:
		case s.memory.isDone(name, now):
			s.move(name)
		case s.cfg.Renamed || s.seen[name] == now:
			s.todo = append(s.todo, name)
		}
	}
	slices.SortFunc(s.todo, func(a, b string) int {
		if x, y := s.now[a].mod, s.now[b].mod; x != y {
			return int(min(1, max(-1, x-y)))
		}
		return strings.Compare(a, b)
	})
	s.memory.forget(s.now)
	s.seen = s.now
	return nil
}

// unfinished reports whether a name is one that writers give to what is not whole.
func unfinished(name string) bool {
	return strings.HasPrefix(name, ".") || strings.HasSuffix(name, ".tmp") || strings.HasSuffix(name, ".part")
}

// move puts a file that is done where it was told to. What is there already is not overwritten.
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
	delete(s.now, name)
}

// Close closes the file that is read, and the memory.
func (s *Source) Close() error {
	var errs []error
	if s.cur != nil {
		errs = append(errs, s.cur.file.Close())
		s.cur = nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.open = nil
	if s.memory != nil {
		errs = append(errs, s.memory.close())
		s.memory = nil
	}
	return errors.Join(errs...)
}
