package klv

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"truceline/treaty"
)

// A muxer writes a transport stream with one program: random bytes as video (PID 0x100), and KLV (PID 0x101).
type muxer struct {
	out   []byte
	count map[uint16]byte
	sync  bool // send KLV as synchronous metadata, in access units
	pts   uint64
}

// packets writes data as packets of one PID, padded with adaptation fields.
func (m *muxer) packets(pid uint16, data []byte) {
	for first := true; first || len(data) > 0; first = false {
		n := min(len(data), 184)
		b := []byte{0x47, byte(pid >> 8), byte(pid), 0x10 | m.count[pid]&15}
		m.count[pid]++
		if first {
			b[1] |= 0x40
		}
		if n < 184 {
			b[3] |= 0x20
			b = append(b, byte(183-n))
			if n < 183 {
				b = append(b, 0)
				b = append(b, bytes.Repeat([]byte{0xff}, 182-n)...)
			}
		}
		m.out, data = append(append(m.out, b...), data[:n]...), data[n:]
	}
}

func (m *muxer) table(pid uint16, id byte, body ...byte) {
	s := binary.BigEndian.AppendUint16([]byte{id}, 0xb000|uint16(len(body)+9))
	s = append(append(s, 0, 1, 0xc1, 0, 0), body...)
	crc := ^uint32(0)
	for _, c := range s {
		crc ^= uint32(c) << 24
		for range 8 {
			crc = crc<<1 ^ 0x04c11db7*(crc>>31)
		}
	}
	m.packets(pid, append([]byte{0}, binary.BigEndian.AppendUint32(s, crc)...))
}

func (m *muxer) tables() {
	m.table(0, 0, 0, 1, 0xe0|0x10, 0)
	klv := []byte{0x06, 0xe1, 0x01, 0xf0, 6, 5, 4, 'K', 'L', 'V', 'A'}
	if m.sync {
		klv = []byte{0x15, 0xe1, 0x01, 0xf0, 6, 5, 4, 'K', 'L', 'V', 'A'}
	}
	m.table(0x1000, 2, append([]byte{0xe1, 0x00, 0xf0, 0, 0x02, 0xe1, 0x00, 0xf0, 0}, klv...)...)
}

func (m *muxer) pes(pid uint16, id byte, data []byte) {
	m.pts += 3600
	t := m.pts
	head := []byte{
		0, 0, 1, id, 0, 0, 0x84, 0x80, 5, 0x21 | byte(t>>29)&0xe, byte(t >> 22), byte(t>>14) | 1,
		byte(t >> 7), byte(t<<1) | 1,
	}
	binary.BigEndian.PutUint16(head[4:], uint16(8+len(data)))
	m.packets(pid, append(head, data...))
}

func (m *muxer) set(b []byte) {
	m.pes(0x100, 0xe0, bytes.Repeat([]byte{0x47, 0, 0, 1}, 300))
	if !m.sync {
		m.pes(0x101, 0xbd, b)
		return
	}
	m.pes(0x101, 0xfc, append([]byte{0, byte(m.pts), 0xdf, byte(len(b) >> 8), byte(len(b))}, b...))
}

// sets returns ten different sets, with lengths close to packet boundaries.
func sets() (out [][]byte) {
	for i := range 10 {
		out = append(out, Append(nil, look(integerItem(OperationalMode, 1),
			Item{MissionID, bytes.Repeat([]byte{'m'}, 1+i*57)})))
	}
	return out
}

func cutAll(t testing.TB, b []byte) (out [][]byte) {
	t.Helper()
	for c := Cut(bytes.NewReader(b)); ; {
		p, err := c.Next()
		if errors.Is(err, io.EOF) {
			return out
		}
		if err != nil {
			t.Fatal(err)
		}
		out = append(out, p.Bytes)
	}
}

