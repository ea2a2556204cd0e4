package nodefile

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"
)

// The range of the setting "keep". The minimum exceeds the 31 days for which an accord accepts late evidence.
const minKeepDays, maxKeepDays = 32, 36_500

// KeepSeals returns the setting "keep", the age at which seals move to the archive, or 0 if it is not set.
func (f *File) KeepSeals() (time.Duration, error) {
	if f.Keep == "" {
		return 0, nil
	}
	number, hasUnit := strings.CutSuffix(f.Keep, "d")
	days, err := strconv.Atoi(number)
	switch {
	case !hasUnit || err != nil:
		return 0, fmt.Errorf("keep: %q is not a number of days: write it like 90d", f.Keep)
	case days < minKeepDays || days > maxKeepDays:
		return 0, fmt.Errorf("keep: %s is out of range: use %dd to %dd", f.Keep, minKeepDays, maxKeepDays)
	case f.Archive == "" && f.SecondDisk == "":
		return 0, errors.New("keep has no effect without archive: name a folder for old seals, or remove keep")
	}
	return time.Duration(days) * 24 * time.Hour, nil
}

// archiveSettings returns the settings "archive" and "keep", and the comment that Encode writes above them in
// node.yaml.
func (f *File) archiveSettings() (comment string, values any) {
	comment = "Seals that nothing cites move to this folder when they are older than keep (at least 32d).\n" +
		"With second_disk, \"archive\" is the folder of that name there. See docs/operators/storage.md."
	if f.Archive == "" && f.Keep == "" {
		return comment + "\narchive: /mnt/archive/truceline\nkeep: 90d", nil
	}
	return comment, struct {
		Archive string `yaml:"archive,omitempty"`
		Keep    string `yaml:"keep,omitempty"`
	}{f.Archive, f.Keep}
}
