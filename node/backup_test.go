package node

import (
	"bytes"
	"errors"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/node/backup"
	"truceline/node/member"
	"truceline/treaty/treatytest"
)

// takeBackup requests a backup through the operator's API.
func takeBackup(t *testing.T, n *Node) []byte {
	t.Helper()
	h := n.Operator()
	w := httptest.NewRecorder()
	h.ServeHTTP(w, httptest.NewRequest(http.MethodPost, "http://127.0.0.1/v1/backup", http.NoBody))
	if w.Code != http.StatusOK {
		t.Fatalf("%d: %s", w.Code, w.Body)
	}
	return w.Body.Bytes()
}

func into(data string) func(backup.Info) (string, error) {
	return func(backup.Info) (string, error) { return data, nil }
}

// Would catch a restored node that lacks data from the backup, or that signs without entering backup mode.
func TestRestoredNodeEntersBackupMode(t *testing.T) {
	cfg := isolatedConfig(t, vfs.Default)
	cfg.Dir = filepath.Join(t.TempDir(), "data")
	if err := os.Mkdir(cfg.Dir, 0o700); err != nil {
		t.Fatal(err)
	}
	n := openNode(t, cfg)
	memory := []byte("the progress of a source")
	if err := os.WriteFile(filepath.Join(cfg.Dir, "sources", "east.done"), memory, 0o600); err != nil {
		t.Fatal(err)
	}
	taken := takeBackup(t, n)
	if _, err := os.Stat(filepath.Join(cfg.Dir, "backup")); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("the temporary snapshot was not removed: %v", err)
	}

	again := cfg
	again.Dir = filepath.Join(t.TempDir(), "data")
	about, size, err := backup.Restore(bytes.NewReader(taken), into(again.Dir), "")
	if err != nil || about.Nation != cfg.Nation || size.Files < 5 {
		t.Fatalf("%+v, %+v, %v", about, size, err)
	}
	got, err := os.ReadFile(filepath.Join(again.Dir, "sources", "east.done"))
	if err != nil || !bytes.Equal(got, memory) {
		t.Errorf("the restored state of the source is %q, %v", got, err)
	}
	s := openNode(t, again).Status()
	if !slices.ContainsFunc(s.Problems, func(p member.Problem) bool { return p.Kind == member.BackupMode }) {
		t.Errorf("the restored node is not in backup mode: %+v", s.Problems)
	}
	if _, _, err := backup.Restore(bytes.NewReader(taken), into(again.Dir), ""); err == nil {
		t.Error("a folder with data was replaced")
	}
}

// Would catch a warning about contradictory signatures on a node that is not in backup mode.
func TestVoteAnywayWithoutBackupMode(t *testing.T) {
	var log bytes.Buffer
	cfg := isolatedConfig(t, vfs.NewMem())
	cfg.VoteAnyway, cfg.Log = true, slog.New(slog.NewTextHandler(&log, nil))
	openNode(t, cfg)
	if strings.Contains(log.String(), "contradict") {
		t.Error(&log)
	}
}

// Would catch the acceptance of a truncated or altered backup, and a failed restore that leaves files behind.
func TestDamagedBackupIsRefused(t *testing.T) {
	taken := takeBackup(t, openNode(t, isolatedConfig(t, vfs.NewMem())))
	if _, _, err := backup.Check(bytes.NewReader(taken), nil); err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	try := func(name string, b []byte) {
		t.Helper()
		_, _, err := backup.Restore(bytes.NewReader(b), into(filepath.Join(dir, "data")), "")
		if !errors.Is(err, backup.ErrIncomplete) {
			t.Errorf("%s: %v", name, err)
		}
	}
	for _, size := range []int{0, 1, 511, 512, len(taken) / 2, len(taken) - 1024 - 512} {
		try("truncated", taken[:size])
	}
	// These occur in backup.json, in a file of the store, and in the checksums.
	for _, part := range []string{`"nation"`, "[Options]", "  store/OPTIONS"} {
		at := bytes.Index(taken, []byte(part))
		if at < 0 {
			t.Fatalf("%s is not in the backup", part)
		}
		b := bytes.Clone(taken)
		b[at+3] ^= 1
		try("a flipped bit in "+part, b)
	}
	try("no backup", []byte("hello"))
	if left, err := os.ReadDir(dir); err != nil || len(left) > 0 {
		t.Errorf("the failed restores have left %v, %v", left, err)
	}
}

