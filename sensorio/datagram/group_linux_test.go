package datagram

import (
	"errors"
	"net"
	"net/netip"

	"golang.org/x/sys/unix"
)

// sendToGroup sends a multicast datagram through the given interface, so that no route is needed.
func sendToGroup(via *net.Interface, to netip.AddrPort, text string) error {
	network := "udp6"
	if to.Addr().Is4() {
		network = "udp4"
	}
	c, err := net.ListenUDP(network, nil)
	if err != nil {
		return err
	}
	defer c.Close()
	err = control(c, func(fd int) error {
		if network == "udp4" {
			return unix.SetsockoptIPMreqn(fd, unix.IPPROTO_IP, unix.IP_MULTICAST_IF,
				&unix.IPMreqn{Ifindex: int32(via.Index)})
		}
		return unix.SetsockoptInt(fd, unix.IPPROTO_IPV6, unix.IPV6_MULTICAST_IF, via.Index)
	})
	_, sent := c.WriteToUDPAddrPort([]byte(text), to)
	return errors.Join(err, sent)
}
