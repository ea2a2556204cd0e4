package run

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"truceline/cli/internal/nodedir"
	"truceline/internal/durable"
	"truceline/node"
	"truceline/node/access"
	"truceline/node/operator"
)

// loadTokens reads the tokens of a node's folder into cfg, and creates the missing ones.
func loadTokens(dir string, cfg *node.Config) (err error) {
	for name, token := range map[string]*string{
		operator.TokenFile: &cfg.OperatorToken, operator.SensorTokenFile: &cfg.SensorToken,
		operator.MonitorTokenFile: &cfg.MonitorToken,
	} {
		if *token, err = operator.EnsureToken(dir, name); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	return nil
}

// DropSecrets removes the secrets that a node makes anew: the operator's token and the copies of
// the TLS files. In a restored folder they may have been replaced since it was copied. The caller holds its lock.
func DropSecrets(dir string) error {
	names := []string{filepath.Join(dir, operator.TokenFile), filepath.Join(dir, access.Folder, access.SessionsFile)}
	machine := nodedir.Machine(dir)
	copies, _ := fs.Glob(os.DirFS(machine), filepath.Base(nodedir.TLSInUse(dir, "*"))) // the pattern is valid
	for _, name := range copies {
		names = append(names, filepath.Join(machine, name))
	}
	for _, name := range names {
		if err := os.Remove(name); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return durable.SyncDir(dir)
}
