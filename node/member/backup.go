package member

import (
	"crypto/rand"
	"errors"
	"log/slog"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/consensus/finality"
	"truceline/consensus/ledger"
	"truceline/internal/kv"
	"truceline/node/finalize"
	"truceline/node/member/internal/database"
	"truceline/treaty"
)

// Backup mode keeps a node whose disk is older than its signatures from contradicting itself. At every start the node
// signs nothing until q-1 peers have reported what they last saw it sign. It enters backup mode if a reply shows that
// the disk is stale, the folder was copied, the votes are unreadable, or the operator says so. The mode is durable:
//
//	starting ──q-1 replies, all consistent with this disk──────────────────► voting
//	    └──a statement that this disk lacks──► backup ──► (reopens) ──► starting
//	voting ──a record in the ledger that this disk lacks──► backup
//
// In backup mode the node applies certificates, and signs nothing until every height (certificate number) at which it
// may have voted is decided. Let h be the height on which the node was voting before it lost data. The node then held a
// certificate of height h-1, with the commit votes of q-1 peers. Any q peers include f+1 of these voters, and so an
// honest voter. To vote at height h-1, that voter must have stored a certificate of height h-2. So if C is the highest
// certified height in the replies of q peers, h is at most C+2. The mode therefore ends once height C+2 is certified. A
// hostile peer can withhold its reply, but cannot forge a certificate. An honest peer may have lost its disk too, so it
// replies only while it is voting itself (see witness.go).
//
// The check at the start misses a statement if all peers that received it are silent or have restarted. Most votes go
// to only one peer, and one vote every 5 s goes to all. With n = 3f+1 and f silent peers, backup mode lasts until one
// of them replies.

// ErrAgain means that the caller must reopen the node at once, for example to enter or leave backup mode.
var ErrAgain = errors.New("the node must be opened again")

// ErrElsewhere means that the nation already has a running node.
var ErrElsewhere = errors.New("another node with this nation's keys is running: " +
	"find it and stop one of the two; never run a copy of a node's folder")

// Instance is a random identifier of one start of a node. It distinguishes machines that share keys or a copied disk.
type Instance [16]byte

// NewInstance returns a random Instance.
func NewInstance() (id Instance) {
	_, _ = rand.Read(id[:]) // crypto/rand never fails
	return id
}

// backupCheck decides, from the store and the operator's flags, whether a member opens in backup mode.
type backupCheck struct {
	db kv.DB
	// fs and dir locate the data folder.
	fs  vfs.FS
	dir string
	// fromBackup and voteAnyway are the fields of Config with these names.
	fromBackup, voteAnyway bool
	hostile                bool // the node is hostile (Config.Tamper), and may sign with a stale disk
	log                    *slog.Logger
}

// run returns the stored mark of backup mode, or nil if the mode is off. It first turns the mode on if the store may be
// stale, or off if the operator demands that.
func (c backupCheck) run() (mark *database.BackupMark, err error) {
	raw, err := kv.Get(c.db, database.KeyBackup)
	if err != nil {
		return nil, err
	}
	if raw != nil {
		mark = new(database.BackupMark)
		if err := treaty.DecodeStored(raw, mark); err != nil {
			mark.Reason = "the backup mode marker cannot be read"
		}
	}
	reason, err := c.staleReason()
	if err != nil {
		return nil, err
	}
	if c.voteAnyway && (mark != nil || reason != "") {
		c.log.Error("the operator ends backup mode by hand: this node may contradict what its key has signed")
		mark, reason = nil, ""
		if err := c.db.Delete(database.KeyBackup, kv.Sync); err != nil {
			return nil, err
		}
	}
	if reason != "" && mark == nil && !c.hostile {
		mark, err = database.MarkBackup(c.db, reason)
		if err != nil {
			return nil, err
		}
	}
	return mark, database.MarkFolder(c.db, c.fs, c.dir)
}

// staleReason returns why the store may lack statements that this nation has signed, or "" if there is no sign of that.
func (c backupCheck) staleReason() (string, error) {
	reason := database.CopyReason(c.db, c.fs, c.dir)
	if c.fromBackup {
		reason = "the operator says that this folder was restored from a backup"
	}
	voted, err := kv.Get(c.db, finalize.KeyVoted)
	if err != nil {
		return "", err
	}
	if voted != nil {
		if _, err := finality.DecodeState(voted); err != nil {
			reason = err.Error()
		}
	} else if began, err := ledger.Began(c.db, 0); err != nil {
		return "", err
		// A missing vote state means data loss here, because finalize.New stores one before any entry is final.
	} else if began {
		reason = database.ErrNoVotes.Error()
	}
	return reason, nil
}
