package member

import (
	"errors"
	"log/slog"

	"truceline/consensus/ledger"
	"truceline/internal/kv"
	"truceline/node/member/internal/database"
	"truceline/node/member/internal/tallyledger"
)

// openStore opens the store of a Member or a Replica.
func (c *Config) openStore(failure *database.Failure, log *slog.Logger) (kv.DB, error) {
	return database.Open(database.Config{
		FS: c.FS, Dir: c.Dir, CacheBytes: c.CacheBytes, MemTableBytes: c.MemTableBytes,
		FlushPatience: c.FlushPatience, Failure: failure, Log: log,
	})
}

// openLedger opens the ledger in such a store.
func (c *Config) openLedger(db kv.DB, failure *database.Failure, log *slog.Logger) (*ledger.Ledger, error) {
	cfg := tallyledger.Config(db, c.Net, log)
	cfg.MaxTentative, cfg.Archive, cfg.ReadFailed = c.MaxTentative, c.Archive, failure.Note
	return ledger.Open(cfg)
}

// StoreFailed reports whether err is the failure of a store, which the same process cannot open again.
func StoreFailed(err error) bool { return errors.As(err, new(*database.Error)) }
