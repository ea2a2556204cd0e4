package arch

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

var (
	sourcePath = regexp.MustCompile("`((?:treaty|consensus|attribution|sensorio|node|internal|cli)/[\\w/.]+)`")
	// promiseRow matches a row's function, file and mutant.
	promiseRow = regexp.MustCompile("(?m)\\| `(?:\\w+\\.)?(\\w+)` \\| `(\\S+\\.go)` \\| ([^|]+?)(?: †)? \\|$")
)

// Would catch a file, function or mutant that was renamed, so that the audit guide misleads its reader.
func TestAuditGuide(t *testing.T) {
	read := func(name string) string {
		b, err := os.ReadFile(filepath.Join(root(t), name))
		if err != nil {
			t.Fatal(err)
		}
		return string(b)
	}
	guide, mutants := read("docs/developers/audit.md"), read(".ci/mutants")
	for _, m := range sourcePath.FindAllStringSubmatch(guide, -1) {
		if _, err := os.Stat(filepath.Join(root(t), m[1])); err != nil {
			t.Errorf("the audit guide names %s, which does not exist", m[1])
		}
	}
	rows := promiseRow.FindAllStringSubmatch(guide, -1)
	if len(rows) == 0 {
		t.Fatal("the audit guide has no table of promises")
	}
	for _, row := range rows {
		function, file, mutant := row[1], row[2], row[3]
		if !regexp.MustCompile(`(?m)^func (\(.*?\) )?` + function + `\(`).MatchString(read(file)) {
			t.Errorf("the audit guide names the function %s, which is not in %s", function, file)
		}
		if !strings.Contains(mutants, `"`+mutant+`" `) {
			t.Errorf("the audit guide names the mutant %q, which is not in .ci/mutants", mutant)
		}
	}
}
