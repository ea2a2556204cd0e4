package seedlink

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"truceline/sensorio"
	"truceline/sensorio/miniseed"
	"truceline/treaty"
)

func book(t testing.TB, path string) *Book {
	t.Helper()
	b, err := OpenBook(path)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func config(t testing.TB, s *server, path string) Config {
	return Config{
		Address: "test:18000", Dial: s.dial, Book: book(t, path),
		Stations: []Station{
			{Network: "XX", Code: "AAA"},
			{Network: "XX", Code: "BBB", Select: []Selector{{"", "HH?"}, {"*", "BDF"}, {"00", "HHZ"}}},
		},
	}
}

func source(t testing.TB, cfg Config) *Source {
	t.Helper()
	s, err := New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// number returns the number that the helper wave stored in a record's samples.
func number(t testing.TB, raw sensorio.Raw) int {
	t.Helper()
	r, err := miniseed.Parse(raw.Bytes)
	if err != nil {
		t.Fatal(err)
	}
	var s miniseed.Samples
	if err := r.Decode(&s); err != nil {
		t.Fatal(err)
	}
	return int(s.Ints[0])
}

// take reads n records, acknowledges them, and returns their numbers.
func take(t testing.TB, s *Source, n int) (got []int) {
	t.Helper()
	for range n {
		raw, ack, err := s.Read(t.Context())
		if err != nil {
			t.Fatalf("after %v: %v", got, err)
		}
		got = append(got, number(t, raw))
		if err := ack(t.Context(), nil); err != nil {
			t.Fatal(err)
		}
	}
	return got
}

// Would catch a wrong handshake command in either protocol version, on the first connection or when resuming.
func TestHandshake(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, four := range []bool{false, true} {
			s := newServer(four)
			for i := range 3 {
				s.add("XX_AAA", uint64(0xa0+i), wave(t, "XX", "AAA", i, 2), "2D")
				s.add("XX_BBB", uint64(0xb0+i), wave(t, "XX", "BBB", 10+i, 2), "2D")
			}
			cfg := config(t, s, filepath.Join(t.TempDir(), "book"))
			cfg.From = treaty.TimeOf(time.Date(2026, 11, 23, 12, 0, 1, 0, time.UTC))
			c := source(t, cfg)
			if err := c.Connect(t.Context()); err != nil {
				t.Fatal(err)
			}
			got := take(t, c, 5)
			if slices.Sort(got); !slices.Equal(got, []int{1, 2, 10, 11, 12}) {
				t.Errorf("from 12:00:01 on: %v", got)
			}
			first := s.heard()
			s.cut()
			if err := c.Connect(t.Context()); err != nil {
				t.Fatal(err)
			}
			synctest.Wait()
			expect := []string{
				"HELLO", "STATION AAA XX", "TIME 2026,11,23,12,00,01", "STATION BBB XX", "SELECT HH?", "SELECT ??BDF",
				"SELECT 00HHZ",
				"TIME 2026,11,23,12,00,01", "END",
			}
			again := []string{
				"HELLO", "STATION AAA XX", "DATA 0000A2", "STATION BBB XX", "SELECT HH?", "SELECT ??BDF",
				"SELECT 00HHZ", "DATA 0000B2", "END",
			}
			if four {
				expect = []string{
					"HELLO", "SLPROTO 4.0", "USERAGENT truceline/1", "STATION XX_AAA",
					"DATA ALL 2026-11-23T12:00:01.000000Z", "STATION XX_BBB",
					"SELECT _H_H_?", "SELECT *_B_D_F", "SELECT 00_H_H_Z", "DATA ALL 2026-11-23T12:00:01.000000Z", "END",
				}
				again = []string{
					"HELLO", "SLPROTO 4.0", "USERAGENT truceline/1", "STATION XX_AAA", "DATA 162", "STATION XX_BBB",
					"SELECT _H_H_?", "SELECT *_B_D_F",
					"SELECT 00_H_H_Z", "DATA 178", "END",
				}
			}
			if !slices.Equal(first, expect) {
				t.Errorf("the handshake:\n%q, not\n%q", first, expect)
			}
			if second := s.heard(); !slices.Equal(second, again) {
				t.Errorf("the second handshake:\n%q, not\n%q", second, again)
			}
			if err := c.Close(); err != nil {
				t.Error(err)
			}
			s.cut()
		}
	})
}

