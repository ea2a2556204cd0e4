package arch

import (
	"fmt"
	"go/ast"
	"go/types"
	"path"
	"strings"
	"testing"
)

// nodeParts lists, for each part of a node, the packages below node/ that it may import.
var nodeParts = map[string]string{
	"access":   "",
	"archiver": "",
	"backup":   "access internal/exhibitstore member kept internal/index",
	"filing":   "casefile peer observe/view internal/index",
	"inspect":  "casefile evidence kept judging/search observe/view internal/index internal/pending internal/pseudonym",
	"status": "alert archiver judging kept member peer observe/view observe/report internal/cosigner " +
		"internal/exhibitstore internal/index internal/pending",
	"operator": "access alert backup casefile evidence filing inspect invite judging observe/view observe/report " +
		"operator/internal status internal/exhibitstore internal/httplimit internal/inquiries internal/pending",

	"internal/accordmux":    "",
	"internal/exhibitstore": "peer internal/index",
	"internal/cosigner":     "peer internal/notes",
	"internal/inquiries":    "internal/exhibitstore internal/index",

	"member/internal/author":       "evidence peer pool",
	"member/internal/database":     "",
	"member/internal/fsck":         "evidence finalize kept member/internal",
	"member/internal/misbehaviour": "pool member/internal/tallyledger",
	"member/internal/order":        "finalize pool member/internal/tallyledger",
	"member/internal/pacemaker":    "finalize pool",
	"member/internal/peermemory":   "peer",
	"member/internal/history":      "member/internal/snapshot peer",
	"member/internal/snapshot":     "",
	"member/internal/tallyledger":  "",

	"internal/cache":        "",
	"internal/index":        "",
	"internal/notes":        "internal/index",
	"observe/report":        "",
	"observe/match":         "observe/report",
	"observe/view":          "internal/cache internal/index internal/notes observe/match observe/report",
	"observe/page":          "internal/index observe/match observe/report observe/view",
	"observe/internal/feed": "observe/report observe/view",
}

// wholes maps each type that connects many components to the packages that may refer to it.
var wholes = map[string][]string{
	"node.Node":          {"node/changeover", "cli", "testnet"},
	"node/member.Member": {"=node", "testnet"},
	"publish/api.Server": {"=node", "publish/internal/apitest", "cli", "testnet"},
}

// nodeViolations returns a file's violations of nodeParts and wholes.
func nodeViolations(s source) (found []string) {
	allowed, isPart := nodeParts[strings.TrimPrefix(s.pkg, "node/")]
	servesHTTP := in(s.pkg, "node/operator", "publish/accordmux")
	packages := map[string]string{} // by their names in the file
	for _, spec := range s.ast.Imports {
		target := strings.TrimPrefix(strings.Trim(spec.Path.Value, `"`), module+"/")
		name := path.Base(target)
		if spec.Name != nil {
			name = spec.Name.Name
		}
		packages[name] = target
		below, inNode := strings.CutPrefix(target, "node/")
		if isPart && (inNode && !in(below, strings.Fields(allowed)...) || target == "net/http" && !servesHTTP) {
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
		{"publish/site", `import "truceline/publish/api"; func f(*observe.Server)`, 2},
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
