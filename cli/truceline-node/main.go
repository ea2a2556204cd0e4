// Command truceline-node runs a node, and nothing else. The process that holds a nation's keys therefore contains no
// simulator, adversary or test key. Start reading at truceline/cli/internal/run.
package main

import (
	"errors"
	"fmt"
	"os"
	"syscall"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/nodefile"
	"truceline/cli/internal/run"
	"truceline/cli/internal/term"
	"truceline/cli/internal/version"
	"truceline/internal/exit"
	"truceline/internal/licences"
	"truceline/node"
	"truceline/treaty"
)

// delegateVariable names a program that receives every command line other than run and health. The container image
// sets it to truceline, because an image has a single entry point, and its arguments are truceline's commands.
const delegateVariable = "TRUCELINE_DELEGATE"

func main() {
	if program := os.Getenv(delegateVariable); program != "" && !isNodeCommand(os.Args[1:]) {
		err := syscall.Exec(program, append([]string{program}, os.Args[1:]...), os.Environ())
		fmt.Fprintf(os.Stderr, "truceline-node: start %s, which %s names: %v\n", program, delegateVariable, err)
		os.Exit(exit.Usage)
	}
	os.Exit(term.Main(app()))
}

func isNodeCommand(args []string) bool {
	return len(args) > 0 && (args[0] == "run" || args[0] == "health")
}

func app() *ucli.App {
	return term.NewApp(&ucli.App{
		Name:  "truceline-node",
		Usage: "run a nation's node",
		Description: "The commands are those of truceline node, for example:\n" +
			"truceline-node run --dir /var/lib/truceline\n" +
			"Use truceline to set the node up and to operate it.",
		Commands: []*ucli.Command{
			run.Command(refuseAdversary), run.HealthCommand(),
			version.Command(), term.LicencesCommand(licences.Truceline),
		},
	})
}

func refuseAdversary(*nodefile.File, string, *treaty.Network, node.Keys) (node.Tamper, error) {
	return nil, errors.New("adversary: truceline-node cannot act as a hostile node: " +
		"remove the setting from node.yaml, or start this exercise with truceline node run")
}