// Would catch a record that is lost or duplicated when the connection breaks or the node restarts. It covers servers
// that resume at the named sequence number and after it, and the wraparound of 24-bit numbers.
func TestResume(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, four := range []bool{false, true} {
			for _, after := range []bool{false, true} {
				s := newServer(four)
				s.after = after
				const first = 0xfffffd
				add := func(i int) { s.add("XX_AAA", uint64(first+i)&0xffffff, wave(t, "XX", "AAA", i, 2), "2D") }
				s.rings["XX_AAA"] = nil
				path := filepath.Join(t.TempDir(), "book")
				cfg := config(t, s, path)
				cfg.Stations = cfg.Stations[:1]
				c := source(t, cfg)
				if err := c.Connect(t.Context()); err != nil {
					t.Fatal(err)
				}
				synctest.Wait()
				add(0)
				add(1)
				got := take(t, c, 2)
				s.cut()
				if _, _, err := c.Read(t.Context()); !errors.Is(err, sensorio.ErrNotConnected) {
					t.Errorf("a broken connection: %v", err)
				}
				add(2)
				add(3)
				if err := c.Connect(t.Context()); err != nil {
					t.Fatal(err)
				}
				got = append(got, take(t, c, 2)...)
				if err := c.Close(); err != nil {
					t.Fatal(err)
				}
				s.cut()
				add(4)
				add(5)
				cfg.Book = book(t, path) // the node restarts
				c = source(t, cfg)
				if err := c.Connect(t.Context()); err != nil {
					t.Fatal(err)
				}
				got = append(got, take(t, c, 2)...)
				if !slices.Equal(got, []int{0, 1, 2, 3, 4, 5}) {
					t.Errorf("version 4 %v, after %v: %v", four, after, got)
				}
				if err := c.Close(); err != nil {
					t.Fatal(err)
				}
				s.cut()
			}
		}
	})
}

// Would catch a sequence number that is saved before its record is stored. Unacknowledged and refused records must be
// resent, with or without a crash.
func TestAcknowledge(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newServer(true)
		for i := range 6 {
			s.add("XX_AAA", uint64(100+i), wave(t, "XX", "AAA", i, 3), "3D")
		}
		s.rings["XX_BBB"] = nil
		path := filepath.Join(t.TempDir(), "book")
		cfg := config(t, s, path)
		cfg.From = 1
		c := source(t, cfg)
		connect := func() {
			t.Helper()
			if err := c.Connect(t.Context()); err != nil {
				t.Fatal(err)
			}
		}
		connect()
		var acks []sensorio.Ack
		read := func(n int) (got []int) {
			t.Helper()
			acks = nil
			for range n {
				raw, ack, err := c.Read(t.Context())
				if err != nil {
					t.Fatal(err)
				}
				got, acks = append(got, number(t, raw)), append(acks, ack)
			}
			return got
		}
		ack := func(i int, err error) {
			t.Helper()
			if err := acks[i](t.Context(), err); err != nil {
				t.Fatal(err)
			}
		}
		full := errors.New("the disk is full")
		// The very first record is refused. It must be resent although the book has no number yet.
		if got := read(2); !slices.Equal(got, []int{0, 1}) {
			t.Errorf("%v", got)
		}
		ack(0, full)
		ack(1, nil)
		if _, _, err := c.Read(t.Context()); !errors.Is(err, sensorio.ErrNotConnected) || !errors.Is(err, full) {
			t.Errorf("after a refusal: %v", err)
		}
		old := acks
		connect()
		if got := read(4); !slices.Equal(got, []int{0, 1, 2, 3}) {
			t.Errorf("after the refusal: %v", got)
		}
		if err := old[0](t.Context(), nil); err != nil { // an Ack from before the rewind must be ignored
			t.Fatal(err)
		}
		ack(0, nil)
		ack(3, nil) // records 1 and 2 are still unacknowledged
		if seq, ok := cfg.Book.get("4 XX_AAA"); !ok || seq != 100 {
			t.Errorf("the book says %d, %v", seq, ok)
		}
		ack(2, full)
		ack(1, nil)
		if seq, _ := cfg.Book.get("4 XX_AAA"); seq != 101 {
			t.Errorf("the book says %d", seq)
		}
		connect()
		if got := read(4); !slices.Equal(got, []int{2, 3, 4, 5}) {
			t.Errorf("after the second refusal: %v", got)
		}
		ack(0, nil)
		if err := c.Close(); err != nil {
			t.Fatal(err)
		}
		s.cut()
		if seq, _ := book(t, path).get("4 XX_AAA"); seq != 102 {
			t.Errorf("the file says %d", seq)
		}
	})
}

