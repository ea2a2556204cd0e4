package arch

import (
	"fmt"
	"go/ast"
	"path"
	"slices"
	"strings"
	"testing"
)

// pure lists the packages whose results every nation must reproduce: the whole core, and some more. Their output
// depends only on their state and input.
var pure = append([]string{
	"sensorio/seal", "sensorio/sapient/session", "node/inquiry/exhibit/analysis", "node/inquiry/exhibit/crater",
	"publish/events",
}, corePackages...)

const whyPure = "every nation must compute the same result: pass time, randomness and I/O in as arguments"

// bannedImports lists the standard packages that a pure package must not import.
var bannedImports = []string{
	"os", "net", "log", "sync", "math/rand", "crypto/rand", "runtime", "syscall", "database", "context", "plugin",
	"expvar",
}

// excused maps each exception to bannedImports, written as "package import", to its reason.
var excused = map[string]string{
	"treaty crypto/rand": "batch verification of Ed25519 draws secret coefficients; its answer does not depend on them " +
		"(a false accept has a chance of 2^-128, a false reject none)",
	"treaty/internal/sigcache sync": "the cache of valid signatures saves time, and changes no answer",
	"internal/memo sync":            "its caches of pure functions serve the judge's workers, and change no answer",
}

// bannedCalls lists the functions that a pure package must not use, by the name of their package.
var bannedCalls = map[string][]string{
	"time":    {"Now", "Since", "Until", "Sleep", "After", "AfterFunc", "Tick", "NewTimer", "NewTicker"},
	"maphash": {"MakeSeed"},
	"reflect": {"Select"},
}

// impurities returns the violations in one file of a pure package.
func impurities(s source) (found []string) {
	bad := func(line int, format string, args ...any) {
		found = append(found, fmt.Sprintf("%s:%d ", s.path, line)+fmt.Sprintf(format, args...))
	}
	for _, i := range s.ast.Imports {
		name := path.Base(strings.Trim(i.Path.Value, `"`))
		if i.Name != nil && bannedCalls[name] != nil {
			bad(fset.Position(i.Pos()).Line, "renames %s, which hides its calls from this test", name)
		}
	}
	for _, i := range s.imports {
		if i.ours || excused[s.pkg+" "+i.path] != "" {
			continue
		}
		if in(i.path, bannedImports...) {
			bad(i.line, "imports %s", i.path)
		}
	}
	ast.Inspect(s.ast, func(n ast.Node) bool {
		switch x := n.(type) {
		case *ast.GoStmt:
			bad(fset.Position(x.Pos()).Line, "starts a goroutine")
		case *ast.SelectStmt:
			bad(fset.Position(x.Pos()).Line, "selects: the choice is random")
		case *ast.FuncDecl:
			if x.Recv == nil && x.Name.Name == "init" {
				bad(fset.Position(x.Pos()).Line, "has an init function")
			}
		case *ast.SelectorExpr:
			if id, ok := x.X.(*ast.Ident); ok && id.Obj == nil && slices.Contains(bannedCalls[id.Name], x.Sel.Name) {
				bad(fset.Position(x.Pos()).Line, "uses %s.%s", id.Name, x.Sel.Name)
			}
		}
		return true
	})
	return found
}

// Would catch a clock, randomness, a goroutine or I/O in a package whose results are signed.
func TestPurePackages(t *testing.T) {
	for _, s := range sources(t) {
		if s.test || !in(s.pkg, pure...) || in(s.pkg, "treaty/treatytest", "attribution/worldtest") {
			continue
		}
		for _, f := range impurities(s) {
			t.Errorf("%s: %s", f, whyPure)
		}
	}
}

// Would catch an impurities function that misses violations, or reports a pure file.
func TestPureRule(t *testing.T) {
	bad := parse(t, "consensus/tally/bad.go", []byte(`package tally

import (
	"crypto/rand"
	"net/http"
	"time"; clock "time"
)

func init() {}

func f() {
	go f()
	select {}
	_ = time.Now()
	_ = rand.Reader
	_ = http.DefaultClient
}
`))
	got := strings.Join(impurities(bad), "\n")
	for _, want := range []string{
		":4 imports crypto/rand", ":5 imports net/http", ":9 has an init", ":12 starts a goroutine", ":13 selects",
		":14 uses time.Now", ":6 renames time",
	} {
		if !strings.Contains(got, want) {
			t.Errorf("%q not found in:\n%s", want, got)
		}
	}
	good := parse(t, "consensus/tally/good.go",
		[]byte("package tally\n\nimport \"time\"\n\nconst d = 2 * time.Second\n"))
	if f := impurities(good); len(f) > 0 {
		t.Errorf("refused: %v", f)
	}
}
