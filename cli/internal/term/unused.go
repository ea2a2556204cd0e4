package term

import (
	"flag"
	"slices"
	"sync/atomic"

	ucli "github.com/urfave/cli/v2"
)

// watchFlags instruments the command that `args` selects. It returns a function that lists the flags that were given
// but never read by the command. Such flags cause a warning and not an error, because scripts for earlier releases may
// pass them.
func watchFlags(commands []*ucli.Command, args []string) (unused func() []string) {
	var command *ucli.Command
	for _, word := range args {
		i := slices.IndexFunc(commands, func(c *ucli.Command) bool { return c.HasName(word) })
		if i < 0 {
			break
		}
		command, commands = commands[i], commands[i].Subcommands
	}
	w := &flagWatcher{values: map[string]*watchedValue{}}
	if command != nil && command.Action != nil {
		w.flags, command.Flags = command.Flags, append(slices.Clip(command.Flags), w)
		action := command.Action
		command.Action = func(c *ucli.Context) error {
			for _, v := range w.values { // ignore the reads that urfave/cli made while parsing
				v.read.Store(false)
			}
			w.ran, c.Command.Flags = true, w.flags
			return action(c)
		}
	}
	return w.unused
}

// flagWatcher is a nameless pseudo-flag. It is applied after the real flags, and wraps their values to record reads.
type flagWatcher struct {
	flags  []ucli.Flag
	values map[string]*watchedValue
	ran    bool
}

func (*flagWatcher) String() string  { return "" }
func (*flagWatcher) Names() []string { return nil }
func (*flagWatcher) IsSet() bool     { return false }

func (w *flagWatcher) Apply(set *flag.FlagSet) error {
	for _, f := range w.flags {
		switch f.(type) {
		case *ucli.StringFlag, *ucli.BoolFlag, *ucli.IntFlag, *ucli.Uint64Flag, *ucli.Float64Flag, *ucli.DurationFlag:
			name := f.Names()[0]
			w.values[name] = &watchedValue{Value: set.Lookup(name).Value}
			set.Lookup(name).Value = w.values[name]
		}
	}
	return nil
}

func (w *flagWatcher) unused() (names []string) {
	for name, v := range w.values {
		if w.ran && v.given && !v.read.Load() {
			names = append(names, "--"+name)
		}
	}
	slices.Sort(names)
	return names
}

type watchedValue struct {
	flag.Value
	given bool
	read  atomic.Bool
}

func (v *watchedValue) Set(s string) error {
	v.given = true
	return v.Value.Set(s)
}

func (v *watchedValue) String() string {
	v.read.Store(true)
	return v.Value.String()
}

func (v *watchedValue) IsBoolFlag() bool {
	b, ok := v.Value.(interface{ IsBoolFlag() bool })
	return ok && b.IsBoolFlag()
}
