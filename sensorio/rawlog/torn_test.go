package rawlog

import (
	"context"
	"errors"
	"fmt"
	"io"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"truceline/internal/fsck"
	"truceline/internal/vfsfile"
)

// Would catch a tail, torn at any byte, that is reported as damage for ever, read as evidence, or costs a whole message
// before it. (CrashClone loses whole blocks; this tears within them.)
func TestTornTail(t *testing.T) {
	mem := vfs.NewMem()
	l := open(t, mem, nil)
	var ends []Position
	for i := range 4 {
		if err := l.Append(message(i)); err != nil {
			t.Fatal(err)
		}
		ends = append(ends, l.End())
	}
	name := l.raw.name(0)
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	f, err := mem.Open(name)
	if err != nil {
		t.Fatal(err)
	}
	whole, err := io.ReadAll(f)
	if err != nil {
		t.Fatal(err)
	}
	for cut := range len(whole) {
		mem := vfs.NewMem()
		if err := mem.MkdirAll("raw", 0o700); err != nil {
			t.Fatal(err)
		}
		w, err := mem.Create(name, vfs.WriteCategoryUnspecified)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := w.Write(append([]byte(nil), whole[:cut]...)); err != nil {
			t.Fatal(err)
		}
		w.Close()
		want := 0
		for want < len(ends) && int(ends[want]) <= cut {
			want++
		}
		for range 2 {
			l := open(t, mem, nil)
			got := readAll(t, l, 0) // fails on damage
			if len(got) != want {
				t.Fatalf("cut at %d: %d messages, want %d", cut, len(got), want)
			}
			for i, e := range got {
				if string(e.Raw.Bytes) != fmt.Sprintf("message %d", i) {
					t.Fatalf("cut at %d: message %d is %q", cut, i, e.Raw.Bytes)
				}
			}
			if err := l.Append(message(want)); err != nil {
				t.Fatal(err)
			}
			want++
			if err := l.Close(); err != nil {
				t.Fatal(err)
			}
		}
	}
}

// Would catch an Open that trusts the checkpoint too far. Wherever the log is torn, it must recover the same messages
// with any checkpoint, even one inside a frame, as without one.
func TestTornTailAfterCheckpoint(t *testing.T) {
	mem := vfs.NewMem()
	l := open(t, mem, nil)
	var ends []Position
	for i := range 3 {
		if err := l.Append(message(i)); err != nil {
			t.Fatal(err)
		}
		ends = append(ends, l.End())
	}
	whole, err := readSegment(mem, l.raw.name(0), int64(l.End()))
	if err != nil {
		t.Fatal(err)
	}
	for sealed := range l.End() + 2 {
		if err := l.SetCheckpoint(Checkpoint{Sealed: sealed, Recent: sealed}); err != nil {
			t.Fatal(err)
		}
		info, err := mem.Stat(l.checkpointName())
		if err != nil {
			t.Fatal(err)
		}
		check, err := readSegment(mem, l.checkpointName(), info.Size())
		if err != nil {
			t.Fatal(err)
		}
		for want, end := range ends {
			for _, cut := range []Position{end - 1, end, end + 1, end + 9} {
				if cut > l.End() || cut == sealed && cut != end {
					// The checkpoint is beyond the intact frames. That is damage, which the reader reports.
					continue
				}
				left := want
				if cut >= end {
					left++
				}
				torn := vfs.NewMem()
				if err := errors.Join(torn.MkdirAll("raw", 0o700),
					vfsfile.Replace(torn, "raw", l.raw.name(0), whole[:cut]),
					vfsfile.Replace(torn, "raw", l.checkpointName(), check)); err != nil {
					t.Fatal(err)
				}
				if got := readAll(t, open(t, torn, nil), 0); len(got) != left {
					t.Fatalf("sealed to %d, cut at %d: %d messages, want %d", sealed, cut, len(got), left)
				}
			}
		}
	}
}

