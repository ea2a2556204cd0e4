package member

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"slices"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/consensus/finality"
	"truceline/consensus/ledger"
	"truceline/consensus/raftlog"
	"truceline/internal/fsck"
	"truceline/internal/kv"
	"truceline/node/evidence"
	"truceline/node/finalize"
	"truceline/node/kept"
	"truceline/treaty"
)

// FsckConfig says which stopped node is checked. The caller holds the lock of its folder.
type FsckConfig struct {
	Dir    string
	FS     vfs.FS // nil is the machine's
	Net    *treaty.Network
	Nation treaty.Nation
	// Repair repairs what is wrong; without it nothing is changed.
	Repair   bool
	Progress fsck.Progress // nil: nobody is told
	Log      *slog.Logger
	// EvidenceCopy is the second copy of cited evidence, or nil.
	EvidenceCopy *kept.Copy
	// Index checks what the machine keeps in the store beside the member's (derived says whether nobody signed a ledger
	// entry), Files what it keeps beside the store; repair does what they found to do. Nil: there is nothing.
	Index func(db *pebble.DB, size uint64, derived func(uint64) (bool, error), out *fsck.Report) error
	Files func(out *fsck.Report) (mend func() error, err error)
}

// FsckReport is what a check found, and what a repair did.
type FsckReport struct {
	Findings []fsck.Finding `json:"findings"`
	// More is how many findings there were beyond the bound.
	More int `json:"more,omitempty"`
	// Repaired: everything that can be repaired is, and synced. Backup: the node is in backup mode now, or was before.
	Repaired bool `json:"repaired"`
	Backup   bool `json:"backup_mode"`
	// Aside is where the damaged store was put, whole; "" when it was repaired in its place.
	Aside string `json:"aside,omitempty"`
	// Restored counts the values of cited evidence that came from the second copy. Lost is what is still missing.
	Restored int         `json:"evidence_restored,omitempty"`
	Lost     []kept.Loss `json:"evidence_lost,omitempty"`
}

// Repaired reports whether nothing is wrong, or nothing any more.
func (r *FsckReport) Mended() bool {
	return len(r.Findings) == 0 || r.Repaired && len(r.Lost) == 0 && !slices.ContainsFunc(r.Findings, hopeless)
}

// hopeless reports whether nothing here can repair a finding.
func hopeless(x fsck.Finding) bool { return x.Repair == "" }

// Fsck checks everything a stopped node keeps, and repairs it if asked to. Errors are those that stopped the check
// itself.
//
// Where it is enough to remove keys that nobody needs, or that are made again, a repair does that, in one synced write.
// Otherwise it puts the store aside, whole, and begins a new one, in backup mode, with what only this nation has of
// what can be read (keep); the node fetches the rest from the others, as a new one does. Then the raw log is repaired,
// file by file. A repair can lose its power anywhere and be run again.
func Fsck(cfg FsckConfig) (*FsckReport, error) {
	if cfg.FS == nil {
		cfg.FS = vfs.Default
	}
	if cfg.Net == nil || cfg.Log == nil || cfg.Dir == "" {
		return nil, errors.New("fsck: a folder, an accord and a logger are needed")
	}
	f := &checker{cfg: cfg, storeFailure: newStoreFailure(func(*storeError) {})}
	if err := f.storeFailure.guard(f.store); err != nil {
		return nil, fmt.Errorf("fsck: %w", err)
	}
	if cfg.Files != nil {
		mend, err := cfg.Files(&f.out)
		if err == nil && cfg.Repair {
			err = mend()
		}
		if err != nil {
			return nil, fmt.Errorf("fsck: %w", err)
		}
	}
	if f.out.Findings == nil {
		f.out.Findings = []fsck.Finding{} // a list in JSON too
	}
	return &FsckReport{
		Findings: f.out.Findings, More: f.out.More, Repaired: cfg.Repair && len(f.out.Findings) > 0, Backup: f.backup,
		Aside: f.aside, Restored: f.restored, Lost: f.lost,
	}, nil
}

// checker is one run of Fsck.
type checker struct {
	cfg          FsckConfig
	storeFailure *storeFailure
	out          fsck.Report
	backup       bool   // the store has the mark of backup mode, or gets it
	aside        string // where the damaged store went
	restored     int
	lost         []kept.Loss
}

// recoverEvidence ends a repair of a store, if the damage may have reached cited evidence.
func (f *checker) recoverEvidence(db *pebble.DB) (err error) {
	if slices.ContainsFunc(f.out.Findings, func(x fsck.Finding) bool { return x.Store == storeName || x.Store == kept.StoreName }) {
		f.restored, f.lost, err = kept.Recover(db, f.cfg.EvidenceCopy, f.cfg.Net.Accord.Policy.Window())
	}
	return err
}

