package peer

import (
	"crypto"
	"crypto/ed25519"
	"errors"
	"fmt"
	"log/slog"
	"runtime/debug"
	"sync"
	"time"

	"truceline/internal/release"

	"github.com/libp2p/go-libp2p"
	p2pcrypto "github.com/libp2p/go-libp2p/core/crypto"
	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/p2p/muxer/yamux"
	"github.com/libp2p/go-libp2p/p2p/net/swarm"
	libp2ptls "github.com/libp2p/go-libp2p/p2p/security/tls"
	quic "github.com/libp2p/go-libp2p/p2p/transport/quic"
	"github.com/libp2p/go-libp2p/p2p/transport/tcp"
	ma "github.com/multiformats/go-multiaddr"
	"github.com/prometheus/client_golang/prometheus"

	"truceline/treaty"
)

// dialTimeout bounds one dial over all addresses of a peer. It allows three round trips on a slow satellite connection
// with packet loss.
const dialTimeout = 10 * time.Second

// HostConfig configures one nation's libp2p host.
type HostConfig struct {
	Net    *treaty.Network
	Nation treaty.Nation
	// Key is the private half of the nation's node key in the roster.
	Key ed25519.PrivateKey
	// Signer replaces Key if that key is held outside this process.
	Signer crypto.Signer
	// Listen are multiaddresses, such as /ip4/0.0.0.0/tcp/9000 and /ip4/0.0.0.0/udp/9000/quic-v1.
	Listen []string
	// Peers holds the other nations' addresses. Connections from these addresses are exempt from the limits for unknown
	// hosts.
	Peers map[treaty.Nation][]string
	// Registerer, if set, receives the host's traffic counter.
	Registerer prometheus.Registerer
	// Options are applied last, and override the defaults. Tests use them to simulate the network.
	Options []libp2p.Option
	Log     *slog.Logger
}

// public returns the public node key, or nil if no valid key is configured.
func (c HostConfig) public() crypto.PublicKey {
	if c.Signer != nil {
		return c.Signer.Public()
	}
	if len(c.Key) != ed25519.PrivateKeySize {
		return nil
	}
	return c.Key.Public()
}

// Validate checks the configuration, and reports all problems in one error.
func (c HostConfig) Validate() error {
	var errs []error
	if c.Net == nil {
		errs = append(errs, errors.New("no network: load the accord first"))
	} else if m, ok := c.Net.Member(c.Nation); !ok {
		errs = append(errs, fmt.Errorf("%w: %s; check the nation in the node's configuration", treaty.ErrUnknownNation,
			c.Nation))
	} else if pub := c.public(); pub != nil && !m.Node.Equal(pub) {
		errs = append(errs, fmt.Errorf("node key does not belong to %s: the accord names another public key; "+
			"use the key made for this accord", c.Nation))
	}
	if c.Signer == nil && len(c.Key) != ed25519.PrivateKeySize {
		errs = append(errs, fmt.Errorf("node key has %d bytes, an Ed25519 private key has %d", len(c.Key),
			ed25519.PrivateKeySize))
	}
	if len(c.Listen) == 0 {
		errs = append(errs, errors.New("no listen address: give at least one, such as /ip4/0.0.0.0/tcp/9000"))
	}
	for _, l := range c.Listen {
		if _, err := ma.NewMultiaddr(l); err != nil {
			errs = append(errs, fmt.Errorf("listen address %q: %w", l, err))
		}
	}
	if c.Log == nil {
		errs = append(errs, errors.New("no logger"))
	}
	return errors.Join(errs...)
}

// agentName is the program's name in the libp2p user agent, which has the form name/version.
const agentName = "truceline"

// Version returns the program's version, followed by the revision that it was built from.
func Version() string { return version() }

var version = sync.OnceValue(func() string {
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, s := range info.Settings {
			if s.Key == "vcs.revision" {
				return release.Version + "+" + s.Value[:min(len(s.Value), 8)]
			}
		}
	}
	return release.Version
})

