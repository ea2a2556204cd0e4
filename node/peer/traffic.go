package peer

import (
	"context"
	"net"
	"sync"
	"sync/atomic"

	p2pcrypto "github.com/libp2p/go-libp2p/core/crypto"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/libp2p/go-libp2p/core/sec"
	"github.com/libp2p/go-libp2p/p2p/net/upgrader"
	libp2ptls "github.com/libp2p/go-libp2p/p2p/security/tls"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/quic-go/quic-go"
)

// TrafficMetric counts the bytes of all IP packets to and from peers. It counts packets because most messages are so
// small that encryption, headers and acknowledgements outweigh their content.
const TrafficMetric = "truceline_traffic_bytes_total"

var trafficDesc = prometheus.NewDesc(TrafficMetric,
	"Bytes to and from peers, with encryption, acknowledgements and IP headers.", []string{"direction"}, nil)

// The sizes in bytes of a packet's headers, including IPv4 and, for TCP, the timestamp option.
const tcpHeader, udpHeader = 52, 28

// meter returns the bytes that one connection has carried so far.
type meter func() (sent, received uint64)

// traffic is a Prometheus collector that sums the meters of a host's connections.
type traffic struct {
	mu             sync.Mutex
	open           map[any]meter
	sent, received uint64 // the bytes of connections that are already closed
}

func (t *traffic) add(conn any, m meter) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.open == nil {
		t.open = map[any]meter{}
	}
	t.open[conn] = m
}

func (t *traffic) remove(conn any) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if m := t.open[conn]; m != nil {
		sent, received := m()
		t.sent, t.received = t.sent+sent, t.received+received
		delete(t.open, conn)
	}
}

func (t *traffic) Describe(ch chan<- *prometheus.Desc) { ch <- trafficDesc }

func (t *traffic) Collect(ch chan<- prometheus.Metric) {
	t.mu.Lock()
	sent, received := t.sent, t.received
	for _, m := range t.open {
		s, r := m()
		sent, received = sent+s, received+r
	}
	t.mu.Unlock()
	ch <- prometheus.MustNewConstMetric(trafficDesc, prometheus.CounterValue, float64(sent), "sent")
	ch <- prometheus.MustNewConstMetric(trafficDesc, prometheus.CounterValue, float64(received), "received")
}

// meterQUIC returns a notifiee that meters QUIC connections.
func (t *traffic) meterQUIC() network.Notifiee {
	return &network.NotifyBundle{
		ConnectedF: func(_ network.Network, c network.Conn) {
			if q := (*quic.Conn)(nil); c.As(&q) {
				t.add(c, func() (sent, received uint64) {
					s := q.ConnectionStats()
					return s.BytesSent + s.PacketsSent*udpHeader, s.BytesReceived + s.PacketsReceived*udpHeader
				})
			}
		},
		DisconnectedF: func(_ network.Network, c network.Conn) { t.remove(c) },
	}
}

// newTLS returns libp2p's TLS transport, wrapped so that it counts each connection's bytes. The counting happens here
// because libp2p exposes the TCP socket nowhere else.
func (t *traffic) newTLS(id protocol.ID, key p2pcrypto.PrivKey, muxers []upgrader.StreamMuxer) (*meteredTLS, error) {
	tls, err := libp2ptls.New(id, key, muxers)
	return &meteredTLS{tls, t}, err
}

type meteredTLS struct {
	*libp2ptls.Transport
	traffic *traffic
}

func (m *meteredTLS) SecureInbound(ctx context.Context, c net.Conn, p peer.ID) (sec.SecureConn, error) {
	return m.secure(ctx, c, p, m.Transport.SecureInbound)
}

func (m *meteredTLS) SecureOutbound(ctx context.Context, c net.Conn, p peer.ID) (sec.SecureConn, error) {
	return m.secure(ctx, c, p, m.Transport.SecureOutbound)
}

func (m *meteredTLS) secure(
	ctx context.Context, raw net.Conn, p peer.ID,
	handshake func(context.Context, net.Conn, peer.ID) (sec.SecureConn, error),
) (sec.SecureConn, error) {
	c := &meteredConn{Conn: raw, traffic: m.traffic}
	secured, err := handshake(ctx, c, p)
	if err == nil {
		m.traffic.add(c, c.total)
	}
	return secured, err
}

type meteredConn struct {
	net.Conn
	traffic        *traffic
	sent, received atomic.Uint64
	out, in        uint64 // TCP segments sent and received; guarded by traffic.mu
}

func (c *meteredConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	c.received.Add(uint64(n))
	return n, err
}

func (c *meteredConn) Write(b []byte) (int, error) {
	n, err := c.Conn.Write(b)
	c.sent.Add(uint64(n))
	return n, err
}

func (c *meteredConn) Close() error {
	c.traffic.remove(c)
	return c.Conn.Close()
}

func (c *meteredConn) total() (sent, received uint64) {
	if out, in, ok := tcpSegments(c.Conn); ok { // the kernel's 32-bit counters wrap around, so add only their increase
		c.out, c.in = c.out+uint64(out-uint32(c.out)), c.in+uint64(in-uint32(c.in))
	}
	return c.sent.Load() + c.out*tcpHeader, c.received.Load() + c.in*tcpHeader
}
