package node

import (
	"errors"
	"fmt"

	"truceline/node/member"
)

// Supervise opens a node and passes it to `live`, which must call Node.Run. Supervise reopens the node whenever `live`
// returns ErrAgain, as when backup mode begins or ends. Config.FromBackup and Config.VoteAnyway apply only to the first
// start. So does Config.Registry, because a registry accepts each metric only once.
func Supervise(cfg Config, live func(*Node) error) error {
	for {
		n, err := New(cfg)
		if err != nil {
			return fmt.Errorf("the node cannot start: %w", err)
		}
		if err := live(n); !errors.Is(err, member.ErrAgain) {
			return err
		}
		cfg.FromBackup, cfg.VoteAnyway, cfg.Registry = false, false, nil
	}
}