// PeerID returns the libp2p identity of a node key.
func PeerID(pub ed25519.PublicKey) (peer.ID, error) {
	k, err := p2pcrypto.UnmarshalEd25519PublicKey(pub)
	if err != nil {
		return "", fmt.Errorf("node key: %w", err)
	}
	id, err := peer.IDFromPublicKey(k)
	if err != nil {
		return "", fmt.Errorf("node key: %w", err)
	}
	return id, nil
}

// NewHost returns a listening host that admits only roster members, and prefers TCP with TLS to QUIC. There is no DHT,
// mDNS, relay, NAT probing or hole punching: addresses are configured, or signed by their nation. The caller must close
// the host after everything that uses it.
func NewHost(c HostConfig) (host.Host, error) {
	if err := c.Validate(); err != nil {
		return nil, fmt.Errorf("peer host: %w", err)
	}
	r, err := newRoster(c.Net)
	if err != nil {
		return nil, fmt.Errorf("peer host: %w", err)
	}
	priv, err := identity(c)
	if err != nil {
		return nil, fmt.Errorf("peer host: node key: %w", err)
	}
	limits, err := newResourceManager(c.Net.N, knownIPs(c))
	if err != nil {
		return nil, fmt.Errorf("peer host: limits: %w", err)
	}
	counted := new(traffic)
	opts := []libp2p.Option{
		libp2p.Identity(priv),
		libp2p.NoListenAddrs, // libp2p would be content with any one address
		libp2p.Transport(tcp.NewTCPTransport, tcp.DisableReuseport()), // two nodes could otherwise share a port
		libp2p.Transport(quic.NewTransport),
		libp2p.Security(libp2ptls.ID, counted.newTLS),
		libp2p.Muxer(yamux.ID, yamux.DefaultTransport),
		libp2p.ConnectionGater(&gater{roster: r, log: c.Log}),
		libp2p.ResourceManager(limits),
		libp2p.SwarmOpts(swarm.WithDialRanker(rankTCPFirst)),
		libp2p.WithDialTimeout(dialTimeout),
		libp2p.UserAgent(agentName + "/" + Version()),
		// Disable libp2p's black hole detection. After 100 failed dials it would refuse 99 of every 100 further dials,
		// and so prolong every long outage by minutes.
		libp2p.UDPBlackHoleSuccessCounter(nil),
		libp2p.IPv6BlackHoleSuccessCounter(nil),
		libp2p.DisableRelay(),
		libp2p.Ping(false),
		libp2p.DisableMetrics(),
		libp2p.DisableIdentifyAddressDiscovery(),
		libp2p.ForceReachabilityPublic(), // no autonat probing
	}
	if c.Registerer != nil {
		if err := c.Registerer.Register(counted); err != nil {
			return nil, errors.Join(fmt.Errorf("peer host: metrics: %w", err), limits.Close())
		}
	}
	h, err := libp2p.New(append(opts, c.Options...)...)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("peer host: %w", err), limits.Close())
	}
	h.Network().Notify(counted.meterQUIC())
	for _, address := range c.Listen {
		if err := h.Network().Listen(ma.StringCast(address)); err != nil { // Validate has parsed the address
			return nil, errors.Join(fmt.Errorf("peer host: listen on %s: %w (is another node using this address? "+
				"If not, correct `listen` in node.yaml)", address, err), h.Close())
		}
	}
	return h, nil
}

// quicDelay is how much later than TCP a QUIC address is dialled. TCP is preferred because, with TLS and AES, it needs
// half the processor time of QUIC (measured on loopback).
const quicDelay = 500 * time.Millisecond

// rankTCPFirst dials TCP addresses at once, and other addresses after quicDelay. If there is no TCP address, it dials
// all at once.
func rankTCPFirst(addrs []ma.Multiaddr) []network.AddrDelay {
	haveTCP := false
	for _, a := range addrs {
		haveTCP = haveTCP || isTCP(a)
	}
	out := make([]network.AddrDelay, 0, len(addrs))
	for _, a := range addrs {
		d := time.Duration(0)
		if haveTCP && !isTCP(a) {
			d = quicDelay
		}
		out = append(out, network.AddrDelay{Addr: a, Delay: d})
	}
	return out
}

func isTCP(a ma.Multiaddr) bool {
	_, err := a.ValueForProtocol(ma.P_TCP)
	return err == nil
}
