package directory

import (
	"errors"
	"fmt"
	"io"
	"log/slog"
	"path/filepath"
	"time"

	"truceline/sensorio"
)

// Config configures a Source.
type Config struct {
	// The folder.
	Dir string `yaml:"path"`
	// A pattern for the files' names, such as `"*.csv"`. Default: all.
	Match string `yaml:"match"`
	// The interval between listings of the folder. Default: 10s.
	Poll time.Duration `yaml:"poll"`
	// Files appear by a rename, and can be read at once. Otherwise a file must be unchanged between two listings.
	Renamed bool `yaml:"renamed"`
	// A folder on the same disk for processed files. By default they stay.
	MoveTo string `yaml:"move_to"`

	// Memory is the path of the journal of processed files and messages. Its folder must exist.
	Memory string `yaml:"-"`
	// Cut returns the Splitter for a file. The reader that it gets has a Name method, which returns the file's path.
	Cut       func(io.Reader) sensorio.Splitter `yaml:"-"`
	MediaType string                            `yaml:"-"`
	Log       *slog.Logger                      `yaml:"-"`
}

// minPoll is the shortest allowed poll interval, because each poll lists the whole folder.
const minPoll = 100 * time.Millisecond

// Validate reports all problems.
func (c *Config) Validate() error {
	var errs []error
	if c.Dir == "" {
		errs = append(errs, errors.New("path: name a folder"))
	}
	if _, err := filepath.Match(c.Match, ""); err != nil {
		errs = append(errs, fmt.Errorf("match %q: %w: write a pattern such as *.csv", c.Match, err))
	}
	if c.Poll != 0 && c.Poll < minPoll {
		errs = append(errs, fmt.Errorf("poll: %s is shorter than %s", c.Poll, minPoll))
	}
	if c.MoveTo != "" && filepath.Clean(c.MoveTo) == filepath.Clean(c.Dir) {
		errs = append(errs, errors.New("move_to: it is the folder itself"))
	}
	return errors.Join(errs...)
}
