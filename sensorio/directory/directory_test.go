package directory

import (
	"bytes"
	"context"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/prometheus/client_golang/prometheus"

	"truceline/internal/recordings"
	"truceline/sensorio"
	"truceline/sensorio/firms"
	"truceline/sensorio/rawlog"
	"truceline/sensorio/table"
	"truceline/treaty"
)

// folder is a Source under test, with its folder and journal.
type folder struct {
	*Source
	t    *testing.T
	cfg  Config
	took []string
}

func newFolder(t *testing.T, change func(*Config)) *folder {
	cfg := Config{
		Dir: t.TempDir(), Memory: filepath.Join(t.TempDir(), "done"), Cut: sensorio.CutNDJSON, Poll: time.Minute,
		Log: slog.New(slog.DiscardHandler),
	}
	if change != nil {
		change(&cfg)
	}
	f := &folder{t: t, cfg: cfg}
	f.restart()
	return f
}

// restart opens the source again without closing the old one, as after a power cut.
func (f *folder) restart() {
	f.t.Helper()
	f.Source = New(f.cfg)
	if err := f.Connect(f.t.Context()); err != nil {
		f.t.Fatal(err)
	}
	f.t.Cleanup(func() { _ = f.Source.Close() })
}

func (f *folder) write(name, text string) {
	f.t.Helper()
	if err := os.WriteFile(filepath.Join(f.cfg.Dir, name), []byte(text), 0o600); err != nil {
		f.t.Fatal(err)
	}
}

// read reads and acknowledges the messages of a few polls, and returns them as one text.
func (f *folder) read(ack error) string {
	f.t.Helper()
	var got []string
	ctx, cancel := context.WithTimeout(f.t.Context(), 5*f.cfg.Poll/2)
	defer cancel()
	for {
		raw, done, err := f.Read(ctx)
		if err != nil {
			if ctx.Err() == nil && ack == nil {
				f.t.Fatal(err)
			}
			return strings.Join(got, " ")
		}
		got = append(got, string(raw.Bytes))
		_ = done(ctx, ack)
	}
}

func (f *folder) want(got, want string) {
	f.t.Helper()
	if got != want {
		f.t.Errorf("read %q, want %q", got, want)
	}
}

// Would catch a file that is taken twice, one that is taken half written, and rows that are lost when a file grows or
// is written again.
func TestFiles(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFolder(t, nil)
		f.want(f.read(nil), "")
		f.write("a", "1\n2\n")
		f.write(".hidden", "x\n")
		f.write("b.part", "x\n")
		if err := os.Mkdir(filepath.Join(f.cfg.Dir, "sub"), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.Symlink(f.cfg.Memory, filepath.Join(f.cfg.Dir, "link")); err != nil {
			t.Fatal(err)
		}
		f.want(f.read(nil), "1 2")
		f.want(f.read(nil), "")
		f.restart()
		f.want(f.read(nil), "")
		f.write("a", "1\n2\n3\n")
		f.want(f.read(nil), "3")
		f.write("a", "3\n4\n")
		f.want(f.read(nil), "4")
		if err := os.Rename(filepath.Join(f.cfg.Dir, "b.part"), filepath.Join(f.cfg.Dir, "b")); err != nil {
			t.Fatal(err)
		}
		f.want(f.read(nil), "x")
		if err := os.Remove(filepath.Join(f.cfg.Dir, "a")); err != nil {
			t.Fatal(err)
		}
		f.want(f.read(nil), "")
		f.write("a", "5\n")
		f.restart()
		f.want(f.read(nil), "5")
	})
}

