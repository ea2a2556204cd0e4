package arch

import (
	"slices"
	"strings"
	"testing"
)

// layers lists the program's layers (docs/ARCHITECTURE.md), lowest first. A package may import packages of lower
// layers.
var layers = [][]string{
	{"internal"},
	{"treaty"},
	{"internal/packs", "internal/postquantum", "internal/outline"}, // the utilities that use treaty's types
	{"sensorio", "attribution", "consensus"},
	{"publish"},
	{"node/internal/pending", "node/internal/rounded", "node/inquiry/exhibit"},
	{"node/inquiry/inquiryapi"},
	{"node/peer", "node/pool", "node/evidence", "node/observe", "node/casefile", "node/alert", "node/citedevidence", "node/invite"},
	{"node/judging", "node/finalize"},
	{"node/member"},
	{"node"},
	{"node/changeover"},
	{"testnet"},
	{"cli"},
}

// parents lists the packages that connect their subpackages. A parent imports its subpackages, and they must not import
// it. The exception is node/changeover, which runs whole nodes.
var parents = []string{"consensus", "node"}

// layerOf returns the layer of the most specific entry that contains pkg, or -1.
func layerOf(pkg string) int {
	layer, longest := -1, 0
	for i, l := range layers {
		for _, entry := range l {
			if in(pkg, entry) && len(entry) > longest {
				layer, longest = i, len(entry)
			}
		}
	}
	return layer
}

// unitOf returns the unit of a package. Different units of one layer must not import each other, and declare small
// interfaces instead. sensorio and attribution are one unit each, as is each subpackage of consensus and node. unitOf
// returns "" for a package without this restriction.
func unitOf(pkg string) string {
	elements := strings.SplitN(pkg, "/", 3)
	switch {
	case elements[0] == "sensorio" || elements[0] == "attribution":
		return elements[0]
	case layerOf(pkg) == layerOf("node"):
		return "" // TestNodeParts restricts these
	case slices.Contains(parents, elements[0]) && len(elements) > 1:
		return elements[0] + "/" + elements[1]
	}
	return ""
}

// importError returns the reason why an import violates the layers, or "" if it is allowed.
func importError(pkg string, test bool, target string) string {
	from, to := layerOf(pkg), layerOf(target)
	switch {
	case to < 0:
		return "it is in no layer: put it under one of the folders of docs/ARCHITECTURE.md#layers"
	case to > from && pkg != ".":
		return "imports go down only: a package that knows its users cannot be tested, or trusted, without them"
	case test:
		return "" // a test may import its own layer, to run the real implementation
	case slices.Contains(parents, target) && pkg != target && in(pkg, target) && pkg != "node/changeover":
		return "a package does not import the parent that connects it: " + target + " is its user"
	case from == to && unitOf(pkg) != unitOf(target) && unitOf(pkg) != "":
		return "packages of one layer do not import each other: declare the small interface you need in " + pkg
	}
	return ""
}

// Would catch an import that couples two packages, so that they can no longer be checked separately.
func TestLayers(t *testing.T) {
	for _, s := range sources(t) {
		if s.pkg == "." {
			continue
		}
		if layerOf(s.pkg) < 0 {
			t.Errorf("%s: folder %s is in no layer: docs/ARCHITECTURE.md#layers", s.path, s.pkg)
			continue
		}
		for _, i := range s.imports {
			if !i.ours {
				continue
			}
			if why := importError(s.pkg, s.test, i.path); why != "" {
				t.Errorf("%s:%d imports %s: %s", s.path, i.line, i.path, why)
			}
		}
	}
}

// Would catch a package that is open to the whole program, although only one top-level folder needs it. The
// subpackages of sensorio and attribution are the formats and models that the manual describes, and stay in sight.
func TestPrivatePackagesAreInternal(t *testing.T) {
	top := func(pkg string) string { return strings.Split(pkg, "/")[0] }
	users := map[string]map[string]bool{} // by the first two elements of an imported path
	for _, s := range sources(t) {
		for _, i := range s.imports {
			elements := strings.Split(i.path, "/")
			if !i.ours || len(elements) < 2 || elements[1] == "internal" || in(i.path, "sensorio", "attribution") {
				continue
			}
			folder := elements[0] + "/" + elements[1]
			if users[folder] == nil {
				users[folder] = map[string]bool{}
			}
			if !in(s.pkg, folder) {
				users[folder][top(s.pkg)] = true
			}
		}
	}
	for folder, tops := range users {
		for only := range tops {
			if len(tops) == 1 && only != "internal" && (only == top(folder) || top(folder) == "internal") {
				t.Errorf("only %s imports %s: move it to %[1]s/internal", only, folder)
			}
		}
	}
}

