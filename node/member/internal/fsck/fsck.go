// Package fsck checks and repairs the store of a stopped member.
package fsck

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"slices"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/consensus/finality"
	"truceline/consensus/ledger"
	"truceline/consensus/raftlog"
	"truceline/internal/fsck"
	"truceline/internal/kv"
	"truceline/node/citedevidence"
	"truceline/node/evidence"
	"truceline/node/finalize"
	"truceline/node/member/internal/database"
	"truceline/node/member/internal/order"
	"truceline/node/member/internal/tallyledger"
	"truceline/treaty"
)

// Config selects the node to check. The caller must hold the lock of its folder.
type Config struct {
	Dir    string
	FS     vfs.FS // nil means the real file system
	Net    *treaty.Network
	Nation treaty.Nation
	// Repair enables repairs. Without it nothing is written.
	Repair   bool
	Progress fsck.Progress // may be nil
	Log      *slog.Logger
	// EvidenceCopy is the second copy of cited evidence, or nil.
	EvidenceCopy *citedevidence.Copy
	// Index, if set, checks the observers' index. `derived` reports whether the ledger entry at an index was derived by
	// the tally, as a verdict is.
	Index func(db kv.DB, size uint64, derived func(uint64) (bool, error), out *fsck.Report) error
	// ReadLedger, if set, is called before any repair, provided that the ledger can be opened.
	ReadLedger func(db kv.DB, entry func(uint64) ([]byte, error))
	// Files, if set, checks the files outside the store, and returns a function that repairs them.
	Files func(out *fsck.Report) (repair func() error, err error)
}

// Report lists the damage that a check has found, and the results of a repair.
type Report struct {
	Findings []fsck.Finding `json:"findings"`
	// More counts the faults that are not listed because Findings has reached fsck.MaxFindings.
	More int `json:"more,omitempty"`
	// Repaired is set if all possible repairs have been made and synced. Backup is set if the node is in backup mode.
	Repaired bool `json:"repaired"`
	Backup   bool `json:"backup_mode"`
	// Aside is the path to which the damaged store was moved. It is empty after a repair in place.
	Aside string `json:"aside,omitempty"`
	// Restored counts the values of cited evidence that were restored from the second copy. Lost lists the evidence
	// that is still missing.
	Restored int                  `json:"evidence_restored,omitempty"`
	Lost     []citedevidence.Loss `json:"evidence_lost,omitempty"`
}

// Mended reports whether the node was intact or has been fully repaired.
func (r *Report) Mended() bool {
	return len(r.Findings) == 0 || r.Repaired && len(r.Lost) == 0 && !slices.ContainsFunc(r.Findings, unrepairable)
}

func unrepairable(x fsck.Finding) bool { return x.Repair == "" }

// Run checks a stopped node, and repairs it if cfg.Repair is set. An error means that the check itself failed.
//
// If deleting unneeded or derived keys suffices, the repair is one synced write. Otherwise the store is moved aside and
// replaced by a new one in backup mode, with the readable data that only this nation has. The node fetches the rest
// from its peers. A repair can be repeated after a power cut at any point.
func Run(cfg Config) (*Report, error) {
	if cfg.FS == nil {
		cfg.FS = vfs.Default
	}
	if cfg.Net == nil || cfg.Log == nil || cfg.Dir == "" {
		return nil, errors.New("fsck: a folder, an accord and a logger are needed")
	}
	f := &checker{cfg: cfg, failure: database.NewFailure(func(*database.Error) {})}
	if err := f.failure.Guard(f.checkAndRepair); err != nil {
		return nil, fmt.Errorf("fsck: %w", err)
	}
	if cfg.Files != nil {
		repair, err := cfg.Files(&f.out)
		if err == nil && cfg.Repair {
			err = repair()
		}
		if err != nil {
			return nil, fmt.Errorf("fsck: %w", err)
		}
	}
	if f.out.Findings == nil {
		f.out.Findings = []fsck.Finding{} // encode as [] instead of null
	}
	return &Report{
		Findings: f.out.Findings, More: f.out.More, Repaired: cfg.Repair && len(f.out.Findings) > 0, Backup: f.backup,
		Aside: f.aside, Restored: f.restored, Lost: f.lost,
	}, nil
}

// checker holds the state of one Run.
type checker struct {
	cfg      Config
	failure  *database.Failure
	out      fsck.Report
	backup   bool   // the store is in backup mode
	aside    string // where the damaged store went
	restored int
	lost     []citedevidence.Loss
}

// recoverEvidence restores cited evidence from the second copy, if the damage may have affected it.
func (f *checker) recoverEvidence(db kv.DB) (err error) {
	affectsEvidence := func(x fsck.Finding) bool { return x.Store == database.Name || x.Store == citedevidence.StoreName }
	if slices.ContainsFunc(f.out.Findings, affectsEvidence) {
		f.restored, f.lost, err = citedevidence.Recover(db, f.cfg.EvidenceCopy, f.cfg.Net.Accord.Policy.Window())
	}
	return err
}

