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

	"truceline/node/member"
	"truceline/treaty/treatytest"
)

// askBackup takes a backup of a running node.
func askBackup(t *testing.T, n *Node) []byte {
	t.Helper()
	h, err := n.Operator()
	if err != nil {
		t.Fatal(err)
	}
	w := httptest.NewRecorder()
	h.ServeHTTP(w, httptest.NewRequest(http.MethodPost, "http://127.0.0.1/v1/backup", http.NoBody))
	if w.Code != http.StatusOK {
		t.Fatalf("%d: %s", w.Code, w.Body)
	}
	return w.Body.Bytes()
}

// Would catch a restored node that lacks what the backup should hold, or that signs as if nothing had happened.
func TestRestoredNodeKnowsIt(t *testing.T) {
	cfg := loner(t, vfs.Default)
	cfg.Dir = filepath.Join(t.TempDir(), "data")
	if err := os.Mkdir(cfg.Dir, 0o700); err != nil {
		t.Fatal(err)
	}
	n := opened(t, cfg)
	memory := []byte("what a source has brought")
	if err := os.WriteFile(filepath.Join(cfg.Dir, "sources", "east.done"), memory, 0o600); err != nil {
		t.Fatal(err)
	}
	backup := askBackup(t, n)
	if _, err := os.Stat(filepath.Join(cfg.Dir, "backup")); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("the snapshot stays behind: %v", err)
	}

	again := cfg
	again.Dir = filepath.Join(t.TempDir(), "data")
	about, size, err := RestoreBackup(bytes.NewReader(backup), again.Dir, nil)
	if err != nil || about.Nation != cfg.Nation || size.Files < 5 {
		t.Fatalf("%+v, %+v, %v", about, size, err)
	}
	if got, err := os.ReadFile(filepath.Join(again.Dir, "sources", "east.done")); err != nil || !bytes.Equal(got, memory) {
		t.Errorf("a source remembers %q, %v", got, err)
	}
	if s := opened(t, again).Status(); !slices.ContainsFunc(s.Problems, func(p member.Problem) bool { return p.Kind == member.BackupMode }) {
		t.Errorf("the restored node is not in backup mode: %+v", s.Problems)
	}
	if _, _, err := RestoreBackup(bytes.NewReader(backup), again.Dir, nil); err == nil {
		t.Error("a folder with data was replaced")
	}
}

// Would catch an operator who reads that his node may contradict itself where it has no backup mode to end.
func TestVoteAnywayWithoutBackupMode(t *testing.T) {
	var log bytes.Buffer
	cfg := loner(t, vfs.NewMem())
	cfg.VoteAnyway, cfg.Log = true, slog.New(slog.NewTextHandler(&log, nil))
	opened(t, cfg)
	if strings.Contains(log.String(), "contradict") {
		t.Error(&log)
	}
}

// Would catch a backup that is taken for whole though a part of it is missing or other, and a restore that leaves half
// a folder.
func TestBackupIsWholeOrRefused(t *testing.T) {
	backup := askBackup(t, opened(t, loner(t, vfs.NewMem())))
	if _, _, err := CheckBackup(bytes.NewReader(backup), nil); err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	try := func(name string, b []byte) {
		t.Helper()
		if _, _, err := RestoreBackup(bytes.NewReader(b), filepath.Join(dir, "data"), nil); !errors.Is(err, ErrNotWhole) {
			t.Errorf("%s: %v", name, err)
		}
	}
	for _, size := range []int{0, 1, 511, 512, len(backup) / 2, len(backup) - 1024 - 512} {
		try("cut off", backup[:size])
	}
	for _, part := range []string{`"nation"`, "[Options]", "  store/OPTIONS"} { // in backup.json, in a file of the store, in the sums
		at := bytes.Index(backup, []byte(part))
		if at < 0 {
			t.Fatalf("%s is not in the backup", part)
		}
		b := bytes.Clone(backup)
		b[at+3] ^= 1
		try("another byte in "+part, b)
	}
	try("no backup", []byte("hello"))
	if left, err := os.ReadDir(dir); err != nil || len(left) > 0 {
		t.Errorf("what was refused has left %v, %v", left, err)
	}
}

// Would catch a backup of several accords that lacks one of them, one that is restored in part, and a program that
// reads the first accord's alone and does not know it for a whole backup.
func TestBackupOfSeveralAccords(t *testing.T) {
	next := loner(t, vfs.NewMem())
	next.Net = treatytest.NewWith(4, treatytest.Consulting).Net
	h, err := opened(t, loner(t, vfs.NewMem())).Operator()
	if err != nil {
		t.Fatal(err)
	}
	w := httptest.NewRecorder()
	body := `{"also": ["` + next.Net.Digest.String() + `"], "files": {"accords/current": "eA=="}}`
	h.ServeHTTP(w, httptest.NewRequest(http.MethodPost, "http://127.0.0.1/v1/backup", strings.NewReader(body)))
	first, second := w.Body.Bytes(), askBackup(t, opened(t, next))
	dir := t.TempDir()
	restore := func(b []byte) (found []string, err error) {
		_, _, err = RestoreBackups(bytes.NewReader(b), func(b BackupInfo) (string, error) {
			if len(b.Also) == 1 && string(b.Files["accords/current"]) != "x" {
				t.Errorf("the first names %v", b.Files)
			}
			return filepath.Join(dir, b.Accord.Short()), nil
		})
		left, bad := os.ReadDir(dir)
		for _, e := range left {
			found = append(found, e.Name())
		}
		return found, errors.Join(err, bad)
	}
	for name, b := range map[string][]byte{
		"without the second":        first,
		"the second is cut off":     slices.Concat(first, second[:len(second)/2]),
		"the first stands for both": slices.Concat(first, first),
	} {
		if left, err := restore(b); !errors.Is(err, ErrNotWhole) || len(left) > 0 {
			t.Errorf("%s: %v, and leaves %v", name, err, left)
		}
	}
	both := slices.Concat(first, second)
	if _, size, err := CheckBackup(bytes.NewReader(both), nil); err != nil || size.Files < 10 {
		t.Errorf("%+v, %v", size, err)
	}
	if left, err := restore(both); err != nil || len(left) != 2 {
		t.Errorf("%v, %v", left, err)
	}
}

// Would catch a backup that is called whole although the store had a flipped bit when it was taken.
func TestBackupOfCorruptStore(t *testing.T) {
	cfg := loner(t, vfs.Default)
	cfg.Dir = filepath.Join(t.TempDir(), "data")
	if err := os.Mkdir(cfg.Dir, 0o700); err != nil {
		t.Fatal(err)
	}
	n := opened(t, cfg)
	if err := n.member.DB().Flush(); err != nil {
		t.Fatal(err)
	}
	if _, _, err := CheckBackup(bytes.NewReader(askBackup(t, n)), nil); err != nil {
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
	if _, _, err := CheckBackup(bytes.NewReader(askBackup(t, n)), nil); !errors.Is(err, ErrStoreDamaged) {
		t.Errorf("got %v, want ErrStoreDamaged", err)
	}
}
