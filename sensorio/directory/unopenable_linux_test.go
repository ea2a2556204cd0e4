package directory

import (
	"os"
	"path/filepath"
	"runtime"
	"syscall"
	"testing"
	"testing/synctest"
)

// Would catch a file that is never read because it could not be opened at first: neither its size nor its time changes
// when somebody puts its permissions right, or when the node has a file descriptor left again.
func TestShutFile(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFolder(t, nil)
		f.write("a", "1\n")
		shut := filepath.Join(f.cfg.Dir, "a")
		for _, dir := range []string{f.cfg.Dir, filepath.Dir(f.cfg.Dir)} {
			if err := os.Chmod(dir, 0o755); err != nil {
				t.Fatal(err)
			}
		}
		if err := os.Chmod(shut, 0); err != nil {
			t.Fatal(err)
		}
		if os.Geteuid() == 0 { // root can open every file, so drop that privilege for this thread
			runtime.LockOSThread()
			defer runtime.UnlockOSThread()
			if err := syscall.Setfsuid(65534); err != nil {
				t.Fatal(err)
			}
		}
		f.want(f.read(nil), "")
		if os.Geteuid() == 0 {
			if err := syscall.Setfsuid(0); err != nil {
				t.Fatal(err)
			}
		}
		if err := os.Chmod(shut, 0o600); err != nil {
			t.Fatal(err)
		}
		f.want(f.read(nil), "1")
	})
}
