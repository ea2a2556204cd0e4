package mirror

import (
	"errors"
	"fmt"
	"io/fs"

	"truceline/internal/durable"
	"truceline/internal/exit"
	"truceline/treaty"
)

// A memory holds the largest checkpoint of a log that a node has shown. It has a file apart from the copy, which
// anybody may delete.
type memory struct {
	cfg  *Config
	file string // empty if nothing is stored
	seen []byte
}

// openMemory reads the checkpoint of the log with the given name. Config.CheckpointFile is for the log that the user
// named, so another accord's name is appended to it.
func openMemory(cfg *Config, name treaty.Hash) (m memory, err error) {
	switch m = (memory{cfg: cfg, file: cfg.CheckpointFile}); {
	case cfg.Forgetful:
		return memory{cfg: cfg}, nil
	case m.file == "":
		m.file = name.Short() + ".checkpoint"
	case name != cfg.nameOf(cfg.Named.Net):
		m.file += "." + name.Short()
	}
	if m.seen, err = durable.ReadFile(m.file, treaty.MaxCheckpointNote); errors.Is(err, fs.ErrNotExist) {
		err = nil
	}
	return m, exit.BadInput(err)
}

// remember stores a checkpoint. A failure is only noted, unless the user has asked for the file.
func (m *memory) remember(checkpoint []byte) error {
	if m.seen = checkpoint; m.file == "" {
		return nil
	}
	err := durable.WriteFile(m.file, checkpoint, 0o644)
	if err == nil || m.cfg.CheckpointFile != "" {
		return exit.BadInput(err)
	}
	m.file = ""
	fmt.Fprintf(m.cfg.Notes, "The checkpoint is not saved (%v): use --checkpoint FILE.\n", err)
	return nil
}

// rememberFork stores two checkpoints that contradict each other.
func (m *memory) rememberFork(earlier, other []byte) error {
	if err := m.remember(earlier); err != nil || m.file == "" {
		return err
	}
	fmt.Fprintf(m.cfg.Notes, "TWO LEDGERS. To name the nations that signed both:\n"+
		"truceline prove-fork %s %s.other --accord FOUNDING --from %s\n", m.file, m.file, m.cfg.Address)
	return durable.WriteFile(m.file+".other", other, 0o644)
}
