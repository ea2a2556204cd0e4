package arch

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// maxLines is the length above which a file probably has two jobs.
const maxLines = 500

// longFiles maps each file that may exceed maxLines to the reason.
var longFiles = map[string]string{}

// Would catch a package without a comment that states its purpose, guarantees and limits.
func TestPackageComments(t *testing.T) {
	has := map[string]bool{}
	for _, s := range sources(t) {
		if s.test {
			continue
		}
		has[s.pkg] = has[s.pkg] || s.ast.Doc != nil && len(s.ast.Doc.Text()) >= 40
	}
	for pkg, ok := range has {
		if !ok {
			t.Errorf("package %s has no package comment: state its purpose, guarantees and limits", pkg)
		}
	}
}

// Would catch a file that has grown to do two jobs. Long test files are only logged.
func TestFileLength(t *testing.T) {
	seen := map[string]bool{}
	for _, s := range sources(t) {
		if s.lines <= maxLines {
			continue
		}
		seen[s.path] = true
		switch {
		case s.test:
			t.Logf("%s has %d lines: perhaps one test file per theme", s.path, s.lines)
		case longFiles[s.path] == "":
			t.Errorf("%s has %d lines, over %d: split it, or add it to longFiles with the reason", s.path,
				s.lines, maxLines)
		}
	}
	for f := range longFiles {
		if !seen[f] {
			t.Errorf("%s is no longer long: take it off the list", f)
		}
	}
}

// banned lists the words that no file may contain, with the reason. Each is split in two here, so that this file passes
// the check too.
var banned = []struct {
	re  *regexp.Regexp
	why string
}{
	{
		regexp.MustCompile(`\b(TO` + `DO|FIX` + `ME)\b|\bX` + `XX:|// X` + `XX\b`),
		"file an issue for unfinished work, or state what is missing and why",
	},
	{
		regexp.MustCompile(`(?i)proxy\.golang` + `\.org|sum\.golang` + `\.org|registry\.npm` + `js|artifact` + `ory\.|docker\.` + `io/|ghcr\.` + `io/|pypi\.` + `org`),
		"the build machine chooses the registries, not the project",
	},
}

// text matches the names of text files that developers write.
var text = regexp.MustCompile(`(\.(go|md|sh|ya?ml|html|css|js|cddl|txt|txtar|mod|toml|json)|^\.ci/run|Makefile|Dockerfile)$`)

// Would catch markers of unfinished work, and names of hosts that the project must not depend on.
func TestBannedWords(t *testing.T) {
	base := root(t)
	n := 0
	for _, f := range files(t) {
		if !text.MatchString(f) || strings.HasSuffix(f, "go.sum") {
			continue
		}
		n++
		b, err := os.ReadFile(filepath.Join(base, filepath.FromSlash(f)))
		if err != nil {
			t.Fatal(err)
		}
		for _, w := range banned {
			if at := w.re.FindIndex(b); at != nil {
				t.Errorf("%s:%d holds %q: %s", f, 1+strings.Count(string(b[:at[0]]), "\n"), b[at[0]:at[1]], w.why)
			}
		}
	}
	if n < 20 {
		t.Errorf("only %d text files found: the walk is broken", n)
	}
}
