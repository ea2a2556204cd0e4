// Package datagram receives UDP datagrams, unicast or multicast, over IPv4 and IPv6. Each datagram is one message.
//
// UDP cannot throttle senders, so the source counts lost datagrams and reports them as a sensorio.Loss, at most once a
// second. The count covers datagrams that the Linux kernel dropped, that found the queue full, or that were too large.
// Datagrams lost in the network cannot be counted. A sender's IP address is easy to forge, so use a protected network.
package datagram
