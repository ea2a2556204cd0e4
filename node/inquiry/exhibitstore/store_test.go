package exhibitstore

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"truceline/internal/fsck"
	"truceline/node/peer"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func newStore(t *testing.T, disk vfs.FS, dir string) *Store {
	s := New(Config{FS: disk, Dir: dir})
	check(t, errors.Join(disk.MkdirAll(dir, 0o700), s.own.sync("/")))
	return s
}

func scene(size int64) io.Reader { return io.LimitReader(rand.NewChaCha8([32]byte{}), size) }

func put(t *testing.T, s *Store, size int64) File {
	t.Helper()
	hash, _, err := s.Put(scene(size), size)
	check(t, err)
	return File{Hash: hash, Size: size, Name: "scene.tif", Filer: treatytest.Names[0]}
}

func keep(t *testing.T, s *Store, size int64) File {
	t.Helper()
	f := put(t, s, size)
	check(t, s.Keep(f))
	return f
}

func alter(t *testing.T, d folder, f File) {
	file, err := d.fs.OpenReadWrite(d.path(f.Hash, content), vfs.WriteCategoryUnspecified)
	check(t, err)
	_, err = file.WriteAt([]byte("altered"), 10)
	check(t, errors.Join(err, file.Close()))
}

// Would catch a photograph that peers can fetch while its officer still reads what it discloses.
func TestUploadIsPrivateUntilKept(t *testing.T) {
	s := newStore(t, vfs.NewMem(), "/data")
	f := put(t, s, 100)
	req := chunkRequest{f.Hash, 90, 50}.encode()
	if _, err := s.Serve(t.Context(), "", req); !errors.Is(err, peer.ErrNotFound) {
		t.Fatal(err)
	}
	check(t, s.Keep(f))
	whole, _ := io.ReadAll(scene(100))
	if got, err := s.Serve(t.Context(), "", req); !bytes.Equal(got, whole[90:]) {
		t.Fatal(got, err)
	}
	for _, bad := range [][]byte{req[:39], chunkRequest{f.Hash, 0, 1 << 31}.encode()} {
		if _, err := s.Serve(t.Context(), "", bad); !errors.Is(err, treaty.ErrMalformed) {
			t.Errorf("request %x: %v", bad, err)
		}
	}
}

func TestBadUploadsLeaveNothing(t *testing.T) {
	s := newStore(t, vfs.NewMem(), "/data")
	broken := iotest.ErrReader(io.ErrUnexpectedEOF)
	for _, c := range []struct {
		body     io.Reader
		declared int64
		want     error
	}{
		{broken, treaty.MaxExhibitFile + 1, treaty.ErrTooLarge},
		{scene(0), -1, treaty.ErrMalformed},
		{scene(9), 10, treaty.ErrMalformed},
		{io.MultiReader(scene(9), broken), -1, io.ErrUnexpectedEOF},
	} {
		_, _, err := s.Put(c.body, c.declared)
		if left, _ := s.cfg.FS.List(s.own.dir); !errors.Is(err, c.want) || len(left) > 0 {
			t.Errorf("got %v and files %v, want %v", err, left, c.want)
		}
	}
}

func findings(t *testing.T, s *Store, filed ...File) (text string, repair func() error) {
	t.Helper()
	var report fsck.Report
	repair, err := s.Check(filed, &report, nil)
	check(t, err)
	for _, f := range report.Findings {
		text += fmt.Sprintln(f.Key, f.Wrong, f.Repair)
	}
	return text, repair
}

// Would catch a label that reaches the disk before its file, or a kept file that does not.
func TestPowerCutAtEveryOperation(t *testing.T) {
	disk := vfs.NewCrashableMem()
	afterCut := func() *Store { return New(Config{FS: disk.CrashClone(vfs.CrashCloneCfg{}), Dir: "/data"}) }
	f := keep(t, newStore(t, errorfs.Wrap(disk, errorfs.InjectorFunc(func(op errorfs.Op) error {
		if text, _ := findings(t, afterCut()); text != "" {
			t.Errorf("cut before %v: %s", op, text)
		}
		return nil
	})), "/data"), 1000)
	check(t, afterCut().own.verify(f.Hash, content))
}

func TestCheckNamesAndRepairsDamage(t *testing.T) {
	for want, damage := range map[string]func(own, second folder, f File){
		"SHA-256 restore it": func(own, _ folder, f File) { alter(t, own, f) },
		"missing restore it": func(own, _ folder, _ File) { check(t, own.fs.RemoveAll(own.dir)) },
		"copy it again":      func(_, second folder, f File) { alter(t, second, f) },
		"SHA-256 fetch it":   func(own, second folder, f File) { alter(t, own, f); alter(t, second, f) },
	} {
		s := newStore(t, vfs.NewMem(), "/data")
		f := keep(t, s, 1000)
		s.cfg.CopyDir = "/copy"
		s.updateCopy(t.Context())
		if s.Health().CopyProblem == "" {
			t.Fatal("the copy was written although its disk is absent")
		}
		check(t, s.cfg.FS.MkdirAll("/copy", 0o700))
		s.updateCopy(t.Context())
		damage(s.own, folderIn(s.cfg.FS, "/copy"), f)
		before, repair := findings(t, s, f)
		check(t, repair())
		after, _ := findings(t, s)
		lost := len(s.Health().Damaged) > 0
		if !strings.Contains(before, want) || !strings.Contains(before, f.Name) || lost == (after == "") ||
			lost != strings.Contains(want, "fetch") || lost == (s.own.verify(f.Hash, content) == nil) {
			t.Errorf("%s: before %q, after %q, %+v", want, before, after, s.Health())
		}
	}
}

// Would catch a determination or a download that rests on altered bytes.
func TestAlteredFileIsRefused(t *testing.T) {
	s := newStore(t, vfs.NewMem(), "/data")
	for _, use := range []func(File) error{s.Keep, func(f File) error { _, _, err := s.Open(f.Hash); return err }} {
		f := keep(t, s, 1000)
		alter(t, s.own, f)
		err := use(f)
		if !errors.Is(err, ErrAltered) || !strings.Contains(err.Error(), f.Name) || s.Status(f.Hash).State != Fetching {
			t.Errorf("%v, %+v", err, s.Status(f.Hash))
		}
	}
}
