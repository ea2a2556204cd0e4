//go:build !linux

package peer

import "net"

func tcpSegments(net.Conn) (out, in uint32, ok bool) { return 0, 0, false }
