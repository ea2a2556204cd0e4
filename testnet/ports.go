package testnet

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
)

// Hosts are the IPv4 addresses of one node; an empty one is 127.0.0.1.
type Hosts struct {
	// Peer is where the other nations reach it, API where observers and its operator do.
	Peer string `yaml:"peer_host,omitempty" json:"peer_host,omitempty"`
	API  string `yaml:"api_host,omitempty" json:"api_host,omitempty"`
}

const loopback = "127.0.0.1"

// Ports are those of one node, and its addresses.
type Ports struct {
	Hosts    `yaml:",inline"`
	Peer     int `yaml:"peer" json:"peer"` // libp2p, TCP and QUIC (UDP)
	Observe  int `yaml:"observe" json:"observe"`
	Operator int `yaml:"operator" json:"operator"`
}

// The range lies below those that kernels give to outgoing connections, so that a port is still free when a node that
// was killed comes back.
const (
	lowestPort  = 18_000
	highestPort = 32_000
)

// accordsEach is how many accords may follow one another in a testnet: a node listens for its peers one port higher
// under each.
const accordsEach = 5

// freePorts finds distinct ports that nobody listens on now.
func freePorts(n int) ([]Ports, error) {
	out := make([]Ports, n)
	next := lowestPort + rand.IntN(highestPort-lowestPort) //nolint:gosec // which ports is not a secret
	tried := 0
	pick := func() (int, error) {
		for tried < highestPort-lowestPort {
			p := next
			tried++
			if next++; next >= highestPort {
				next = lowestPort
			}
			if portFree(p) {
				return p, nil
			}
		}
		return 0, errors.New("no free port left between 18000 and 32000 on 127.0.0.1")
	}
	for i := range out {
		for _, p := range []*int{&out[i].Observe, &out[i].Operator, &out[i].Peer} {
			var err error
			if *p, err = pick(); err != nil {
				return nil, err
			}
		}
		next += accordsEach - 1
	}
	return out, nil
}

// portFree reports whether both TCP and UDP listeners can be had.
func portFree(p int) bool {
	at := fmt.Sprintf("127.0.0.1:%d", p)
	l, err := net.Listen("tcp", at)
	if err != nil {
		return false
	}
	defer func() { _ = l.Close() }()
	u, err := net.ListenPacket("udp", at)
	if err != nil {
		return false
	}
	return u.Close() == nil
}

// Multiaddrs are where the node listens for its peers.
func (p Ports) Multiaddrs() []string {
	host := cmp.Or(p.Hosts.Peer, loopback)
	return []string{fmt.Sprintf("/ip4/%s/tcp/%d", host, p.Peer), fmt.Sprintf("/ip4/%s/udp/%d/quic-v1", host, p.Peer)}
}

// ObserveAddr and OperatorAddr are the node's HTTP listeners.
func (p Ports) ObserveAddr() string { return fmt.Sprintf("%s:%d", cmp.Or(p.API, loopback), p.Observe) }

// OperatorAddr is the operator's.
func (p Ports) OperatorAddr() string {
	return fmt.Sprintf("%s:%d", cmp.Or(p.API, loopback), p.Operator)
}
