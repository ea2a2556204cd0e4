package nodedir

import (
	"os"
	"path/filepath"
	"strings"
	"time"

	"truceline/internal/durable"
	"truceline/treaty"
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

// UncopiedKeysFile holds the digest of an accord with new keys, until their offline copy has been tested.
const UncopiedKeysFile = "uncopied-keys"

// UncopiedKeys returns the digest of the accord whose new keys have no offline copy yet, or "".
func UncopiedKeys(dir string) string {
	b, _ := durable.ReadFile(filepath.Join(dir, UncopiedKeysFile), 100)
	return strings.TrimSpace(string(b))
}

// SetUncopiedKeys records that an accord has new keys.
func SetUncopiedKeys(dir string, accord treaty.Hash) error {
	return durable.WriteFile(filepath.Join(dir, UncopiedKeysFile), []byte(accord.String()+"\n"), 0o600)
}

// ClearUncopiedKeys records that the new keys have an offline copy.
func ClearUncopiedKeys(dir string) error { return os.Remove(filepath.Join(dir, UncopiedKeysFile)) }
