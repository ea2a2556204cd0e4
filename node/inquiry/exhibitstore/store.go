// Package exhibitstore stores the files of inquiries' exhibits, and transfers them between nations.
//
// Each file is named after its SHA-256, and all state is in the folder:
//
//	HASH           the unchanged content; peers can fetch it
//	HASH.json      its label (a File as JSON), so that a loss is noticed and reported by name
//	HASH.wanted    the label of a file whose transfer is not complete
//	HASH.part      the bytes of that transfer so far
//	HASH.upload    content that an officer has not filed yet; private, and deleted after a day
//	HASH.altered   content that did not match its hash
//
// A store also reads the stores of the machine's earlier accords. It never reads the store of a successor, because a
// nation that is not a member of the successor could then fetch the successor's files.
package exhibitstore

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"sync"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/node/inquiry/exhibit"
	"truceline/node/inquiry/exhibit/confined"
	"truceline/treaty"
)

// The errors of a store, besides those of the disk and treaty.ErrTooLarge.
var (
	ErrMissing  = errors.New("the file is missing")
	ErrAltered  = errors.New("the file does not match its SHA-256")
	ErrDiskFull = errors.New("the node's disk is too full for this exhibit")
)

// A File identifies the content of an exhibit.
type File struct {
	Hash  treaty.Hash   `json:"sha256"`
	Size  int64         `json:"size"`
	Name  string        `json:"name"`
	Filer treaty.Nation `json:"filed_by"`
	// Damage describes how this node's copy was lost or altered. It is set while the file is being fetched again.
	Damage string `json:"damage,omitempty"`
}

// FileOf returns the file of an exhibit.
func FileOf(x *treaty.InquiryExhibit, filer treaty.Nation) File {
	return File{Hash: x.File, Size: x.Size, Name: x.Name, Filer: filer}
}

func (f File) String() string {
	return fmt.Sprintf("%q (%s)", cmp.Or(f.Name, "unnamed"), f.Hash.Short())
}

// Config configures a Store. Only FS and Dir are required.
type Config struct {
	FS  vfs.FS
	Dir string // the accord's data folder
	// CopyDir is the folder in which the store keeps a second copy of every file. If it is empty, no copy is kept.
	CopyDir string
	// Earlier returns the machine's earlier accords.
	Earlier func() []Earlier
	// Filed returns the files that this nation has filed according to the ledger.
	Filed func() ([]File, error)
	Log   *slog.Logger
}

// Earlier is the data folder of an earlier accord. Once that accord has ended, the current store takes over its
// unfinished transfers.
type Earlier struct {
	FS    vfs.FS
	Dir   string
	Ended bool
}

// A Store holds one accord's files. It is safe for concurrent use.
type Store struct {
	cfg  Config
	own  folder
	wake chan struct{}

	labels sync.Mutex // serializes the changes of a file's state: held, wanted or damaged

	mu          sync.Mutex
	problems    map[treaty.Hash]string // why each transfer is waiting
	copyProblem string
	peers       Peers                // set by Run
	answers     map[copyAt]answer    // whether each peer holds each file; see Holders
	fetched     map[copyAt]time.Time // when each peer's download of each file was last logged

	parsing      sync.Mutex // lets Describe parse only one file at a time, to bound memory; also guards its cache
	descriptions map[treaty.Hash]*exhibit.Description
	cachedPlaces int
}

// New returns a store. The store's folder is created when the first file is written.
func New(cfg Config) *Store {
	cfg.Log = cmp.Or(cfg.Log, slog.New(slog.DiscardHandler))
	if cfg.Earlier == nil {
		cfg.Earlier = func() []Earlier { return nil }
	}
	if cfg.Filed == nil {
		cfg.Filed = func() ([]File, error) { return nil, nil }
	}
	return &Store{
		cfg: cfg, own: folderIn(cfg.FS, cfg.Dir), wake: make(chan struct{}, 1),
		answers: map[copyAt]answer{}, fetched: map[copyAt]time.Time{},
		problems: map[treaty.Hash]string{}, descriptions: map[treaty.Hash]*exhibit.Description{},
	}
}

func checkSize(size int64) error {
	switch {
	case size <= 0:
		return fmt.Errorf("%w: the file is empty", treaty.ErrMalformed)
	case size > treaty.MaxExhibitFile:
		return fmt.Errorf("%w: an exhibit has at most 512 MB: file a larger scene as its STAC Item", treaty.ErrTooLarge)
	}
	return nil
}

// diskReserve is the space that exhibits leave free for the ledger.
const diskReserve = 1 << 30

func (s *Store) checkSpace(size int64) error {
	if usage, err := s.cfg.FS.GetDiskUsage(s.cfg.Dir); err == nil && usage.AvailBytes < uint64(size)+diskReserve {
		return fmt.Errorf("%w: free %d MB", ErrDiskFull, (uint64(size)+diskReserve-usage.AvailBytes)>>20+1)
	}
	return nil
}