// libraryRules lists the packages that may import each restricted library. Tests may import any library.
var libraryRules = []struct {
	library  string
	packages []string
	why      string
}{
	{
		"github.com/hashicorp/raft",
		[]string{"consensus/raft*", "node/member", "testnet/sim"},
		"Raft gives order and no protection against a lying member; node/member opens it, the rest of us must not come to rely on it",
	},
	{
		"github.com/libp2p",
		[]string{"consensus/raftnet", "node/peer", "node/member", "=node", "testnet/sim"},
		"peers are authenticated in one place",
	},
	{
		"github.com/cockroachdb/pebble",
		[]string{
			"consensus/raftlog", "consensus/ledger", "publish/ledgertest", "node", "sensorio/rawlog", "internal/vfsfile", "internal/kv",
			"testnet/sim", "testnet/bench",
		},
		"only the owner of a store decides when its data is durable",
	},
	{
		"github.com/xuri/excelize",
		[]string{"internal/workbook", "sensorio/observer", "publish/allegation"},
		"a small workbook can exhaust the memory unless workbook.Read opens it",
	},
	{"github.com/urfave/cli", []string{"cli"}, "flags are parsed at the top; below, settings are Config structs"},
	{
		"testing",
		[]string{
			"treaty/treatytest", "attribution/worldtest", "internal/recordings", "internal/fullset", "internal/browsertest", "testnet/sim",
			"testnet/trucetest", "publish/ledgertest", "publish/internal/apitest",
		},
		"testing in a program registers its flags and lets test code run in production; only testnet campaign's own process starts it",
	},
	{
		"truceline/treaty/treatytest",
		[]string{
			"attribution/worldtest", "testnet/sim", "testnet/accuracy", "publish/ledgertest",
			"publish/internal/apitest",
		},
		"its private keys are known to everybody",
	},
	{"truceline/attribution/worldtest", nil, "it holds simulated data for tests"},
	{"truceline/publish/ledgertest", []string{"publish/internal/apitest"}, "it belongs to a test"},
	{"truceline/publish/internal/apitest", nil, "it belongs to a test"},
	{"truceline/testnet/trucetest", nil, "it belongs to a test"},
	{"truceline/internal/recordings", nil, "only tests read the recordings"},
	{"truceline/internal/fullset", []string{"internal/browsertest"}, "it only selects tests"},
	// The sandbox passes its own filter to the kernel, before it reads any input. The simulator measures the memory of
	// its own nodes.
	{"unsafe", []string{"node/inquiry/exhibit/sandbox", "testnet/sim"}, "it must never handle untrusted input"},
	{"math/rand", nil, "use math/rand/v2 with a seed from Config, or crypto/rand"},
}

// forbiddenImports lists imports that the layers would allow, but that a package must still not have.
var forbiddenImports = []struct {
	pkg, not string
	but      string // the packages below `not` that are allowed, separated by spaces
	why      string
}{
	{
		"node/member", "truceline/sensorio", "truceline/sensorio/seal",
		"sensor input belongs to the machine, which may be a member of two networks at once",
	},
	{
		"node/judging", "truceline/sensorio", "truceline/sensorio/seal truceline/sensorio/groundradar",
		"sensor input belongs to the machine: judging treats the detections of all nations alike",
	},
	{
		"node/judging", "truceline/node", "truceline/node/evidence truceline/node/internal/pending",
		"judging depends only on the ledger's content, and reports its results through callbacks",
	},
	{
		"node/judging/internal/cases", "truceline/node",
		"truceline/node/judging/search truceline/node/judging/internal/incursion",
		"it is pure: stores, peers and clocks belong to its caller",
	},
	{
		"node/judging/search", "truceline/node", "truceline/node/judging/internal/incursion",
		"it is pure, and runs without a node",
	},
	{"node/judging/internal/incursion", "truceline/node", "", "it is pure, and runs without a node"},
	{"node/judging/search", "truceline/consensus", "", "it is pure, and runs without a ledger"},
	{"node/judging/internal/cases", "truceline/consensus", "truceline/consensus/tally", "it is pure: it reads a View"},
	{
		"node/finalize", "truceline/node", "truceline/node/pool",
		"finality is independent of Raft: a certificate must not depend on how entries arrived",
	},
	{"node/finalize", "truceline/consensus/tally", "", "finality must not depend on the entries' meaning"},
	{"node/member", "truceline/publish/api", "", "listeners and access control belong to the machine"},
	{"node/member", "net/http", "", "listeners and access control belong to the machine"},
}

