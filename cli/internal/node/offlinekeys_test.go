package node

import (
	"crypto/ed25519"
	"os"
	"path/filepath"
	"testing"

	"truceline/cli/internal/nodedir"
	"truceline/cli/internal/nodefile"
	"truceline/internal/postquantum/pqtest"
	"truceline/node/backup"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch an alarm about new keys that ends although no complete copy of them would outlast the node's disk.
func TestOfflineCopy(t *testing.T) {
	f, top := treatytest.New(4), t.TempDir()
	dir := filepath.Join(top, "node")
	for folder, k := range map[string]treatytest.Keys{
		"node/keys": f.Keys["AUT"], "node/copy": f.Keys["AUT"], "safe": f.Keys["AUT"], "outdated": f.Keys["BEL"],
	} {
		files := map[string]backup.Setting{nodedir.NodeFile: {}}
		for role, key := range map[treaty.KeyRole]ed25519.PrivateKey{
			treaty.RoleTreaty: k.Treaty, treaty.RoleCosign: k.Cosign, treaty.RoleNode: k.Node,
		} {
			file := treaty.KeyFile{Nation: "AUT", Role: role, Private: key}
			files[role.String()+".key"] = backup.Setting{Content: file.Encode()}
		}
		if err := writeSettings(filepath.Join(top, folder), files); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Symlink(filepath.Join(dir, "keys"), filepath.Join(top, "link")); err != nil {
		t.Fatal(err)
	}
	a := &nodedir.Accord{Net: f.Net, File: &nodefile.File{Nation: "AUT", Keys: "keys"}}
	for _, folder := range []string{"node/keys", "node/copy", "link", "outdated", "safe"} {
		if got := isOfflineCopy(filepath.Join(top, folder), dir, a); got != (folder == "safe") {
			t.Errorf("%s counts as a copy: %v", folder, got)
		}
	}
	a.Net = treatytest.NewWith(4, pqtest.AddKeys).Net
	if !hasNewKeys(a.Net, f.Net, "AUT") || hasNewKeys(f.Net, f.Net, "AUT") {
		t.Error("a new post-quantum key is not told from unchanged keys")
	}
	if isOfflineCopy(filepath.Join(top, "safe"), dir, a) {
		t.Error("a copy without the post-quantum key counts")
	}
}

// Would catch a forged backup that writes outside the node's folder, or chooses the programs that the node runs.
func TestForgedSettings(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "node")
	about := backup.Info{Settings: map[string]backup.Setting{nodedir.NodeFile: {}}}
	if err := new(backupOpener).restoreSettings(dir, about); err == nil || !lacksSettings(dir) {
		t.Error("the settings of a backup that no node key has opened are in force")
	}
	about.Settings["../outside"] = backup.Setting{}
	if err := (&backupOpener{authentic: true}).restoreSettings(dir, about); err == nil || !lacksSettings(dir) {
		t.Errorf("a path outside the folder is accepted: %v", err)
	}
}
