package arch

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
)

// module is the import path of the root module.
const module = "truceline"

// source is one Go file of the module.
type source struct {
	path    string // relative to the module's root, with slashes
	pkg     string // the package's folder, relative to the module's root
	test    bool   // whether the name ends in _test.go
	ast     *ast.File
	lines   int
	imports []imported
}

// imported is one import of a source file.
type imported struct {
	path string // the package's folder if ours, and otherwise its import path
	ours bool
	line int
}

var fset = token.NewFileSet()

// root returns the folder that contains go.mod.
func root(t *testing.T) string {
	t.Helper()
	dir, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	for {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return dir
		}
		up := filepath.Dir(dir)
		if up == dir {
			t.Fatal("no go.mod above the test's folder")
		}
		dir = up
	}
}

// files returns the paths of all files of the project, relative to its root. It omits version control, nested modules,
// build output and test data.
func files(t *testing.T) []string {
	t.Helper()
	base := root(t)
	var out []string
	err := filepath.WalkDir(base, func(p string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		rel, err := filepath.Rel(base, p)
		if err != nil {
			return err
		}
		rel = filepath.ToSlash(rel)
		if d.IsDir() {
			name := d.Name()
			if rel != "." && (name == ".git" || name == ".artifacts" || name == "testdata" || name == "node_modules") {
				return fs.SkipDir
			}
			if path.Dir(rel) == ".ci/released" { // a release's stored files never change
				return fs.SkipDir
			}
			if _, err := os.Stat(filepath.Join(p, "go.mod")); rel != "." && err == nil {
				return fs.SkipDir
			}
			return nil
		}
		if d.Type().IsRegular() {
			out = append(out, rel)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return out
}

// sources returns all Go files. They are parsed only once.
func sources(t *testing.T) []source {
	t.Helper()
	base := root(t)
	parsedOnce.Do(func() {
		for _, f := range files(t) {
			// like the go command, skip folders such as .ci
			if !strings.HasSuffix(f, ".go") || strings.HasPrefix(f, ".") {
				continue
			}
			b, err := os.ReadFile(filepath.Join(base, filepath.FromSlash(f)))
			if err != nil {
				t.Fatal(err)
			}
			parsedSources = append(parsedSources, parse(t, f, b))
		}
	})
	if len(parsedSources) < 10 {
		t.Fatalf("only %d Go files found: the walk is broken", len(parsedSources))
	}
	return parsedSources
}

var (
	parsedOnce    sync.Once
	parsedSources []source
)

func parse(t *testing.T, name string, text []byte) source {
	t.Helper()
	f, err := parser.ParseFile(fset, name, text, parser.ParseComments)
	if err != nil {
		t.Fatal(err)
	}
	s := source{
		path: name, pkg: path.Dir(name), test: strings.HasSuffix(name, "_test.go"), ast: f,
		lines: strings.Count(string(text), "\n"),
	}
	for _, i := range f.Imports {
		p, err := strconv.Unquote(i.Path.Value)
		if err != nil {
			t.Fatal(err)
		}
		rel, ours := strings.CutPrefix(p, module+"/")
		s.imports = append(s.imports, imported{path: rel, ours: ours, line: fset.Position(i.Pos()).Line})
	}
	return s
}

// in reports whether pkg is one of the given packages, or lies below one. A trailing * matches by prefix
// ("consensus/raft*"), and a leading = demands an exact match.
func in(pkg string, packages ...string) bool {
	return slices.ContainsFunc(packages, func(r string) bool {
		if prefix, ok := strings.CutSuffix(r, "*"); ok {
			return strings.HasPrefix(pkg, prefix)
		}
		if exact, ok := strings.CutPrefix(r, "="); ok {
			return pkg == exact
		}
		return pkg == r || strings.HasPrefix(pkg, r+"/")
	})
}
