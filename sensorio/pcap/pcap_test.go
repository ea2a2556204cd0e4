package pcap

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"truceline/internal/fullset"
	"truceline/internal/recordings"
	"truceline/treaty"
)

func be(v ...any) (b []byte) {
	for _, x := range v {
		switch x := x.(type) {
		case []byte:
			b = append(b, x...)
		case string:
			b = append(b, x...)
		default:
			b, _ = binary.Append(b, binary.BigEndian, x)
		}
	}
	return b
}

// udp returns a UDP datagram from port 7 to port 9.
func udp(payload string) []byte {
	return be(uint16(7), uint16(9), uint16(8+len(payload)), uint16(0), payload)
}

var (
	v4 = [2]netip.Addr{netip.MustParseAddr("192.0.2.1"), netip.MustParseAddr("239.1.2.3")}
	v6 = [2]netip.Addr{netip.MustParseAddr("2001:db8::1"), netip.MustParseAddr("ff05::7")}
)

func ip4(flags uint16, protocol byte, b []byte) []byte {
	return be(uint16(0x4500), uint16(20+len(b)), uint16(1), flags, byte(64), protocol, uint16(0), v4[0].AsSlice(),
		v4[1].AsSlice(), b)
}

func ip6(next byte, b []byte) []byte {
	return be(uint32(6<<28), uint16(len(b)), next, byte(64), v6[0].AsSlice(), v6[1].AsSlice(), b)
}

func ether(kind uint16, b []byte) []byte { return be(make([]byte, 12), kind, b, make([]byte, 6)) } // with padding

type packet struct {
	link int
	b    []byte
}

// at is the capture time of all test packets.
const at = treaty.Time(1_462_433_756_508_910_123)

// file returns a pcap file with the packets, which must share a link type.
func file(order binary.ByteOrder, nano bool, packets ...packet) []byte {
	magic, frac := uint32(0xa1b2c3d4), uint32(at%1e9/1000)
	if nano {
		magic, frac = 0xa1b23c4d, uint32(at%1e9)
	}
	var out bytes.Buffer
	put := func(v any) { _ = binary.Write(&out, order, v) }
	put([]uint32{magic, 0x40002, 0, 0, 262144, uint32(packets[0].link)})
	for _, p := range packets {
		put([]uint32{uint32(at / 1e9), frac, uint32(len(p.b)), uint32(len(p.b))})
		out.Write(p.b)
	}
	return out.Bytes()
}

// fileNG returns a pcapng file with a separate interface for each packet. Odd interfaces count time in 2^-20 s.
func fileNG(order binary.ByteOrder, packets ...packet) []byte {
	var out bytes.Buffer
	block := func(kind uint32, v ...any) {
		var body bytes.Buffer
		for _, x := range v {
			_ = binary.Write(&body, order, x)
		}
		body.Write(make([]byte, -body.Len()&3))
		size := uint32(body.Len() + 12)
		_ = binary.Write(&out, order, []uint32{kind, size})
		out.Write(body.Bytes())
		_ = binary.Write(&out, order, size)
	}
	block(blockSection, uint32(0x1a2b3c4d), uint16(1), uint16(0), int64(-1))
	block(77, []byte("something else"))
	for i, p := range packets {
		per, units := byte(9), uint64(at)
		if i%2 == 1 {
			per, units = 0x80|20, uint64(at/1e9)<<20
		}
		block(blockInterface, uint16(p.link), uint16(0), uint32(0), uint16(2), uint16(3), []byte("eth\x00"),
			uint16(optionUnits), uint16(1), []byte{per, 0, 0, 0}, uint32(0))
		block(blockPacket, uint32(i), uint32(units>>32), uint32(units), uint32(len(p.b)), uint32(len(p.b)), p.b)
	}
	return out.Bytes()
}

// read returns the datagrams and errors of a capture as text.
func read(t testing.TB, b []byte) (out []string) {
	t.Helper()
	r, err := NewReader(bytes.NewReader(b))
	if err != nil {
		return []string{err.Error()}
	}
	for {
		d, err := r.Next()
		if errors.Is(err, io.EOF) {
			return append(out, fmt.Sprint(r.Other(), " others"))
		}
		if err != nil {
			out = append(out, err.Error())
			if _, goOn := errors.AsType[*PacketError](err); !goOn {
				return out
			}
			continue
		}
		out = append(out, fmt.Sprintf("%d %v>%v %s", d.Number, d.From, d.To, d.Payload))
	}
}

