package nodefile

import (
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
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

// OnPortsOf returns listen addresses for all IPv4 interfaces, with the same protocols and ports as the given public
// addresses.
func OnPortsOf(addresses []string) (listen []string) {
	for _, a := range addresses {
		for _, m := range port.FindAllStringSubmatchIndex(a, 1) {
			listen = append(listen, "/ip4/0.0.0.0"+a[m[0]:])
		}
	}
	return slices.Compact(listen)
}
