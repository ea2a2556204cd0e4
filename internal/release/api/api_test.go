package api

import (
	"flag"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var rewrite = flag.Bool("rewrite", false, "write the unreleased names to .ci/released/next.txt")

const (
	root     = "../../../"
	released = root + ".ci/released/"
	remedy   = "go test ./internal/release/api -rewrite"
)

// item matches a line of a surface.txt: the package, the receiver of a method, and the name.
var item = regexp.MustCompile(`^go (\S+) (?:const|var|func|type|field|method) (?:\(\*?(\w+)\) )?([\w.]+)`)

// Would catch a promised name that was deleted, and a name that was exported by accident and would have to stay.
func TestNames(t *testing.T) {
	packages := read(t, "packages.txt")
	for _, p := range packages {
		// The cache of test results does not see what a child process reads.
		if _, err := os.ReadDir(root + strings.TrimPrefix(p, "truceline/")); err != nil {
			t.Fatal(err)
		}
	}
	now := names(goCommand(t, append([]string{"run", ".ci/released/api.go"}, packages...)...), packages)
	promised, gone := names(read(t, "*/surface.txt"), packages), names(read(t, "*/gone.txt"), packages)
	for _, name := range read(t, "*/names.txt") {
		promised[name] = true
	}
	for _, name := range without(promised, now) {
		if !gone[name] {
			t.Errorf("%s is promised, but gone: restore it, and mark it as deprecated if it is obsolete", name)
		}
	}

	added := without(now, promised)
	if *rewrite {
		if err := os.WriteFile(released+"next.txt", []byte(strings.Join(append(added, ""), "\n")), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	listed := read(t, "next.txt")
	for _, name := range added {
		if !slices.Contains(listed, name) {
			t.Errorf("%s is new, and can never be removed once it is released. If users need it, run: %s", name, remedy)
		}
	}
	for _, name := range listed {
		if !slices.Contains(added, name) {
			t.Errorf(".ci/released/next.txt lists %s, which is not a new name. Run: %s", name, remedy)
		}
	}
}

// Would catch a package that users can take for promised, but that no check covers.
func TestPackagesAreListed(t *testing.T) {
	packages := read(t, "packages.txt")
	for _, p := range goCommand(t, "list", "./treaty/...", "./attribution/...", "./sensorio/...", "./node",
		"./testnet", "./testnet/trucetest") {
		if !strings.Contains(p+"/", "/internal/") && !slices.Contains(packages, p) {
			t.Errorf("%s is public: move it into a folder internal, or add it to .ci/released/packages.txt", p)
		}
	}
}

// names returns the names that the items declare in the given packages, such as "truceline/treaty Verdict.Party".
func names(items, packages []string) map[string]bool {
	set := map[string]bool{}
	for _, line := range items {
		if m := item.FindStringSubmatch(line); m != nil && slices.Contains(packages, m[1]) {
			set[m[1]+" "+strings.TrimPrefix(m[2]+"."+m[3], ".")] = true
		}
	}
	return set
}

func without(a, b map[string]bool) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(a)), func(name string) bool { return b[name] })
}

// read returns the lines of the files in .ci/released that match a pattern.
func read(t *testing.T, pattern string) (all []string) {
	t.Helper()
	files, _ := filepath.Glob(released + pattern)
	if len(files) == 0 {
		t.Fatalf(".ci/released/%s is missing: restore it from git", pattern)
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, lines(text)...)
	}
	return all
}

func goCommand(t *testing.T, args ...string) []string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "go", args...)
	cmd.Dir, cmd.Stderr = root, t.Output()
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("go %s: %v", args[0], err)
	}
	return lines(out)
}

// lines omits empty lines and comments.
func lines(text []byte) []string {
	return slices.DeleteFunc(strings.Split(string(text), "\n"), func(l string) bool { return l == "" || l[0] == '#' })
}
