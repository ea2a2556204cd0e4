// Package archive verifies a whole ledger and saves it as static files. The files have the paths of
// c2sp.org/tlog-tiles, so any web server can serve them in place of a node.
package archive

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"filippo.io/torchwood"
	"golang.org/x/mod/sumdb/tlog"

	"truceline/internal/durable"
	"truceline/publish/offline"
	"truceline/treaty"
)

// Paths of the files that are saved with the tiles. A node serves them at the same paths.
const (
	CheckpointPath = "checkpoint"
	FoundingPath   = "v1/founding"
	PolicyPath     = "v1/policy"
)

// Size limits for a source's files: a bundle of 256 length-prefixed entries, and a checkpoint with all nations'
// signatures.
const (
	maxBundle     = 256 * (2 + treaty.MaxRecord)
	maxCheckpoint = 64 << 10
)

const width = 256 // entries or hashes in a full tile

// ErrWrong means that the ledger contradicts itself, its signatures or the rules.
var ErrWrong = errors.New("the ledger differs from the one that its nations signed")

// Source returns the content of the file at `path`. The content may have at most `limit` bytes.
type Source func(ctx context.Context, path string, limit int) ([]byte, error)

// Folder returns a Source that reads a saved ledger, or an accord's folder in a node's archive.
func Folder(dir string) Source {
	return func(_ context.Context, path string, limit int) ([]byte, error) {
		b, err := durable.ReadFile(filepath.Join(dir, filepath.FromSlash(path)), limit)
		if !errors.Is(err, fs.ErrNotExist) {
			return b, err
		}
		if b, errCompressed := readCompressed(dir, path); !errors.Is(errCompressed, fs.ErrNotExist) {
			return b, errCompressed
		}
		return nil, err
	}
}

// readCompressed returns an entry bundle (a C2SP file of up to 256 ledger entries) from a node's archive. The archive
// stores only full bundles, gzipped, so a partial bundle is cut from the full one.
func readCompressed(dir, path string) ([]byte, error) {
	tile, err := torchwood.ParseTilePath(path)
	if err != nil || tile.L != -1 {
		return nil, fs.ErrNotExist
	}
	full := tile
	full.W = width
	f, err := os.Open(filepath.Join(dir, filepath.FromSlash(tilePath(full))+".gz"))
	if err != nil {
		return nil, err
	}
	defer f.Close() // read only
	var bundle []byte
	r, err := gzip.NewReader(f)
	if err == nil {
		bundle, err = io.ReadAll(io.LimitReader(r, maxBundle))
	}
	rest := bundle
	for i := 0; i < tile.W && err == nil; i++ {
		_, rest, err = torchwood.ReadTileEntry(rest)
	}
	if err != nil {
		return nil, fmt.Errorf("%s is corrupt: copy it from another nation's archive: %w", f.Name(), err)
	}
	return bundle[:len(bundle)-len(rest)], nil
}

// Config holds the arguments of Read.
type Config struct {
	Net      *treaty.Network
	Founding []byte // the founding document of Net, saved with the ledger
	From     Source
	Into     string // the folder to save the ledger in; "" only verifies it
	// Files lists the files of From, if that is a folder. Read then fails unless it can check every one.
	Files    []string
	Progress func(done, total int64)
	// Each, if set, is called with the entries in order. They count as verified only if Read returns no error.
	Each func(entries [][]byte) error
}

// Summary counts the content of a ledger.
type Summary struct {
	Origin        string                  `json:"origin"`
	Entries       int64                   `json:"entries"`
	Bytes         int64                   `json:"bytes"` // of the entries
	Signed        string                  `json:"signed"`
	Verdicts      map[string]int          `json:"verdicts"` // by outcome
	Consultations int                     `json:"consultations"`
	Records       map[treaty.Nation]int64 `json:"records"`
	Successor     *treaty.Successor       `json:"successor,omitempty"`
	LedgerTime    treaty.Time             `json:"ledger_time,omitempty"` // at the last entry
	// History leads from the trusted accord to the ledger's, if they differ. The caller of Read sets it.
	History []offline.Step `json:"history,omitempty"`
	// NotRecounted is the reason why the verdicts were not recomputed from the records; empty if they were.
	NotRecounted string `json:"not_recounted,omitempty"`
	// PostQuantum describes the checkpoint with ML-DSA-44 cosignatures, which may cover only the first part of the
	// ledger. Protected is the summary of only the entries that this checkpoint covers, or nil if there are none.
	PostQuantum     *offline.Protection `json:"post_quantum"`
	Protected       *Summary            `json:"-"`
	PostQuantumNote []byte              `json:"-"`
}

