package mqtt

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"github.com/eclipse/paho.golang/paho"

	"truceline/sensorio"
	"truceline/treaty"
)

func writeFile(t *testing.T, name, text string) {
	t.Helper()
	if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

// dialWithWill connects like a sensor that has a last will, so that a test can drop the connection.
func dialWithWill(addr, topic, will string) (net.Conn, error) {
	nc, err := net.Dial("tcp", addr)
	if err != nil {
		return nil, err
	}
	c := paho.NewClient(paho.ClientConfig{Conn: readyGuard(nc)})
	_, err = c.Connect(context.Background(), &paho.Connect{
		ClientID: "dying", KeepAlive: 30, CleanStart: true,
		WillMessage: &paho.WillMessage{Topic: topic, Payload: []byte(will), QoS: 1},
	})
	return nc, err
}

func presence() Presence {
	return Presence{
		Filter: "sensors/ac-east/status", Up: "online", Down: "offline", Mode: treaty.ModeTest, SigmaNs: 45e9,
		Sensors: []Station{{"acoustic:1", treaty.ModalityAcoustic, detection(0).Pose}},
	}
}

func TestFilters(t *testing.T) {
	for _, c := range []struct {
		filter, topic string
		want          bool
	}{
		{"a/b", "a/b", true},
		{"a/b", "a/c", false},
		{"a/b", "a", false},
		{"a", "a/b", false},
		{"+/b", "a/b", true},
		{"+/b", "/b", true},
		{"a/+", "a", false},
		{"a/+", "a/", true},
		{"a/#", "a/b/c", true},
		{"a/#", "a", true},
		{"a/#", "ab", false},
		{"#", "a/b", true},
		{"#", "$SYS/x", false},
		{"+/x", "$SYS/x", false},
		{"a/+/c", "a/b/b/c", false},
	} {
		if err := checkFilter(c.filter); err != nil {
			t.Error(err)
		}
		if got := matches(c.filter, c.topic); got != c.want {
			t.Errorf("%q takes %q: %v, want %v", c.filter, c.topic, got, c.want)
		}
	}
	for _, f := range []string{
		"", "a#", "a/#/b", "a+/b", "$share/g/a", "a\x00", "\xff",
		strings.Repeat("a", maxTopic+1),
	} {
		if checkFilter(f) == nil {
			t.Errorf("filter %q is allowed", f)
		}
	}
}

// Would catch a sensor that is accepted on a topic not bound to it, and a retained message that counts as fresh.
func TestDecoder(t *testing.T) {
	dec, err := NewDecoder(DecoderConfig{
		Payload: sensorio.NDJSON{},
		Bindings: []Binding{
			{"sensors/ac-east/#", []treaty.SensorID{"acoustic:1"}},
			{"sensors/ac-west/#", []treaty.SensorID{"acoustic:2"}},
		},
		Presence: []Presence{presence()},
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name    string
		origin  Origin
		payload string
		err     error
		n       int
	}{
		{"good", Origin{Topic: topic}, string(line(t, 1)), nil, 1},
		{"another's topic", Origin{Topic: "sensors/ac-west/detection"}, string(line(t, 1)), sensorio.ErrIdentity, 0},
		{"nobody's topic", Origin{Topic: "weather"}, string(line(t, 1)), sensorio.ErrIdentity, 0},
		{"a cut topic", Origin{Topic: topic, TopicCut: true}, string(line(t, 1)), sensorio.ErrIdentity, 0},
		{"retained", Origin{Topic: topic, Retained: true}, string(line(t, 1)), ErrRetained, 0},
		{"malformed", Origin{Topic: topic}, "{", treaty.ErrMalformed, 0},
		{"birth", Origin{Topic: "sensors/ac-east/status"}, "online", nil, 1},
		{"retained birth", Origin{Topic: "sensors/ac-east/status", Retained: true}, "online", ErrRetained, 0},
		{"retained will", Origin{Topic: "sensors/ac-east/status", Retained: true}, "offline", nil, 1},
		{"no such word", Origin{Topic: "sensors/ac-east/status"}, "", treaty.ErrMalformed, 0},
	} {
		r := sensorio.Raw{
			Peer: c.origin.String(), Bytes: []byte(c.payload),
			Recv: treaty.TimeOf(time.Unix(1_800_000_000, 0)),
		}
		ds, err := dec.Decode(r)
		if !errors.Is(err, c.err) || len(ds) != c.n {
			t.Errorf("%s: %d detections, %v", c.name, len(ds), err)
		}
		for _, d := range ds {
			if err := d.Check(); err != nil {
				t.Errorf("%s: %v", c.name, err)
			}
			if d.Status != nil && fmt.Sprint(d.Originals) != "[{status.system "+c.payload+"  }]" {
				t.Errorf("%s: it came as %v", c.name, d.Originals)
			}
		}
	}
	if _, err := dec.Decode(sensorio.Raw{Peer: "127.0.0.1:1", Bytes: line(t, 1)}); !errors.Is(err, treaty.ErrMalformed) {
		t.Errorf("a message that no broker sent: %v", err)
	}
}

func TestConfig(t *testing.T) {
	good := Config{URL: "mqtt://localhost:1883", Plaintext: true, ClientID: "n", Filters: []string{"a/#"}}
	if err := good.Validate(); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		change func(*Config)
		say    string
	}{
		{func(c *Config) { c.Plaintext = false }, "not encrypted"},
		{func(c *Config) { c.URL = "mqtts://b:8883" }, "TLS settings"},
		{func(c *Config) { c.URL = "mqtt://u:p@b:1" }, "their own fields"},
		{func(c *Config) { c.ClientID = "" }, "client_id"},
		{func(c *Config) { c.Password = "x" }, "without a user"},
		{func(c *Config) { c.Filters = nil }, "filters"},
		{func(c *Config) { c.Filters = []string{"a#"} }, "whole levels"},
		{func(c *Config) { c.Share = "a/b" }, "share"},
		{func(c *Config) { c.MaxInflight = 1 << 16 }, "max_inflight"},
		{func(c *Config) { c.MaxMessage = 1 << 30 }, "max_message"},
		{func(c *Config) { c.KeepAlive = -1 }, "out of range"},
	} {
		bad := good
		c.change(&bad)
		if err := bad.Validate(); err == nil || !strings.Contains(err.Error(), c.say) {
			t.Errorf("want %q, got %v", c.say, err)
		}
	}
}

// Would catch a broker that makes the client allocate more than the limit, and a skipped message that loses its
// identifier or takes a part of the next packet with it.
func TestGuard(t *testing.T) {
	ping, long := []byte{0xd0, 0}, make([]byte, 96)
	for _, c := range []struct{ in, want []byte }{
		{slices.Concat(ping, []byte{0x30, 2, 1, 2}, ping), slices.Concat(ping, []byte{0x30, 2, 1, 2}, ping)},
		{slices.Concat([]byte{0x30, 101, 0, 3, 'a', 'b', 'c'}, long, ping), []byte{0x30, 4, 0, 1, '#', 0, 0xd0, 0}},
		{slices.Concat([]byte{0x32, 101, 0, 1, 'a', 7, 9}, long, ping), []byte{0x32, 6, 0, 1, '#', 7, 9, 0, 0xd0, 0}},
		{slices.Concat(ping, []byte{0x90, 101}, long, long), ping},
		{slices.Concat([]byte{0x30, 101, 1, 0}, long, long, long), nil},
		{[]byte{0x30, 0x80, 0x80, 0x80, 0x80, 1}, nil},
	} {
		if got := framed(bytes.NewReader(c.in)); !bytes.Equal(got, c.want) {
			t.Errorf("%x becomes %x, want %x", c.in, got, c.want)
		}
	}
}

// framed returns what passes a limit of 100 bytes, up to the first error.
func framed(r io.Reader) []byte {
	b, _ := io.ReadAll(&framing{in: bufio.NewReader(r), limit: 100})
	return b
}

// FuzzGuard checks that the guard passes the same packets however the stream is split into reads, and none too long.
func FuzzGuard(f *testing.F) {
	f.Add([]byte{0xd0, 0, 0x30, 2, 1, 2, 0xd0, 0})
	f.Add(append([]byte{0x32, 101}, make([]byte, 103)...))
	f.Fuzz(func(t *testing.T, b []byte) {
		whole := framed(bytes.NewReader(b))
		if bytewise := framed(iotest.OneByteReader(bytes.NewReader(b))); !bytes.Equal(whole, bytewise) {
			t.Fatalf("%x, byte by byte %x", whole, bytewise)
		}
		for ; len(whole) > 1; whole = whole[min(len(whole), 2+int(whole[1])):] {
			if whole[1] > 100 {
				t.Fatalf("a length of %d is let through", whole[1])
			}
		}
	})
}

// FuzzOrigin checks that an Origin has only one encoding.
func FuzzOrigin(f *testing.F) {
	f.Add(Origin{Topic: topic, Retained: true, Expiry: 3}.String())
	f.Add("mqtt:topic=a&topic=b")
	f.Fuzz(func(t *testing.T, peer string) {
		if o, err := ParseOrigin(peer); err == nil && o.String() != peer {
			t.Fatalf("%q reads as %+v", peer, o)
		}
	})
}

func BenchmarkDecode(b *testing.B) {
	dec, err := NewDecoder(DecoderConfig{
		Payload:  sensorio.NDJSON{},
		Bindings: []Binding{{"sensors/#", []treaty.SensorID{"acoustic:1"}}},
	})
	if err != nil {
		b.Fatal(err)
	}
	r := sensorio.Raw{Peer: Origin{Topic: topic}.String(), Bytes: line(b, 1)}
	b.SetBytes(int64(len(r.Bytes)))
	for b.Loop() {
		if _, err := dec.Decode(r); err != nil {
			b.Fatal(err)
		}
	}
}

// Would catch a prefix in `topics` that refuses every sensor, or admits another prefix.
func TestTopicBindsAPrefix(t *testing.T) {
	peer := Origin{Topic: topic}.String()
	for listed, want := range map[treaty.SensorID]bool{"acoustic:*": true, "acoustic:2*": false, "acoustic:": false} {
		d, err := NewDecoder(DecoderConfig{
			Payload: sensorio.NDJSON{}, Bindings: []Binding{{topic, []treaty.SensorID{listed}}},
		})
		if err != nil {
			t.Fatal(err)
		}
		ds, err := d.Decode(sensorio.Raw{Peer: peer, MediaType: sensorio.MediaNDJSON, Bytes: line(t, 1)})
		if (len(ds) == 1) != want || d.SpeaksFor(peer, "acoustic:1") != want {
			t.Errorf("%s: %d detections, %v", listed, len(ds), err)
		}
	}
}
