// Package scenariofile reads the scenario that a command line names: a built-in one, or a file.
package scenariofile

import (
	"os"

	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/testnet/scenarios"
)

// maxScenario bounds a scenario file: a thousand events of a few hundred bytes.
const maxScenario = 1 << 20

// Read returns the YAML of a built-in scenario or, if none has that name, of a file.
func Read(name string) ([]byte, error) {
	b, err := scenarios.Get(name)
	if err == nil {
		return b, nil
	}
	if _, missing := os.Stat(name); missing != nil {
		return nil, exit.BadInput(err)
	}
	return term.ReadText(name, maxScenario)
}
