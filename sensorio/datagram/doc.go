// Package datagram receives UDP datagrams, unicast or multicast, over IPv4 and IPv6. Each datagram is one message.
//
// UDP cannot throttle senders, so losses are counted and sealed as gaps (sensorio.Loss), at most once a second. That
// covers datagrams that the Linux kernel dropped, that found the queue full, or that were too large. Losses on the way
// are unknown. A source address proves little, so use a protected network.
package datagram
