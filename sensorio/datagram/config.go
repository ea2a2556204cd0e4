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

// Config configures a Source.
type Config struct {
	// The only network interface to receive on. Default: any, and the system's choice for multicast.
	Interface string `yaml:"interface"`
	// The longest datagram in bytes. A longer one counts as lost. Default: 65507.
	MaxSize int `yaml:"max_size"`

	// Listen is a local address, a wildcard, or a multicast group to join.
	Listen netip.AddrPort `yaml:"-"`
	// Peers are the networks that may send. If the list is empty, all senders are accepted.
	Peers []netip.Prefix `yaml:"-"`
	// Buffer is the size of the kernel's receive buffer in bytes, which net.core.rmem_max caps. The default is 8 MiB.
	Buffer    int          `yaml:"-"`
	MediaType string       `yaml:"-"`
	Log       *slog.Logger `yaml:"-"`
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
