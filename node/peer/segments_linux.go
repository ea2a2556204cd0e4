package peer

import (
	"net"
	"syscall"

	"golang.org/x/sys/unix"
)

// tcpSegments returns how many segments a socket has sent and received, with acknowledgements and retransmissions.
func tcpSegments(c net.Conn) (out, in uint32, ok bool) {
	socket, isSocket := c.(syscall.Conn)
	if !isSocket {
		return 0, 0, false
	}
	raw, err := socket.SyscallConn()
	if err != nil {
		return 0, 0, false
	}
	_ = raw.Control(func(fd uintptr) { // fails only for a closed socket
		if info, err := unix.GetsockoptTCPInfo(int(fd), unix.IPPROTO_TCP, unix.TCP_INFO); err == nil {
			out, in, ok = info.Segs_out, info.Segs_in, true
		}
	})
	return out, in, ok
}