var good = []packet{
	{linkEthernet, ether(typeIPv4, ip4(0x4000, 17, udp("plain")))},
	{linkEthernet, ether(typeService,
		be(uint16(5), uint16(typeVLAN), uint16(6), uint16(typeIPv6), ip6(17, udp("two tags"))))},
	{linkCooked, be(make([]byte, 14), uint16(typeIPv4), ip4(0, 17, udp("cooked")))},
	{linkCooked2, be(uint16(typeIPv6), make([]byte, 18),
		ip6(0, be(byte(60), byte(0), make([]byte, 6), byte(44), byte(1), make([]byte, 14), byte(17), byte(0),
			make([]byte, 6), udp("extended"))))},
	{linkRaw, ip6(17, udp("raw"))},
	{linkNull, be(uint32(2), ip4(0, 17, udp("loop")))},
}

// Would catch a datagram that is misread under any link type, in either file format and either byte order.
func TestLinks(t *testing.T) {
	want := []string{
		"192.0.2.1:7>239.1.2.3:9 plain", "[2001:db8::1]:7>[ff05::7]:9 two tags", "192.0.2.1:7>239.1.2.3:9 cooked",
		"[2001:db8::1]:7>[ff05::7]:9 extended", "[2001:db8::1]:7>[ff05::7]:9 raw", "192.0.2.1:7>239.1.2.3:9 loop",
	}
	for _, order := range []binary.ByteOrder{binary.LittleEndian, binary.BigEndian} {
		got := read(t, fileNG(order, good...))
		for i, w := range want {
			if w = fmt.Sprint(i+1, " ", w); len(got) != len(want)+1 || got[i] != w {
				t.Errorf("pcapng, %v: %q, want %q at %d", order, got, w, i)
			}
			if one := read(t, file(order, i%2 == 1, good[i])); len(one) != 2 || one[0] != "1"+w[1:] {
				t.Errorf("pcap, %v: %q, want %q", order, one, w)
			}
		}
	}
	twice := append(fileNG(binary.LittleEndian, good[0]), fileNG(binary.BigEndian, good[4])...)
	if got := read(t, twice); len(got) != 3 || !strings.Contains(got[1], "raw") {
		t.Errorf("two sections: %q", got)
	}
}

// Would catch a timestamp in the wrong unit, which would give the wrong date to formats that carry only a time of day.
func TestTimes(t *testing.T) {
	for i, b := range [][]byte{
		file(binary.LittleEndian, true, good[0]), file(binary.BigEndian, false, good[0]),
		fileNG(binary.LittleEndian, good[0]), fileNG(binary.BigEndian, good...),
	} {
		r, err := NewReader(bytes.NewReader(b))
		if err != nil {
			t.Fatal(err)
		}
		d, err := r.Next()
		if want := map[int]treaty.Time{1: at - at%1000}[i]; err != nil || d.Time != at && d.Time != want {
			t.Errorf("%d: %v, %v, want %v", i, d.Time, err, at)
		}
		if i == 3 {
			if d, err = r.Next(); err != nil || d.Time != at-at%1e9 {
				t.Errorf("binary units: %v, %v", d.Time, err)
			}
		}
	}
	simple := fileNG(binary.LittleEndian, good[0])
	cut := simple[:len(simple)-32-(len(good[0].b)+3)&^3]
	body := be(good[0].b, make([]byte, -len(good[0].b)&3))
	cut, _ = binary.Append(cut, binary.LittleEndian,
		[]uint32{blockSimple, uint32(16 + len(body)), uint32(len(good[0].b))})
	cut, _ = binary.Append(append(cut, body...), binary.LittleEndian, uint32(16+len(body)))
	if p, err := Cut(bytes.NewReader(cut), 9).Next(); err != nil || p.Time != 0 || string(p.Bytes) != "plain" {
		t.Errorf("a simple packet: %+v, %v", p, err)
	}
}

