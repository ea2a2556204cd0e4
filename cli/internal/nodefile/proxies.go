package nodefile

import (
	"errors"
	"fmt"
	"net/netip"
	"strings"

	"truceline/sensorio/sources"
)

// Proxies returns the networks of the trusted proxies. By default a public listener on loopback trusts loopback,
// because other machines can reach it only through a local proxy.
func (f *File) Proxies() (out []netip.Prefix, err error) {
	list := f.TrustedProxies
	if len(list) == 0 && sources.IsLoopback(f.Observe) {
		list = []string{"127.0.0.0/8", "::1"}
	}
	for _, s := range list {
		p, bad := netip.ParsePrefix(s)
		if !strings.Contains(s, "/") {
			var a netip.Addr
			if a, bad = netip.ParseAddr(s); bad == nil {
				a = a.Unmap()
				p = netip.PrefixFrom(a, a.BitLen())
			}
		}
		switch {
		case bad != nil:
			err = errors.Join(err, fmt.Errorf("trusted_proxies: %q is not an address such as 127.0.0.1, or a network such as 10.1.0.0/16", s))
		case p.Bits() == 0:
			err = errors.Join(err, fmt.Errorf("trusted_proxies: %s matches every address, "+
				"so any reader could evade the rate limit: list only the proxies", s))
		default:
			out = append(out, p.Masked())
		}
	}
	return out, err
}
