package datagram

import (
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
)

// MaxSize is the longest datagram that UDP over IPv4 carries: 65,535 bytes less the headers of IP and UDP (RFC 768,
// 791).
const MaxSize = 65_507

// Config is a Source's.
type Config struct {
	// Listen is the address and port: one of this machine's, all of them (0.0.0.0, and [::] for both families), or a
	// group's, which is then joined.
	Listen netip.AddrPort
	// Interface is the only network interface that datagrams may come in by; empty: for groups the system's choice,
	// else any.
	Interface string
	// Peers are who may send; empty: whoever reaches the port.
	Peers []netip.Prefix
	// MaxSize bounds a datagram, bytes; 0: MaxSize. A longer one counts as lost.
	MaxSize int
	// Buffer is the kernel's receive buffer, bytes; 0: 8 MiB. The kernel gives less where net.core.rmem_max says so.
	Buffer int
	// MediaType is the messages'.
	MediaType string
	Log       *slog.Logger
}

func (c Config) withDefaults() Config {
	if c.MaxSize == 0 {
		c.MaxSize = MaxSize
	}
	if c.Buffer == 0 {
		c.Buffer = 8 << 20
	}
	return c
}

// Validate reports all problems.
func (c Config) Validate() error {
	var errs []error
	if !c.Listen.IsValid() {
		errs = append(errs, errors.New("listen: name an address and a port, such as 0.0.0.0:8600, [::]:8600 or a group's 239.1.2.3:8600"))
	}
	for _, p := range c.Peers {
		if !p.IsValid() {
			errs = append(errs, fmt.Errorf("peers: %s is not a network", p))
		}
	}
	if c.MaxSize < 0 || c.MaxSize > MaxSize {
		errs = append(errs, fmt.Errorf("max_size: %d is not 1 to %d bytes", c.MaxSize, MaxSize))
	}
	if c.Buffer < 0 {
		errs = append(errs, errors.New("the receive buffer is negative"))
	}
	if c.Log == nil {
		errs = append(errs, errors.New("no logger"))
	}
	return errors.Join(errs...)
}

// allows reports whether an address may send.
func (c *Config) allows(a netip.Addr) bool {
	for _, p := range c.Peers {
		if p.Contains(a) {
			return true
		}
	}
	return len(c.Peers) == 0
}