// Would catch a fragment or a truncated datagram that is accepted as whole, and a bad packet that stops the reading.
func TestRefusals(t *testing.T) {
	for _, c := range []struct {
		packet packet
		want   string
	}{
		{packet{linkRaw, ip4(0x2000, 17, udp("first"))}, ErrFragment.Error()},
		{packet{linkRaw, ip4(3, 17, []byte("later"))}, ErrFragment.Error()},
		{packet{linkRaw, ip6(44, be(byte(17), byte(0), uint16(1), uint32(7), udp("first")))}, ErrFragment.Error()},
		{packet{linkRaw, ip6(44, be(byte(6), byte(0), uint16(1), uint32(7), udp("tcp")))}, ""},
		{packet{linkRaw, ip4(0, 6, udp("tcp"))}, ""},
		{packet{linkEthernet, ether(0x0806, []byte("arp"))}, ""},
		{packet{linkRaw, ip4(0, 17, udp("short")[:12])}, "UDP says 13 bytes, IP says 12"},
		{packet{linkRaw, ip4(0, 17, udp("x")[:7])}, "too short for UDP"},
		{packet{linkRaw, ip4(0, 17, udp("x"))[:25]}, "shorter than its headers say"},
		{packet{linkRaw, ip6(60, be(byte(17), byte(9), udp("x")))}, "longer than its packet"},
		{packet{linkRaw, nil}, "shorter than"},
		{packet{147, []byte("x")}, "link type 147 is not read"},
	} {
		got := read(t, file(binary.LittleEndian, false, c.packet, packet{c.packet.link, ip4(0, 17, udp("next"))}))
		if c.want == "" && got[len(got)-1] == "0 others" || !strings.Contains(got[0], c.want) {
			t.Errorf("%x: %q, want %q", c.packet.b, got, c.want)
		}
		if c.packet.link == linkRaw && !strings.HasSuffix(got[len(got)-2], "next") {
			t.Errorf("%x: what follows is not read: %q", c.packet.b, got)
		}
	}
	cut := file(binary.LittleEndian, false, packet{linkRaw, ip4(0, 17, udp("half of it"))[:30]})
	binary.LittleEndian.PutUint32(cut[24+12:], 38)
	if got := read(t, cut); !strings.Contains(got[0], ErrCut.Error()) {
		t.Errorf("%q", got)
	}
	for _, b := range []string{"", "PK\x03\x04", "\xd4\xc3\xb2\xa1"} {
		if got := read(t, []byte(b)); len(got) != 1 || !strings.Contains(got[0], treaty.ErrMalformed.Error()) {
			t.Errorf("%q is read as %q", b, got)
		}
	}
}

// Would catch a truncated capture that yields nothing, or whose truncation goes unreported. Wherever the file ends, all
// whole packets must come first, followed by an error.
func TestTorn(t *testing.T) {
	for name, f := range map[string]struct {
		one, two []byte
		between  int // the number of blocks without a packet, after which the file may end cleanly
	}{
		"pcap":   {file(binary.LittleEndian, false, good[0]), file(binary.LittleEndian, false, good[0], good[0]), 0},
		"pcapng": {fileNG(binary.BigEndian, good[0]), fileNG(binary.BigEndian, good[0], good[1]), 1},
	} {
		whole := 0
		for n := len(f.one) + 1; n < len(f.two); n++ {
			got := read(t, f.two[:n])
			if len(got) == 2 {
				whole++
				continue
			}
			if len(got) != 3 || !strings.HasSuffix(got[0], " plain") || got[1] != "packet 2: "+ErrTorn.Error() ||
				got[2] != "0 others" {
				t.Fatalf("%s, cut to %d of %d bytes: %q", name, n, len(f.two), got)
			}
		}
		if whole != f.between {
			t.Errorf("%s: %d ends of %d are taken for whole", name, whole, len(f.two)-len(f.one)-1)
		}
	}
}