// Would catch a dead connection that never times out, and an idle but healthy one that is closed.
func TestSilence(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, four := range []bool{false, true} {
			s := newServer(four)
			s.add("XX_AAA", 1, wave(t, "XX", "AAA", 0, 2), "2D")
			cfg := config(t, s, filepath.Join(t.TempDir(), "book"))
			cfg.Stations = cfg.Stations[:1]
			c := source(t, cfg)
			if err := c.Connect(t.Context()); err != nil {
				t.Fatal(err)
			}
			go func() {
				time.Sleep(time.Hour)
				s.add("XX_AAA", 2, wave(t, "XX", "AAA", 1, 2), "2D")
			}()
			start := time.Now()
			if got := take(t, c, 1); got[0] != 1 || time.Since(start) != time.Hour {
				t.Errorf("%v after %s", got, time.Since(start))
			}
			s.mute.Store(true)
			start = time.Now()
			if _, _, err := c.Read(t.Context()); !errors.Is(err, sensorio.ErrNotConnected) || time.Since(start) != defaultTimeout {
				t.Errorf("%v after %s", err, time.Since(start))
			}
			if err := c.Connect(t.Context()); err != nil {
				t.Fatal(err)
			}
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			start = time.Now()
			if _, _, err := c.Read(ctx); !errors.Is(err, context.DeadlineExceeded) || time.Since(start) != time.Second {
				t.Errorf("%v after %s", err, time.Since(start))
			}
			cancel()
			if err := c.Close(); err != nil {
				t.Error(err)
			}
			s.cut()
		}
	})
}

// Would catch a handshake that never times out, and a refusal that is treated as OK.
func TestBadServers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for want, change := range map[string]func(s *server, c *Config){
			"version 4 is wanted": func(s *server, c *Config) { s.four, c.Version = false, 4 },
			"the greeting is":     func(s *server, _ *Config) { s.greetings = []string{"220 smtp", "x"} },
			"a line of more": func(s *server, _ *Config) {
				s.greetings = []string{strings.Repeat("x", 10000), "x"}
			},
			// The greeting lacks its second line.
			"deadline exceeded": func(s *server, _ *Config) { s.greetings = []string{"SeedLink v3.1"} },
			"station XX_BBB":    func(s *server, _ *Config) { clear(s.rings) },
			`to "DATA`:          func(s *server, _ *Config) { s.rejects = "DATA" },
			`to "SLPROTO`:       func(s *server, _ *Config) { s.rejects = "SLPROTO" },
			"refused": func(_ *server, c *Config) {
				c.Dial = func(context.Context) (net.Conn, error) { return nil, errors.New("refused") }
			},
		} {
			s := newServer(true)
			s.rings["XX_AAA"], s.rings["XX_BBB"] = nil, nil
			cfg := config(t, s, filepath.Join(t.TempDir(), "book"))
			change(s, &cfg)
			c := source(t, cfg)
			if err := c.Connect(t.Context()); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%v, not %q", err, want)
			}
			if _, _, err := c.Read(t.Context()); !errors.Is(err, sensorio.ErrNotConnected) {
				t.Errorf("%s: then Read says %v", want, err)
			}
			s.cut()
		}
	})
}

