package cli

import (
	"runtime/debug"

	"truceline/internal/release"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/term"
	"truceline/node/observe/page"
	"truceline/treaty"
)

func versionCommand() *ucli.Command {
	return &ucli.Command{
		Name: "version", Usage: "print the program's version", Flags: []ucli.Flag{term.JSONFlag()},
		Action: func(c *ucli.Context) error {
			v := buildInfo()
			if c.Bool("json") {
				return term.PrintJSON(c, v)
			}
			term.Printf(c, "truceline %s, revision %s, %s\nobservers' page (truceline observe page) SHA-256 %s\n",
				v.Version, v.Revision, v.Go, v.Page)
			return nil
		},
	}
}

// build is what the program knows about its own making.
type build struct {
	Version  string `json:"version"`
	Revision string `json:"revision"`
	Modified bool   `json:"modified,omitempty"` // built from a tree with changes
	Go       string `json:"go"`
	// Page is the SHA-256 of the observers' page as one file.
	Page treaty.Hash `json:"observer_page"`
}

func buildInfo() build {
	v := build{Version: release.Version, Revision: "unknown", Page: page.Digest()}
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return v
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
	return v
}
