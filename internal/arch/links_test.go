package arch

import (
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

var (
	heading = regexp.MustCompile(`(?m)^#+ (.*)$`)
	noSlug  = regexp.MustCompile(`[^\w\- ]`)
	link    = regexp.MustCompile(`\]\(([^):\s]+)\)`)
	// mention matches the path of a page in the source tree, or in the installed package.
	mention = regexp.MustCompile(`\b(?:docs|doc/truceline)/([\w/-]+\.md(?:#[\w-]+)?)`)
)

// Would catch a reference to a missing page or heading in the manual, a help text, an error, a comment or a script.
// Also catches a page that no README.md of the manual lists.
func TestLinks(t *testing.T) {
	base, all := root(t), files(t)
	listed := map[string]bool{}
	for _, f := range all {
		if !text.MatchString(f) && !in(f, ".ci") && !in(f, "cli/release") && path.Ext(f) != ".py" {
			continue
		}
		content, err := os.ReadFile(filepath.Join(base, f))
		if err != nil {
			t.Fatal(err)
		}
		for _, target := range linkTargets(f, string(content)) {
			page, anchor, _ := strings.Cut(target, "#")
			listed[page] = listed[page] || path.Base(f) == "README.md" && f != page
			if !hasAnchor(filepath.Join(base, page), anchor) {
				t.Errorf("%s refers to %s, which does not exist", f, target)
			}
		}
	}
	for _, f := range all {
		if in(f, "docs") && path.Ext(f) == ".md" && !listed[f] {
			t.Errorf("no README.md links to %s: add it to its reader's first page", f)
		}
	}
}

// linkTargets returns the targets of a file's links and mentions, as paths from the module's root.
func linkTargets(file, content string) (targets []string) {
	for line := range strings.Lines(content) {
		if !strings.Contains(line, ".md") { // this test is much faster than the regular expression
			continue
		}
		for _, m := range mention.FindAllStringSubmatch(line, -1) {
			targets = append(targets, "docs/"+m[1])
		}
	}
	if path.Ext(file) != ".md" {
		return targets
	}
	for _, m := range link.FindAllStringSubmatch(content, -1) {
		if strings.HasPrefix(m[1], "#") {
			targets = append(targets, file+m[1])
		} else {
			targets = append(targets, path.Join(path.Dir(file), m[1]))
		}
	}
	return targets
}

// hasAnchor reports whether a file exists and, unless anchor is empty, has that heading.
func hasAnchor(file, anchor string) bool {
	content, err := os.ReadFile(file)
	if err != nil || anchor == "" {
		return err == nil
	}
	for _, h := range heading.FindAllStringSubmatch(string(content), -1) {
		if strings.ReplaceAll(noSlug.ReplaceAllString(strings.ToLower(h[1]), ""), " ", "-") == anchor {
			return true
		}
	}
	return false
}

// Would catch a guide that sends a developer to a file or package that has moved.
func TestGuidePaths(t *testing.T) {
	base := root(t)
	guide, err := os.ReadFile(filepath.Join(base, "docs", "developers", "README.md"))
	if err != nil {
		t.Fatal(err)
	}
	quoted := regexp.MustCompile("`((?:attribution|cli|consensus|internal|node|sensorio|testnet|treaty)/[a-z_/.-]+)`")
	for _, m := range quoted.FindAllStringSubmatch(string(guide), -1) {
		if _, err := os.Stat(filepath.Join(base, m[1])); err != nil {
			t.Errorf("docs/developers/README.md names %s, which does not exist", m[1])
		}
	}
}
