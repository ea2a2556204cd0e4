package datagram

import (
	"errors"
	"net"
	"syscall"

	"golang.org/x/sys/unix"
)

// control calls do with the socket's file descriptor, and returns any error from do or from accessing the socket.
func control(c syscall.Conn, do func(fd int) error) error {
	raw, err := c.SyscallConn()
	if err != nil {
		return err
	}
	var inner error
	return errors.Join(raw.Control(func(fd uintptr) { inner = do(int(fd)) }), inner)
}

// dropped returns the number of datagrams that the kernel has dropped on this socket, because they were damaged or the
// buffer was full. SO_RXQ_OVFL delivers the same count, but only with the next datagram, which may be hours away.
// SO_MEMINFO (Linux 4.12) can be read at any time.
//
// SO_MEMINFO fills nine uint32 values (SK_MEMINFO_VARS in linux/sock_diag.h), and the ninth is the count. x/sys has no
// getter for that array, and this project forbids unsafe. TCPInfo serves instead: it is long enough, and its field Lost
// is at the same offset, 32. TestOverflowIsGap verifies this.
func dropped(c *net.UDPConn) (n uint32, err error) {
	err = control(c, func(fd int) error {
		info, err := unix.GetsockoptTCPInfo(fd, unix.SOL_SOCKET, unix.SO_MEMINFO)
		if err == nil {
			n = info.Lost
		}
		return err
	})
	return n, err
}

// receiveBuffer requests a receive buffer of size bytes, and returns the size granted. It halves the value that Linux
// reports, because Linux reports twice the granted size (socket(7)).
func receiveBuffer(c *net.UDPConn, size int) (got int, err error) {
	if err := c.SetReadBuffer(size); err != nil {
		return 0, err
	}
	err = control(c, func(fd int) (err error) {
		got, err = unix.GetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_RCVBUF)
		return err
	})
	return got / 2, err
}

// onlyJoined restricts the socket to the multicast groups that it joined itself. By default Linux also delivers groups
// that other programs on the machine have joined (ip(7), IP_MULTICAST_ALL).
func onlyJoined(c *net.UDPConn) error {
	return control(c, func(fd int) error {
		if family, err := unix.GetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_DOMAIN); err != nil || family == unix.AF_INET6 {
			return errors.Join(err, unix.SetsockoptInt(fd, unix.IPPROTO_IPV6, unix.IPV6_MULTICAST_ALL, 0))
		}
		return unix.SetsockoptInt(fd, unix.IPPROTO_IP, unix.IP_MULTICAST_ALL, 0)
	})
}

// bindTo returns a net.ListenConfig.Control function that binds a socket to the named interface, unless name is "".
func bindTo(name string) func(network, address string, c syscall.RawConn) error {
	return func(_, _ string, c syscall.RawConn) error {
		if name == "" {
			return nil
		}
		var inner error
		return errors.Join(c.Control(func(fd uintptr) { inner = unix.BindToDevice(int(fd), name) }), inner)
	}
}
