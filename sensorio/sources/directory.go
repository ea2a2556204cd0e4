package sources

import (
	"errors"
	"fmt"
	"net/url"
	"path/filepath"
	"time"

	"truceline/sensorio/directory"
)

type directoryOptions struct {
	Path string `yaml:"path"`
	// Match selects files by a pattern such as "*.csv". The default matches all files.
	Match string `yaml:"match"`
	// Poll is the interval between listings of the folder. The default is 10 s.
	Poll time.Duration `yaml:"poll"`
	// Renamed means that files appear atomically by a rename, and can be read at once.
	Renamed bool `yaml:"renamed"`
	// MoveTo is a folder on the same disk to which processed files are moved.
	MoveTo string `yaml:"move_to"`
}

// minPoll is the shortest allowed poll interval, because each poll lists the whole folder.
const minPoll = 100 * time.Millisecond

// Validate reports all problems.
func (o *directoryOptions) Validate() error {
	var errs []error
	if o.Path == "" {
		errs = append(errs, errors.New("path: name a folder"))
	}
	if _, err := filepath.Match(o.Match, ""); err != nil {
		errs = append(errs, fmt.Errorf("match %q: %w: write a pattern such as *.csv", o.Match, err))
	}
	if o.Poll != 0 && o.Poll < minPoll {
		errs = append(errs, fmt.Errorf("poll: %s is shorter than %s", o.Poll, minPoll))
	}
	if o.MoveTo != "" && filepath.Clean(o.MoveTo) == filepath.Clean(o.Path) {
		errs = append(errs, errors.New("move_to: it is the folder itself"))
	}
	return errors.Join(errs...)
}

func newDirectory(o Options, r OpenFormat, env Env) (Input, error) {
	d := o.(*directoryOptions)
	return Input{Source: directory.New(directory.Config{
		Dir: resolvePath(env.Dir, d.Path), Match: d.Match, Poll: d.Poll, Renamed: d.Renamed,
		MoveTo: resolvePath(env.Dir, d.MoveTo),
		Memory: filepath.Join(env.State, url.PathEscape(env.ID)+".done"), Cut: r.Cut, MediaType: r.MediaType,
		Log: env.Log,
	})}, nil
}
