package seedlink

import (
	"bufio"
	"bytes"
	"math"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"

	"truceline/sensorio/rawlog"
)

// Would catch one unusual packet that stops a stream forever.
func TestOddPackets(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newServer(true)
		s.add("XX_AAA", 1, make([]byte, rawlog.MaxRaw+5000), "2D")
		s.add("XX_AAA", 2, []byte("<log/>"), "X0")
		s.add("XX_AAA", 3, nil, "2D")
		s.add("XX_AAA", 4, wave(t, "XX", "AAA", 4, 2), "2D")
		cfg := config(t, s, filepath.Join(t.TempDir(), "book"))
		cfg.Stations, cfg.From = cfg.Stations[:1], 0
		c := source(t, cfg)
		if err := cfg.Book.set("4 XX_AAA", 1); err != nil { // resume at record 1, which the source skips as a repeat
			t.Fatal(err)
		}
		s.add("XX_AAA", 5, make([]byte, rawlog.MaxRaw+5000), "2D")
		if err := c.Connect(t.Context()); err != nil {
			t.Fatal(err)
		}
		for _, want := range []int{0, 512, rawlog.MaxRaw} {
			raw, ack, err := c.Read(t.Context())
			if err != nil || len(raw.Bytes) != want || ack == nil || raw.MediaType != MediaType {
				t.Fatalf("%d bytes, not %d, %v", len(raw.Bytes), want, err)
			}
		}
		if err := c.Close(); err != nil {
			t.Error(err)
		}
		s.cut()
	})
	for want, b := range map[string]string{
		"begins with":  "HTTP/1.1 400",
		"hexadecimal":  "SLzzzzzz" + strings.Repeat("x", record3),
		"EOF":          "SL000001" + strings.Repeat("x", 100),
		"error":        "ERROR\r\n",
		"ends":         "END",
		"at most":      "SE2D\xff\xff\xff\xff" + strings.Repeat("\x00", 20),
		"unexpected E": "SE2D\x10\x00\x00\x00" + strings.Repeat("\x00", 12),
	} {
		if p, err := readPacket(bufio.NewReader(strings.NewReader(b))); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%+v, %v, not %q", p, err, want)
		}
	}
	if p, err := readPacket(bufio.NewReader(strings.NewReader("SLINFO *" + strings.Repeat(" ", record3)))); err != nil || p.record != nil {
		t.Errorf("INFO: %+v, %v", p, err)
	}
	b := frame(true, "XX_AAA", stored{seq: math.MaxUint64, record: []byte("r"), format: "3D"})
	if p, err := readPacket(bufio.NewReader(bytes.NewReader(b))); err != nil || p.seq != math.MaxUint64 || p.station != "XX_AAA" || string(p.record) != "r" {
		t.Errorf("%+v, %v", p, err)
	}
}

// Would catch server data that makes the client panic or buffer more than one packet.
func FuzzPacket(f *testing.F) {
	f.Add(frame(true, "XX_AAA", stored{seq: 9, record: []byte("record"), format: "2D"}))
	f.Add(frame(false, "", stored{seq: 9, record: make([]byte, 512)}))
	f.Fuzz(func(t *testing.T, b []byte) {
		r := bufio.NewReader(bytes.NewReader(b))
		for range 1000 {
			p, err := readPacket(r)
			if err != nil {
				return
			}
			if len(p.record) > rawlog.MaxRaw || len(p.record) > len(b) {
				t.Fatal(len(p.record))
			}
		}
	})
}
