package sources

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"truceline/sensorio"
	"truceline/sensorio/adapter"
)

type programOptions struct {
	// Command is the program and its arguments. It is not interpreted by a shell.
	Command []string `yaml:"command"`
	// Dir is the program's working directory. The default is the node's folder.
	Dir string `yaml:"dir"`
	// Env holds the program's environment variables. Only PATH is inherited from the node.
	Env map[string]string `yaml:"env"`
	// Grace is how long the program may take to exit. The default is 5 s.
	Grace time.Duration `yaml:"grace"`
	// Spool declares that the sensors' messages are buffered while the program is not running. A short downtime is then
	// not reported as lost input.
	Spool bool `yaml:"spool"`
}

// maxGrace bounds how long a program may delay the node's shutdown.
const maxGrace = time.Minute

// Validate reports all problems.
func (o *programOptions) Validate() error {
	var errs []error
	if len(o.Command) == 0 || o.Command[0] == "" {
		errs = append(errs, errors.New("command: name the program and its arguments, such as [/opt/adapters/east, --fast]"))
	}
	for _, name := range slices.Sorted(maps.Keys(o.Env)) {
		if name == "" || strings.ContainsAny(name, "=\x00") || strings.Contains(o.Env[name], "\x00") {
			errs = append(errs, fmt.Errorf("env: %q cannot be set", name))
		}
	}
	if o.Grace < 0 || o.Grace > maxGrace {
		errs = append(errs, fmt.Errorf("grace: %s is not 0 to %s", o.Grace, maxGrace))
	}
	return errors.Join(errs...)
}

func newProgram(o Options, r OpenFormat, env Env) (Input, error) {
	p := o.(*programOptions)
	dir := resolvePath(env.Dir, p.Dir)
	if dir == "" {
		dir = env.Dir
	}
	var vars []string
	for _, name := range slices.Sorted(maps.Keys(p.Env)) {
		vars = append(vars, name+"="+p.Env[name])
	}
	live := new(sensorio.Live)
	if p.Spool {
		live.Resumed = func() bool { return true }
	}
	return Input{Live: live, Source: adapter.New(adapter.Config{
		Command: p.Command, Dir: dir, Env: vars, Grace: p.Grace, Cut: r.Cut, MediaType: r.MediaType, Log: env.Log,
	})}, nil
}
