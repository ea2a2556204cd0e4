package testnet

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
)

// Hosts holds the IPv4 addresses of one node. An empty address means 127.0.0.1.
type Hosts struct {
	// Peer is the address for the other nations, and API the address for observers and the operator.
	Peer string `yaml:"peer_host,omitempty" json:"peer_host,omitempty"`
	API  string `yaml:"api_host,omitempty" json:"api_host,omitempty"`
}

const loopback = "127.0.0.1"

// Ports holds the ports and addresses of one node.
type Ports struct {
	Hosts    `yaml:",inline"`
	Peer     int `yaml:"peer" json:"peer"` // libp2p, TCP and QUIC (UDP)
	Observe  int `yaml:"observe" json:"observe"`
	Operator int `yaml:"operator" json:"operator"`
}

// This range lies below the kernel's ephemeral ports, so that a killed node's port is still free when it restarts.
const (
	lowestPort  = 18_000
	highestPort = 32_000
)

// accordsEach is the number of successive accords for which a testnet reserves peer ports. Under each new accord a node
// listens one port higher.
const accordsEach = 5

// freePorts returns distinct, currently unused ports for n nodes.
func freePorts(n int) ([]Ports, error) {
	out := make([]Ports, n)
	next := lowestPort + rand.IntN(highestPort-lowestPort) // ports are not secret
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

// portFree reports whether port p is free for both TCP and UDP.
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

// Multiaddrs returns the libp2p addresses on which the node listens for its peers.
func (p Ports) Multiaddrs() []string {
	host := cmp.Or(p.Hosts.Peer, loopback)
	return []string{fmt.Sprintf("/ip4/%s/tcp/%d", host, p.Peer), fmt.Sprintf("/ip4/%s/udp/%d/quic-v1", host, p.Peer)}
}

// ObserveAddr returns the host:port of the observers' listener.
func (p Ports) ObserveAddr() string { return fmt.Sprintf("%s:%d", cmp.Or(p.API, loopback), p.Observe) }

// OperatorAddr returns the host:port of the operator's listener.
func (p Ports) OperatorAddr() string {
	return fmt.Sprintf("%s:%d", cmp.Or(p.API, loopback), p.Operator)
}
