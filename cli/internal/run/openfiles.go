package run

import (
	"fmt"
	"syscall"

	"truceline/node"
)

// checkOpenFiles returns an error if the process may open fewer files than its node can need. Visitors of the public
// site could then lock out the sensors and the store.
func checkOpenFiles(cfg *node.Config) error {
	var limit syscall.Rlimit // Go has raised the soft limit to within one of the hard one
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit); err != nil {
		return fmt.Errorf("read the limit of open files: %w", err)
	}
	if need := cfg.OpenFiles(); limit.Cur < uint64(need)-1 {
		return fmt.Errorf("this node needs %d open files, but its limit is %d: "+
			"set LimitNOFILE=65536 in its service, or raise ulimit -Hn", need, limit.Max)
	}
	return nil
}
