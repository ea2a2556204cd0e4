package arch

import (
	"bytes"
	"go/ast"
	"go/importer"
	"go/types"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// standingFlags lists, by package and type, the JSON keys on what has become of a verdict. The first of the files that
// may use each converts it to and from a standing.Change. The others only print or fetch the next verdict's id.
var standingFlags = []struct{ pkg, typ, fields, files string }{
	{"publish/standing", "Keys", "SupersededBy Latest Withdrawn Overturned", "publish/standing/keys.go"},
	{"node/inquiry/inquiryapi", "Verdict", "SupersededBy Change", "node/inquiry/inquiryapi/verdict.go"},
	{"publish/view", "Verdict", "SupersededBy Withdrawn Contested Change", "publish/view/standing.go"},
	{"node/status", "Breach", "Withdrawn Contested", "node/status/recent.go"},
	{
		"node/inquiry/inquiryapi", "Verdict", "NextVerdict",
		"node/inquiry/inquiryapi/verdict.go node/inquiry/recounts.go node/inquiry/requests.go",
	},
	{
		"publish/view", "Verdict", "NextVerdict", "publish/view/standing.go publish/view/feeds.go " +
			"publish/api/internal/feed/csv.go publish/api/internal/feed/geojson.go cli/internal/verdict/show.go",
	},
}

// typeChecker checks this module's packages from source. It leaves other modules out, and ignores the resulting errors.
type typeChecker struct {
	files    map[string][]*ast.File
	bodies   map[string]bool // the packages whose functions must be checked too
	packages map[string]*types.Package
	standard types.Importer
	info     types.Info
}

func (c *typeChecker) Import(path string) (*types.Package, error) {
	pkg, ours := strings.CutPrefix(path, module+"/")
	switch {
	case slices.Contains([]string{"cmp", "iter", "maps", "slices"}, path): // their results have this module's types
		return c.standard.Import(path)
	case !ours:
		return nil, types.Error{Fset: fset, Msg: "left out"}
	case c.packages[pkg] == nil:
		config := types.Config{Importer: c, IgnoreFuncBodies: !c.bodies[pkg], Error: func(error) {}}
		c.packages[pkg], _ = config.Check(path, fset, c.files[pkg], &c.info)
	}
	return c.packages[pkg], nil
}

// Would catch a reader that combines the flags itself. Their meanings overlap, so such readers come to disagree.
func TestReadersSwitchOnChange(t *testing.T) {
	c := &typeChecker{
		files: map[string][]*ast.File{}, bodies: map[string]bool{}, packages: map[string]*types.Package{},
		standard: importer.ForCompiler(fset, "source", nil), info: types.Info{Uses: map[*ast.Ident]types.Object{}},
	}
	var names []string
	for _, f := range standingFlags {
		names = append(names, strings.Fields(f.fields)...)
	}
	suspects := map[*ast.Ident]string{}
	for _, s := range sources(t) {
		if s.test {
			continue
		}
		c.files[s.pkg] = append(c.files[s.pkg], s.ast)
		ast.Inspect(s.ast, func(n ast.Node) bool {
			if id, ok := n.(*ast.Ident); ok && slices.Contains(names, id.Name) {
				suspects[id], c.bodies[s.pkg] = s.path, true
			}
			return true
		})
	}
	for pkg := range c.bodies {
		_, _ = c.Import(module + "/" + pkg)
	}
	for _, f := range standingFlags {
		owner, files := c.packages[f.pkg], strings.Fields(f.files)
		for name := range strings.FieldsSeq(f.fields) {
			field, _, _ := types.LookupFieldOrMethod(owner.Scope().Lookup(f.typ).Type(), true, owner, name)
			uses := 0
			for id, file := range suspects {
				if field == nil || c.info.Uses[id] != field {
					continue
				}
				if uses++; !slices.Contains(files, file) {
					t.Errorf("%s uses %s.%s: switch on the standing.Change that %s makes of it",
						fset.Position(id.Pos()), f.typ, name, files[0])
				}
			}
			if uses == 0 {
				t.Errorf("nothing uses %s.%s: the search is broken", f.typ, name)
			}
		}
	}
}

// The compiler does not see templates. Would catch one that takes a verdict with a successor for a fallen one.
func TestTemplatesSwitchOnChange(t *testing.T) {
	folders := []string{"publish/site/templates", "node/operator/review", "node/operator/internal/*/assets"}
	for _, pattern := range folders {
		files, _ := filepath.Glob(filepath.Join(root(t), pattern, "*.html"))
		if len(files) == 0 {
			t.Errorf("%s has no templates: the search is broken", pattern)
		}
		for _, file := range files {
			if text, err := os.ReadFile(file); err != nil || bytes.Contains(text, []byte(".SupersededBy")) {
				t.Errorf("%s uses SupersededBy (%v): switch on the verdict's standing.Change", file, err)
			}
		}
	}
}
