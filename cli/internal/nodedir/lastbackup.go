package nodedir

import (
	"path/filepath"
	"strings"
	"time"

	"truceline/internal/durable"
)

// lastBackupFile holds the time of the last complete backup, in RFC 3339.
const lastBackupFile = "last-backup"

// LastBackup returns the time of a folder's last complete backup, or zero if none is known.
func LastBackup(dir string) time.Time {
	b, _ := durable.ReadFile(filepath.Join(dir, lastBackupFile), 100)
	taken, _ := time.Parse(time.RFC3339, strings.TrimSpace(string(b)))
	return taken
}

// SetLastBackup records a complete backup. The file is readable by all, because root may take the backup.
func SetLastBackup(dir string, taken time.Time) error {
	return durable.WriteFile(filepath.Join(dir, lastBackupFile), []byte(taken.UTC().Format(time.RFC3339)+"\n"), 0o644)
}
