package node

import (
	"io"

	"truceline/node/backup"
	"truceline/node/member"
)

// Types of backups and checks.
type (
	// BackupInfo is the content of a backup's first file, backup.json.
	BackupInfo = backup.Info
	// BackupFolder describes the parts of a node's folder that lie outside the data folder.
	BackupFolder = backup.BackupFolder
	// BackupSize counts the data files in a backup.
	BackupSize = backup.Size
	// FsckConfig identifies the stopped node to check. The caller holds the lock of its folder.
	FsckConfig = backup.FsckConfig
	// FsckReport lists the damage that Fsck has found and repaired.
	FsckReport = member.FsckReport
)

var (
	// ErrNotWhole means that a file is truncated, corrupt, or not a backup.
	ErrNotWhole = backup.ErrIncomplete
	// ErrStoreDamaged means that a backup is an exact copy of a corrupt store.
	ErrStoreDamaged = backup.ErrStoreCorrupt
)

// Backup writes a backup of a stopped node's data folder. The caller holds the folder's lock.
func Backup(w io.Writer, dir string, info BackupInfo) error { return backup.WriteStopped(w, dir, info) }

// CheckBackup verifies a backup, and returns ErrNotWhole or ErrStoreDamaged if it is unusable. `accept`, if not nil,
// can reject the backup by returning an error.
func CheckBackup(r io.Reader, accept func(BackupInfo) error) (BackupInfo, BackupSize, error) {
	return backup.Check(r, accept)
}

// RestoreBackup atomically extracts one accord's backup into a data folder, which must be empty or missing.
func RestoreBackup(r io.Reader, data string, accept func(BackupInfo) error) (BackupInfo, BackupSize, error) {
	return backup.Restore(r, data, accept)
}

// RestoreBackups extracts each accord's backup into the data folder that `place` returns, and skips an accord for which
// `place` returns "". On an error it restores nothing.
func RestoreBackups(r io.Reader, place func(BackupInfo) (data string, err error)) (BackupInfo, BackupSize, error) {
	return backup.RestoreAll(r, place)
}

// BackupAccess writes the list of officers and the audit log of a node's folder. In a backup file this data must follow
// the backups of all accords, and the first of those backups must have BackupFolder.Access set.
func BackupAccess(w io.Writer, dir string, info BackupInfo) error {
	return backup.WriteAccess(w, dir, info)
}

// RestoreBackupsWithAccess is like RestoreBackups, but also extracts the officers and the audit log into the empty or
// missing folder accessTo, from which Access.Merge takes them.
func RestoreBackupsWithAccess(
	r io.Reader, place func(BackupInfo) (data string, err error), accessTo string,
) (BackupInfo, BackupSize, error) {
	return backup.RestoreWithAccess(r, place, accessTo)
}

// Fsck checks all data of a stopped node. The report lists any damage; an error means that the check itself failed.
func Fsck(cfg FsckConfig) (*FsckReport, error) { return backup.Fsck(cfg) }