// Would catch a file that is read while it is written.
func TestStable(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFolder(t, nil)
		text := ""
		go func() {
			for i := range 10 { // the file grows between any two polls
				text += fmt.Sprintln(i)
				f.write("a", text)
				time.Sleep(f.cfg.Poll / 2)
			}
		}()
		f.want(f.read(nil), "")
		f.want(f.read(nil), "")
		time.Sleep(f.cfg.Poll)
		f.want(f.read(nil), "0 1 2 3 4 5 6 7 8 9")
	})
	synctest.Test(t, func(t *testing.T) {
		f := newFolder(t, func(c *Config) { c.Renamed, c.Match = true, "*.csv" })
		f.write("a.txt", "1\n")
		f.write("a.csv", "2\n")
		ctx, cancel := context.WithTimeout(t.Context(), f.cfg.Poll/2)
		defer cancel()
		if raw, _, err := f.Read(ctx); err != nil || string(raw.Bytes) != "2" { // read at the first poll
			t.Errorf("%s, %v", raw.Bytes, err)
		}
	})
}

// Would catch a message that counts as processed although it was not stored, and a file that does so before all its
// messages are.
func TestNotKept(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFolder(t, nil)
		f.write("a", "1\n2\n3\n")
		f.want(f.read(errors.New("the disk is full")), "1")
		if _, _, err := f.Read(t.Context()); err == nil {
			t.Error("the source goes on after a message that was not kept")
		}
		f.restart()
		f.want(f.read(nil), "1 2 3")

		// The file is read to its end, but the power fails before the last acknowledgement.
		f.write("b", "4\n5\n")
		var acks []sensorio.Ack
		for range 2 {
			raw, ack, err := f.Read(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			f.took = append(f.took, string(raw.Bytes))
			acks = append(acks, ack)
		}
		if err := acks[0](t.Context(), nil); err != nil {
			t.Fatal(err)
		}
		f.want(f.read(nil), "") // a further poll syncs the journal
		f.restart()
		f.want(f.read(nil), "5")

		// An oversized message can never be stored, so it must not be read again.
		f.write("c", "6\n")
		f.want(f.read(rawlog.ErrTooLarge), "6")
		f.restart()
		f.want(f.read(nil), "")
	})
}

// Would catch a file that is moved before it is done, or over another.
func TestMove(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		to := t.TempDir()
		f := newFolder(t, func(c *Config) { c.MoveTo = to })
		f.write("a", "1\n")
		f.write("b", "2\n")
		if err := os.WriteFile(filepath.Join(to, "b"), nil, 0o600); err != nil {
			t.Fatal(err)
		}
		f.want(f.read(nil), "1 2")
		f.want(f.read(nil), "")
		left, _ := os.ReadDir(f.cfg.Dir)
		if len(left) != 1 || left[0].Name() != "b" {
			t.Errorf("left: %v", left)
		}
		if b, err := os.ReadFile(filepath.Join(to, "a")); err != nil || string(b) != "1\n" {
			t.Errorf("moved: %q, %v", b, err)
		}
	})
}

// Would catch an unreadable file that blocks the others, is logged at every poll, or leaves no dead letter.
func TestBadFile(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		f := newFolder(t, func(c *Config) {
			c.Cut = func(r io.Reader) sensorio.Splitter { return sensorio.NewWholeSplitter(r) }
			c.Log = slog.New(slog.NewTextHandler(&log, nil))
		})
		f.write("big", strings.Repeat("x", rawlog.MaxRaw+1))
		f.write("good", "1")
		if got := f.read(nil); !strings.Contains(got, "big: ") || !strings.HasSuffix(got, " 1") && !strings.HasPrefix(got, "1 ") {
			t.Errorf("read %q, want why big cannot be read, and 1", got)
		}
		f.want(f.read(nil), "")
		if n := strings.Count(log.String(), "cannot be read"); n != 1 {
			t.Errorf("complained of %d times: %s", n, log.String())
		}
		f.write("big", "2")
		f.want(f.read(nil), "2")
	})
}

// Would catch a file of the wrong format that is processed without a warning.
func TestNothingFound(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		f := newFolder(t, func(c *Config) { c.Log = slog.New(slog.NewTextHandler(&log, nil)) })
		f.write("empty", "")
		f.write("blank", "\n \n")
		f.want(f.read(nil), "")
		f.want(f.read(nil), "")
		if s := log.String(); strings.Count(s, "level=WARN") != 1 || !strings.Contains(s, "not empty: is the format right? It is read again when it changes\" file=blank") {
			t.Error(s)
		}
	})
}

