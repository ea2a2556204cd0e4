package network

import (
	"net"
	"testing"
	"time"

	"google.golang.org/protobuf/encoding/protowire"

	"truceline/sensorio/sapient"
	"truceline/sensorio/sapient/session"
)

// BenchmarkServer measures one detection over local TCP, from the client's write to Read. It includes the kernel and
// the session, but not the raw log or the decoder.
func BenchmarkServer(b *testing.B) {
	s, err := NewServer(ServerConfig{
		Addr: "127.0.0.1:0", Session: session.FusionConfig{
			Self: us, Nodes: map[string]string{ear: ""},
			Interval: time.Hour,
		},
	})
	if err != nil {
		b.Fatal(err)
	}
	if err := s.Connect(b.Context()); err != nil {
		b.Fatal(err)
	}
	defer s.Close()
	c, err := net.Dial("tcp", s.Addr().String())
	if err != nil {
		b.Fatal(err)
	}
	defer c.Close()
	frame := func(m *sapient.Message) []byte {
		m.Time, m.Node = now(), ear
		f, err := sapient.AppendFrame(nil, sapient.Append(nil, m))
		if err != nil {
			b.Fatal(err)
		}
		return f
	}
	if _, err := c.Write(frame(registration(time.Hour))); err != nil {
		b.Fatal(err)
	}
	if _, _, err := s.Read(b.Context()); err != nil {
		b.Fatal(err)
	}
	rb := protowire.AppendFixed64(protowire.AppendTag(nil, 2, protowire.Fixed64Type), 0x4024000000000000)
	rb = protowire.AppendVarint(protowire.AppendTag(rb, 7, protowire.VarintType), 1)
	rb = protowire.AppendVarint(protowire.AppendTag(rb, 8, protowire.VarintType), 1)
	body := protowire.AppendString(protowire.AppendTag(nil, 1, protowire.BytesType), sapient.ULID(0, "r", 0))
	body = protowire.AppendString(protowire.AppendTag(body, 2, protowire.BytesType), sapient.ULID(0, "o", 0))
	body = protowire.AppendBytes(protowire.AppendTag(body, 5, protowire.BytesType), rb)
	one := frame(&sapient.Message{Kind: sapient.KindDetectionReport, Body: body})
	const together = 100
	var many []byte
	for range together {
		many = append(many, one...)
	}
	go func() {
		for {
			if _, err := c.Write(many); err != nil {
				return // the benchmark is over
			}
		}
	}()
	b.ReportAllocs()
	for b.Loop() {
		if _, _, err := s.Read(b.Context()); err != nil {
			b.Fatal(err)
		}
	}
	b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "detections/s")
}
