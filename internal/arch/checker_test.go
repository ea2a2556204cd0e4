package arch

import (
	"os/exec"
	"strings"
	"testing"
)

// Would catch a rehearsal that shares the mistakes of the code that it checks, or whose people bypass the commands.
func TestRehearsalIsIndependent(t *testing.T) {
	list := exec.Command("go", "list", "-deps", "./testnet/sim/internal/promise", "./testnet/sim/internal/people")
	list.Dir = root(t)
	out, err := list.Output()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}
	for _, path := range strings.Fields(string(out)) {
		pkg, ours := strings.CutPrefix(path, module+"/")
		// The promise "no suppression" is defined by the results of the search alone, so its packages are allowed.
		searches := pkg == "node/judging/search" || pkg == "node/judging/internal/incursion"
		if ours && !searches && in(pkg, "consensus", "node", "cli", "publish/events", "publish/standing") {
			t.Errorf("the checker or the people import %s: "+
				"they must use only commands and HTTP, and count independently", pkg)
		}
	}
}
