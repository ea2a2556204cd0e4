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

	"truceline/node/inquiry/exhibitstore"
)

// ErrStoreCorrupt means that a backup is an exact copy of a corrupt store.
var ErrStoreCorrupt = errors.New("the node's store was corrupt when the backup was taken: " +
	"stop the node, run truceline node fsck --repair, and take another backup")

// maxTable is the size of the largest Pebble table (.sst file) that is checked in memory. Real tables have at most
// about 128 MiB.
const maxTable = 1 << 30

// tableMagic is the last bytes of a complete Pebble table. A node that was killed may leave an incomplete table, which
// is harmless because Pebble deletes it.
const tableMagic = "\xf0\x9f\xaa\xb3\xf0\x9f\xaa\xb3"

// checkStoreFile reads one file of a backup, and verifies Pebble's checksums or an exhibit's hash. This finds damage
// that predates the backup, which the backup's own checksums cannot reveal.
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

// checkLog verifies a Pebble write-ahead log. It fails only if the damage is followed by data that was synced, because
// a crash may leave the end of an intact log half written.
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