// Read verifies a ledger from its first entry to its last checkpoint. It checks that a quorum has signed the
// checkpoint, that the entries hash to its root, and that every record's signature is valid. If this program knows the
// accord's rules, it also recomputes each derived entry from the preceding records.
//
// Files that are already in c.Into are not fetched again. The checkpoint is written last, so a folder without one is
// incomplete.
func Read(ctx context.Context, c Config) (*Summary, error) {
	// Fetch the post-quantum checkpoint first, so that the ordinary checkpoint covers at least as many entries.
	note := fetchNote(ctx, c.From)
	checkpoint, err := c.From(ctx, CheckpointPath, maxCheckpoint)
	if err != nil {
		return nil, err
	}
	checkpoint = offline.Restore(checkpoint)
	c.Net = c.Net.LogOf(checkpoint)
	signed, err := offline.OpenLedger(checkpoint, c.Net.Policy())
	if err != nil {
		return nil, offline.Rewritten(fmt.Errorf("%w: %w", ErrWrong, err), CheckpointPath, checkpoint)
	}
	protector, err := newProtector(c.Net, note)
	if err != nil {
		return nil, err
	}
	k := newChecker(c.Net)
	files := newFileChecker(ctx, c.From, c.Files)
	tree := &tree{done: func(t tlog.Tile, b []byte) error {
		if c.Into == "" {
			return files.tile(t, b)
		}
		return write(c.Into, tilePath(t), b)
	}}
	for from := int64(0); from < signed.Tree.N; from += width {
		n := min(width, signed.Tree.N-from)
		tile := tlog.Tile{H: 8, L: -1, N: from / width, W: int(n)}
		path := tilePath(tile)
		b, fresh, err := c.bundle(ctx, path)
		if err != nil {
			return nil, err
		}
		entries, err := split(b, int(n))
		if err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
		for _, e := range entries {
			if err := k.take(e); err != nil {
				return nil, err
			}
			if err := tree.add(0, tlog.RecordHash(e)); err != nil {
				return nil, err
			}
			if err := protector.afterEntry(&k.Summary, tree); err != nil {
				return nil, err
			}
		}
		if c.Each != nil {
			if err := c.Each(entries); err != nil {
				return nil, err
			}
		}
		if fresh {
			if err := tree.done(tile, b); err != nil {
				return nil, err
			}
		}
		if c.Progress != nil {
			c.Progress(from+n, signed.Tree.N)
		}
	}
	if err := k.finish(); err != nil {
		return nil, err
	}
	if root := tree.root(); root != signed.Tree.Hash {
		return nil, fmt.Errorf("%w: its %d entries differ from those under the signed checkpoint", ErrWrong,
			signed.Tree.N)
	}
	k.Signed, k.PostQuantum, k.Protected, k.PostQuantumNote = signed.Signed, protector.result, protector.covered, note
	if err := tree.finish(); err != nil {
		return nil, err
	}
	if c.Into == "" {
		return &k.Summary, files.finish(c.Net, protector)
	}
	return &k.Summary, errors.Join(write(c.Into, FoundingPath, c.Founding), write(c.Into, PolicyPath, c.Net.Policy()),
		protector.save(c.Into), write(c.Into, CheckpointPath, checkpoint))
}

// Checkpoint checks a cosigned checkpoint and returns its tree size.
func Checkpoint(net *treaty.Network, checkpoint []byte) (size int64, err error) {
	signed, err := offline.OpenLedger(offline.Restore(checkpoint), net.LogOf(checkpoint).Policy())
	if err != nil {
		return 0, fmt.Errorf("%w: %w", ErrWrong, err)
	}
	return signed.Tree.N, nil
}

// bundle returns the file of ledger entries at path. It uses the copy in the folder c.Into if there is one. `fresh`
// reports whether the file was fetched from c.From instead.
func (c *Config) bundle(ctx context.Context, path string) (b []byte, fresh bool, err error) {
	if c.Into != "" {
		b, err := Folder(c.Into)(ctx, path, maxBundle)
		if !errors.Is(err, fs.ErrNotExist) {
			return b, false, err
		}
	}
	b, err = c.From(ctx, path, maxBundle)
	return b, true, err
}

// split returns the n entries of a bundle, which is a file in which each entry has a two-byte length prefix.
func split(b []byte, n int) ([][]byte, error) {
	var out [][]byte
	for range n {
		if len(b) < 2 || len(b)-2 < int(binary.BigEndian.Uint16(b)) {
			return nil, fmt.Errorf("%w: the file ends after %d of %d entries", treaty.ErrMalformed, len(out), n)
		}
		end := 2 + int(binary.BigEndian.Uint16(b))
		out, b = append(out, b[2:end]), b[end:]
	}
	if len(b) > 0 {
		return nil, fmt.Errorf("%w: %d bytes after the last entry", treaty.ErrMalformed, len(b))
	}
	return out, nil
}

func write(dir, path string, b []byte) error {
	name := filepath.Join(dir, filepath.FromSlash(path))
	if old, err := durable.ReadFile(name, len(b)); err == nil && bytes.Equal(old, b) {
		return nil
	}
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		return fmt.Errorf("make the folder for %s: %w", name, err)
	}
	return durable.WriteFile(name, b, 0o644)
}
