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
	link    = regexp.MustCompile(`\]\(([^)\s]+)\)`)
	noSlug  = regexp.MustCompile(`[^\w\- ]`)
)

// Would catch a link in the documentation to a page or a heading that is gone: readers follow it when something is
// broken.
func TestLinks(t *testing.T) {
	base := root(t)
	read := func(file string) string {
		b, err := os.ReadFile(filepath.Join(base, filepath.FromSlash(file)))
		if err != nil {
			t.Errorf("%v", err)
		}
		return string(b)
	}
	links := 0
	for _, f := range files(t) {
		if path.Ext(f) != ".md" {
			continue
		}
		for _, m := range link.FindAllStringSubmatch(read(f), -1) {
			page, anchor, _ := strings.Cut(m[1], "#")
			if strings.Contains(page, "://") {
				continue
			}
			links++
			to := f
			if page != "" {
				to = path.Join(path.Dir(f), page)
			}
			text, found := read(to), anchor == ""
			for _, h := range heading.FindAllStringSubmatch(text, -1) {
				found = found || strings.ReplaceAll(noSlug.ReplaceAllString(strings.ToLower(h[1]), ""), " ",
					"-") == anchor
			}
			if !found {
				t.Errorf("%s: link to %s: there is no such heading", f, m[1])
			}
		}
	}
	if links == 0 {
		t.Error("no links were found")
	}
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
