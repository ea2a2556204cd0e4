package node

import (
	"errors"
	"fmt"

	"truceline/node/member"
)

// Instance identifies a process, so that peers can tell a reopened node from a second node with the same keys.
type Instance = member.Instance

// NewInstance returns a new identity for a process.
func NewInstance() Instance { return member.NewInstance() }

// Supervise opens a node and passes it to `live`, which must call Node.Run. Supervise reopens the node whenever `live`
// returns ErrAgain, as when backup mode begins or ends. Config.FromBackup and Config.VoteAnyway apply only to the first
// start. So does Config.Registry, because a registry accepts each metric only once.
func Supervise(cfg Config, live func(*Node) error) error {
	for {
		n, err := New(cfg)
		if err != nil {
			return fmt.Errorf("the node cannot start: %w", err)
		}
		if err := live(n); !errors.Is(err, ErrAgain) {
			return err
		}
		cfg.FromBackup, cfg.VoteAnyway, cfg.Registry = false, false, nil
	}
}

// Keep is the former name of Supervise.
//
// Deprecated: use Supervise.
func Keep(cfg Config, live func(*Node) error) error { return Supervise(cfg, live) }
