package datagram

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/prometheus/client_golang/prometheus"

	"truceline/internal/fullset"
	"truceline/sensorio"
	"truceline/sensorio/ndjson"
	"truceline/sensorio/rawlog"
	"truceline/treaty"
)

// source returns a Source that does not listen yet.
func source(t *testing.T, listen string, change func(*Config)) *Source {
	t.Helper()
	cfg := Config{
		Listen: netip.MustParseAddrPort(listen), MediaType: sensorio.MediaNDJSON,
		Log: slog.New(slog.DiscardHandler),
	}
	if change != nil {
		change(&cfg)
	}
	s, err := New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	return s
}

func connected(t *testing.T, listen string, change func(*Config)) *Source {
	t.Helper()
	s := source(t, listen, change)
	if err := s.Connect(t.Context()); err != nil {
		t.Fatal(err)
	}
	return s
}

// send writes datagrams to where s listens.
func send(t *testing.T, s *Source, texts ...string) {
	t.Helper()
	c, err := net.Dial("udp", s.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	for _, text := range texts {
		if _, err := c.Write([]byte(text)); err != nil {
			t.Fatal(err)
		}
	}
}

// next reads a message.
func next(t *testing.T, s *Source) sensorio.Raw {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	r, ack, err := s.Read(ctx)
	if err != nil {
		t.Fatal(err)
	}
	if ack != nil {
		t.Error("nobody can be told that a datagram is kept")
	}
	return r
}

func loss(t *testing.T, r sensorio.Raw) sensorio.Loss {
	t.Helper()
	l, err := sensorio.ParseLoss(r.Bytes)
	if err != nil || r.MediaType != sensorio.MediaLoss || r.Peer != "" {
		t.Fatalf("%+v is not a loss: %v", r, err)
	}
	return l
}

// Would catch a failure of IPv4 or IPv6, a datagram with the wrong peer or content, and an empty one that stops the
// source.
func TestUnicast(t *testing.T) {
	for listen, peer := range map[string]string{"127.0.0.1:0": "udp:127.0.0.1", "[::1]:0": "udp:::1"} {
		s := connected(t, listen, nil)
		long := strings.Repeat("x", MaxSize)
		send(t, s, "a", "", long)
		for _, want := range []string{"a", "", long} {
			if r := next(t, s); string(r.Bytes) != want || r.Peer != peer || r.MediaType != sensorio.MediaNDJSON {
				t.Errorf("%s: %.20q from %s as %s", listen, r.Bytes, r.Peer, r.MediaType)
			}
		}
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		if _, _, err := s.Read(ctx); !errors.Is(err, context.Canceled) {
			t.Errorf("%s: %v", listen, err)
		}
	}
}

// Would catch a group that is not joined, or not on the interface that is named. The groups' scope is this machine.
func TestMulticast(t *testing.T) {
	all, err := net.Interfaces()
	if err != nil {
		t.Fatal(err)
	}
	for _, group := range []string{"239.77.1.2", "ff01::7701"} {
		t.Run(group, func(t *testing.T) {
			for _, via := range all { // IPv6 has no groups on most loopbacks
				s := source(t, netip.AddrPortFrom(netip.MustParseAddr(group), 0).String(), func(c *Config) {
					c.Interface = via.Name
				})
				if err := s.Connect(t.Context()); err != nil {
					continue
				}
				to := netip.AddrPortFrom(netip.MustParseAddr(group), uint16(s.Addr().Port))
				if err := sendToGroup(&via, to, "hello"); err != nil {
					t.Logf("%s: %v", via.Name, err)
					continue
				}
				if r := next(t, s); string(r.Bytes) != "hello" {
					t.Errorf("%q", r.Bytes)
				}
				return
			}
			t.Skip("no interface of this machine sends to that group")
		})
	}
	if err := source(t, "239.77.1.2:0", func(c *Config) { c.Interface = "none0" }).Connect(t.Context()); err == nil {
		t.Error("an interface that is not there")
	}
}

// Would catch a list of peers that lets others in, and a datagram over the limit that is cut off or lost in silence.
func TestPeersAndSize(t *testing.T) {
	fullset.InCI(t)
	s := connected(t, "127.0.0.1:0", func(c *Config) {
		c.Peers, c.MaxSize = []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}, 3
	})
	send(t, s, "good", "abc")
	came, lost := next(t, s), next(t, s)
	if came.MediaType == sensorio.MediaLoss { // on a slow machine the Loss may come first
		came, lost = lost, came
	}
	if string(came.Bytes) != "abc" {
		t.Errorf("%q", came.Bytes)
	}
	if l := loss(t, lost); l.Count != 1 || !strings.Contains(l.Cause, "too long") || l.Within <= 0 {
		t.Errorf("%+v", l)
	}

	s = connected(t, "127.0.0.1:0", func(c *Config) {
		c.Peers = []netip.Prefix{netip.MustParsePrefix("127.0.0.2/32"), netip.MustParsePrefix("::/0")}
	})
	reg := prometheus.NewRegistry()
	if err := s.Measure(reg, "s"); err != nil {
		t.Fatal(err)
	}
	send(t, s, "stranger")
	c, err := (&net.Dialer{LocalAddr: &net.UDPAddr{IP: net.IPv4(127, 0, 0, 2)}}).Dial("udp", s.Addr().String())
	if err != nil {
		t.Skipf("this machine has no second address: %v", err)
	}
	defer c.Close()
	if _, err := c.Write([]byte("friend")); err != nil {
		t.Fatal(err)
	}
	if r := next(t, s); string(r.Bytes) != "friend" || r.Peer != "udp:127.0.0.2" {
		t.Errorf("%q from %s", r.Bytes, r.Peer)
	}
	if families, err := reg.Gather(); err != nil || families[0].Metric[0].Counter.GetValue() != 1 {
		t.Errorf("%v, %v: the stranger is not counted", families, err)
	}
}

