// Command truceline-verify checks verdicts, case folders, coverage, proofs of misbehaviour and saved ledgers, offline.
// It contains nothing of a node, so that it can be audited alone. Start reading at truceline/cli/internal/verify.
package main

import (
	"os"

	"truceline/cli/internal/term"
	"truceline/cli/internal/verify"
)

func main() { os.Exit(term.Main(verify.App())) }