// Would catch a real capture that is read only in part. It has 100 radar datagrams to 14 multicast groups, whose
// ASTERIX blocks state their own lengths.
func TestRecording(t *testing.T) {
	r, err := NewReader(bytes.NewReader(recordings.Read(t, "wire_samples/cat_034_048.pcap")))
	if err != nil {
		t.Fatal(err)
	}
	flows := map[netip.AddrPort]int{}
	for {
		d, err := r.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil || d.Time.Std().Year() != 2016 {
			t.Fatalf("%+v, %v", d, err)
		}
		for b := d.Payload; len(b) > 0; {
			n := int(binary.BigEndian.Uint16(b[1:]))
			if n > len(b) || b[0] != 34 && b[0] != 48 {
				t.Fatalf("%+v: not whole blocks", d)
			}
			b = b[n:]
		}
		flows[d.To]++
	}
	if n := flows[netip.MustParseAddrPort("232.2.1.34:22134")]; len(flows) != 14 || n != 15 || r.Other() != 0 {
		t.Errorf("%v, %d others", flows, r.Other())
	}
}

// TestTshark compares with Wireshark's own reading of the same bytes.
func TestTshark(t *testing.T) {
	fullset.InCI(t)
	tshark, err := exec.LookPath("tshark")
	if err != nil {
		t.Skip("no tshark here: install it to compare")
	}
	files := map[string][]byte{
		"made.pcapng": fileNG(binary.LittleEndian, good...),
		"big.pcapng":  fileNG(binary.BigEndian, good...),
	}
	for i, p := range good {
		files[fmt.Sprintf("made%d.pcap", i)] = file(binary.LittleEndian, i%2 == 0, p)
	}
	t.Run("recorded", func(t *testing.T) {
		for _, name := range []string{"cat_034_048.pcap", "cat_062_065.pcap"} {
			files[name] = recordings.Read(t, "wire_samples/"+name)
		}
	})
	for name, b := range files {
		path := filepath.Join(t.TempDir(), name)
		if err := os.WriteFile(path, b, 0o600); err != nil {
			t.Fatal(err)
		}
		out, err := exec.CommandContext(t.Context(), tshark, "-n", "-r", path, "-Y", "udp", "-T", "fields",
			"-e", "frame.time_epoch", "-e", "udp.srcport", "-e", "udp.dstport", "-e", "udp.payload").Output()
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		r, err := NewReader(bytes.NewReader(b))
		if err != nil {
			t.Fatal(err)
		}
		for line := range strings.Lines(string(out)) {
			d, err := r.Next()
			if err != nil {
				t.Fatalf("%s: %v, where tshark has %s", name, err, line)
			}
			ours := fmt.Sprintf("%d.%09d\t%d\t%d\t%s\n", d.Time/1e9, d.Time%1e9, d.From.Port(), d.To.Port(),
				hex.EncodeToString(d.Payload))
			if ours != line {
				t.Errorf("%s, packet %d:\n%s%s", name, d.Number, ours, line)
			}
		}
		if _, err := r.Next(); !errors.Is(err, io.EOF) {
			t.Errorf("%s: more than tshark has: %v", name, err)
		}
	}
}

func FuzzReader(f *testing.F) {
	f.Add(fileNG(binary.LittleEndian, good...))
	f.Add(fileNG(binary.BigEndian, good[1]))
	for i, p := range good {
		f.Add(file(binary.LittleEndian, i%2 == 0, p))
	}
	f.Add(file(binary.BigEndian, false, packet{linkRaw, ip4(0x2000, 17, udp("first"))}))
	f.Fuzz(func(t *testing.T, b []byte) {
		r, err := NewReader(bytes.NewReader(b))
		if err != nil {
			return
		}
		for range len(b) + 1 { // each packet consumes at least one byte, which bounds the loop
			d, err := r.Next()
			if _, goOn := errors.AsType[*PacketError](err); err != nil && !goOn {
				if r.Read() > int64(len(b)) || cap(r.frames.buf) > maxBlock {
					t.Errorf("%d bytes read of %d, %d held", r.Read(), len(b), cap(r.frames.buf))
				}
				return
			}
			if d.Time < 0 || len(d.Payload) > len(b) {
				t.Errorf("%+v", d)
			}
		}
		t.Error("it does not end")
	})
}