// Would catch a forbidden import, such as a member of a network that depends on HTTP listeners or sensor transports.
func TestStrangers(t *testing.T) {
	for _, s := range sources(t) {
		if s.test {
			continue
		}
		for _, i := range s.imports {
			name := i.path
			if i.ours {
				name = module + "/" + i.path
			}
			for _, o := range forbiddenImports {
				excepted := slices.Contains(strings.Fields(o.but), name)
				if s.pkg == o.pkg && in(name, o.not) && !excepted && !in(i.path, o.pkg) {
					t.Errorf("%s:%d imports %s: %s", s.path, i.line, name, o.why)
				}
			}
		}
	}
}

// Would catch a library that spreads beyond its few packages, which would make it harder to audit and replace.
func TestLibraries(t *testing.T) {
	for _, s := range sources(t) {
		if s.test {
			continue
		}
		for _, i := range s.imports {
			name := i.path
			if i.ours {
				name = module + "/" + i.path
			}
			for _, o := range libraryRules {
				if in(name, o.library) && name != "math/rand/v2" && !in(s.pkg, o.packages...) {
					t.Errorf("%s:%d imports %s, which only %v may: %s", s.path, i.line, name, o.packages, o.why)
				}
			}
		}
	}
}

// Would catch a package or test that names Pebble's own types, and so spends a second on compiling its generics.
func TestPebbleStaysBehindKV(t *testing.T) {
	allowed := []string{"internal/kv", "node/backup", "node/member/internal/database", "node/member/internal/fsck"}
	for _, s := range sources(t) {
		for _, i := range s.imports {
			if i.path == "github.com/cockroachdb/pebble/v2" && (s.test || !slices.Contains(allowed, s.pkg)) {
				t.Errorf("%s:%d imports Pebble: use the types of internal/kv, which compile faster", s.path, i.line)
			}
		}
	}
}

// Would catch an importError that accepts a forbidden import, or rejects an allowed one.
func TestLayerRules(t *testing.T) {
	for _, c := range []struct {
		pkg, target string
		test, ok    bool
	}{
		{"treaty", "consensus/tally", false, false},
		{"treaty", "internal/durable", false, true},
		{"internal/durable", "treaty", false, false},
		{"consensus/tally", "consensus/ledger", false, false},
		{"consensus/tally", "consensus/ledger", true, true},
		{"consensus/tally", "node", true, false},
		{"consensus/raftnet", "consensus", false, false},
		{"consensus/ledger", "consensus/ledger/view", false, true},
		{"attribution/sound", "attribution/sight", false, true},
		{"attribution", "sensorio/seal", false, false},
		{"sensorio/firms", "sensorio", false, true},
		{"node", "node/peer", false, true},
		{"node/member", "node/judging", false, true},
		{"node/judging", "node/member", false, false},
		{"node/peer", "node", false, false},
		{"node/peer", "node/evidence", false, false},
		{"publish/api", "consensus/ledger", false, true},
		{"node/changeover", "node", false, true},
		{"node", "node/changeover", false, false},
		{"cli/truceline", "cli", false, true},
		{"cli", "testnet", false, true},
		{"testnet", "cli/internal/client", false, false},
		{"publish/site", "node/status", true, false},
		{"attribution", "publish/standing", false, false},
		{"internal/outline", "sensorio/textio", false, false},
		{"node", "testnet", false, false},
		{"node", "utils", false, false},
	} {
		if why := importError(c.pkg, c.test, c.target); (why == "") != c.ok {
			t.Errorf("%s imports %s (test %v): allowed %v, want %v; %s", c.pkg, c.target, c.test, why == "", c.ok, why)
		}
	}
}
