package observer

import (
	"context"
	"errors"
	"io/fs"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/term"
	"truceline/internal/durable"
	"truceline/treaty"
)

// Memory persists the largest checkpoint seen so far.
type Memory struct {
	// Seen is the stored checkpoint, or nil.
	Seen []byte
	// Remember stores a new checkpoint, and may be nil. `other` is true if the new checkpoint conflicts with the stored
	// one, which proves a fork.
	Remember func(checkpoint []byte, other bool) error
}

// CheckpointFile returns the file that remembers the log with the given name. --checkpoint is for the log that the
// user named, so another accord's name is appended to it.
func CheckpointFile(c *ucli.Context, name, named treaty.Hash) string {
	switch file := c.String("checkpoint"); {
	case file == "":
		return name.Short() + ".checkpoint"
	case name != named:
		return file + "." + name.Short()
	default:
		return file
	}
}

// MemoryIn returns a Memory that stores the checkpoint in the given file. A conflicting checkpoint is stored under the
// same name plus ".other". `address` is the node's address, which appears in the advice printed after a fork.
func MemoryIn(c *ucli.Context, file, address string) (m Memory, err error) {
	if m.Seen, err = durable.ReadFile(file, treaty.MaxCheckpointNote); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return m, term.BadInput(err)
	}
	m.Remember = func(checkpoint []byte, other bool) error {
		if other {
			term.Note(c, "TWO LEDGERS. To name the nations that signed both:\ntruceline prove-fork %s %s.other --accord FOUNDING --from %s\n", file, file, address)
			return term.BadInput(durable.WriteFile(file+".other", checkpoint, 0o644))
		}
		return term.BadInput(durable.WriteFile(file, checkpoint, 0o644))
	}
	return m, nil
}

// Follow fetches a node's latest checkpoint. It checks that the checkpoint is signed as `policy` requires, and extends
// the one in m.
func Follow(ctx context.Context, node *client.Client, policy []byte, m Memory) (checkpoint []byte, err error) {
	l, err := newLedger(node, policy, m)
	if err == nil {
		err = l.update(ctx)
	}
	if err != nil {
		return nil, err
	}
	_, checkpoint, _ = l.now()
	return checkpoint, nil
}
