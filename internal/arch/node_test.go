package arch

import (
	"fmt"
	"go/ast"
	"go/types"
	"path"
	"strings"
	"testing"
)

// parts lists, for each part of a node and of the public site, the packages of its top-level folder that it may import.
var parts = map[string]string{
	"node/access":   "",
	"node/archiver": "",
	"node/backup":   "access inquiry/exhibitstore member citedevidence",
	"node/filing":   "casefile peer inquiry/inquiryapi",
	"node/inspect":  "casefile evidence citedevidence judging/search internal/pending internal/pseudonym",
	"node/status":   "alert archiver judging citedevidence member peer internal/cosigner inquiry/exhibitstore internal/pending",
	"node/operator": "access alert backup casefile evidence filing inspect invite judging operator/internal status " +
		"inquiry internal/pending",

	"node/inquiry":              "inquiry",
	"node/inquiry/exhibitstore": "peer inquiry/exhibit",
	"node/internal/cosigner":    "peer",

	"node/member/internal/author":       "evidence peer pool",
	"node/member/internal/database":     "",
	"node/member/internal/doublesign":   "peer",
	"node/member/internal/fsck":         "evidence finalize citedevidence member/internal",
	"node/member/internal/misbehaviour": "pool member/internal/tallyledger",
	"node/member/internal/order":        "finalize pool member/internal/tallyledger",
	"node/member/internal/pacemaker":    "finalize pool",
	"node/member/internal/history":      "member/internal/snapshot peer",
	"node/member/internal/snapshot":     "",
	"node/member/internal/tallyledger":  "",

	"publish/accordmux":         "",
	"publish/internal/cache":    "",
	"publish/standing":          "",
	"publish/events":            "barrage standing",
	"publish/index":             "events standing",
	"publish/pqcheckpoint":      "index",
	"publish/report":            eventText,
	"publish/match":             eventText + "report",
	"publish/view":              eventText + "barrage internal/cache index pqcheckpoint match report",
	"publish/site":              eventText + "index match report style view",
	"publish/api/internal/feed": eventText + "report view",
}

// eventText lists the packages with which a part of the public site counts and describes events.
const eventText = "events standing gazetteer maps incursiontext "

// wholes maps each type that connects many components to the packages that may refer to it.
var wholes = map[string][]string{
	"node.Node":          {"node/changeover", "cli", "testnet"},
	"node/member.Member": {"=node", "testnet"},
	"publish/api.Server": {"=node", "publish/mirror", "publish/internal/apitest", "cli", "testnet"},
}

// nodeViolations returns a file's violations of `parts` and wholes.
func nodeViolations(s source) (found []string) {
	allowed, isPart := parts[s.pkg]
	top, _, _ := strings.Cut(s.pkg, "/")
	servesHTTP := in(s.pkg, "node/operator", "publish/accordmux")
	packages := map[string]string{} // by their names in the file
	for _, spec := range s.ast.Imports {
		target := strings.TrimPrefix(strings.Trim(spec.Path.Value, `"`), module+"/")
		name := path.Base(target)
		if spec.Name != nil {
			name = spec.Name.Name
		}
		packages[name] = target
		below, isSibling := strings.CutPrefix(target, top+"/")
		if isPart && (isSibling && !in(below, strings.Fields(allowed)...) || target == "net/http" && !servesHTTP) {
			found = append(found, fmt.Sprintf("%s imports %s, which is outside its job", s.path, target))
		}
	}
	if s.pkg == "node/member" {
		found = append(found, wholeMemberUses(s)...)
	}
	for n := range ast.Preorder(s.ast) {
		selector, ok := n.(*ast.SelectorExpr)
		if !ok {
			continue
		}
		qualifier, ok := selector.X.(*ast.Ident)
		if !ok || qualifier.Obj != nil {
			continue
		}
		name := packages[qualifier.Name] + "." + selector.Sel.Name
		if owners, isWhole := wholes[name]; isWhole && !in(s.pkg, owners...) {
			found = append(found, fmt.Sprintf("%s uses a whole %s: pass only the values and functions that it needs",
				fset.Position(n.Pos()), name))
		}
	}
	return found
}

// wholeMemberUses returns the places where a component inside package member holds or accepts the whole Member.
func wholeMemberUses(s source) (found []string) {
	var visit func(ast.Node) bool
	visit = func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncDecl:
			return !isMethod(n, "*Member") && n.Name.Name != "New"
		case *ast.TypeSpec:
			return n.Name.Name != "Member"
		case *ast.SelectorExpr: // the selected name belongs to another package or type
			ast.Inspect(n.X, visit)
			return false
		case *ast.Ident:
			if n.Name == "Member" {
				found = append(found, fmt.Sprintf("%s uses a whole Member: pass only the values and functions "+
					"that it needs", fset.Position(n.Pos())))
			}
		}
		return true
	}
	ast.Inspect(s.ast, visit)
	return found
}

// isMethod reports whether d declares a method of the given receiver.
func isMethod(d ast.Decl, receiver string) bool {
	f, ok := d.(*ast.FuncDecl)
	return ok && f.Recv != nil && types.ExprString(f.Recv.List[0].Type) == receiver
}

// Would catch work that is added to Node or Member, instead of to one of their parts.
func TestWholesStaySmall(t *testing.T) {
	for _, c := range []struct {
		pkg, receiver string
		limit         int
	}{{"node", "*Node", 55}, {"node/member", "*Member", 40}} {
		methods := 0
		for _, s := range sources(t) {
			for _, d := range s.ast.Decls {
				if s.pkg == c.pkg && !s.test && isMethod(d, c.receiver) {
					methods++
				}
			}
		}
		if methods == 0 || methods > c.limit {
			t.Errorf("%s has %d methods, want 1 to %d: give new work to a part", c.receiver, methods, c.limit)
		}
	}
}

// Would catch a part of the node that takes on a second job, or that reaches everything through one large type.
func TestNodeParts(t *testing.T) {
	for _, s := range sources(t) {
		if s.test {
			continue
		}
		for _, violation := range nodeViolations(s) {
			t.Error(violation)
		}
	}
}

// Would catch a nodeViolations that accepts everything.
func TestNodePartsRule(t *testing.T) {
	for _, c := range []struct {
		pkg, code  string
		violations int
	}{
		{"node/status", `import "truceline/node/member"; var _ member.Status`, 0},
		{"node/status", `import m "truceline/node/member"; var _ *m.Member`, 1},
		{"node/filing", `import "net/http"`, 1},
		{"node/inspect", `import "truceline/node/filing"`, 1},
		{"publish/site", `import "truceline/publish/api"; func f(*api.Server)`, 2},
		{"publish/view", `import "net/http"`, 1},
		{"publish/index", `import "truceline/publish/view"`, 1},
		{"node/operator", `import "truceline/node"; func f(*node.Node)`, 1},
		{"node/member/internal/fsck", `import "truceline/node/member"`, 1},
		{"node/member", `type proposer struct{ n *Member }; func compact(*Member)`, 2},
		{"node/member", `type Member struct{}; func New() *Member; func (*Member) Run(); var _ raftnet.Member`, 0},
		{"node/changeover", `import "truceline/node"; func f(*node.Node)`, 0},
	} {
		if got := nodeViolations(parse(t, c.pkg+"/x.go", []byte("package x; "+c.code))); len(got) != c.violations {
			t.Errorf("%s: %s: got %v, want %d violations", c.pkg, c.code, got, c.violations)
		}
	}
}