// Would catch a start that reads again what was sealed: of 32 MiB that takes a while, and a host may start many nodes.
func TestStartReadsFromCheckpoint(t *testing.T) {
	mem := vfs.NewMem()
	l := open(t, mem, nil)
	for i := range 50 {
		if err := l.Append(message(i)); err != nil {
			t.Fatal(err)
		}
	}
	sealed := l.End()
	if err := errors.Join(l.SetCheckpoint(Checkpoint{Sealed: sealed}), l.Append(message(50)), l.Close()); err != nil {
		t.Fatal(err)
	}
	reads := 0
	fs := errorfs.Wrap(mem, errorfs.InjectorFunc(func(op errorfs.Op) error {
		if op.Kind == errorfs.OpFileReadAt && op.Path == l.raw.name(0) {
			if reads++; op.Offset >= segmentHead && op.Offset < int64(sealed) {
				t.Errorf("it reads at %d, and all before %d is sealed", op.Offset, sealed)
			}
		}
		return nil
	}))
	if got := readAll(t, open(t, fs, nil), sealed); len(got) != 1 || reads == 0 {
		t.Errorf("%d messages after %d reads", len(got), reads)
	}
}

// Would catch a Check that misses a corrupt segment, or reports a torn tail as damage. Would also catch a repair that
// loses intact frames before the damage, or the damaged original.
func TestCheckAndMend(t *testing.T) {
	mem := vfs.NewMem()
	l := open(t, mem, func(c *Config) { c.SegmentBytes = 1024 })
	for i := range 60 {
		if err := l.Append(message(i)); err != nil {
			t.Fatal(err)
		}
	}
	first, last := l.raw.files[0], l.raw.files[len(l.raw.files)-1]
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	spoil := func(s segment, at int64) {
		f, err := mem.OpenReadWrite(l.raw.name(s.base), vfs.WriteCategoryUnspecified)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := f.WriteAt([]byte{0xff}, at); err != nil {
			t.Fatal(err)
		}
		f.Close()
	}
	check := func(want int) *Mend {
		t.Helper()
		var found fsck.Report
		m, err := Check(mem, "raw", &found, nil)
		if err != nil || len(found.Findings) != want {
			t.Fatalf("%+v, %v, want %d findings", found, err, want)
		}
		return m
	}
	check(0)
	spoil(last, last.size-1)
	check(0)
	spoil(first, 500)
	if err := check(1).Apply(); err != nil {
		t.Fatal(err)
	}
	check(0)
	if kept, err := mem.Stat(l.raw.name(first.base) + Aside); err != nil || kept.Size() != first.size {
		t.Errorf("the damaged segment is not kept: %v", err)
	}
	got := readAll(t, open(t, mem, nil), 0) // fails on damage
	if n := len(got); n < 40 || string(got[0].Raw.Bytes) != "message 0" || string(got[n-1].Raw.Bytes) != "message 58" {
		t.Errorf("%d messages", n)
	}
}

// Would catch a reader that stays before bytes that the disk has lost. Wait would then never block, and its caller
// would spin.
func TestLostLastSegment(t *testing.T) {
	for _, messages := range []int{3, 300} { // one segment, and several
		mem := vfs.NewMem()
		l := open(t, mem, nil)
		for i := range messages {
			if err := l.Append(message(i)); err != nil {
				t.Fatal(err)
			}
		}
		last, end := l.raw.files[len(l.raw.files)-1], l.End()
		if err := errors.Join(l.SetCheckpoint(Checkpoint{Sealed: end}), l.Close(),
			mem.Remove(l.raw.name(last.base))); err != nil {
			t.Fatal(err)
		}
		l = open(t, mem, nil)
		if lost := l.Usage().LostBytes; lost != last.size {
			t.Errorf("%d bytes are reported as lost, want %d", lost, last.size)
		}
		r := l.Reader(0)
		for _, err := r.Next(); !errors.Is(err, io.EOF); _, err = r.Next() {
			if err != nil {
				t.Fatal(err)
			}
		}
		if r.Position() != end {
			t.Errorf("the reader stops at %d, and the log ends at %d", r.Position(), end)
		}
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		if err := l.Wait(ctx, r.Position()); err == nil {
			t.Error("Wait reports more data, and ignores its context")
		}
		if err := l.Append(message(messages)); err != nil {
			t.Fatal(err)
		}
		if e, err := r.Next(); err != nil || e.Raw.Recv != message(messages).Recv {
			t.Errorf("after the gap the reader returns %+v, %v", e, err)
		}
	}
}
