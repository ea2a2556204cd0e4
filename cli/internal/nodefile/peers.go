package nodefile

import (
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"path"
	"slices"

	"go.yaml.in/yaml/v3"

	"truceline/treaty"
)

// peersFile is the file with the nodes' addresses under one accord, in the same form as "peers" in node.yaml.
type peersFile struct {
	Peers map[treaty.Nation][]string `yaml:"peers"`
}

// FormatPeers returns a peers file for the HOST:PORT addresses from the nations' cards.
func FormatPeers(cards map[treaty.Nation]string) []byte {
	f := peersFile{map[treaty.Nation][]string{}}
	for k, address := range cards {
		f.Peers[k] = multiaddresses(address)
	}
	b, err := yaml.Marshal(f)
	if err != nil {
		panic(fmt.Sprintf("nodefile: write peers: %v", err)) // plain data always encodes
	}
	return append([]byte("# Where the nations' nodes are reached, by their cards. For truceline node init and node join: --peers.\n"), b...)
}

// ParsePeers parses a peers file, as written by FormatPeers.
func ParsePeers(b []byte) (map[treaty.Nation][]string, error) {
	var f peersFile
	if err := strictYAML(b, &f); err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	if len(f.Peers) == 0 {
		return nil, errors.New("there are no peers in it: truceline accord draft writes such a file where cards have addresses")
	}
	return f.Peers, nil
}

// multiaddresses returns the TCP and QUIC multiaddresses for HOST:PORT.
func multiaddresses(address string) []string {
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return nil // unreachable: accordfile.ParseCard has validated the address
	}
	kind := "dns"
	if ip, err := netip.ParseAddr(host); err == nil {
		if kind = "ip6"; ip.Is4() {
			kind = "ip4"
		}
	}
	return []string{
		fmt.Sprintf("/%s/%s/tcp/%s", kind, host, port),
		fmt.Sprintf("/%s/%s/udp/%s/quic-v1", kind, host, port),
	}
}

// OnPortsOf returns listen addresses with the protocols and ports of the public addresses, and the hosts of the current
// listen addresses, so that a new port exposes no further interface. Without current ones it uses all IPv4 interfaces.
func OnPortsOf(public, current []string) (listen []string) {
	if len(current) == 0 {
		current = []string{"/ip4/0.0.0.0"}
	}
	for _, c := range current {
		for _, p := range public {
			host, _ := cutPort(c)
			publicHost, rest := cutPort(p)
			if !isWildcard(path.Base(host)) && isOwnAddress(path.Base(publicHost)) {
				host = publicHost // the card may name another interface
			}
			if rest != "" && !slices.Contains(listen, host+rest) {
				listen = append(listen, host+rest)
			}
		}
	}
	return listen
}

// cutPort splits a multiaddress before its protocol and port.
func cutPort(address string) (host, rest string) {
	if at := port.FindStringIndex(address); at != nil {
		return address[:at[0]], address[at[0]:]
	}
	return address, ""
}

// isOwnAddress reports whether host is the IP address of one of this machine's interfaces.
func isOwnAddress(host string) bool {
	own, _ := net.InterfaceAddrs() // on error the list is empty
	return slices.ContainsFunc(own, func(a net.Addr) bool {
		network, ok := a.(*net.IPNet)
		return ok && network.IP.Equal(net.ParseIP(host))
	})
}