// Would catch a backup of several accords that omits one, a partial restore, and a reader that mistakes the first
// accord's part for the whole backup.
func TestBackupOfSeveralAccords(t *testing.T) {
	next := isolatedConfig(t, vfs.NewMem())
	next.Net = treatytest.NewWith(4, treatytest.Consulting).Net
	h := openNode(t, isolatedConfig(t, vfs.NewMem())).Operator()
	w := httptest.NewRecorder()
	body := `{"also": ["` + next.Net.Digest.String() + `"], "files": {"accords/current": "eA=="}}`
	h.ServeHTTP(w, httptest.NewRequest(http.MethodPost, "http://127.0.0.1/v1/backup", strings.NewReader(body)))
	first, second := w.Body.Bytes(), takeBackup(t, openNode(t, next))
	dir := t.TempDir()
	restore := func(b []byte) (found []string, err error) {
		_, _, err = backup.Restore(bytes.NewReader(b), func(b backup.Info) (string, error) {
			if len(b.Also) == 1 && string(b.Files["accords/current"]) != "x" {
				t.Errorf("the first part lists the files %v", b.Files)
			}
			return filepath.Join(dir, b.Accord.Short()), nil
		}, "")
		left, bad := os.ReadDir(dir)
		for _, e := range left {
			found = append(found, e.Name())
		}
		return found, errors.Join(err, bad)
	}
	for name, b := range map[string][]byte{
		"without the second":      first,
		"the second is truncated": slices.Concat(first, second[:len(second)/2]),
		"the first occurs twice":  slices.Concat(first, first),
	} {
		if left, err := restore(b); !errors.Is(err, backup.ErrIncomplete) || len(left) > 0 {
			t.Errorf("%s: %v, and leaves %v", name, err, left)
		}
	}
	both := slices.Concat(first, second)
	if _, size, err := backup.Check(bytes.NewReader(both), nil); err != nil || size.Files < 10 {
		t.Errorf("%+v, %v", size, err)
	}
	if left, err := restore(both); err != nil || len(left) != 2 {
		t.Errorf("%v, %v", left, err)
	}
}

// Would catch a backup that passes its check although the store had a flipped bit when it was taken.
func TestBackupOfCorruptStore(t *testing.T) {
	cfg := isolatedConfig(t, vfs.Default)
	cfg.Dir = filepath.Join(t.TempDir(), "data")
	if err := os.Mkdir(cfg.Dir, 0o700); err != nil {
		t.Fatal(err)
	}
	n := openNode(t, cfg)
	if err := n.member.DB().Flush(); err != nil {
		t.Fatal(err)
	}
	if _, _, err := backup.Check(bytes.NewReader(takeBackup(t, n)), nil); err != nil {
		t.Fatal(err)
	}
	tables, _ := filepath.Glob(filepath.Join(cfg.Dir, "store", "*.sst"))
	if len(tables) == 0 {
		t.Fatal("the store has no table")
	}
	table, err := os.ReadFile(tables[0])
	if err != nil {
		t.Fatal(err)
	}
	table[10] ^= 1
	if err := os.WriteFile(tables[0], table, 0o600); err != nil {
		t.Fatal(err)
	}
	if _, _, err := backup.Check(bytes.NewReader(takeBackup(t, n)), nil); !errors.Is(err, backup.ErrStoreCorrupt) {
		t.Errorf("got %v, want ErrStoreDamaged", err)
	}
}