// Would catch a journal that a power cut or a full disk makes unusable, and corruption that is ignored.
func TestMemory(t *testing.T) {
	path := filepath.Join(t.TempDir(), "done")
	m, err := openJournal(path)
	if err != nil {
		t.Fatal(err)
	}
	a, b := keyOf([]byte("a")), keyOf([]byte("b"))
	name := "odd \"name\"\nof a file \xff"
	if err := errors.Join(m.add(a), m.done(name, fileState{3, 4}), m.add(b), m.close()); err != nil {
		t.Fatal(err)
	}
	whole, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	for cut := range len(whole) + 1 {
		if err := os.WriteFile(path, whole[:cut], 0o600); err != nil {
			t.Fatal(err)
		}
		m, err := openJournal(path)
		if err != nil {
			t.Fatalf("cut at %d: %v", cut, err)
		}
		if m.isDone(name, fileState{3, 4}) && !m.has(a) || m.has(b) && cut < len(whole) {
			t.Errorf("cut at %d: remembers what comes later and not what was before", cut)
		}
		if err := errors.Join(m.add(b), m.close()); err != nil {
			t.Fatal(err)
		}
		if m, err = openJournal(path); err != nil || !m.has(b) {
			t.Fatalf("cut at %d and written on: %v", cut, err)
		}
		_ = m.close()
	}
	damaged := strings.Replace(string(whole), "m ", "m x", 1)
	if err := os.WriteFile(path, []byte(damaged), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := openJournal(path); err == nil || !strings.Contains(err.Error(), "line 1") {
		t.Errorf("damage: %v", err)
	}
}

// Would catch an unbounded journal, and one that evicts the newest messages.
func TestMemoryBound(t *testing.T) {
	m := &journal{known: map[key]bool{}, files: map[string]fileState{}}
	k := func(i int) (k key) { copy(k[:], fmt.Sprintf("%016d", i)); return k }
	for i := range 3 * maxKnown {
		m.remember(k(i))
	}
	if len(m.known) != maxKnown || len(m.order) > 2*maxKnown+1 || !m.has(k(3*maxKnown-1)) || !m.has(k(2*maxKnown)) ||
		m.has(k(2*maxKnown-1)) {
		t.Errorf("%d known, %d in order", len(m.known), len(m.order))
	}
}

// Would catch a real row that is lost or duplicated between the folder and the intake. Three days come as three files,
// one of them rewritten with rows of the day before. The test restarts the source, and gives the intake a minimal
// duplicate filter.
func TestRealDays(t *testing.T) {
	rows := realRows(t)
	synctest.Test(t, func(t *testing.T) {
		// synctest's clock starts in 2000, and rows from the future are refused.
		time.Sleep(time.Until(time.Date(2026, 6, 28, 0, 0, 0, 0, time.UTC)))
		f := newFolder(t, func(c *Config) { c.Cut, c.MediaType = firms.Table.Cut, firms.MediaType })
		head, days := rows[0], map[string][]string{}
		for _, r := range rows[1:] {
			days[r[acqDate]] = append(days[r[acqDate]], strings.Join(r, ","))
		}
		fs := vfs.NewMem()
		handed := map[treaty.Hash]int{}
		file := func(name string, rows ...string) {
			f.write(name, strings.Join(append([]string{strings.Join(head, ",")}, rows...), "\n"))
		}
		play := func() {
			l, err := rawlog.Open(rawlog.Config{FS: fs, Dir: "raw", Log: f.cfg.Log})
			if err != nil {
				t.Fatal(err)
			}
			var in *sensorio.Intake
			in, err = sensorio.NewIntake(sensorio.IntakeConfig{
				RawLog: l, Clock: sensorio.RealClock(), Dedupe: time.Nanosecond, Registerer: prometheus.NewRegistry(),
				Log: f.cfg.Log,
				Sources: []sensorio.SourceConfig{{
					ID: "sky", Source: New(f.cfg), Replay: true,
					Decoder: table.Decoder{Kind: firms.Table, Mode: treaty.ModeReplay, Trust: treaty.TrustManual},
				}},
				Hand: func(_ context.Context, ds []treaty.Detection) error {
					for i := range ds {
						handed[ds[i].ID()]++
					}
					return in.Sealed(ds)
				},
			})
			if err != nil {
				t.Fatal(err)
			}
			ctx, cancel := context.WithTimeout(t.Context(), 5*f.cfg.Poll/2)
			defer cancel()
			if err := in.Run(ctx); err != nil {
				t.Fatal(err)
			}
			if err := l.Close(); err != nil {
				t.Fatal(err)
			}
		}
		names := []string{"2026-06-24", "2026-06-25", "2026-06-27"}
		file("24.csv", days[names[0]]...)
		play()
		file("latest.csv", slices.Concat(days[names[0]], days[names[1]])...)
		play()
		file("latest.csv", slices.Concat(days[names[1]], days[names[2]])...)
		play()
		play()
		n := 0
		for _, k := range handed {
			if k != 1 {
				t.Errorf("a row was handed over %d times", k)
			}
			n++
		}
		distinct := map[string]bool{}
		for _, r := range rows[1:] {
			distinct[strings.Join(r, ",")] = true
		}
		if n != len(distinct) || n < 3800 {
			t.Errorf("%d rows of %d", n, len(distinct))
		}
	})
}

// acqDate is the index of the column acq_date.
const acqDate = 5

func realRows(t *testing.T) [][]string {
	t.Helper()
	rows, err := csv.NewReader(bytes.NewReader(recordings.Read(t,
		"firms_viirs_ukraine/viirs_2026-06-24_25_27.csv"))).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	if rows[0][acqDate] != "acq_date" {
		t.Fatalf("the columns are %v", rows[0])
	}
	return rows
}

// Would catch a panic on a corrupt journal, or corrupt bytes that are accepted.
func FuzzMemory(f *testing.F) {
	f.Add([]byte("m 00112233445566778899aabbccddeeff\nf 1 2 \"a\"\nm 0"))
	f.Add([]byte("f 1 2 a\n"))
	f.Fuzz(func(t *testing.T, b []byte) {
		path := filepath.Join(t.TempDir(), "done")
		if err := os.WriteFile(path, b, 0o600); err != nil {
			t.Fatal(err)
		}
		m, err := openJournal(path)
		if err != nil {
			return
		}
		n, k := len(m.files), len(m.known)
		if err := errors.Join(m.rewrite(), m.close()); err != nil {
			t.Fatal(err)
		}
		if m, err = openJournal(path); err != nil || len(m.files) != n || len(m.known) != k {
			t.Fatalf("came back different: %v", err)
		}
		_ = m.close()
	})
}

// BenchmarkRead measures reading one row from a folder, including its journal entry and sync.
func BenchmarkRead(b *testing.B) {
	dir := b.TempDir()
	var text strings.Builder
	for i := range b.N {
		fmt.Fprintf(&text, "%0120d\n", i)
	}
	if err := os.WriteFile(filepath.Join(dir, "a"), []byte(text.String()), 0o600); err != nil {
		b.Fatal(err)
	}
	s := New(Config{
		Dir: dir, Renamed: true, Memory: filepath.Join(b.TempDir(), "done"), Cut: sensorio.CutNDJSON,
		Log: slog.New(slog.DiscardHandler),
	})
	if err := s.Connect(b.Context()); err != nil {
		b.Fatal(err)
	}
	defer s.Close()
	b.ResetTimer()
	for range b.N {
		_, ack, err := s.Read(b.Context())
		if err != nil {
			b.Fatal(err)
		}
		if err := ack(b.Context(), nil); err != nil {
			b.Fatal(err)
		}
	}
}
