package member

import (
	"errors"

	"github.com/cockroachdb/pebble/v2"

	"truceline/consensus/ledger"
	"truceline/node/member/internal/database"
	"truceline/node/member/internal/tallyledger"
)

// OpenArchive opens the ledger of a member that will not run again. It uses only cfg.FS, cfg.Dir, cfg.Net, cfg.Archive
// and cfg.Log. The caller closes the database.
func OpenArchive(cfg Config) (*pebble.DB, *ledger.Ledger, error) { return openLedgerOnly(cfg, false) }

func openLedgerOnly(cfg Config, create bool) (*pebble.DB, *ledger.Ledger, error) {
	db, err := pebble.Open(cfg.FS.PathJoin(cfg.Dir, database.Name), &pebble.Options{
		FS: cfg.FS, ErrorIfNotExists: !create, FormatMajorVersion: database.Format, Logger: database.QuietLogger{},
	})
	if err != nil {
		return nil, nil, err
	}
	ledgerConfig := tallyledger.Config(db, cfg.Net, cfg.Log)
	ledgerConfig.Archive = cfg.Archive
	l, err := ledger.Open(ledgerConfig)
	if err != nil {
		return nil, nil, errors.Join(err, db.Close())
	}
	return db, l, nil
}
