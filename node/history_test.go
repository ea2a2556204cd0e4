package node

import (
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/node/member"
	"truceline/treaty/treatytest"
)

// Would catch a new member that must fetch the earlier ledgers again after a power cut, and lacks their alarms
// meanwhile.
func TestReplicaFolderSurvivesPowerCut(t *testing.T) {
	f, disk := treatytest.New(4), vfs.NewCrashableMem()
	offline := func(fs vfs.FS) *History {
		return NewHistory("/earlier", Config{Settings: member.Settings{FS: fs}}, func() *Node { return nil })
	}
	if err := offline(disk).createFolder("/earlier/"+f.Net.Digest.String(), f.Founding()); err != nil {
		t.Fatal(err)
	}
	if _, err := offline(disk.CrashClone(vfs.CrashCloneCfg{})).configOf(t.Context(), f.Net.Digest); err != nil {
		t.Errorf("the replica cannot be opened without peers: %v", err)
	}
}
