package arch

import (
	"maps"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// coreRoots are the packages whose results decide a verdict. With their imports they form the core, which
// docs/developers/audit.md describes.
var coreRoots = []string{
	"./consensus/tally", "./consensus/finality", "./consensus/view",
	"./node/judging/search", "./node/judging/internal/cases",
}

var corePackages = []string{
	"treaty",
	"consensus/finality", "consensus/view",
	"consensus/tally", "consensus/tally/consult", "consensus/tally/succession",
	"consensus/tally/inquiry", "consensus/tally/internal/verdicts",
	"attribution", "attribution/ballistic", "attribution/event", "attribution/ground", "attribution/judge",
	"attribution/num", "attribution/sight", "attribution/sound", "attribution/weapon",
	"attribution/internal/flight", "attribution/internal/gunfire", "attribution/internal/motion", "attribution/internal/outgoing",
	"node/judging/search", "node/judging/internal/cases", "node/judging/internal/incursion",
	"internal/decimal", "internal/sameshot", "treaty/internal/sigcache", "internal/rfc3339",
	"internal/outline", "internal/memo", "sensorio/groundradar",
}

var coreModules = []string{
	"filippo.io/mldsa", "filippo.io/torchwood", "github.com/fxamacker/cbor/v2",
	"github.com/oasisprotocol/curve25519-voi", "github.com/x448/float16", "golang.org/x/crypto",
	"golang.org/x/mod", "golang.org/x/sync", "golang.org/x/sys",
}

// A linkedPackage is a package outside the standard library. Paths of this module are relative to its root.
type linkedPackage struct {
	module, path string
	imports      []string
}

// linked returns the named packages and all that they import.
func linked(t *testing.T, patterns ...string) (all []linkedPackage) {
	t.Helper()
	const format = `{{with .Module}}{{.Path}} {{$.ImportPath}} {{join $.Imports " "}}{{end}}`
	list := exec.Command("go", append([]string{"list", "-deps", "-f", format}, patterns...)...)
	list.Dir = root(t)
	out, err := list.Output()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}
	for line := range strings.Lines(string(out)) {
		fields := strings.Fields(line)
		all = append(all, linkedPackage{fields[0], strings.TrimPrefix(fields[1], module+"/"), fields[2:]})
	}
	return all
}

// Would catch an import that enlarges the code that decides a verdict, and with it every government's audit.
func TestCoreIsFenced(t *testing.T) {
	found := map[string]bool{}
	for _, p := range linked(t, coreRoots...) {
		if p.module != module {
			found[p.module] = true
			continue
		}
		found[p.path] = true
		if i := slices.IndexFunc(p.imports, func(i string) bool { return in(i, "=net", "net/http", "os/exec") }); i >= 0 {
			t.Errorf("%s imports %s, but the core must not open connections or start programs", p.path, p.imports[i])
		}
	}
	allowed := slices.Concat(corePackages, coreModules)
	for _, name := range slices.Sorted(maps.Keys(found)) {
		if !slices.Contains(allowed, name) {
			t.Errorf("the core imports %s: remove the import, or add it here and in docs/developers/audit.md", name)
		}
	}
	for _, name := range allowed {
		if !found[name] {
			t.Errorf("the core no longer needs %s: remove it here and from docs/developers/audit.md", name)
		}
	}
}

// Would catch an import that brings the simulator, an adversary, the test keys or unrelated commands into the process
// that holds a nation's keys.
func TestNodeProgramStaysSmall(t *testing.T) {
	commandPackages := []string{
		"cli/truceline-node", "cli/internal/run", "cli/internal/version", "cli/internal/term",
		"cli/internal/nodedir", "cli/internal/nodefile", "cli/internal/document", "cli/internal/mapfile",
		"cli/internal/keys", "cli/internal/custody", "cli/internal/agefile", "cli/internal/command",
		"cli/internal/hybrid", "cli/internal/keyagent", "cli/internal/outfile",
	}
	for _, p := range linked(t, "./cli/truceline-node") {
		forTests := in(p.path, "testnet") || strings.HasSuffix(p.path, "test")
		if p.module == module && (forTests || in(p.path, "cli") && !slices.Contains(commandPackages, p.path)) {
			t.Errorf("truceline-node contains %s: move the code that it needs into a package of its own", p.path)
		}
	}
}
