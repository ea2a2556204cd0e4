// Package version reports the version and revision of the running program.
package version

import (
	"runtime/debug"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/command"
	"truceline/cli/internal/term"
	"truceline/internal/release"
	"truceline/publish/site"
	"truceline/treaty"
)

// Command returns the command `truceline version`.
func Command() *ucli.Command {
	return &ucli.Command{
		Name: "version", Usage: "print the program's version", Flags: []ucli.Flag{term.JSONFlag()},
		Action: command.Action(buildInfo, printBuild),
	}
}

func printBuild(c *ucli.Context, v build) {
	term.Printf(c, "truceline %s, revision %s, %s\nobservers' page (truceline observe page) SHA-256 %s\n",
		v.Version, v.Revision, v.Go, v.Page)
}

// build describes how the program was built.
type build struct {
	Version  string `json:"version"`
	Revision string `json:"revision"`
	Modified bool   `json:"modified,omitempty"` // built from a tree with uncommitted changes
	Go       string `json:"go"`
	// Page is the SHA-256 of the single-file observers' page.
	Page treaty.Hash `json:"observer_page"`
}

func buildInfo(*ucli.Context) (build, error) {
	v := build{Version: release.Version, Revision: "unknown", Page: site.Digest()}
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return v, nil
	}
	v.Go = info.GoVersion
	for _, s := range info.Settings {
		switch s.Key {
		case "vcs.revision":
			v.Revision = s.Value
		case "vcs.modified":
			v.Modified = s.Value == "true"
		}
	}
	return v, nil
}
