package database

import (
	"errors"
	"fmt"
	"time"

	"truceline/internal/kv"
	"truceline/treaty"
)

// ErrNoVotes means that a store has a ledger but no vote state.
var ErrNoVotes = errors.New("this node's vote state is missing from its store")

// The keys of the BackupMark and of the folder's FileIdentity.
var (
	KeyBackup = []byte("v/backup")
	KeyFolder = []byte("v/place")
)

// BackupMark records that the node is in backup mode, because its store may lack statements that it has signed.
type BackupMark struct {
	Version uint32 `cbor:"1,keyasint"`
	Since   int64  `cbor:"2,keyasint"` // Unix seconds
	Reason  string `cbor:"3,keyasint"`
}

// maxReason bounds BackupMark.Reason, in bytes.
const maxReason = 1024

// MarkBackup stores a BackupMark and syncs it.
func MarkBackup(db kv.DB, reason string) (*BackupMark, error) {
	m := &BackupMark{Version: 1, Since: time.Now().Unix(), Reason: reason[:min(len(reason), maxReason)]}
	if err := db.Set(KeyBackup, treaty.Encode(m), kv.Sync); err != nil {
		return nil, fmt.Errorf("record that this node is in backup mode: %w", err)
	}
	return m, nil
}
