package attribution

import (
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
)

// fused matches the fused multiply-add instructions, which round once where the source rounds twice: the FMADD family
// of arm64, ppc64le, s390x and riscv64, and the VFMADD213SD family of amd64 v3.
var fused = regexp.MustCompile(`\t(F(N)?M(ADD|SUB)|VFN?M(ADD|SUB)|WFM(A|S)[DS]B)[A-Z0-9]*\t`)

// TestNoFusedInstructions compiles the packages for every supported processor and scans the assembly, because the same
// evidence must give the same bits everywhere. It catches fused operations that the source check TestNoFusableProducts
// misses.
func TestNoFusedInstructions(t *testing.T) {
	t.Parallel()
	if !full() {
		t.Skip("compiles for six processors: set TRUCELINE_FULL=1 to run it")
	}
	for _, target := range []string{"amd64/v1", "amd64/v3", "arm64", "ppc64le", "s390x", "riscv64"} {
		t.Run(strings.ReplaceAll(target, "/", "-"), func(t *testing.T) {
			arch, level, _ := strings.Cut(target, "/")
			cmd := exec.Command("go", "build", "-gcflags=-S", "./...")
			cmd.Env = append(os.Environ(), "CGO_ENABLED=0", "GOOS=linux", "GOARCH="+arch)
			if level != "" {
				cmd.Env = append(cmd.Env, "GOAMD64="+level)
			}
			out, err := cmd.CombinedOutput()
			if err != nil {
				t.Fatalf("%v: %s", err, tail(out))
			}
			if n := strings.Count(string(out), "TEXT\ttruceline/attribution"); n < 100 {
				t.Fatalf("only %d functions came out: this looks at nothing", n)
			}
			for line := range strings.Lines(string(out)) {
				// Simulated test data need not be identical across processors.
				if fused.MatchString(line) && !strings.Contains(line, "attribution/worldtest/") {
					t.Errorf("a fused instruction: %s", strings.TrimSpace(line))
				}
			}
		})
	}
}

// TestFusedIsSeen catches a pattern that never matches: it must match the compiler's output for a*b+c.
func TestFusedIsSeen(t *testing.T) {
	t.Parallel()
	if !full() {
		t.Skip("compiles for six processors: set TRUCELINE_FULL=1 to run it")
	}
	dir := t.TempDir()
	src := "package x\n\nfunc F(a, b, c float64) float64 { return a*b + c }\n"
	for name, text := range map[string]string{"x.go": src, "go.mod": "module x\n\ngo 1.26\n"} {
		if err := os.WriteFile(dir+"/"+name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, target := range []string{"amd64/v3", "arm64", "ppc64le", "s390x", "riscv64"} {
		arch, level, _ := strings.Cut(target, "/")
		cmd := exec.Command("go", "build", "-gcflags=-S", ".")
		cmd.Dir = dir
		cmd.Env = append(os.Environ(), "CGO_ENABLED=0", "GOOS=linux", "GOARCH="+arch, "GOWORK=off", "GOFLAGS=")
		if level != "" {
			cmd.Env = append(cmd.Env, "GOAMD64="+level)
		}
		if out, err := cmd.CombinedOutput(); err != nil || !fused.Match(out) {
			t.Errorf("%s: %v: nothing fused is seen in\n%s", target, err, tail(out))
		}
	}
}

// full reports whether TRUCELINE_FULL enables the tests that take minutes.
func full() bool { return os.Getenv("TRUCELINE_FULL") != "" }

func tail(b []byte) []byte { return b[max(0, len(b)-2000):] }
