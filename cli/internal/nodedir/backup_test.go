package nodedir_test

import (
	"os"
	"path/filepath"
	"testing"

	"truceline/cli/internal/nodedir"
	"truceline/treaty/treatytest"
)

// Would catch a restore that writes outside the accords folder, or overwrites an existing file.
func TestPutBack(t *testing.T) {
	dir, part := t.TempDir(), "accords/"+treatytest.New(4).Net.Digest.String()
	for _, name := range []string{
		"node.yaml", "../x", "accords/../node.yaml", "accords/x/node.yaml",
		part + "/../../node.yaml", part + "/data", "/" + part + "/node.yaml",
	} {
		if _, err := nodedir.PutBack(dir, map[string][]byte{name: {1}}); err == nil {
			t.Errorf("%s is written", name)
		}
	}
	if left, err := os.ReadDir(dir); err != nil || len(left) > 0 {
		t.Errorf("left: %v, %v", left, err)
	}
	write(t, filepath.Join(dir, part, "founding.cbor"), []byte("there"))
	made, err := nodedir.PutBack(dir,
		map[string][]byte{
			part + "/founding.cbor": []byte("other"), part + "/node.yaml": []byte("x"),
			"accords/current": []byte("y"),
		})
	if err != nil || len(made) != 2 {
		t.Errorf("%v, %v", made, err)
	}
	if b, err := os.ReadFile(filepath.Join(dir, part, "founding.cbor")); err != nil || string(b) != "there" {
		t.Errorf("%s, %v", b, err)
	}
}