// Would catch a set that demultiplexing loses, truncates or mixes with the video.
func TestTransport(t *testing.T) {
	want := sets()
	for _, sync := range []bool{false, true} {
		m := muxer{count: map[uint16]byte{}, sync: sync}
		for i, s := range want {
			if i%4 == 0 {
				m.tables()
			}
			m.set(s)
		}
		for name, b := range map[string][]byte{
			"whole": m.out, "rubbish before the third packet": append(append(bytes.Clone(m.out[:2*188]), "rubbish"...),
				m.out[2*188:]...),
		} {
			if got := cutAll(t, b); !equal(got, want) {
				t.Errorf("synchronous %v, %s: %d sets, want %d", sync, name, len(got), len(want))
			}
		}
		c := Cut(bytes.NewReader(m.out[:len(m.out)-100])) // a truncated recording
		for i := range want {
			if _, err := c.Next(); i < len(want)-1 && err != nil || i == len(want)-1 && !errors.Is(err, treaty.ErrMalformed) {
				t.Errorf("set %d: %v", i, err)
			}
		}
		if !Sniff(m.out[:4096]) {
			t.Error("it is not recognised")
		}
	}
	if got := cutAll(t, bytes.Join(want, []byte("between"))); !equal(got, want) {
		t.Errorf("sets alone: %d", len(got))
	}
	m := muxer{count: map[uint16]byte{}}
	m.pes(0x100, 0xe0, make([]byte, 1000))
	for name, b := range map[string][]byte{
		"video alone": m.out, "another file": make([]byte, 2*maxSkipped),
		"a torn set": want[0][:80],
	} {
		if p, err := Cut(bytes.NewReader(b)).Next(); !errors.Is(err, treaty.ErrMalformed) {
			t.Errorf("%s: %v %v", name, p, err)
		}
	}
}

func equal(a, b [][]byte) bool {
	return len(a) == len(b) && bytes.Equal(bytes.Join(a, nil), bytes.Join(b, nil))
}

// Would catch an incompatibility with ffmpeg: it extracts the KLV from our transport stream, and we from its stream.
func TestFFmpeg(t *testing.T) {
	ffmpeg, err := exec.LookPath("ffmpeg")
	if err != nil {
		t.Skip("ffmpeg is not installed: apt-get install ffmpeg")
	}
	m := muxer{count: map[uint16]byte{}}
	want := sets()
	m.tables()
	for _, s := range want {
		m.set(s)
	}
	dir := t.TempDir()
	ours := filepath.Join(dir, "ours.ts")
	if err := os.WriteFile(ours, m.out, 0o600); err != nil {
		t.Fatal(err)
	}
	run := func(args ...string) []byte {
		t.Helper()
		cmd := exec.CommandContext(t.Context(), ffmpeg,
			append([]string{"-hide_banner", "-loglevel", "error", "-y"}, args...)...)
		var stderr strings.Builder
		cmd.Stderr = &stderr
		out, err := cmd.Output()
		if err != nil {
			t.Fatalf("ffmpeg %q: %v: %s", args, err, &stderr)
		}
		return out
	}
	if got := run("-i", ours, "-map", "0:d:0", "-c", "copy", "-f", "data", "-"); !bytes.Equal(got, bytes.Join(want, nil)) {
		t.Errorf("ffmpeg takes %d bytes out of our stream, want %d", len(got), len(bytes.Join(want, nil)))
	}
	theirs := run("-i", ours, "-f", "lavfi", "-i", "testsrc=duration=1:size=64x64:rate=10", "-map", "1:v", "-map",
		"0:d:0", "-c:v", "mpeg2video", "-c:d", "copy", "-f", "mpegts", "-")
	if got := cutAll(t, theirs); !equal(got, want) {
		t.Errorf("we take %d sets out of a stream of ffmpeg's, want %d", len(got), len(want))
	}
}

func FuzzCut(f *testing.F) {
	for _, sync := range []bool{false, true} {
		m := muxer{count: map[uint16]byte{}, sync: sync}
		m.tables()
		m.set(sets()[3])
		f.Add(m.out)
	}
	f.Add(bytes.Join(sets()[:2], []byte("x")))
	f.Fuzz(func(t *testing.T, b []byte) {
		c := Cut(bytes.NewReader(b))
		for n := 0; ; {
			p, err := c.Next()
			if err != nil {
				return
			}
			if n += len(p.Bytes); n > 3*len(b) || p.Read > int64(len(b)) {
				t.Fatalf("%d bytes out of %d", n, len(b))
			}
		}
	})
}
