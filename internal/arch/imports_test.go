package arch

import (
	"slices"
	"strings"
	"testing"
)

// layers of the program (docs/ARCHITECTURE.md), the lowest first. A package may import packages of lower layers.
var layers = [][]string{
	{"internal"},
	{"treaty"},
	{"internal/standing", "internal/packs", "internal/thinning", "internal/postquantum"},
	{"sensorio", "attribution", "consensus", "internal/svgmap"},
	{"internal/exhibit", "internal/events"},
	{"internal/inquiryapi"},
	{"node/internal/index", "node/internal/notes", "node/internal/ledgertest"},
	{"node/peer", "node/pool", "node/evidence", "node/observe", "node/casefile", "node/alert", "node/kept", "node/invite"},
	{"node/judging", "node/finalize"},
	{"node/member"},
	{"node"},
	{"node/changeover"},
	{"cli", "testnet"},
}

// parents connect the packages below them: they import those, and not the other way round. The exception is
// node/changeover, which runs whole nodes.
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

// unitOf is what a package belongs to among the units of its layer that do not import each other: sensorio and
// attribution whole, consensus and node by their parts. "" for none (the parents, and layers where all may import all).
// What one unit needs of another is a small interface in the one that needs it.
func unitOf(pkg string) string {
	parts := strings.SplitN(pkg, "/", 3)
	switch {
	case parts[0] == "sensorio" || parts[0] == "attribution":
		return parts[0]
	case slices.Contains(parents, parts[0]) && len(parts) > 1:
		return parts[0] + "/" + parts[1]
	}
	return ""
}

// importError says why an import breaks the layers, "" when it does not.
func importError(pkg string, test bool, target string) string {
	from, to := layerOf(pkg), layerOf(target)
	switch {
	case to < 0:
		return "it is in no layer: put it under one of the folders of docs/ARCHITECTURE.md#layers"
	case to > from && pkg != ".":
		return "imports go down only: a package that knows its users cannot be tested, or trusted, without them"
	case test:
		return "" // a test may import its neighbours, to run the real one
	case slices.Contains(parents, target) && pkg != target && in(pkg, target) && pkg != "node/changeover":
		return "a package does not import the parent that connects it: " + target + " is its user"
	case from == to && unitOf(pkg) != unitOf(target) && unitOf(pkg) != "":
		return "packages of one layer do not import each other: declare the small interface you need in " + pkg
	}
	return ""
}

// Would catch the first import that makes two packages one: those that import each other can no longer be checked
// apart.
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

// only says where a library may be imported. Tests may import any.
var only = []struct {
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
		"who is at the other end of a stream is decided in one place",
	},
	{
		"github.com/cockroachdb/pebble",
		[]string{
			"consensus/raftlog", "consensus/ledger", "node", "sensorio/rawlog", "internal/vfsfile", "internal/kv",
			"testnet/sim", "testnet/bench",
		},
		"what is durable, and when, is decided by those who own a store",
	},
	{"github.com/urfave/cli", []string{"cli"}, "flags are parsed at the top; below, settings are Config structs"},
	{
		"testing",
		[]string{
			"treaty/treatytest", "attribution/worldtest", "internal/recordings", "internal/fullset", "internal/browsertest", "testnet/sim",
			"testnet/trucetest", "node/internal/ledgertest", "node/observe/internal/observetest",
		},
		"testing in a program registers its flags and lets test code run in production; only testnet campaign's own process starts it",
	},
	{
		"truceline/treaty/treatytest",
		[]string{
			"attribution/worldtest", "testnet/sim", "testnet/accuracy", "node/internal/ledgertest",
			"node/observe/internal/observetest",
		},
		"its private keys are known to everybody",
	},
	{"truceline/attribution/worldtest", nil, "it is made up"},
	{"truceline/node/internal/ledgertest", []string{"node/observe/internal/observetest"}, "it belongs to a test"},
	{"truceline/node/observe/internal/observetest", nil, "it belongs to a test"},
	{"truceline/testnet/trucetest", nil, "it belongs to a test"},
	{"truceline/internal/recordings", nil, "only tests read the recordings"},
	{"truceline/internal/fullset", []string{"internal/browsertest"}, "it says which tests to leave out"},
	// The sandbox passes its own filter to the kernel, before it reads any input.
	{"unsafe", []string{"internal/sandbox"}, "no bytes from outside may meet it"},
	{"math/rand", nil, "use math/rand/v2 with a seed from Config, or crypto/rand"},
}

// strange says what a package must not know although it lies below it.
var strange = []struct {
	pkg, not string
	but      string // what it may know of that
	why      string
}{
	{
		"node/member", "truceline/sensorio", "truceline/sensorio/seal",
		"how detections come is the machine's business: it may be member of two networks at once",
	},
	{
		"node/judging", "truceline/sensorio", "truceline/sensorio/seal",
		"how detections come is the machine's business: it judges those of all nations alike",
	},
	{
		"node/judging", "truceline/node", "truceline/node/evidence",
		"it judges by what is in the ledger, however that got there, and has functions to say what it found",
	},
	{
		"node/judging/internal/cases", "truceline/node", "truceline/node/judging/search",
		"it is pure: stores, peers and clocks are its driver's",
	},
	{"node/judging/search", "truceline/node", "", "it is pure, and runs without a node"},
	{"node/judging/search", "truceline/consensus", "", "it is pure, and runs without a ledger"},
	{"node/judging/internal/cases", "truceline/consensus", "truceline/consensus/tally", "it is pure: it reads a View"},
	{
		"node/finalize", "truceline/node", "truceline/node/pool",
		"finality answers for no order: what is certified must not depend on where entries came from",
	},
	{"node/finalize", "truceline/consensus/tally", "", "what is certified must not depend on what it says"},
	{"node/member", "truceline/node/observe", "", "who may ask, and at what address, is the machine's business"},
	{"node/member", "net/http", "", "who may ask, and at what address, is the machine's business"},
}

// Would catch a member of a network that comes to know listeners and sensors' transports.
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
			for _, o := range strange {
				if s.pkg == o.pkg && in(name, o.not) && name != o.but && !in(i.path, o.pkg) {
					t.Errorf("%s:%d imports %s: %s", s.path, i.line, name, o.why)
				}
			}
		}
	}
}

// Would catch a library that spreads: each is known to one or two packages, so that it can be judged and replaced
// there.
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
			for _, o := range only {
				if in(name, o.library) && name != "math/rand/v2" && !in(s.pkg, o.packages...) {
					t.Errorf("%s:%d imports %s, which only %v may: %s", s.path, i.line, name, o.packages, o.why)
				}
			}
		}
	}
}

// A rule that nothing can break is not a rule: these imports must be refused, and those allowed.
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
		{"node/observe", "consensus/ledger", false, true},
		{"node/changeover", "node", false, true},
		{"node", "node/changeover", false, false},
		{"cli/truceline", "cli", false, true},
		{"cli", "testnet", false, true},
		{"node", "testnet", false, false},
		{"node", "utils", false, false},
	} {
		if why := importError(c.pkg, c.test, c.target); (why == "") != c.ok {
			t.Errorf("%s imports %s (test %v): allowed %v, want %v; %s", c.pkg, c.target, c.test, why == "", c.ok, why)
		}
	}
}
