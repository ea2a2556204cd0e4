package attribution

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// TestOnOtherProcessors catches results that differ between processors. It computes every golden digest of attribution
// in cross-compiled binaries under qemu, including big-endian s390x.
func TestOnOtherProcessors(t *testing.T) {
	if !full() && os.Getenv("TRUCELINE_NIGHTLY") == "" {
		t.Skip("minutes for each processor: set TRUCELINE_FULL=1 to run it")
	}
	for _, p := range []struct{ arch, qemu string }{
		{"arm64", "qemu-aarch64"}, {"ppc64le", "qemu-ppc64le"}, {"riscv64", "qemu-riscv64"}, {"s390x", "qemu-s390x"},
	} {
		t.Run(p.arch, func(t *testing.T) {
			t.Parallel()
			qemu, err := exec.LookPath(p.qemu + "-static")
			if err != nil {
				qemu, err = exec.LookPath(p.qemu)
			}
			if err != nil {
				t.Skipf("%s is not installed (Debian: qemu-user-static)", p.qemu)
			}
			for _, pkg := range []string{".", "./ballistic"} {
				bin := filepath.Join(t.TempDir(), p.arch+".test")
				build := exec.Command("go", "test", "-c", "-o", bin, pkg)
				build.Env = append(os.Environ(), "CGO_ENABLED=0", "GOOS=linux", "GOARCH="+p.arch)
				if out, err := build.CombinedOutput(); err != nil {
					t.Fatalf("build %s: %v: %s", pkg, err, tail(out))
				}
				out, err := exec.Command(qemu, bin, "-test.run", "^TestGolden", "-test.v").CombinedOutput()
				t.Logf("%s:\n%s", pkg, tail(out))
				if err != nil || !bytes.Contains(out, []byte("--- PASS: TestGolden")) ||
					bytes.Contains(out, []byte("--- SKIP")) {
					t.Errorf("%s: %v: not every golden digest is the same", pkg, err)
				}
			}
		})
	}
}
