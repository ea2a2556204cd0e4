package adapter

import (
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"time"

	"truceline/sensorio"
)

// Config configures a Source.
type Config struct {
	// The program and its arguments, without a shell.
	Command []string `yaml:"command"`
	// Its working directory. Default: the node's folder.
	Dir string `yaml:"dir"`
	// Its environment, in addition to `PATH`, `LANG` and `TZ`.
	Env map[string]string `yaml:"env"`
	// How long it may take to exit after its input is closed. Default: 5s.
	Grace time.Duration `yaml:"grace"`
	// The sensors' messages wait while the program is not running, so a short outage is no gap.
	Spool bool `yaml:"spool"`

	// Cut returns the Splitter that splits the program's output into messages.
	Cut       func(io.Reader) sensorio.Splitter `yaml:"-"`
	MediaType string                            `yaml:"-"`
	Log       *slog.Logger                      `yaml:"-"`
}

// maxGrace bounds how long a program may delay the node's shutdown.
const maxGrace = time.Minute

// Validate reports all problems.
func (c *Config) Validate() error {
	var errs []error
	if len(c.Command) == 0 || c.Command[0] == "" {
		errs = append(errs,
			errors.New("command: name the program and its arguments, such as [/opt/adapters/east, --fast]"))
	}
	for _, name := range slices.Sorted(maps.Keys(c.Env)) {
		if name == "" || strings.ContainsAny(name, "=\x00") || strings.Contains(c.Env[name], "\x00") {
			errs = append(errs, fmt.Errorf("env: %q cannot be set", name))
		}
	}
	if c.Grace < 0 || c.Grace > maxGrace {
		errs = append(errs, fmt.Errorf("grace: %s is not 0 to %s", c.Grace, maxGrace))
	}
	return errors.Join(errs...)
}