// checkStore runs each package's check on a readable store.
func (f *checker) checkStore(db kv.DB) error {
	mark, err := kv.Get(db, database.KeyBackup)
	if err != nil {
		return err
	}
	f.backup = mark != nil
	l, err := ledger.Check(tallyledger.Config(db, f.cfg.Net, f.cfg.Log), &f.out, f.cfg.Progress)
	if err != nil {
		return err
	}
	own := uint64(0)
	if l != nil {
		if !f.backup { // in backup mode the stored sequence number may lag
			own = tallyledger.LastSeq(l, f.cfg.Nation)
		}
		if f.cfg.ReadLedger != nil {
			f.cfg.ReadLedger(db, l.Entry)
		}
		if f.cfg.Index != nil {
			err = f.cfg.Index(db, l.FinalSize(), func(n uint64) (bool, error) {
				e, err := l.Entry(n)
				return treaty.IsDerived(e), err
			}, &f.out)
		}
	}
	return errors.Join(
		err, raftlog.Check(db, &f.out, f.cfg.Progress),
		evidence.Check(f.evidenceConfig(db), own, &f.out, f.cfg.Progress),
		citedevidence.Check(db, &f.out), f.checkAbandoned(db), f.checkVotes(db), f.checkUnknownKeys(db),
	)
}

func (f *checker) evidenceConfig(db kv.DB) evidence.Config {
	return evidence.Config{DB: db, Net: f.cfg.Net, Nation: f.cfg.Nation, Log: f.cfg.Log}
}

// votesName names the vote state in the report.
const votesName = "votes"

// ownKeys are the keys of the vote state, the cosignature, backup mode and the folder's identity.
var ownKeys = [][]byte{finalize.KeyVoted, finalize.KeyCosign, database.KeyBackup, database.KeyFolder}

// checkVotes checks the values of ownKeys.
func (f *checker) checkVotes(db kv.DB) error {
	for _, k := range ownKeys {
		v, err := kv.Get(db, k)
		if err != nil {
			return err
		}
		wrong := error(nil)
		if v != nil {
			wrong = f.validateOwnKey(k, v)
		} else if began, err := ledger.Began(db, 0); err != nil {
			return err
		} else if began && bytes.Equal(k, finalize.KeyVoted) {
			wrong = database.ErrNoVotes
		}
		// In backup mode, only the key that marks this mode must be valid.
		if wrong != nil && (!f.backup || bytes.Equal(k, database.KeyBackup)) {
			f.out.Damaged(votesName, string(k[2:]), wrong.Error())
		}
	}
	return nil
}

// validateOwnKey returns an error if the value of one of ownKeys is invalid.
func (f *checker) validateOwnKey(k, v []byte) error {
	switch {
	case bytes.Equal(k, finalize.KeyVoted):
		s, err := finality.DecodeState(v)
		if err != nil || s.Lock == nil {
			return err
		}
		return f.cfg.Net.VerifyCertificate(s.Lock)
	case bytes.Equal(k, finalize.KeyCosign):
		var c treaty.Cosignature
		if err := treaty.DecodeStored(v, &c); err != nil {
			return err
		}
		return f.cfg.Net.Ledger().VerifyCosignature(&c)
	case bytes.Equal(k, database.KeyBackup):
		return treaty.DecodeStored(v, new(database.BackupMark))
	case bytes.Equal(k, database.KeyFolder):
		return treaty.DecodeStored(v, new(database.FileIdentity))
	}
	return errors.New("the node has no such key")
}

// checkAbandoned checks the entries that were saved during rollbacks.
func (f *checker) checkAbandoned(db kv.DB) error {
	if _, err := order.OpenAbandoned(db); err != nil {
		f.out.Add(fsck.Finding{
			Store: votesName, Key: "entries put aside", Wrong: err.Error(), Repair: "remove them: other " +
				"nations have copies",
			Remove: [][2][]byte{{[]byte(order.AbandonedPrefix), []byte(order.AbandonedEnd)}},
		})
	}
	return nil
}

// knownPrefixes are the first bytes of the keys that other packages check. Package node lists the keys.
var knownPrefixes = []byte{
	citedevidence.Prefix, 'e', 'l', 'n', 'o', ledger.PublicPrefix, 'q', raftlog.Prefix, order.AbandonedPrefix[0],
	'O', 'P', 'Q', 'R',
}

// checkUnknownKeys reports keys that no package writes. Obsolete keys under c/ share citedevidence.Prefix, and are
// ignored.
func (f *checker) checkUnknownKeys(db kv.DB) error {
	it, err := db.NewIter(nil, nil)
	if err != nil {
		return err
	}
	for ok := it.First(); ok; {
		k := bytes.Clone(it.Key())
		if len(k) > 0 && bytes.IndexByte(knownPrefixes, k[0]) >= 0 {
			ok = it.SeekGE([]byte{k[0] + 1})
			continue
		}
		if !slices.ContainsFunc(ownKeys, func(own []byte) bool { return bytes.Equal(own, k) }) {
			f.out.Add(fsck.Finding{
				Store: database.Name, Key: fmt.Sprintf("%q", k), Wrong: "no part of the node writes such a key",
				Repair: "remove it", Remove: [][2][]byte{fsck.Key(k)},
			})
		}
		ok = it.Next()
	}
	return errors.Join(it.Error(), it.Close())
}
