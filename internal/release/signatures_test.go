package release

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"
)

// Would catch a cli/release/check-release that counts a nation twice, counts an invalid signature, or accepts a file
// that the signatures do not cover.
func TestCheckRelease(t *testing.T) {
	script, err := os.ReadFile("../../cli/release/check-release")
	if err != nil {
		t.Fatal(err)
	}
	testscript.Run(t, testscript.Params{Dir: "testdata", Setup: func(e *testscript.Env) error {
		return os.WriteFile(filepath.Join(e.WorkDir, "check-release"), script, 0o600)
	}})
}
