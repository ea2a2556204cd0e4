package member

import (
	"errors"
	"log/slog"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/consensus/ledger"
	"truceline/node/member/internal/database"
	"truceline/node/member/internal/tallyledger"
	"truceline/treaty"
)

// OpenArchive opens the ledger of a member that will not run again, to be read. The caller closes the database.
func OpenArchive(disk vfs.FS, dir string, net *treaty.Network, log *slog.Logger) (*pebble.DB, *ledger.Ledger, error) {
	return openLedgerAlone(disk, dir, net, log, false)
}

func openLedgerAlone(
	disk vfs.FS, dir string, net *treaty.Network, log *slog.Logger, create bool,
) (*pebble.DB, *ledger.Ledger, error) {
	db, err := pebble.Open(disk.PathJoin(dir, database.Name), &pebble.Options{
		FS: disk, ErrorIfNotExists: !create, FormatMajorVersion: database.Format, Logger: database.QuietLogger{},
	})
	if err != nil {
		return nil, nil, err
	}
	l, err := ledger.Open(tallyledger.Config(db, net, log))
	if err != nil {
		return nil, nil, errors.Join(err, db.Close())
	}
	return db, l, nil
}
