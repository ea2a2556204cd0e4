package sources

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"net/netip"

	"truceline/sensorio"
	"truceline/sensorio/datagram"
	"truceline/treaty"
)

// udpOptions configure a port or multicast group to which sensors send datagrams.
type udpOptions struct {
	listener `yaml:",inline"`
	Config   datagram.Config `yaml:",inline"`
	// The addresses or networks that may send. A sender can forge its address.
	Peers []string `yaml:"peers"`
	// The sensors that get a gap when datagrams are lost, or one name for all. Default: those of the format.
	Stations []site `yaml:"stations"`
}

func (o *udpOptions) config() (c datagram.Config, err error) {
	c = o.Config
	c.Listen, _ = netip.ParseAddrPort(o.Listen) // Validate reports an invalid address
	var errs []error
	for _, p := range o.Peers {
		network, err := netip.ParsePrefix(p)
		if a, single := netip.ParseAddr(p); single == nil {
			network, err = a.Prefix(a.BitLen())
		}
		if err != nil {
			errs = append(errs, fmt.Errorf("peers: %q: write an address or a network, such as 192.0.2.0/24", p))
			continue
		}
		c.Peers = append(c.Peers, network)
	}
	return c, errors.Join(errs...)
}

// Validate reports all problems.
func (o *udpOptions) Validate() error {
	c, err := o.config()
	c.Log = slog.New(slog.DiscardHandler)
	errs := []error{err, c.Validate()}
	if c.Listen.IsValid() && c.Listen.Port() == 0 {
		errs = append(errs, errors.New("listen: the port is missing"))
	}
	for _, s := range o.Stations {
		errs = append(errs, s.station(treaty.ModeTest).Validate())
	}
	return errors.Join(errs...)
}

func newUDP(o Options, r OpenFormat, env Env) (Input, error) {
	uo := o.(*udpOptions)
	c, err := uo.config()
	if err != nil {
		return Input{}, err
	}
	// UDP has no TLS, and `peers` is no substitute, because a sender can forge its address.
	if err := uo.checkExposure(false, "UDP has no TLS, so listen on loopback"); err != nil {
		return Input{}, err
	}
	c.MediaType, c.Log = r.MediaType, env.Log
	s, err := datagram.New(c)
	in := Input{Source: s, Stations: r.Stations, Live: new(sensorio.Live), Lossy: true, Anybody: len(c.Peers) == 0}
	if len(uo.Stations) > 0 {
		in.Stations = nil
	}
	for _, st := range uo.Stations {
		in.Stations = append(in.Stations, st.station(cmp.Or(env.Mode, treaty.ModeReal)))
	}
	return in, err
}