// Would catch a station or channel that the server lacks and that blocks all others, or is dropped without a warning.
func TestUnknownStation(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, four := range []bool{false, true} {
			for want, change := range map[string]func(s *server){
				"STATION": func(s *server) { delete(s.rings, "XX_BBB") },
				"SELECT":  func(s *server) { s.rejects = "SELECT" },
			} {
				s := newServer(four)
				s.rings["XX_BBB"] = nil
				s.add("XX_AAA", 1, wave(t, "XX", "AAA", 7, 2), "2D")
				change(s)
				var log bytes.Buffer
				cfg := config(t, s, filepath.Join(t.TempDir(), "book"))
				slices.Reverse(cfg.Stations) // put the refused station first
				cfg.From, cfg.Log = 1, slog.New(slog.NewTextHandler(&log, nil))
				c := source(t, cfg)
				if err := c.Connect(t.Context()); err != nil {
					t.Fatal(err)
				}
				if got := take(t, c, 1); got[0] != 7 {
					t.Errorf("%v", got)
				}
				if text := log.String(); strings.Count(text, "level=WARN") != 1 || !strings.Contains(text, "XX_BBB") || !strings.Contains(text, want) {
					t.Errorf("it says %q, want the station and %s", text, want)
				}
				if err := c.Close(); err != nil {
					t.Error(err)
				}
				s.cut()
			}
		}
	})
}

// Would catch a handshake that fails because the server refuses the optional USERAGENT command.
func TestUserAgent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newServer(true)
		s.rejects = "USERAGENT"
		s.rings["XX_AAA"], s.rings["XX_BBB"] = nil, nil
		c := source(t, config(t, s, filepath.Join(t.TempDir(), "book")))
		if err := c.Connect(t.Context()); err != nil {
			t.Error(err)
		}
		if err := c.Close(); err != nil {
			t.Error(err)
		}
		s.cut()
	})
}

// Would catch an invalid configuration or book that is accepted.
func TestRefusals(t *testing.T) {
	dir := t.TempDir()
	for want, change := range map[string]func(*Config){
		"address":     func(c *Config) { c.Address = "host" },
		"version":     func(c *Config) { c.Version = 2 },
		"no file for": func(c *Config) { c.Book = nil },
		"timeout":     func(c *Config) { c.Timeout = -1 },
		"0 station":   func(c *Config) { c.Stations = nil },
		"twice":       func(c *Config) { c.Stations = append(c.Stations, c.Stations[0]) },
		`"xx_A"`:      func(c *Config) { c.Stations = []Station{{Network: "xx", Code: "A"}} },
		`"X_A\r`:      func(c *Config) { c.Stations = []Station{{Network: "X", Code: "A\r\nBYE"}} },
		"selector":    func(c *Config) { c.Stations = []Station{{"X", "A", []Selector{{"", "HHZ.D"}}}} },
		"+{Lo":        func(c *Config) { c.Stations = []Station{{"X", "A", []Selector{{"?", "HHZ"}}}} },
		"65 select":   func(c *Config) { c.Stations = []Station{{"X", "A", make([]Selector, 65)}} },
	} {
		cfg := config(t, newServer(true), filepath.Join(dir, "book"))
		change(&cfg)
		if want == "+{Lo" {
			want = "selector {Location:?"
		}
		if _, err := New(cfg); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, not %q", err, want)
		}
	}
	bad := filepath.Join(dir, "bad")
	for _, text := range []string{"{", `{"a":-1}`, `{"a":"b"}`, "[]"} {
		if err := os.WriteFile(bad, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := OpenBook(bad); err == nil {
			t.Errorf("%q is taken for a book", text)
		}
	}
	full := book(t, filepath.Join(dir, "no", "such", "folder"))
	if err := full.set("4 XX_AAA", 7); err == nil {
		t.Error("a book that cannot be written says nothing")
	}
	if seq, ok := full.get("4 XX_AAA"); !ok || seq != 7 {
		t.Error("and forgets")
	}
}

func BenchmarkRead(b *testing.B) {
	packet := frame(true, "XX_AAA", stored{seq: 9, record: wave(b, "XX", "AAA", 1, 2), format: "2D"})
	stream := bytes.Repeat(packet, 1000)
	b.SetBytes(int64(len(stream)))
	for b.Loop() {
		r := bufio.NewReaderSize(bytes.NewReader(stream), 64<<10)
		for range 1000 {
			if _, err := readPacket(r); err != nil {
				b.Fatal(err)
			}
		}
	}
}
