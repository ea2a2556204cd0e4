// Package recordings finds third-party recordings for tests, and skips a test whose recording is missing.
// testnet/accuracy/DATASETS.md lists them.
package recordings

import (
	"os"
	"path/filepath"
	"testing"
)

// Root returns the folder of all recordings, or "" if it does not exist.
func Root(t testing.TB) string {
	t.Helper()
	dir := root(t)
	if _, err := os.Stat(dir); err != nil {
		t.Logf("no recordings: %v; set TRUCELINE_DATA to their folder", err)
		return ""
	}
	return dir
}

// root returns $TRUCELINE_DATA, or else the folder shared/data beside the checkout.
func root(t testing.TB) string {
	t.Helper()
	if dir := os.Getenv("TRUCELINE_DATA"); dir != "" {
		return dir
	}
	dir, err := os.Getwd() // a test runs in the folder of its package
	if err != nil {
		t.Fatal(err)
	}
	for {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return filepath.Join(filepath.Dir(dir), "shared", "data")
		}
		up := filepath.Dir(dir)
		if up == dir {
			t.Fatal("no go.mod above this test's folder; set TRUCELINE_DATA to the folder of the recordings")
		}
		dir = up
	}
}

// Path returns the path of a recording, such as "wire_samples/cat_034_048.pcap". It skips the test if the file or
// folder is missing.
func Path(t testing.TB, name string) string {
	t.Helper()
	path := filepath.Join(root(t), filepath.FromSlash(name))
	if _, err := os.Stat(path); err != nil {
		t.Skipf("no recordings: %v; set TRUCELINE_DATA to the folder that holds %s", err, name)
	}
	return path
}

// Read returns the content of a recording. It skips the test if the file is missing.
func Read(t testing.TB, name string) []byte {
	t.Helper()
	b, err := os.ReadFile(Path(t, name))
	if err != nil {
		t.Fatal(err)
	}
	return b
}