// checkStore checks what each package keeps in a store that can be read.
func (f *checker) checkStore(db *pebble.DB) error {
	mark, err := kv.Get(db, keyBackup)
	if err != nil {
		return err
	}
	f.backup = mark != nil
	l, err := ledger.Check(ledgerConfig(db, f.cfg.Net, f.cfg.Log), &f.out, f.cfg.Progress)
	if err != nil {
		return err
	}
	own := uint64(0)
	if l != nil {
		if !f.backup { // else own numbers are behind, and the node knows
			l.With(func(live ledger.Machine, _ uint64) { own = live.(tallyMachine).LastSeq(f.cfg.Nation) })
		}
		if f.cfg.Index != nil {
			err = f.cfg.Index(db, l.FinalSize(), func(n uint64) (bool, error) {
				e, err := l.Entry(n)
				return treaty.IsDerived(e), err
			}, &f.out)
		}
	}
	return errors.Join(
		err, raftlog.Check(db, &f.out, f.cfg.Progress), evidence.Check(f.evidence(db), own, &f.out, f.cfg.Progress),
		kept.Check(db, &f.out), f.abandoned(db), f.votes(db), f.unknownKeys(db),
	)
}

func (f *checker) evidence(db *pebble.DB) evidence.Config {
	return evidence.Config{DB: db, Net: f.cfg.Net, Nation: f.cfg.Nation, Log: f.cfg.Log}
}

// votesName is what findings call what this node has voted.
const votesName = "votes"

// ownKeys hold what this node has voted and cosigned, and the marks beside it.
var ownKeys = [][]byte{finalize.KeyVoted, finalize.KeyCosign, keyBackup, keyFolder}

// votes judges them.
func (f *checker) votes(db *pebble.DB) error {
	for _, k := range ownKeys {
		v, err := kv.Get(db, k)
		if err != nil {
			return err
		}
		wrong := error(nil)
		if v != nil {
			wrong = f.vote(k, v)
		} else if began, err := ledger.Began(db, 0); err != nil {
			return err
		} else if began && bytes.Equal(k, finalize.KeyVoted) {
			wrong = errNoVotes
		}
		if wrong != nil && (!f.backup || bytes.Equal(k, keyBackup)) { // backup mode needs none of the others
			f.out.Damaged(votesName, string(k[2:]), wrong.Error())
		}
	}
	return nil
}

// vote says what is wrong with one of them.
func (f *checker) vote(k, v []byte) error {
	switch {
	case bytes.Equal(k, finalize.KeyVoted):
		s, err := finality.DecodeState(v)
		if err != nil || s.Lock == nil {
			return err
		}
		return f.cfg.Net.VerifyCertificate(s.Lock)
	case bytes.Equal(k, finalize.KeyCosign):
		var c treaty.Cosignature
		if err := treaty.Decode(v, treaty.MaxCertificate, &c); err != nil {
			return err
		}
		return f.cfg.Net.Ledger().VerifyCosignature(&c)
	case bytes.Equal(k, keyBackup):
		return treaty.Decode(v, maxMark, new(backupMark))
	case bytes.Equal(k, keyFolder):
		return treaty.Decode(v, maxMark, new(fileIdentity))
	}
	return errors.New("the node has no such key")
}

// abandoned judges the entries that were kept when the order was taken again.
func (f *checker) abandoned(db *pebble.DB) error {
	if _, err := openAbandonedEntries(db); err != nil {
		f.out.Add(fsck.Finding{
			Store: votesName, Key: "entries put aside", Wrong: err.Error(), Repair: "remove them: other " +
				"nations have copies",
			Remove: [][2][]byte{{[]byte(abandonedPrefix), []byte(abandonedEnd)}},
		})
	}
	return nil
}

// knownPrefixes are the first bytes of the keys that packages check themselves. node/doc.go lists them.
var knownPrefixes = []byte{kept.Prefix, 'e', 'l', 'o', ledger.PublicPrefix, 'q', raftlog.Prefix, abandonedPrefix[0]}

// unknownKeys looks for keys that no package writes. Under c/, beside those of package kept, an earlier version had
// promises, which bind nobody any more.
func (f *checker) unknownKeys(db *pebble.DB) error {
	it, err := db.NewIter(nil)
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
				Store: storeName, Key: fmt.Sprintf("%q", k), Wrong: "no part of the node writes such a key",
				Repair: "remove it", Remove: [][2][]byte{fsck.Key(k)},
			})
		}
		ok = it.Next()
	}
	return errors.Join(it.Error(), it.Close())
}
