package nodefile

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"truceline/cli/internal/agefile"
)

// Backup holds the settings for backups of the data.
type Backup struct {
	// The expected time between backups; `backup-stale` comes 10 % later. Default: `1d` with a second disk, else `7d`,
	// and no alarm in an exercise.
	Interval string `yaml:"interval,omitempty"`
	// The age or SSH public keys that open a backup, besides the node's and the government's keys.
	Recipients []string `yaml:"recipients,omitempty"`
	// A file with more public keys to encrypt to, one in each line.
	RecipientsFile string `yaml:"recipients_file,omitempty"`
}

// BackupInterval returns the interval of backups, or 0 if it is not set.
func (f *File) BackupInterval() (time.Duration, error) {
	if f.Backup == nil || f.Backup.Interval == "" {
		return 0, nil
	}
	text := f.Backup.Interval
	interval, err := time.ParseDuration(text)
	if number, inDays := strings.CutSuffix(text, "d"); inDays {
		var days uint64
		days, err = strconv.ParseUint(number, 10, 16)
		interval = time.Duration(days) * 24 * time.Hour
	}
	if err != nil || interval <= 0 {
		return 0, fmt.Errorf("backup: interval: %q is not a period: write it like 7d or 12h", text)
	}
	return interval, nil
}

func (f *File) checkBackup() error {
	if _, err := f.BackupInterval(); err != nil || f.Backup == nil {
		return err
	}
	recipients, err := agefile.ParseRecipients(f.Backup.Recipients)
	if len(recipients) > 0 {
		err = agefile.CheckTogether(recipients)
	}
	if err != nil {
		return fmt.Errorf("backup: %w", err)
	}
	return nil
}

// encoded returns the comment and the value of the setting. An unset one appears as an example in the comment.
func (b *Backup) encoded() (comment string, value any) {
	comment = "An alarm comes if backups stop. The age or SSH public keys in the file open a backup too."
	if b == nil {
		return comment + "\nbackup: {interval: 1d, recipients_file: backup-recipients.txt}", nil
	}
	return comment, map[string]*Backup{"backup": b}
}
