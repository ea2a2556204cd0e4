package testnet

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"truceline/testnet/adversary"
)

// cloneSeat returns the Seat (folder, keys and ports) of a second node that uses the nation's keys and a copy of its
// folder. The kernel chooses the second node's ports, and running.json records them. The other nations need no address
// for that node, because it dials them.
func (s Seat) cloneSeat() Seat {
	s.Dir += "-copy"
	s.Ports = Ports{Hosts: s.Ports.Hosts}
	return s
}

// plannedSeats returns a Seat for each node that a nation will run: two if it has the hostile behaviour "cloner",
// otherwise one.
func (s Seat) plannedSeats() []Seat {
	if slices.Contains(strings.Split(s.Hostile.Cast, "+"), adversary.Cloner) {
		return []Seat{s, s.cloneSeat()}
	}
	return []Seat{s}
}

// existingSeats returns a Seat for each node that a nation has now. A second, cloned node counts once its folder is
// completely copied.
func (s Seat) existingSeats() []Seat {
	if _, err := os.Stat(filepath.Join(s.cloneSeat().Dir, FoundingName)); err != nil {
		return []Seat{s}
	}
	return []Seat{s, s.cloneSeat()}
}

// Clone gives a second node to every nation with the hostile behaviour "cloner": it kills the nation's node, copies its
// folder, and starts both nodes. The node must be down during the copy, because a copy of a live store would be
// corrupt. From then on the two nodes start and stop together.
func (p *Processes) Clone(ctx context.Context) error {
	for _, s := range p.Seats {
		if len(s.plannedSeats()) == 1 {
			continue
		}
		if err := p.Kill(ctx, s); err != nil {
			return err
		}
		// FoundingName comes last, because it marks the copy as complete
		for _, name := range []string{DataName, KeysName, FoundingName} {
			if err := copyAll(filepath.Join(s.Dir, name), filepath.Join(s.cloneSeat().Dir, name)); err != nil {
				return fmt.Errorf("testnet: copy the folder of %s: %w", s.Nation, err)
			}
		}
		if err := p.start(s); err != nil {
			return err
		}
	}
	return nil
}

// copyAll copies a file or a folder. Only the owner may read the copy, because it contains keys.
func copyAll(from, to string) error {
	return filepath.WalkDir(from, func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		at := to + strings.TrimPrefix(path, from)
		if d.IsDir() {
			return os.MkdirAll(at, 0o700)
		}
		b, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		return os.WriteFile(at, b, 0o600)
	})
}
