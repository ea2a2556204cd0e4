// Package pcap reads the UDP datagrams in pcap and pcapng captures, over Ethernet, VLAN, Linux cooked and raw IP.
//
// Memory is bounded. A fragment or a truncated packet is reported by its number, and reading continues. Other protocols
// are counted and skipped. Checksums are not verified, because a capture on the sender's machine has none yet.
//
// The package parses these few headers itself, because gopacket's pcapgo would link 177,000 lines. The tests compare
// the results with tshark.
package pcap
