package peer

import (
	"io"
	"testing"

	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/prometheus/client_golang/prometheus"

	"truceline/treaty/treatytest"
)

// Would catch a counter that misses streams outside the mesh, such as Raft's.
func TestTraffic(t *testing.T) {
	for name, listen := range transports {
		t.Run(name, func(t *testing.T) { testTraffic(t, listen) })
	}
}

func testTraffic(t *testing.T, listen string) {
	f := treatytest.New(4)
	registries := []*prometheus.Registry{prometheus.NewRegistry(), prometheus.NewRegistry()}
	var hosts []host.Host
	for i, r := range registries {
		k := f.Net.Nations()[i]
		h, err := NewHost(HostConfig{
			Net: f.Net, Nation: k, Key: f.Keys[k].Node,
			Listen: []string{listen}, Registerer: r, Log: quiet(),
		})
		if err != nil {
			t.Fatal(err)
		}
		defer h.Close()
		hosts = append(hosts, h)
	}
	hosts[1].SetStreamHandler("/test", func(s network.Stream) {
		defer s.Close()
		_, _ = io.Copy(s, s)
	})
	if err := hosts[0].Connect(t.Context(), peer.AddrInfo{ID: hosts[1].ID(), Addrs: hosts[1].Addrs()}); err != nil {
		t.Fatal(err)
	}
	s, err := hosts[0].NewStream(t.Context(), hosts[1].ID(), "/test")
	if err != nil {
		t.Fatal(err)
	}
	const size = 100_000
	if _, err := s.Write(make([]byte, size)); err != nil {
		t.Fatal(err)
	}
	if err := s.CloseWrite(); err != nil {
		t.Fatal(err)
	}
	if got, err := io.ReadAll(s); err != nil || len(got) != size {
		t.Fatalf("%d bytes came back: %v", len(got), err)
	}
	for i, r := range registries {
		families, err := r.Gather()
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range families[0].Metric {
			// The excess is the handshake, identify, and the headers of TLS, TCP and IP.
			if n := m.Counter.GetValue(); n < size+2000 || n > size+20_000 {
				t.Errorf("host %d, %s: %.0f bytes, and %d went there and back", i, m.Label[0].GetValue(), n, size)
			}
		}
		if families[0].GetName() != TrafficMetric || len(families[0].Metric) != 2 {
			t.Errorf("metrics are %v", families)
		}
	}
}
