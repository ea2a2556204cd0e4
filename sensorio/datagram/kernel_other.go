//go:build !linux

package datagram

import (
	"errors"
	"net"
	"syscall"
)

// dropped always fails: only Linux reports the number of dropped datagrams.
func dropped(*net.UDPConn) (uint32, error) { return 0, errors.ErrUnsupported }

// receiveBuffer requests a receive buffer of size bytes, and assumes that the kernel grants it.
func receiveBuffer(c *net.UDPConn, size int) (int, error) { return size, c.SetReadBuffer(size) }

// onlyJoined does nothing: on these systems a socket receives only the multicast groups that it joined.
func onlyJoined(*net.UDPConn) error { return nil }

func bindTo(name string) func(network, address string, c syscall.RawConn) error {
	return func(string, string, syscall.RawConn) error {
		if name != "" {
			return errors.New("interface: this system cannot bind to one: listen on the interface's own address")
		}
		return nil
	}
}