// ready is a source that listens before the intake connects it.
type ready struct{ *Source }

func (ready) Connect(context.Context) error { return nil }

// Would catch datagrams that are lost without a gap, and a wrong count. The test overflows the kernel's buffer and then
// the source's queue. Received and lost datagrams must add up to those sent.
func TestOverflowIsGap(t *testing.T) {
	fullset.InCI(t)
	const sent = 3000
	texts := make([]string, sent)
	for i := range texts {
		d := treaty.Detection{
			Sensor: "acoustic:1", NativeID: fmt.Sprint(i), Modality: treaty.ModalityAcoustic, Mode: treaty.ModeTest,
			Time:       treaty.TimeQuantity{Value: 1e17, SigmaNs: 1},
			TimeSource: treaty.TimeGNSS, Pose: treaty.Pose{Position: treaty.Position{LatE7: 48e7}, SigmaMm: 1},
			Class: treaty.ClassShot, Trust: treaty.TrustManual,
			Arrival: &treaty.Arrival{Phase: treaty.PhaseUnknown},
		}
		b, err := ndjson.Encode(&d)
		if err != nil {
			t.Fatal(err)
		}
		texts[i] = string(b)
	}
	for name, buffer := range map[string]int{"kernel": 4096, "queue": 4 << 20} {
		t.Run(name, func(t *testing.T) {
			s := source(t, "127.0.0.1:0", func(c *Config) { c.Buffer = buffer })
			if err := s.listen(t.Context()); err != nil {
				t.Fatal(err)
			}
			if name == "kernel" {
				send(t, s, texts...) // the source is not reading yet
				if n, err := dropped(s.conn); errors.Is(err, errors.ErrUnsupported) {
					t.Skip("this system does not tell what its kernel drops")
				} else if err != nil || n < sent/2 || n >= sent {
					t.Fatalf("the kernel says that it dropped %d of %d: %v", n, sent, err)
				}
				s.start()
			} else {
				s.queue = make(chan datagram, 10)
				s.start()
				send(t, s, texts...)
			}
			l, err := rawlog.Open(rawlog.Config{FS: vfs.NewMem(), Dir: "raw", Log: s.cfg.Log})
			if err != nil {
				t.Fatal(err)
			}
			ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
			defer cancel()
			came, lost := 0, 0
			in, err := sensorio.NewIntake(sensorio.IntakeConfig{
				RawLog: l, Clock: sensorio.RealClock(), Registerer: prometheus.NewRegistry(), Log: s.cfg.Log,
				Sources: []sensorio.SourceConfig{{
					ID: "u", Source: ready{s}, Decoder: sensorio.NDJSON{},
					Stations: []sensorio.Station{{
						Sensor: "acoustic:1", Modality: treaty.ModalityAcoustic, Mode: treaty.ModeTest,
						Pose: treaty.Pose{SigmaMm: 1},
					}},
				}},
				Hand: func(_ context.Context, ds []treaty.Detection) error {
					for _, d := range ds {
						if d.Gap == nil {
							came++
							continue
						}
						if lost += int(d.Gap.Lost); !strings.HasPrefix(d.Gap.Cause, "datagrams dropped: ") {
							t.Errorf("%+v", d.Gap)
						}
					}
					if came+lost >= sent {
						cancel()
					}
					return nil
				},
			})
			if err != nil {
				t.Fatal(err)
			}
			if err := in.Run(ctx); err != nil {
				t.Fatal(err)
			}
			if came+lost != sent || lost == 0 || came == 0 {
				t.Errorf("%d came and %d are told as lost, of %d", came, lost, sent)
			}
		})
	}
}

func TestConfig(t *testing.T) {
	err := Config{MaxSize: 1 << 20, Buffer: -1, Peers: []netip.Prefix{{}}}.Validate()
	if err == nil || strings.Count(err.Error(), "\n") != 4 {
		t.Errorf("not all problems at once: %v", err)
	}
}
