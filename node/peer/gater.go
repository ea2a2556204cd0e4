package peer

import (
	"fmt"
	"log/slog"
	"net/netip"
	"time"

	"github.com/libp2p/go-libp2p/core/connmgr"
	"github.com/libp2p/go-libp2p/core/control"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	rcmgr "github.com/libp2p/go-libp2p/p2p/host/resource-manager"
	"github.com/libp2p/go-libp2p/x/rate"
	ma "github.com/multiformats/go-multiaddr"
	manet "github.com/multiformats/go-multiaddr/net"

	"truceline/treaty"
)

// roster maps libp2p identities to nations and back. It is immutable.
type roster struct {
	nation map[peer.ID]treaty.Nation
	id     map[treaty.Nation]peer.ID
}

func newRoster(n *treaty.Network) (*roster, error) {
	r := &roster{nation: map[peer.ID]treaty.Nation{}, id: map[treaty.Nation]peer.ID{}}
	for _, m := range n.Members() {
		id, err := PeerID(m.Node)
		if err != nil {
			return nil, fmt.Errorf("accord: %s: %w", m.Nation, err)
		}
		r.nation[id], r.id[m.Nation] = m.Nation, id
	}
	return r, nil
}

// gater admits only roster members. Any other peer is rejected after the TLS handshake, which reveals its key.
type gater struct {
	roster *roster
	log    *slog.Logger
}

var _ connmgr.ConnectionGater = (*gater)(nil)

func (g *gater) member(p peer.ID) bool { _, ok := g.roster.nation[p]; return ok }

// InterceptPeerDial refuses to dial peers that are not in the roster.
func (g *gater) InterceptPeerDial(p peer.ID) bool { return g.member(p) }

// InterceptAddrDial refuses to dial peers that are not in the roster.
func (g *gater) InterceptAddrDial(p peer.ID, _ ma.Multiaddr) bool { return g.member(p) }

// InterceptAccept allows every handshake, since the peer is still unknown. The resource manager bounds the number of
// handshakes.
func (g *gater) InterceptAccept(network.ConnMultiaddrs) bool { return true }

// InterceptSecured rejects a peer whose authenticated key is not in the roster.
func (g *gater) InterceptSecured(_ network.Direction, p peer.ID, a network.ConnMultiaddrs) bool {
	if g.member(p) {
		return true
	}
	g.log.Debug("refused a stranger", "peer", p, "addr", a.RemoteMultiaddr())
	return false
}

// InterceptUpgraded checks the roster again, for transports that skip InterceptSecured.
func (g *gater) InterceptUpgraded(c network.Conn) (bool, control.DisconnectReason) {
	return g.member(c.RemotePeer()), 0
}

// The resource limits. One peer may briefly have 4 connections: two transports in both directions. In each direction it
// needs streams for the mesh (3), calls (maxCalls), Raft (about 16) and libp2p's identify (2).
const (
	connsPerPeer   = 4
	streamsPerPeer = 128
	// memoryPerPeer must hold the flow-control windows, which grow to 16 MiB for a yamux stream and to 15 MiB for a
	// QUIC connection.
	memoryPerPeer = 64 << 20
	memoryTotal   = 1 << 30
	// transientConns bounds the outbound handshakes in progress: two for each member.
	transientConns = 2 * treaty.MaxNations
	// connsPerAddress bounds the connections of one IP address.
	connsPerAddress = connsPerPeer*treaty.MaxNations + transientConns
	// inboundHandshakes bounds the inbound handshakes in progress. Anyone can start a handshake and stall it for 15 s,
	// so the limit is high enough that an attacker needs four IP addresses to exhaust it. Outbound handshakes are
	// counted separately.
	inboundHandshakes = 4 * connsPerAddress
)

// newResourceManager limits connections, streams and memory, in total and for each peer. Several nations may share one
// IP address (a data centre, a NAT, a test machine), so each address may carry the connections of all nations. The
// configured peers' addresses, passed as `known`, have separate limits that other hosts cannot exhaust.
func newResourceManager(n int, known []netip.Addr) (network.ResourceManager, error) {
	var allowed []ma.Multiaddr
	var rates []rate.PrefixLimit
	for _, ip := range known {
		a, err := manet.FromIP(ip.AsSlice())
		if err != nil {
			return nil, err
		}
		allowed = append(allowed, a)
		rates = append(rates, rate.PrefixLimit{
			Prefix: netip.PrefixFrom(ip, ip.BitLen()), Limit: rate.Limit{RPS: 20, Burst: connsPerAddress},
		})
	}
	conns := func(k int) rcmgr.ResourceLimits {
		return rcmgr.ResourceLimits{
			Conns: rcmgr.LimitVal(k), ConnsInbound: rcmgr.LimitVal(k), ConnsOutbound: rcmgr.LimitVal(k),
			FD:              rcmgr.LimitVal(k),
			Streams:         rcmgr.LimitVal(2 * streamsPerPeer * k / connsPerPeer),
			StreamsInbound:  rcmgr.LimitVal(streamsPerPeer * k / connsPerPeer),
			StreamsOutbound: rcmgr.LimitVal(streamsPerPeer * k / connsPerPeer),
			Memory:          memoryTotal,
		}
	}
	one := conns(connsPerPeer)
	one.Memory = memoryPerPeer
	roster := conns(connsPerPeer * n)
	system := conns(connsPerPeer*n + inboundHandshakes + transientConns)
	system.ConnsInbound = rcmgr.LimitVal(connsPerPeer*n + inboundHandshakes)
	transient := conns(inboundHandshakes + transientConns)
	transient.ConnsInbound = inboundHandshakes
	transient.Memory = memoryTotal / 4
	limits := rcmgr.PartialLimitConfig{
		System: system, Transient: transient, AllowlistedSystem: system, AllowlistedTransient: transient,
		ServiceDefault: roster, ServicePeerDefault: one,
		ProtocolDefault: roster, ProtocolPeerDefault: one,
		PeerDefault: one,
	}.Build(rcmgr.DefaultLimits.Scale(memoryTotal, connsPerPeer*n+inboundHandshakes+transientConns))
	return rcmgr.NewResourceManager(rcmgr.NewFixedLimiter(limits), rcmgr.WithMetricsDisabled(),
		rcmgr.WithAllowlistedMultiaddrs(allowed),
		rcmgr.WithLimitPerSubnet(
			[]rcmgr.ConnLimitPerSubnet{{PrefixLength: 32, ConnCount: connsPerAddress}},
			[]rcmgr.ConnLimitPerSubnet{
				{PrefixLength: 56, ConnCount: connsPerAddress},
				{PrefixLength: 48, ConnCount: connsPerAddress},
			}),
		rcmgr.WithConnRateLimiters(&rate.Limiter{
			// By default libp2p allows an IP address 16 new connections, and then one every 5 s. Nations that share one
			// address could then never all connect, so these limits are higher.
			NetworkPrefixLimits: rates,
			GlobalLimit:         rate.Limit{RPS: 100, Burst: connsPerAddress},
			SubnetRateLimiter: rate.SubnetLimiter{
				IPv4SubnetLimits: []rate.SubnetLimit{{
					PrefixLength: 32,
					Limit:        rate.Limit{RPS: 20, Burst: connsPerAddress},
				}},
				IPv6SubnetLimits: []rate.SubnetLimit{
					{PrefixLength: 56, Limit: rate.Limit{RPS: 20, Burst: connsPerAddress}},
					{PrefixLength: 48, Limit: rate.Limit{RPS: 20, Burst: connsPerAddress}}, // a typical site's prefix
				},
				GracePeriod: time.Minute,
			},
		}))
}
