package ledger

import (
	"errors"
	"fmt"
	"log/slog"

	"truceline/internal/kv"
	"truceline/treaty"
)

// Machine is the ledger's interface to the tally: a deterministic state machine that takes records in order and derives
// further entries from them.
type Machine interface {
	// Apply applies one record, and reports whether the record enters the ledger. A rejected record must neither change
	// the state nor derive anything, so that a replay of the entries rebuilds the state. `derived` holds the entries,
	// such as verdicts, that follow the record in the ledger. Each has at most treaty.MaxRecord bytes, and the ledger
	// takes ownership of them.
	Apply(r *treaty.Record) (taken bool, derived [][]byte)
	// LedgerTime returns the current ledger time. It never decreases, so a record that met a deadline cannot miss it
	// later.
	LedgerTime() treaty.Time
	// Closed returns the first window for which some nation may still submit a seal. The result never decreases,
	// because the detections of earlier windows may already have been revealed.
	Closed() treaty.Window
	// Published returns the number of derived entries that the public log may show, if the accord has one. It never
	// decreases.
	Published() uint64
	// Encode serializes the whole state, for Config.Load.
	Encode() []byte
	// Clone returns a copy that shares no mutable state.
	Clone() Machine
}

// Config holds the dependencies and limits of a Ledger.
type Config struct {
	DB kv.DB
	// Prefix is the first byte of all keys of the ledger in DB; 0 means 'l'.
	Prefix byte
	Net    *treaty.Network
	// New returns the tally's initial state. Load restores a tally from the output of Machine.Encode.
	New  func() Machine
	Load func([]byte) (Machine, error)
	// Verify checks the signatures of records that a peer sent (AppendCertified). nil means Net.VerifyAll.
	Verify func([]*treaty.Record) error
	// MarkEvery is the least number of entries between two stored tally states; 0 means 4096. Replaying that many in
	// Open takes about 0.1 s. A large state is stored less often (see markBytesPerEntry).
	MarkEvery uint64
	// MaxTentative bounds the number of entries in the tentative layer, and in one AppendCertified; 0 means 1<<20,
	// which is half an hour at 500 entries a second.
	MaxTentative uint64
	// MaxTentativeBytes bounds the total size of the entries in the tentative layer, and in one AppendCertified; 0
	// means 1 GiB.
	MaxTentativeBytes uint64
	// Archive receives the seals that Prune removes. It may be nil, even for a pruned store. A ledger
	// stores snapshots only if it has an archive.
	Archive *Archive
	// ReadFailed gets the error of a lookup by id, which Find cannot return. It must keep the store from being written
	// again, because Find then reports no entry. nil only logs the error.
	ReadFailed func(error)
	Log        *slog.Logger
}

// Validate returns an error that lists every missing field.
func (c Config) Validate() error {
	var errs []error
	need := func(ok bool, what string) {
		if !ok {
			errs = append(errs, fmt.Errorf("ledger config: %s", what))
		}
	}
	need(c.DB != nil, "DB is missing")
	need(c.Net != nil, "Net is missing")
	need(c.New != nil, "New is missing")
	need(c.Load != nil, "Load is missing")
	need(c.Log != nil, "Log is missing")
	return errors.Join(errs...)
}

func (c Config) withDefaults() Config {
	if c.Prefix == 0 {
		c.Prefix = 'l'
	}
	if c.MarkEvery == 0 {
		c.MarkEvery = 4096
	}
	if c.MaxTentative == 0 {
		c.MaxTentative = 1 << 20
	}
	if c.MaxTentativeBytes == 0 {
		c.MaxTentativeBytes = 1 << 30
	}
	if c.ReadFailed == nil {
		c.ReadFailed = logFailure(c.Log)
	}
	if c.Verify == nil {
		net := c.Net
		c.Verify = func(rs []*treaty.Record) error {
			signed := make([]*treaty.Signed, len(rs))
			for i, r := range rs {
				signed[i] = r.Signed
			}
			for i, err := range net.VerifyAll(signed) {
				if err != nil {
					return fmt.Errorf("record %s of %s: %w", rs[i].ID.Short(), rs[i].Nation, err)
				}
			}
			return nil
		}
	}
	return c
}

func logFailure(log *slog.Logger) func(error) {
	return func(err error) { log.Error("ledger: a read failed", "err", err) }
}

// Errors that the ledger's methods return, usually wrapped.
var (
	// ErrNotHeld means that this node has not applied exactly the certified checkpoint. The caller should fetch the
	// entries and call AppendCertified.
	ErrNotHeld = errors.New("checkpoint not held")
	// ErrOld means that a certificate is at or below the last one, and agrees with it. The caller can ignore it.
	ErrOld = errors.New("already certified")
	// ErrConflict means that a verified certificate contradicts the final layer: more than f nations lied, or this
	// store was altered. The caller must keep both certificates as evidence, stop, and alert the operator.
	ErrConflict = errors.New("certificate contradicts the final ledger")
	// ErrMismatch means that a peer's entries do not lead to the certified root. The caller should ask another peer.
	ErrMismatch = errors.New("entries do not match the certificate")
	// ErrCorrupt means that the stored data is inconsistent. The store must be restored, or deleted and fetched again
	// from peers.
	ErrCorrupt = errors.New("ledger store is inconsistent")
	// ErrFull means that the ledger holds too many entries without a certificate. The caller should wait for a
	// certificate, then call Reset and apply the Raft entries again.
	ErrFull = errors.New("tentative layer is full")
	// ErrNotFinal means that the requested entry is beyond the final size, or that the requested proof or tile is
	// beyond the cosigned size.
	ErrNotFinal = errors.New("not final yet")
	// ErrNotFound means that nothing is stored for the requested height or size.
	ErrNotFound = errors.New("not in the ledger")
	// ErrArchived means that the request needs pruned seals, and the archive cannot supply them.
	ErrArchived = errors.New("old seals have moved to an archive that is not available")
	// ErrIncomplete means that the request needs entries that a snapshot has skipped, and that are not fetched yet.
	ErrIncomplete = errors.New("this node started from a snapshot, and is still fetching the earlier entries")
	// ErrBusy means that an earlier update is not finished: the caller has not yet called Staged.Done or Staged.Drop.
	ErrBusy = errors.New("a staged certificate is not done")
)
