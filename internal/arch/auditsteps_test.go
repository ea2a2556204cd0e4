package arch

import (
	"flag"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

var rewrite = flag.Bool("rewrite", false, "write the current sizes to docs/developers/audit.md")

var (
	// stepRow matches a step of the reading order: the row up to its size, its number, its files and its size.
	stepRow   = regexp.MustCompile(`(?m)^(\| (\d+) \|[^|]+\|([^|]+)\|[^|]*\|) ([\d,]+) \|$`)
	backquote = regexp.MustCompile("`([^`]+)`")
)

// Would catch a file that decides verdicts but that no auditor is told to read, and a stated size that is wrong by more
// than a tenth.
func TestAuditSteps(t *testing.T) {
	name := filepath.Join(root(t), "docs/developers/audit.md")
	guide, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	unread := slices.DeleteFunc(slices.Clone(sources(t)), func(s source) bool {
		return s.test || !slices.Contains(corePackages, s.pkg)
	})
	updated := stepRow.ReplaceAllStringFunc(string(guide), func(row string) string {
		m := stepRow.FindStringSubmatch(row)
		step, lines := m[2], 0
		for _, quoted := range backquote.FindAllStringSubmatch(m[3], -1) {
			pattern, before := quoted[1], lines
			unread = slices.DeleteFunc(unread, func(s source) bool {
				if matches, _ := path.Match(pattern, s.path); !matches && s.pkg != pattern {
					return false
				}
				lines += s.lines
				return true
			})
			if lines == before {
				t.Errorf("step %s of the audit guide names %s, which adds no file of the core", step, pattern)
			}
		}
		stated, _ := strconv.Atoi(strings.ReplaceAll(m[4], ",", ""))
		if !*rewrite && max(stated-lines, lines-stated) > max(100, lines/10) {
			t.Errorf("step %s of the audit guide has %d lines, not %d. Run: go test ./internal/arch -rewrite",
				step, lines, stated)
		}
		hundreds := (lines + 50) / 100
		return m[1] + " " + strings.TrimPrefix(fmt.Sprintf("%d,%d00 |", hundreds/10, hundreds%10), "0,")
	})
	for _, s := range unread {
		t.Errorf("%s is in the core, but in no step: add it to docs/developers/audit.md#reading-order", s.path)
	}
	if *rewrite {
		if err := os.WriteFile(name, []byte(updated), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}