// Put stores an upload, which stays private until [Store.Keep] is called for it. `declared` is the upload's size, or -1
// if the size is unknown.
func (s *Store) Put(r io.Reader, declared int64) (hash treaty.Hash, size int64, err error) {
	limit := declared
	if declared < 0 {
		limit = treaty.MaxExhibitFile
	}
	if err := cmp.Or(checkSize(limit), s.checkSpace(limit)); err != nil {
		return hash, 0, err
	}
	err = s.own.write(io.LimitReader(r, limit+1), func(path string, sum treaty.Hash, written int64) error {
		hash, size = sum, written
		if declared >= 0 && size != declared {
			return fmt.Errorf("%w: got %d of %d bytes: upload the file again", treaty.ErrMalformed, size, declared)
		}
		if err := checkSize(size); err != nil {
			return err
		}
		return s.own.install(path, hash, upload)
	})
	return hash, size, err
}

// Keep verifies a file, and makes it permanent and available to peers. A nation calls it before it signs a record
// that names the file.
func (s *Store) Keep(f File) error {
	s.labels.Lock()
	defer s.labels.Unlock()
	defer s.notify()
	var err error
	if s.own.verify(f.Hash, upload) == nil {
		err = s.own.install(s.own.path(f.Hash, upload), f.Hash, content)
	} else {
		err = s.findLocally(f.Hash)
	}
	if err != nil {
		return fmt.Errorf("exhibit %s: %w", f, err)
	}
	return s.own.markHeld(f)
}

// findLocally ensures that the store's folder has an intact copy of a file. If necessary, it copies the file from an
// earlier accord's store or from Config.CopyDir. The caller holds s.labels.
func (s *Store) findLocally(hash treaty.Hash) error {
	damage := s.own.verify(hash, content)
	if errors.Is(damage, ErrAltered) {
		f, _ := s.own.readLabel(hash, label)
		if err := s.reportDamage(f, damage); err != nil {
			return err
		}
	} else if !errors.Is(damage, ErrMissing) {
		return damage
	}
	sources := s.earlier()
	if s.cfg.CopyDir != "" {
		sources = append(sources, folderIn(s.cfg.FS, s.cfg.CopyDir))
	}
	for _, source := range sources {
		if s.own.copyFrom(source, hash) == nil {
			return nil
		}
	}
	return damage
}

func (s *Store) reportDamage(f File, damage error) error {
	s.cfg.Log.Error("an exhibit is damaged and will be fetched again", "exhibit", f.String(), "error", damage)
	if err := s.own.markDamaged(f, damage); err != nil {
		return err
	}
	s.notify()
	return nil
}

func (s *Store) earlier() (folders []folder) {
	for _, e := range s.cfg.Earlier() {
		folders = append(folders, folderIn(e.FS, e.Dir))
	}
	return folders
}

// holder returns the folder, of this accord or an earlier one, that has a file's content. It ignores unfiled uploads.
func (s *Store) holder(hash treaty.Hash) (folder, bool) {
	if s.own.has(hash, content) {
		return s.own, true
	}
	for _, d := range s.earlier() {
		if d.has(hash, content) && !s.own.has(hash, wanted) {
			return d, true
		}
	}
	return s.own, false
}

// Open verifies and opens a file or an upload. An altered file is reported, and fetched again.
func (s *Store) Open(hash treaty.Hash) (vfs.File, int64, error) {
	d, suffix := s.own, upload
	if !d.has(hash, upload) {
		d, _ = s.holder(hash)
		suffix = content
	}
	if err := d.verify(hash, suffix); err != nil {
		s.labels.Lock()
		defer s.labels.Unlock()
		f, _ := d.readLabel(hash, label)
		// Keep may have replaced the file since the first check.
		if suffix == content && errors.Is(d.verify(hash, content), ErrAltered) {
			err = errors.Join(err, s.reportDamage(f, err))
		}
		return nil, 0, fmt.Errorf("exhibit %s: %w", f, err)
	}
	f, err := d.fs.Open(d.path(hash, suffix))
	return f, d.size(hash, suffix), err
}

// maxCachedPlaces bounds the size of the cache of file descriptions. Each description counts as 100 plus the number of
// geographic points in it. The cache is emptied when it is full.
const maxCachedPlaces = 200_000

// Describe parses a file or an upload in a sandbox. If the parser fails, the description is empty, and is cached like
// any other. The caller must not modify the result.
func (s *Store) Describe(hash treaty.Hash) (*exhibit.Description, error) {
	s.parsing.Lock()
	defer s.parsing.Unlock()
	if _, held := s.holder(hash); s.descriptions[hash] != nil && (held || s.own.has(hash, upload)) {
		return s.descriptions[hash], nil
	}
	f, size, err := s.Open(hash)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	reading, err := confined.Read(f, size)
	if err != nil {
		return nil, fmt.Errorf("read exhibit %s: %w", hash.Short(), err)
	}
	if reading.Failure != nil {
		s.cfg.Log.Warn("an exhibit has no summary", "file", hash.Short(), "error", reading.Failure)
	}
	if reading.Unconfined != "" {
		s.cfg.Log.Warn("exhibits are not parsed in a full sandbox", "reason", reading.Unconfined)
	}
	d := reading.Description
	if !reading.Final() {
		return d, nil
	}
	if s.cachedPlaces > maxCachedPlaces {
		clear(s.descriptions)
		s.cachedPlaces = 0
	}
	s.descriptions[hash] = d
	s.cachedPlaces += 100 + len(d.Places())
	return d, nil
}
