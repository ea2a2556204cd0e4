package sensorio_test

import (
	"context"
	"errors"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"truceline/sensorio"
)

// counting is a source of one message, with a metric of its own.
type counting struct {
	read, acked, measured bool
	media                 string
}

func (*counting) Connect(context.Context) error { return nil }
func (*counting) Close() error                  { return nil }

func (c *counting) Read(context.Context) (sensorio.Raw, sensorio.Ack, error) {
	if c.read {
		return sensorio.Raw{}, nil, sensorio.ErrEnd
	}
	c.read = true
	return sensorio.Raw{Peer: "p", MediaType: c.media, Bytes: []byte("b")}, func(context.Context, error) error {
		c.acked = true
		return nil
	}, nil
}

func (c *counting) Measure(prometheus.Registerer, string) error { c.measured = true; return nil }

// Would catch a Rewrite that loses the source's acknowledgements, metrics or end.
func TestRewrite(t *testing.T) {
	c := &counting{}
	s := sensorio.Rewrite(c, func(b []byte) []byte { return append([]byte("a"), b...) })
	r, ack, err := s.Read(t.Context())
	if err != nil || string(r.Bytes) != "ab" || r.Peer != "p" {
		t.Fatal(r, err)
	}
	if err := ack(t.Context(), nil); err != nil || !c.acked {
		t.Error("not acknowledged", err)
	}
	if _, _, err := s.Read(t.Context()); !errors.Is(err, sensorio.ErrEnd) {
		t.Error(err)
	}
	if err := s.(sensorio.Measured).Measure(nil, ""); err != nil || !c.measured {
		t.Error("not measured", err)
	}
}

// Would catch a Loss that becomes unreadable because Rewrite has changed it.
func TestRewriteLeavesLosses(t *testing.T) {
	s := sensorio.Rewrite(&counting{media: sensorio.MediaLoss}, func([]byte) []byte { return nil })
	if r, _, err := s.Read(t.Context()); err != nil || string(r.Bytes) != "b" {
		t.Fatal(r, err)
	}
}
