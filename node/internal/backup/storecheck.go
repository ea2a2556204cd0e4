package backup

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"path"
	"strconv"
	"strings"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/record"
	"github.com/cockroachdb/pebble/v2/sstable"

	"truceline/node/internal/exhibitstore"
)

// ErrStoreCorrupt means that a backup is an exact copy of a corrupt store.
var ErrStoreCorrupt = errors.New("the node's store was corrupt when the backup was taken: " +
	"stop the node, run truceline node fsck --repair, and take another backup")

// maxTable bounds a table that is checked in memory. Pebble's are at most 128 MiB, give or take a block.
const maxTable = 1 << 30

// tableMagic ends a complete table. A node that was killed may leave an incomplete one, which Pebble deletes.
const tableMagic = "\xf0\x9f\xaa\xb3\xf0\x9f\xaa\xb3"

// checkStoreFile reads one file of a backup, and verifies Pebble's checksums or an exhibit's hash. The backup's
// checksums cannot reveal damage that predates the backup.
func checkStoreFile(name string, size int64, r io.Reader) error {
	folder, base := path.Split(name)
	number, kind, _ := strings.Cut(base, ".")
	var damage error
	switch n, err := strconv.ParseUint(number, 10, 64); {
	case folder == exhibitstore.Folder+"/":
		damage = exhibitstore.CheckStream(base, r)
		if !errors.Is(damage, exhibitstore.ErrAltered) {
			return damage
		}
	case folder != "store/" || err != nil:
	case kind == "sst" && size <= maxTable:
		table, err := io.ReadAll(r)
		if err != nil {
			return err
		}
		damage = checkTable(table)
	case kind == "log":
		damage = checkLog(newLogReader(record.NewReader, r, n))
	}
	if _, err := io.Copy(io.Discard, r); err != nil || damage == nil {
		return err
	}
	return fmt.Errorf("%w (%s)", ErrStoreCorrupt, name)
}

func checkTable(table []byte) error {
	if !bytes.HasSuffix(table, []byte(tableMagic)) {
		return nil
	}
	options := new(pebble.Options)
	options.EnsureDefaults()
	r, err := sstable.NewMemReader(table, options.MakeReaderOptions())
	if err != nil {
		return err
	}
	return errors.Join(r.ValidateBlockChecksums(), r.Close())
}

// newLogReader calls record.NewReader, whose file number has a type that Pebble does not export.
func newLogReader[N ~uint64](open func(io.Reader, N) *record.Reader, r io.Reader, number uint64) *record.Reader {
	return open(r, N(number))
}

// checkLog fails only for damage before a later synced record. The end of a log may be torn.
func checkLog(r *record.Reader) error {
	for {
		rec, err := r.Next()
		if err == nil {
			_, err = io.Copy(io.Discard, rec)
		}
		if errors.Is(err, record.ErrInvalidChunk) || errors.Is(err, record.ErrZeroedChunk) {
			return err
		} else if err != nil {
			return nil
		}
	}
}
