package arch

import (
	"slices"
	"testing"
)

// verifierModules are the other projects' modules in truceline-verify. docs/public/verify.md states their number.
var verifierModules = []string{
	// signatures, hashes and proofs
	"filippo.io/mldsa", "filippo.io/torchwood", "github.com/oasisprotocol/curve25519-voi", "golang.org/x/crypto",
	"golang.org/x/mod", "golang.org/x/sync", "golang.org/x/sys",
	// encodings
	"github.com/fxamacker/cbor/v2", "github.com/x448/float16", "golang.org/x/text", "go.yaml.in/yaml/v3",
	// the command line
	"github.com/cpuguy83/go-md2man/v2", "github.com/russross/blackfriday/v2", "github.com/urfave/cli/v2",
	"github.com/xrash/smetrics", "golang.org/x/term",
}

// verifierPackages are the folders of this module that truceline-verify may contain.
var verifierPackages = []string{
	"cli/truceline-verify", "cli/internal/verify", "publish/casefolder", "publish/offline", "publish/archive",
	"cli/internal/document", "publish/inquiryfolder", "cli/internal/examples", "cli/internal/term",
	"cli/internal/command", "cli/internal/outfile", "publish/exportdir", "=treaty", "treaty/accordfile", "treaty/internal/sigcache", "internal",
	"consensus/tally",  // recounts a saved ledger
	"publish/briefing", // renders a case folder's page again, for comparison
	"sensorio/textio",  // decodes files that an editor has saved
	// join the verdicts of that page into events, describe them, and draw their map
	"publish/barrage", "publish/events", "publish/standing", "publish/incursiontext", "publish/gazetteer", "publish/maps",
	// names the classes of fire and their strips
	"attribution/cover", "attribution/event", "attribution/num",
}

// Would catch an import that brings a node's code, a store or a network client into the program that outsiders audit.
func TestVerifierStaysSmall(t *testing.T) {
	used := map[string]bool{}
	for _, p := range linked(t, "./cli/truceline-verify") {
		mod, pkg, imports := p.module, p.path, p.imports
		used[mod] = true
		reachesOut := slices.ContainsFunc(imports, func(i string) bool { return in(i, "=net", "net/http", "os/exec") })
		switch {
		case mod != module && !slices.Contains(verifierModules, mod):
			t.Errorf("truceline-verify contains %s: auditors would have to read module %s too", pkg, mod)
		case mod == module && !in(pkg, verifierPackages...):
			t.Errorf("truceline-verify contains %s: move the code that it needs into a package of its own", pkg)
		case mod == module && reachesOut:
			t.Errorf("%s can open connections or start programs, and truceline-verify must not", pkg)
		}
	}
	for _, mod := range verifierModules {
		if !used[mod] {
			t.Errorf("truceline-verify no longer needs %s: take it off the list, and correct "+
				"docs/public/verify.md", mod)
		}
	}
}
